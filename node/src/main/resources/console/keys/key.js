import * as api from "../shared/api.js";
import { leaseId, number, size, time } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useMemo } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { Crumbs, Empty, Facts, loaded } from "../shared/widgets.js";
import { Author } from "./author.js";
import { CopyKey } from "./copy.js";
import { DeleteKey } from "./deletion.js";
import { ChangeRow } from "./diff.js";
import { Editor } from "./editor.js";
import { PastNotice } from "./past.js";
import { UndoButton } from "./undo.js";
import { Value } from "./value.js";

const PAGE_VERSIONS = 20;

/** A write gets its time a quarter of a second later. Until then, the versions are read again. */
const READS_PER_CHANGE = 3;

/** @param {{route: import("../shared/route.js").Route}} props */
export function KeyView({ route: { key, at } }) {
  const { overview, open } = useApp();
  // A compaction takes versions away.
  const known = useMemo(
    () => ({ revision: 0, reads: 0, versions: /** @type {api.Entry[]} */ ([]), more: false }),
    [overview.compactRevision],
  );
  const state = useLoad(
    async () => {
      const page = await api.folder(key, { revision: at, limit: 1 });
      const revision = page.entries.find((entry) => entry.key === key)?.revision ?? 0;
      const reads = revision === known.revision ? known.reads : 0;
      if (!reads || (reads < READS_PER_CHANGE && !known.versions[0]?.timeMillis)) {
        Object.assign(known, await versionsAt(key, page.revision), { revision, reads: reads + 1 });
      }
      return { ...known, page, entry: revision ? known.versions[0] : undefined };
    },
    [known],
    at ? 0 : 1000,
  );
  const { page, entry } = state.data ?? {};
  const writable = page?.keyWritable;
  return html`
    <header class="row">
      <div class="grow"><${Crumbs} path=${key} href=${(/** @type {string} */ prefix) => link("keys", { prefix, at })} /></div>
      ${page && !writable && html`<span class="badge">read-only</span>`}
      ${!at && entry && !overview.readOnly && html`<button onClick=${() => open(html`<${CopyKey} entry=${entry} />`)}>Copy</button>`}
      ${
        !at &&
        writable &&
        html`
        ${entry && html`<button onClick=${() => open(html`<${CopyKey} renames entry=${entry} />`)}>Rename</button>`}
        ${entry && html`<button class="danger" onClick=${() => open(html`<${DeleteKey} entry=${entry} />`)}>Delete</button>`}
        <button class="primary" data-key="e" onClick=${() => open(html`<${Editor} name=${key} entry=${entry} />`)}>${entry ? "Edit" : "Create"}</button>`
      }
    </header>
    <${PastNotice} scope=${{ key }} at=${at} timeMillis=${page?.timeMillis} writable=${writable} />
    ${loaded(
      state,
      ({ versions, more }) => html`
      ${
        entry
          ? html`<${Facts} facts=${{
              Size: size(entry.value.length),
              Version: number(entry.version),
              Revision: entry.revision,
              Written: time(entry.timeMillis),
              Author: html`<${Author} of=${entry.author} />`,
              Lease: entry.lease
                ? html`<a href=${link("leases", { search: leaseId(entry.lease) })}>${leaseId(entry.lease)}</a>`
                : "none",
            }} /><${Value} value=${entry.value} />`
          : html`<${Empty} title="This key does not exist">${versions.length ? "It was deleted. Its history is below." : "The history has no version of it."}<//>`
      }
      ${versions[0]?.author?.explanation && html`<p class="explanation muted">The ${versions[0].author.explanation}.</p>`}
      ${versions.length > 0 && html`<${History} versions=${versions} more=${more} writable=${writable} at=${at} />`}`,
    )}`;
}

/**
 * If there are more, the last version only serves the difference of the one before it.
 * @param {string} key @param {number} revision
 */
async function versionsAt(key, revision) {
  const page = await api.versions(key, revision, PAGE_VERSIONS);
  if (!page.more) return page;
  const { versions } = await api.versions(key, page.versions[page.versions.length - 1].revision - 1, 1);
  return { versions: [...page.versions, ...versions.slice(0, 1)], more: versions.length > 0 };
}

/** @param {{versions: api.Entry[], more: boolean, writable: boolean, at: number}} props */
function History({ versions, more, writable, at }) {
  const { compactRevision } = useApp().overview;
  const { key } = versions[0];
  /** The last version before a compaction can still be read there. @param {api.Entry} entry */
  const readAt = (entry) => Math.max(entry.revision, compactRevision);
  return html`
    <h2>History</h2>
    <div class="card list">
      ${versions.slice(0, more ? -1 : undefined).map(
        (entry, i) => html`<${ChangeRow} key="${entry.revision} ${entry.version}"
        change=${{ key, before: versions[i + 1], after: entry }} action=${["delete", "create"][entry.version] ?? "update"}
        content=${entry.version !== 1 && !versions[i + 1] && html`<p class="muted">The history no longer has the version before this one.</p>${entry.version > 0 && html`<${Value} value=${entry.value} />`}`}
        footer=${html`<div class="row">
          <a class="button" href=${link("keys", { key, at: readAt(entry) })}>Show this version</a>
          ${writable && (i > 0 || at > 0) && html`<${UndoButton} scope=${{ key }} revision=${readAt(entry)}>Restore this version<//>`}
        </div>`}>
        <span class="grow">Revision ${entry.revision}</span>
        <${Author} of=${entry.author} />
        <span class="muted">${time(entry.timeMillis)}</span>
      <//>`,
      )}
    </div>
    ${
      more
        ? html`<div class="row end"><a class="button" data-key="]" href=${link("keys", { key, at: readAt(versions[versions.length - 1]) })}>Earlier versions</a></div>`
        : compactRevision > 0 && html`<p class="muted">The history before revision ${compactRevision} is compacted.</p>`
    }`;
}
