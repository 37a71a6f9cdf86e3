import * as api from "../shared/api.js";
import { folderOf, parseKey, showKey } from "../shared/bytes.js";
import { number, size } from "../shared/format.js";
import { useApp, useLoad, useSubmit } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { Crumbs, Empty, Icon, Name, Pager, Table, loaded } from "../shared/widgets.js";
import { DeletePrefix } from "./deletion.js";
import { Editor } from "./editor.js";
import { FolderHistory, PastNotice } from "./past.js";

const PAGE_ENTRIES = 100;

/** @param {{route: import("../shared/route.js").Route}} props */
export function FolderView({ route: { prefix, from, at } }) {
  const { overview, open } = useApp();
  const page = useLoad(
    async () => {
      const options = { revision: at, limit: PAGE_ENTRIES };
      let found = await api.folder(prefix, { ...options, from });
      while (found.next && !found.entries.length) found = await api.folder(prefix, { ...options, from: found.next });
      return found;
    },
    [],
    at ? 0 : 1000,
  );
  const writable = page.data?.prefixWritable;
  const search = useSubmit((fields) => go("keys", { prefix: parseKey(fields.prefix), at }));
  return html`
    <${Crumbs} path=${prefix} href=${(/** @type {string} */ prefix) => link("keys", { prefix, at })} />
    <div class="row">
      <form class="grow" role="search" onSubmit=${search.submit}>
        <input class="name" name="prefix" aria-label="Prefix" placeholder="Type a prefix, and press Enter" data-key="/" autocomplete="off" spellcheck=${false} defaultValue=${showKey(prefix)} />
      </form>
      <a class="button" href=${link("usage", { prefix })}>Usage</a>
      <button data-key="h" onClick=${() => open(html`<${FolderHistory} prefix=${prefix} writable=${writable} />`)}>History</button>
      ${!at && writable && prefix && html`<button class="danger" onClick=${() => open(html`<${DeletePrefix} prefix=${prefix} />`)}>Delete all</button>`}
      ${!at && html`<button class="primary" data-key="n" onClick=${() => open(html`<${Editor} name=${prefix} />`)}>New key</button>`}
    </div>
    <${PastNotice} scope=${{ prefix }} at=${at} timeMillis=${page.data?.timeMillis} writable=${writable} />
    ${loaded(
      page,
      ({ entries, next }) => html`
      ${
        entries.length
          ? html`<${Table} head=${html`<th class="main">Name</th><th class="number">Size</th><th class="number">Version</th><th class="number">Revision</th>`}>
            ${entries.map((entry) => html`<${Row} key=${entry.key} entry=${entry} name=${entry.key.slice(folderOf(prefix).length)} at=${at} />`)}
          <//>`
          : html`<${Empty} title=${overview.root ? "No keys here" : "No keys here that you may read"}>If keys were deleted, History brings them back.<//>`
      }
      <${Pager} from=${from} next=${next} href=${(/** @type {string} */ from) => link("keys", { prefix, from, at })} />`,
    )}`;
}

/** @param {{entry: api.Entry, name: string, at: number}} props */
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
