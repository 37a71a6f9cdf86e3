import { folderOf, parseKey, showKey } from "../shared/bytes.js";
import { count } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useState } from "../shared/preact.js";
import { Dialog, Failure, Field, Loading, Name } from "../shared/widgets.js";
import { parseExport } from "./export-file.js";
import { preview } from "./undo.js";

/**
 * Keeps a file where it was, or puts it into the folder. The beginning of a name stays a part of the keys.
 * @param {string} filePrefix @param {string} folder
 */
const offeredPrefix = (filePrefix, folder) =>
  filePrefix.startsWith(folder) ? filePrefix : folder + filePrefix.slice(folderOf(filePrefix).length);

/** @param {{folder: string}} props the one that is open */
export function ImportDialog({ folder }) {
  const { open } = useApp();
  const [chosen, choose] = useState(/** @type {{file: File, field: HTMLInputElement} | undefined} */ (undefined));
  const { data: file, error } = useLoad(
    async (/** @type {(partial: undefined) => void} */ progress) => {
      progress(undefined);
      return (
        chosen &&
        parseExport(chosen.file).catch((mistake) => {
          // A browser reads a changed file only if it is chosen again, and reports only the choice of another one.
          if (chosen.field.files?.[0] === chosen.file) chosen.field.value = "";
          throw new Error(`${mistake.message} Choose the file again when it is corrected.`);
        })
      );
    },
    [chosen],
  );

  /** @param {import("./export-file.js").Export} file @param {Record<string, string>} fields */
  function showPreview(file, fields) {
    const prefix = parseKey(fields.prefix);
    const title = html`Import into ${prefix ? html`<${Name} of=${prefix} />` : "all keys"}`;
    open(preview(title, { prefix }, { file: { ...file, prune: Boolean(fields.prune) } }));
  }

  return html`<${Dialog} continues title="Import keys" verb=${file && "Preview"} action=${(/** @type {Record<string, string>} */ fields) => file && showPreview(file, fields)}>
    <${Field} label="File" type="file" hint="From Export, or from kelvin export."
      onChange=${(/** @type {EventOf<HTMLInputElement>} */ { currentTarget: field }) => choose(field.files?.[0] && { file: field.files[0], field })} />
    <${Failure} error=${error} />
    ${chosen && !file && !error && html`<${Loading} />`}
    ${
      file &&
      html`
      <p>The file has ${count(file.entries.length, "key")}.</p>
      <${Field} label="Prefix" class="name" name="prefix" defaultValue=${showKey(offeredPrefix(file.prefix, folder))} hint=${`It replaces the prefix of the file, "${showKey(file.prefix)}", in all its keys.`} />
      <label class="row"><input type="checkbox" name="prune" />Delete the keys with the prefix that the file lacks</label>`
    }
  <//>`;
}
