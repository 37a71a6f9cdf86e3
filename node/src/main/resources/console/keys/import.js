import * as api from "../shared/api.js";
import { parseKey, showKey } from "../shared/bytes.js";
import { count } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useState } from "../shared/preact.js";
import { Dialog, Field, Name, loaded } from "../shared/widgets.js";
import { parseExport } from "./export-file.js";
import { foreignLeases } from "./foreign-leases.js";
import { stepsTo } from "./plan.js";
import { preview } from "./undo.js";

/** @param {{folder: string}} props the one that is open */
export function ImportDialog({ folder }) {
  const { open } = useApp();
  const [chosen, choose] = useState(/** @type {File | undefined} */ (undefined));
  const state = useLoad(
    async (/** @type {(partial: undefined) => void} */ progress) => {
      progress(undefined);
      return chosen && parseExport(chosen);
    },
    [chosen],
  );
  const file = state.data;

  /** @param {import("./export-file.js").Export} file @param {Record<string, string>} fields */
  async function showPreview(file, fields) {
    const prefix = parseKey(fields.prefix);
    const entries = file.entries.map((entry) => ({ ...entry, key: prefix + entry.key.slice(file.prefix.length) }));
    if (entries[0]?.key === "") throw new Error("Give a prefix, because a key of the file is only its prefix.");
    const { prefixReadable, prefixWritable } = await api.folder(prefix, { limit: 1 });
    if (!prefixReadable || !prefixWritable) throw new Error("You need the right to read and write the whole prefix.");
    open(
      preview(
        html`Import into ${prefix ? html`<${Name} of=${prefix} />` : "all keys"}`,
        { prefix },
        async (check) => {
          const steps = (await stepsTo({ prefix }, entries, check)).filter((step) => step.after || fields.prune);
          return { steps, skips: [], foreignLeases: await foreignLeases(steps, prefix, prefix !== file.prefix, check) };
        },
        false,
      ),
    );
  }

  return html`<${Dialog} continues title="Import keys" verb=${file && "Preview"} action=${(/** @type {Record<string, string>} */ fields) => file && showPreview(file, fields)}>
    <${Field} label="File" type="file" hint="From Export, or from kelvin export."
      onChange=${(/** @type {EventOf<HTMLInputElement>} */ event) => choose(event.currentTarget.files?.[0])} />
    ${
      chosen &&
      loaded(
        state,
        () =>
          file &&
          html`
      <p>The file has ${count(file.entries.length, "key")}.</p>
      <${Field} label="Prefix" class="name" name="prefix" defaultValue=${showKey(file.prefix.startsWith(folder) ? file.prefix : folder)} hint=${`It replaces the prefix of the file, "${showKey(file.prefix)}", in all its keys.`} />
      <label class="row"><input type="checkbox" name="prune" />Delete the keys with the prefix that the file lacks</label>`,
      )
    }
  <//>`;
}
