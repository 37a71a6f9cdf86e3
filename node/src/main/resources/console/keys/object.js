// The node decodes the values of Kubernetes, because it has their schemas.
import { useLoad } from "../shared/hooks.js";
import { html, useMemo, useState } from "../shared/preact.js";
import { call } from "../shared/session.js";

const PARTS = /** @type {const} */ ([
  ["secrets", "secret data"],
  ["managed_fields", "managed fields"],
]);

/**
 * Spares the call for other values. The node has the last word.
 * @param {string} value
 */
const mayBeObject = (value) => /^(k8s\0|k8s:enc:|\xd9\xd9\xf7|\s*\{[^]*"apiVersion")/.test(value);

/**
 * Loads a value as YAML, or its difference from a previous one. Returns nothing if neither is from Kubernetes.
 * @param {string} value @param {string} [previous]
 */
export function useObject(value, previous) {
  const [asked, ask] = useState({ secrets: false, managed_fields: false });
  const values = useMemo(
    () =>
      value !== previous &&
      [value, previous ?? ""].some(mayBeObject) && { value: btoa(value), previous_value: previous && btoa(previous) },
    [value, previous],
  );
  const state = useLoad(async () => {
    if (!values) return undefined;
    const json = await call("console/decode", { ...values, ...asked });
    return { values, text: String(json.text ?? ""), parts: PARTS.filter(([part]) => json[part]) };
  }, [values, asked]);
  // The answer for an earlier value must not uncover a Secret.
  if (!values || (state.data?.values === values && !state.data.text)) return undefined;
  const switches = state.data?.parts.map(
    ([part, name]) =>
      html`<button type="button" class="plain" onClick=${() => ask({ ...asked, [part]: !asked[part] })}>${asked[part] ? "Hide" : "Show"} ${name}</button>`,
  );
  return { state, switches };
}
