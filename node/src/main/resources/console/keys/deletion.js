import * as api from "../shared/api.js";
import { prefixRange } from "../shared/bytes.js";
import { count } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { call, write } from "../shared/session.js";
import { Dialog, Name, loaded } from "../shared/widgets.js";
import { reversed, stateAt } from "./plan.js";
import { undoable } from "./undo.js";

const WAY_BACK = "You can undo this until the history is compacted.";

/** @param {{entry: api.Entry}} props */
export function DeleteKey({ entry }) {
  const { notify } = useApp();
  const { key } = entry;
  async function remove() {
    const changes = [{ key, before: entry }];
    const revision = await api.commit(changes);
    if (!revision) throw new Error("Somebody else has changed this key. Nothing was deleted. Cancel to see it.");
    notify(undoable("Deleted 1 key.", { key }, () => reversed(changes, revision)));
  }
  return html`<${Dialog} danger title="Delete this key?" verb="Delete 1 key" action=${remove}><${Name} of=${key} /><p class="muted">${WAY_BACK}</p><//>`;
}

/** @param {{prefix: string}} props */
export function DeletePrefix({ prefix }) {
  const { notify } = useApp();
  const range = prefixRange(prefix);
  const counted = useLoad(() => call("kv/range", { ...range, count_only: true }), []);
  const keys = Number(counted.data?.count ?? 0);
  async function remove() {
    const { succeeded, header, responses } = await write("kv/txn", {
      compare: [{ ...range, target: "MOD", result: "LESS", mod_revision: Number(counted.data.header.revision) + 1 }],
      success: [{ request_delete_range: range }],
    });
    if (!succeeded) {
      counted.reload();
      throw new Error("Somebody else has written one of these keys. Nothing was deleted. They are counted again.");
    }
    const deleted = Number(responses[0].response_delete_range.deleted ?? 0);
    const revision = Number(header.revision);
    /** @param {import("./plan.js").Check} check */
    async function wayBack(check) {
      const entries = await stateAt({ prefix }, revision - 1, check);
      return reversed(
        entries.map((before) => ({ key: before.key, before })),
        revision,
      );
    }
    notify(
      deleted ? undoable(`Deleted ${count(deleted, "key")}.`, { prefix }, wayBack) : "The keys were deleted already.",
    );
  }
  return html`<${Dialog} danger title="Delete all keys with this prefix?" verb=${keys > 0 && `Delete ${count(keys, "key")}`} action=${remove}>
    <${Name} of=${prefix} />
    ${loaded(counted, () => html`<p class="muted">${keys ? `This includes the keys in all folders below. ${WAY_BACK}` : "There are no such keys."}</p>`)}
  <//>`;
}
