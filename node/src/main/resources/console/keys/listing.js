import { number, size } from "../shared/format.js";
import { html } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { Icon, Name, Table } from "../shared/widgets.js";

/** @import {Entry} from "../shared/api.js" */

export const PAGE_ENTRIES = 100;

/** @param {{entries: Entry[], folder: string, at: number}} props the names begin after the folder */
export const Listing = ({ entries, folder, at }) =>
  html`<${Table} head=${html`<th class="main">Name</th><th class="number">Size</th><th class="number">Version</th><th class="number">Revision</th>`}>
    ${entries.map((entry) => html`<${Row} key=${entry.key} entry=${entry} name=${entry.key.slice(folder.length)} at=${at} />`)}
  <//>`;

/** @param {{entry: Entry, name: string, at: number}} props */
const Row = ({ entry, name, at }) => html`<tr>
  <td>
    <a class="entry" href=${link("keys", { [entry.folder ? "prefix" : "key"]: entry.key, at })}>
      <${Icon} name=${entry.folder ? "keys" : "key"} />
      ${name ? html`<${Name} of=${name} />` : html`<i>the key with this folder's name</i>`}
      ${entry.lease && html`<span class="badge">lease</span>`}
    </a>
  </td>
  ${[size(entry.valueBytes), number(entry.version), entry.revision].map((fact) => html`<td class="number">${!entry.folder && fact}</td>`)}
</tr>`;
