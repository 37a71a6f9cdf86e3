// Finds the writes of an undo or an import. docs/undo.md has the rules, in "What undo writes".
import * as api from "../shared/api.js";

/** @typedef {{prefix: string} | {key: string}} Scope */
/** @typedef {api.Change & {seenRevision: number}} Step at that revision, the key was as it is in `before` */
/** @typedef {{key: string, reason: string}} Skip */
/** @typedef {{steps: Step[], skips: Skip[], foreignLeases?: Set<string>}} Plan */
/** @typedef {{ended: Set<string>, foreign: Set<string>}} Leases those that a key cannot get */
/** @typedef {() => void} Check throws if nobody waits any more */

/** What the browser keeps of one state. */
export const MAX_STATE_BYTES = 32 << 20;
export const TOO_MUCH =
  "These keys are too much for a browser. The commands kelvin undo, kelvin export and kelvin import have no limit.";

/** What a key takes in memory beside its bytes. */
const ENTRY_BYTES = 200;

const MAX_TXN_KEYS = 128;
const MAX_TXN_BYTES = 1 << 20;
const OPERATION_BYTES = 64;

/** @param {Scope} scope */
export const nameOf = (scope) => ("key" in scope ? scope.key : scope.prefix);

/** @param {{key: string, value: string}} entry */
export const memoryBytes = ({ key, value }) => ENTRY_BYTES + key.length + value.length;

/** @param {Scope} scope @param {number} revision @param {Check} check */
export async function stateAt(scope, revision, check) {
  if ("key" in scope) {
    const entry = await api.entryAt(scope.key, revision);
    return entry ? [entry] : [];
  }
  /** @type {api.Entry[]} */
  const entries = [];
  let bytes = 0;
  let from = "";
  do {
    check();
    const page = await api.folder(scope.prefix, { from, revision, recursive: true });
    entries.push(...page.entries);
    for (const entry of page.entries) bytes += memoryBytes(entry);
    if (bytes > MAX_STATE_BYTES) throw new Error(TOO_MUCH);
    from = page.next;
  } while (from);
  return entries;
}

/**
 * Leads from the current state to another one.
 * @param {Scope} scope @param {api.Content[]} target @param {Check} check @returns {Promise<Step[]>}
 */
export async function stepsTo(scope, target, check) {
  const revision = await api.currentRevision(nameOf(scope));
  const [now, wanted] = [await stateAt(scope, revision, check), target].map(
    (entries) => new Map(entries.map((entry) => [entry.key, entry])),
  );
  return [...new Set([...now.keys(), ...wanted.keys()])]
    .map((key) => ({
      key,
      before: /** @type {api.Entry} */ (now.get(key)),
      after: wanted.get(key),
      seenRevision: revision,
    }))
    .filter(differs);
}

/**
 * The steps that take changes back.
 * @param {api.Change[]} changes @param {number} revision at which they were written @returns {Step[]}
 */
export const reversed = (changes, revision) =>
  changes.map(({ key, before, after }) => ({
    key,
    before: after && { ...after, revision },
    after: before,
    seenRevision: revision,
  }));

/**
 * Skips the keys that were written since they were seen.
 * @param {Step[]} steps @param {api.Overview} limits @param {Check} check @returns {Promise<Plan>}
 */
export async function withoutLaterChanges(steps, limits, check) {
  /** @type {Plan} */
  const plan = { steps: [], skips: [] };
  for (const batch of transactions(steps, limits)) {
    check();
    const changed = await api.changedAmong(batch);
    plan.steps.push(...batch.filter(({ key }) => !changed.has(key)));
    plan.skips.push(...[...changed.keys()].map((key) => ({ key, reason: "written again since then" })));
  }
  return plan;
}

/**
 * Why a key cannot get its lease; undefined if it can.
 * @param {Step} step @param {Leases} leases
 */
export function leaseObstacle({ before, after }, { ended, foreign }) {
  if (!after) return undefined;
  if (ended.has(after.lease)) return "lease ended";
  return after.lease !== before?.lease && foreign.has(after.lease) ? "lease of another prefix" : undefined;
}

/**
 * Keeps the steps that can be written, in the order of their keys.
 * @param {Plan} plan @param {Leases} leases
 * @param {boolean} detach whether a key that cannot get its lease is written without one @param {api.Overview} limits @returns {Plan}
 */
export function writable(plan, leases, detach, { maxRequestBytes }) {
  const steps = [];
  const skips = [...plan.skips];
  for (const step of plan.steps.toSorted((a, b) => (a.key < b.key ? -1 : 1))) {
    const { key, after } = step;
    const reason = leaseObstacle(step, leases);
    if (requestBytes(step) > maxRequestBytes) skips.push({ key, reason: "too large for --max-request-bytes" });
    else if (!after || !reason) steps.push(step);
    else if (detach) steps.push({ ...step, after: { ...after, lease: "" } });
    else skips.push({ key, reason });
  }
  return { steps: steps.filter(differs), skips };
}

/** @param {Omit<api.Change, "key">} change */
export const differs = ({ before, after }) => before?.value !== after?.value || before?.lease !== after?.lease;

/** The key is in the comparison, too. @param {Step} step */
const requestBytes = ({ key, after }) => OPERATION_BYTES + 2 * key.length + (after?.value.length ?? 0);

/** @param {Step[]} steps @param {api.Overview} limits */
export function transactions(steps, { maxTxnOps, maxRequestBytes }) {
  /** @type {Step[][]} */
  const batches = [];
  let freeBytes = 0;
  for (const step of steps) {
    const bytes = requestBytes(step);
    if (bytes > freeBytes || batches[batches.length - 1].length === Math.min(MAX_TXN_KEYS, maxTxnOps)) {
      batches.push([]);
      freeBytes = Math.min(MAX_TXN_BYTES, maxRequestBytes);
    }
    batches[batches.length - 1].push(step);
    freeBytes -= bytes;
  }
  return batches;
}
