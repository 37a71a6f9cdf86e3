import * as api from "../shared/api.js";
import { count, size } from "../shared/format.js";
import { useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { Dialog, Name, loaded } from "../shared/widgets.js";
import { formatExport } from "./export-file.js";
import { stateAt } from "./plan.js";

/** @param {{prefix: string, at: number}} props */
export function ExportDialog({ prefix, at }) {
  const state = useLoad(async (/** @type {(partial: undefined) => void} */ progress) => {
    const { revision } = await api.folder(prefix, { revision: at, limit: 1 });
    const entries = await stateAt({ prefix }, revision, () => progress(undefined));
    return { revision, keys: entries.length, file: formatExport({ prefix, revision: String(revision), entries }) };
  }, []);
  const { revision, keys, file } = state.data ?? {};

  /** @param {Blob} file */
  function download(file) {
    const name = prefix.match(/\w+/g)?.join("-").slice(0, 100) ?? "keys";
    const href = URL.createObjectURL(file);
    Object.assign(document.createElement("a"), { href, download: `${name}-${revision}.jsonl` }).click();
    URL.revokeObjectURL(href);
  }

  return html`<${Dialog} title=${html`Export ${prefix ? html`<${Name} of=${prefix} />` : "all keys"}`}
    verb=${Boolean(keys) && "Download"} action=${() => file && download(file)}>
    ${loaded(state, () =>
      keys && file
        ? html`<p>The file has ${count(keys, "key")} of revision ${revision}, in ${size(file.size)}. It is not encrypted.</p>`
        : html`<p class="muted">There are no such keys.</p>`,
    )}
  <//>`;
}
