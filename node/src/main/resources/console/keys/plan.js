// Finds the writes that put keys back as they were, by the rules of `kelvin undo`.
import * as api from "../shared/api.js";

/** @typedef {{prefix: string} | {key: string}} Scope */

/** What the browser reads of each of the two states. */
const MAX_STATE_BYTES = 32 << 20;

/** What a key takes beside its bytes, in a transaction or in memory. */
const ENTRY_BYTES = 200;

/** @param {Scope} scope @param {number} revision @param {() => void} check throws if nobody waits any more */
async function stateAt(scope, revision, check) {
  if ("key" in scope) {
    const entry = await api.entryAt(scope.key, revision);
    return new Map(entry ? [[entry.key, entry]] : []);
  }
  /** @type {Map<string, api.Entry>} */
  const state = new Map();
  let bytes = 0;
  let page = { next: "", revision, entries: /** @type {api.Entry[]} */ ([]) };
  do {
    check();
    page = await api.folder(scope.prefix, { from: page.next, revision: page.revision, recursive: true });
    for (const entry of page.entries) {
      state.set(entry.key, entry);
      bytes += ENTRY_BYTES + entry.key.length + entry.value.length;
    }
    if (bytes > MAX_STATE_BYTES)
      throw new Error(
        "These keys are too much for a browser. Choose a longer prefix, or run kelvin undo with this --prefix, and with this revision for --at.",
      );
  } while (page.next);
  return state;
}

/** @param {Scope} scope @param {number} revision @param {() => void} check throws if nobody waits any more */
export async function differences(scope, revision, check) {
  const [then, now] = await Promise.all([stateAt(scope, revision, check), stateAt(scope, 0, check)]);
  const changes = [...new Set([...then.keys(), ...now.keys()])]
    .sort()
    .map((key) => ({ key, before: now.get(key), after: then.get(key) }))
    .filter(differs);
  /** @type {Set<string | undefined>} */
  const endedLeases = new Set();
  for (const lease of new Set(changes.map((change) => change.after?.lease))) {
    check();
    if (lease && (await api.secondsLeft(lease)) < 0) endedLeases.add(lease);
  }
  return {
    /** @type {api.Change[]} */
    changes: changes.filter((change) => !endedLeases.has(change.after?.lease)),
    /** Those whose lease has ended, as they can be written without it. */
    detached: changes
      .flatMap(({ after, ...change }) =>
        after && endedLeases.has(after.lease) ? [{ ...change, after: { ...after, lease: "" } }] : [],
      )
      .filter(differs),
  };
}

/** @param {api.Change} change */
const differs = ({ before, after }) => before?.value !== after?.value || before?.lease !== after?.lease;

/** @param {api.Change[]} changes @param {api.Overview} limits */
export function transactions(changes, { maxTxnOps, maxRequestBytes }) {
  /** @type {api.Change[][]} */
  const batches = [];
  let freeBytes = 0;
  for (const change of changes) {
    const bytes = ENTRY_BYTES + 2 * change.key.length + (change.after?.value.length ?? 0);
    if (bytes > freeBytes || batches[batches.length - 1].length === maxTxnOps) {
      batches.push([]);
      freeBytes = maxRequestBytes;
    }
    batches[batches.length - 1].push(change);
    freeBytes -= bytes;
  }
  return batches;
}
