import * as api from "../shared/api.js";
import { folderOf } from "../shared/bytes.js";
import { useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { Empty, Loading, Name, Pager, loaded } from "../shared/widgets.js";
import { Listing, PAGE_ENTRIES } from "./listing.js";

/** A call reads 256 KiB of keys. After this many, the user decides whether to go on. */
const CALLS_PER_PAGE = 200;

/** A member searches for no longer text. */
const MAX_SEARCH_BYTES = 256;

/** @typedef {{folder: string, search: string, entries: api.Entry[], next: string, searching: boolean}} Found */

/**
 * @param {{folder: string, search: string, from: string, at: number, widens?: boolean}} props
 * widens says that without a match, the folder's name is taken as a part of the text
 */
export function Search({ from, at, widens, ...first }) {
  const state = useLoad(async (/** @type {(partial: Found) => void} */ progress) => {
    /** @type {Found} */
    let found = { ...first, entries: [], next: from, searching: true };
    for (let calls = 1; found.searching; calls++) {
      progress(found);
      const { folder, search } = found;
      const limit = PAGE_ENTRIES - found.entries.length;
      const { entries, next } = await api.folder(folder, { search, from: found.next, revision: at, limit });
      const searching = next !== "" && entries.length < limit && calls < CALLS_PER_PAGE;
      found = { folder, search, entries: [...found.entries, ...entries], next, searching };
      const parent = folderOf(folder.slice(0, -1));
      const longer = folder.slice(parent.length) + search;
      if (widens && folder && !next && !found.entries.length && longer.length <= MAX_SEARCH_BYTES)
        found = { ...found, folder: parent, search: longer, searching: true };
    }
    return found;
  }, []);
  const { folder, search } = state.data ?? first;
  return html`
    <h2>Keys${folder && html` below <${Name} of=${folder} />`} that contain <${Name} of=${search} /></h2>
    ${loaded(state, ({ entries, next, searching }) => {
      const listing = entries.length > 0 && html`<${Listing} entries=${entries} folder=${folder} at=${at} />`;
      if (searching) return [listing, !state.error && html`<${Loading} text="Searching…" />`];
      return html`
        ${listing || html`<${Empty} title=${next ? "No match so far" : from ? "No further match" : "No match"}>The search reads the names of keys, not their values.<//>`}
        ${next && html`<p class="muted">The search has stopped before <${Name} of=${next} />. The next page goes on there.</p>`}
        <${Pager} from=${from} next=${next} href=${(/** @type {string} */ from) => link("keys", { prefix: folder, search, from, at })} />`;
    })}`;
}
