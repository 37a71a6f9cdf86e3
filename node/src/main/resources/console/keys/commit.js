// The transactions that change keys. After a lost answer, the history tells whether and when one was made.
import * as api from "../shared/api.js";
import { prefixRange } from "../shared/bytes.js";
import { patiently, write } from "../shared/outcome.js";
import { call } from "../shared/session.js";

/**
 * Makes all changes or none. Returns their revision, or nothing if one of the keys is not as it was before.
 * @param {api.Change[]} changes
 * @param {api.Change[]} sources further keys that must be as they were before
 */
export async function commit(changes, sources = []) {
  const request = {
    compare: [...changes, ...sources].map(({ key, before }) => ({
      key: btoa(key),
      target: "MOD",
      mod_revision: before?.revision ?? 0,
    })),
    success: changes.map(({ key, before, after }) => {
      if (!after) return { request_delete_range: { key: btoa(key) } };
      const lease = after.lease && (after.lease === before?.lease ? { ignore_lease: true } : { lease: after.lease });
      return { request_put: { key: btoa(key), value: btoa(after.value), ...lease } };
    }),
  };
  const seenRevision = await patiently(() => api.currentRevision(changes[0].key));
  return write(
    async () => {
      const { succeeded, header } = await call("kv/txn", request);
      return succeeded ? Number(header.revision) : undefined;
    },
    () => revisionOf(changes, seenRevision),
  );
}

/**
 * The changes were made if the next revision of each of their keys is the same one, and has what they write.
 * @param {api.Change[]} changes @param {number} seenRevision one before they were sent
 */
async function revisionOf(changes, seenRevision) {
  const keys = changes.map(({ key }) => key);
  const changed = await api.changedAmong(keys.map((key) => ({ key, seenRevision })));
  const revision = changed.get(keys[0]);
  if (!revision || keys.some((key) => changed.get(key) !== revision)) return undefined;
  const written = await api.entriesAt(keys, revision);
  const isMade = changes.every(
    ({ after }, i) => written[i]?.value === after?.value && written[i]?.lease === after?.lease,
  );
  return isMade ? revision : undefined;
}

/** @typedef {{keys: number, revision: number}} Deletion */

/**
 * Deletes all keys with a prefix. Returns nothing if it has deleted none, as when one was written after they were counted.
 * @param {string} prefix @param {number} countedRevision @returns {Promise<Deletion | undefined>}
 */
export async function deletePrefix(prefix, countedRevision) {
  const range = prefixRange(prefix);
  const seenRevision = await patiently(() => api.currentRevision(prefix));
  return write(
    async () => {
      const { header, responses } = await call("kv/txn", {
        compare: [{ ...range, target: "MOD", result: "LESS", mod_revision: countedRevision + 1 }],
        success: [{ request_delete_range: range }],
      });
      const keys = Number(responses?.[0].response_delete_range.deleted ?? 0);
      return keys ? { keys, revision: Number(header.revision) } : undefined;
    },
    () => deletionOf(prefix, countedRevision, seenRevision),
  );
}

/**
 * Finds the revision that has left the prefix without keys. Others can have deleted single keys before it.
 * @param {string} prefix @param {number} countedRevision @param {number} seenRevision one before the deletion was sent
 */
async function deletionOf(prefix, countedRevision, seenRevision) {
  /** @type {Deletion | undefined} */
  let last;
  for (;;) {
    const revision = last?.revision ?? seenRevision;
    const { kvs, count } = await call("kv/range", { ...prefixRange(prefix), revision, limit: 1, keys_only: true });
    if (!kvs) return last;
    if (Number(kvs[0].mod_revision) > countedRevision) return undefined;
    const [next] = (await api.changedAmong([{ key: atob(kvs[0].key), seenRevision: revision }])).values();
    if (!next) return undefined;
    last = { keys: Number(count), revision: next };
  }
}
