import * as api from "../shared/api.js";
import { count, size } from "../shared/format.js";
import { useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { Dialog, Name, loaded } from "../shared/widgets.js";
import { MAX_STATE_BYTES, TOO_MUCH, formatExport, memoryBytes } from "./export-file.js";

/** @param {string} prefix @param {number} revision @param {() => void} check throws if nobody waits any more */
async function stateAt(prefix, revision, check) {
  /** @type {api.Entry[]} */
  const entries = [];
  let bytes = 0;
  let from = "";
  do {
    check();
    const page = await api.folder(prefix, { from, revision, recursive: true });
    entries.push(...page.entries);
    for (const entry of page.entries) bytes += memoryBytes(entry);
    if (bytes > MAX_STATE_BYTES) throw new Error(TOO_MUCH);
    from = page.next;
  } while (from);
  return entries;
}

/** @param {{prefix: string, at: number}} props */
export function ExportDialog({ prefix, at }) {
  const state = useLoad(async (/** @type {(partial: undefined) => void} */ progress) => {
    const { revision } = await api.folder(prefix, { revision: at, limit: 1 });
    const entries = await stateAt(prefix, revision, () => progress(undefined));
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
