import * as api from "../shared/api.js";
import { folderOf, parseKey, showKey } from "../shared/bytes.js";
import { useApp, useLoad, useSubmit } from "../shared/hooks.js";
import { html, useState } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { Crumbs, Empty, Name, Pager, loaded } from "../shared/widgets.js";
import { DeletePrefix } from "./deletion.js";
import { Editor } from "./editor.js";
import { ExportDialog } from "./export.js";
import { ImportDialog } from "./import.js";
import { Listing, PAGE_ENTRIES } from "./listing.js";
import { FolderHistory, PastNotice } from "./past.js";
import { Search } from "./search.js";

/** @param {{route: import("../shared/route.js").Route}} props */
export function FolderView({ route: { prefix, search, from, at } }) {
  const { overview, open } = useApp();
  const page = useLoad(
    async () => {
      const options = { revision: at, limit: PAGE_ENTRIES };
      let found = await api.folder(prefix, { ...options, from });
      while (found.next && !found.entries.length) found = await api.folder(prefix, { ...options, from: found.next });
      const isEmpty = !from && !search && !found.entries.length;
      return { ...found, searched: isEmpty ? await folderWithKeys(prefix, at) : folderOf(prefix) };
    },
    [],
    at || search ? 0 : 1000,
  );
  const { prefixWritable: writable, partlyWritable, prefixReadable } = page.data ?? {};
  const hasKeys = Boolean(from || page.data?.entries.length);
  const folder = folderOf(prefix);
  const name = prefix.slice(folder.length);
  // The same text leaves the address as it is, but must search again.
  const [searches, setSearches] = useState(0);
  const find = useSubmit((fields) => {
    setSearches(searches + 1);
    go("keys", { prefix: parseKey(fields.prefix), at });
  });

  /** @param {{entries: api.Entry[], next: string, searched: string}} page */
  function content({ entries, next, searched }) {
    const text = prefix.slice(searched.length);
    if (search) return html`<${Search} folder=${prefix} search=${search} from=${from} at=${at} />`;
    if (name && !hasKeys)
      return html`<${Search} widens key="${searches} ${searched}" folder=${searched} search=${text} from="" at=${at} />`;
    return html`
      ${text && html`<p><a href=${link("keys", { prefix: searched, search: text, at })}>Search the folders for <${Name} of=${text} /></a></p>`}
      ${
        entries.length
          ? html`<${Listing} entries=${entries} folder=${folder} at=${at} />`
          : html`<${Empty} title=${overview.root ? "No keys here" : "No keys here that you may read"}>If keys were deleted, History brings them back.<//>`
      }
      <${Pager} from=${from} next=${next} href=${(/** @type {string} */ from) => link("keys", { prefix, from, at })} />`;
  }

  // Beside the matches of a search, an action on the whole folder would seem to mean only them.
  const showsMatches = Boolean(search || (name && !hasKeys));
  const actions = html`
    ${!showsMatches && html`<a class="button" href=${link("usage", { prefix })}>Usage</a>`}
    ${!showsMatches && html`<button data-key="h" onClick=${() => open(html`<${FolderHistory} prefix=${prefix} writable=${writable} />`)}>History</button>`}
    ${hasKeys && prefixReadable && html`<button onClick=${() => open(html`<${ExportDialog} prefix=${prefix} at=${at} />`)}>Export</button>`}
    ${!at && partlyWritable && html`<button onClick=${() => open(html`<${ImportDialog} folder=${folder} />`)}>Import</button>`}
    ${!at && hasKeys && writable && prefix && html`<button class="danger" onClick=${() => open(html`<${DeletePrefix} prefix=${prefix} />`)}>Delete all</button>`}
    ${!at && partlyWritable && html`<button class="primary" data-key="n" onClick=${() => open(html`<${Editor} name=${prefix} />`)}>New key</button>`}`;
  return html`
    <${Crumbs} path=${prefix} href=${(/** @type {string} */ prefix) => link("keys", { prefix, at })} />
    <div class="row">
      <form class="grow" role="search" onSubmit=${find.submit}>
        <input class="name" name="prefix" aria-label="Prefix or search" placeholder="Type a prefix or a part of a name" data-key="/" autocomplete="off" spellcheck=${false} defaultValue=${showKey(prefix + search)} />
      </form>
      ${search ? html`<a class="button" href=${link("keys", { prefix, at })}>End the search</a>` : actions}
    </div>
    <${PastNotice} scope=${{ prefix }} at=${at} timeMillis=${page.data?.timeMillis} writable=${writable && !showsMatches} />
    ${loaded(page, content)}`;
}

/**
 * The deepest folder above a prefix that has keys.
 * @param {string} prefix @param {number} revision
 */
async function folderWithKeys(prefix, revision) {
  for (let folder = folderOf(prefix.slice(0, -1)); folder; folder = folderOf(folder.slice(0, -1))) {
    const { entries, next } = await api.folder(folder, { revision, limit: 1 });
    if (entries.length || next) return folder;
  }
  return "";
}
