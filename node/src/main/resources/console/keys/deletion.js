import { prefixRange } from "../shared/bytes.js";
import { count } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { call } from "../shared/session.js";
import { Dialog, Name, Notice, loaded } from "../shared/widgets.js";
import { commit, deletePrefix } from "./commit.js";
import { undoable } from "./undo.js";

/** @param {{leased: boolean}} props whether a key has a lease */
const WayBack = ({ leased }) =>
  leased
    ? html`<${Notice} level="warning" title="An undo may not bring back all of this">
      A key with a lease returns as it was only while that lease lives. The lease of a key with a TTL ends with the key.
    <//>`
    : html`<p class="muted">You can undo this until the history is compacted.</p>`;

/** @param {{entry: import("../shared/api.js").Entry}} props */
export function DeleteKey({ entry }) {
  const { notify } = useApp();
  const { key } = entry;
  async function remove() {
    const revision = await commit([{ key, before: entry }]);
    if (!revision) throw new Error("Somebody else has changed this key. Nothing was deleted. Cancel to see it.");
    notify(undoable("Deleted 1 key.", { key }, [revision]));
  }
  return html`<${Dialog} danger title="Delete this key?" verb="Delete 1 key" action=${remove}><${Name} of=${key} /><${WayBack} leased=${Boolean(entry.lease)} /><//>`;
}

/** @param {{prefix: string}} props */
export function DeletePrefix({ prefix }) {
  const { notify } = useApp();
  const counted = useLoad(() => survey(prefix), []);
  const { keys = 0, leased, revision: countedRevision = 0 } = counted.data ?? {};
  async function remove() {
    const deletion = await deletePrefix(prefix, countedRevision);
    if (!deletion) {
      counted.reload();
      throw new Error("Somebody else has changed these keys. Nothing was deleted. They are counted again.");
    }
    notify(undoable(`Deleted ${count(deletion.keys, "key")}.`, { prefix }, [deletion.revision]));
  }
  return html`<${Dialog} danger title="Delete all keys with this prefix?" verb=${keys > 0 && `Delete ${count(keys, "key")}`} action=${remove}>
    <${Name} of=${prefix} />
    ${loaded(counted, () =>
      keys
        ? html`<p class="muted">This includes the keys in all folders below.</p><${WayBack} leased=${leased} />`
        : html`<p class="muted">There are no such keys.</p>`,
    )}
  <//>`;
}

/** @param {string} prefix */
async function survey(prefix) {
  const range = prefixRange(prefix);
  const counting = [{ request_range: { ...range, count_only: true } }];
  const compare = [{ ...range, target: "LEASE", lease: 0 }];
  const { succeeded, header, responses } = await call("kv/txn", { compare, success: counting, failure: counting });
  return {
    keys: Number(responses[0].response_range.count ?? 0),
    leased: !succeeded,
    revision: Number(header.revision),
  };
}
