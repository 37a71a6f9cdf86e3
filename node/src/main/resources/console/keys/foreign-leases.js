// To renew a lease, its holder needs the right to write all its keys. So a key from elsewhere would take the lease away.
import * as api from "../shared/api.js";
import { CallError, call, waitAsAsked } from "../shared/session.js";

/** @import {Check, Leases, Step} from "./plan.js" */

/**
 * Whether a lease has keys of a tenant that has no key with a prefix.
 * @param {string} lease @param {string} prefix @param {api.Tenant[]} tenants
 */
export async function isOfAnotherTenant(lease, prefix, tenants) {
  const others = tenants.filter((other) => !other.prefix.startsWith(prefix) && !prefix.startsWith(other.prefix));
  const keys = others.length ? await api.leaseKeys(lease) : [];
  return keys.some((key) => others.some((other) => key.startsWith(other.prefix)));
}

/**
 * The leases that an import must not give to further keys.
 * @param {Step[]} steps @param {string} prefix @param {boolean} moved whether the file has another prefix @param {Check} check
 */
export async function foreignLeases(steps, prefix, moved, check) {
  const leases = new Set(steps.flatMap(({ after }) => after?.lease || []));
  if (moved) return leases;
  const tenants = await api.tenants();
  for (const lease of leases) {
    check();
    if (!(await isOfAnotherTenant(lease, prefix, tenants))) leases.delete(lease);
  }
  return leases;
}

/**
 * The leases of the steps that have ended, and those that the user may not give to a key.
 * @param {Step[]} steps @param {boolean} root @param {Check} check @returns {Promise<Leases>}
 */
export async function unusableLeases(steps, root, check) {
  /** @type {Leases} */
  const leases = { ended: new Set(), foreign: new Set() };
  for (const [lease, key] of new Map(steps.map(({ key, after }) => [after?.lease, key]))) {
    check();
    if (!lease) continue;
    if ((await api.secondsLeft(lease)) < 0) leases.ended.add(lease);
    else if (!root && !(await mayAttach(key, lease))) leases.foreign.add(lease);
  }
  return leases;
}

/**
 * A member checks the rights for both branches of a transaction. Without comparisons, the second one never runs.
 * @param {string} key @param {string} lease @returns {Promise<boolean>}
 */
const mayAttach = (key, lease) =>
  call("kv/txn", { failure: [{ request_put: { key: btoa(key), lease } }] }).then(
    () => true,
    (error) => {
      if (!(error instanceof CallError) || error.unanswered) throw error;
      return error.tooFast ? waitAsAsked(error).then(() => mayAttach(key, lease)) : !error.denied;
    },
  );
