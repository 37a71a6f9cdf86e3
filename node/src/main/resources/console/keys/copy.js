import * as api from "../shared/api.js";
import { parseKey, showKey } from "../shared/bytes.js";
import { useApp } from "../shared/hooks.js";
import { patiently } from "../shared/outcome.js";
import { html } from "../shared/preact.js";
import { go } from "../shared/route.js";
import { Dialog, Field, Name } from "../shared/widgets.js";
import { commit } from "./commit.js";
import { undoable } from "./undo.js";

/**
 * To renew a lease, its holder needs the right to write all its keys. So a key from elsewhere would take it away.
 * @param {string} lease @param {string} key
 */
async function isOfAnotherTenant(lease, key) {
  const others = (await api.tenants()).filter((other) => !key.startsWith(other.prefix));
  const keys = others.length ? await api.leaseKeys(lease) : [];
  return keys.some((attached) => others.some((other) => attached.startsWith(other.prefix)));
}

/** @param {{entry: api.Entry, renames?: boolean}} props */
export function CopyKey({ entry, renames }) {
  const { notify } = useApp();
  const verb = renames ? "Rename" : "Copy";

  /** @param {Record<string, string>} fields */
  async function copy(fields) {
    const key = parseKey(fields.key);
    if (key === entry.key) throw new Error("Give another name.");
    const lease = fields.lease ? entry.lease : "";
    if (lease && (await isOfAnotherTenant(lease, key)))
      throw new Error("The lease belongs to another tenant, which could not renew it any more. Clear the box for it.");
    // The put comes first. The lease of a key with a TTL would end with the deletion.
    const [target, source] = [
      { key, after: { ...entry, lease } },
      { key: entry.key, before: entry },
    ];
    const changes = renames ? [target, source] : [target];
    const revision = await commit(changes, renames ? [] : [source]);
    if (!revision) {
      throw new Error(
        (await patiently(() => api.entryAt(key, 0)))
          ? "A key with this name exists already. Nothing was written."
          : "Somebody else has changed this key. Nothing was written. Cancel to see it.",
      );
    }
    const keys = changes.map((change) => change.key);
    notify(undoable(`${renames ? "Renamed" : "Copied"} 1 key.`, { key: entry.key }, [revision], keys));
    go("keys", { key });
  }

  return html`<${Dialog} title=${html`${verb} <${Name} of=${entry.key} />`} verb=${verb} action=${copy}>
    <${Field} label="New name" class="name" name="key" required defaultValue=${showKey(entry.key)} />
    ${entry.lease && html`<label class="row"><input type="checkbox" name="lease" defaultChecked />Give it the lease. Its holder then needs the right to write the new key.</label>`}
    <p class="muted">The new key gets the value. The history stays with the old name.</p>
  <//>`;
}
