// Takes the steps of an undo or an import. The member has the rules, and undo.proto describes the call.
import { call } from "../shared/session.js";

/** @import {Content} from "../shared/api.js" */
/** @typedef {{prefix: string} | {key: string}} Scope */
/** @typedef {{prefix: string, entries: Content[], prune: boolean}} ImportedFile */
/**
 * What the keys go back to: a revision, their state before some revisions, or a file.
 * @typedef {{revision?: number, revisions?: number[], file?: ImportedFile, keys?: string[]}} Source keys replace the scope
 */
/** @typedef {{scope: Scope, source: Source, detach: boolean}} Undo */
/** @typedef {ReturnType<typeof decode>} Step */
/** @typedef {Step["changes"][number]} Planned */

const MAX_ENTRIES = 128;
const MAX_BYTES = 256 << 10;
const STAGES = ["SURVEYING", "PLANNING", "PLANNED", "WRITING", "RELEASING", "DONE"];

/** @type {(field: Json) => number} */
const number = (field) => Number(field ?? 0);

/** @param {Json} json */
function decode({ plan = {}, result = {}, ...json }) {
  const stage = STAGES.indexOf(json.stage ?? "SURVEYING");
  return {
    planned: stage >= STAGES.indexOf("PLANNED"),
    written: stage >= STAGES.indexOf("RELEASING"),
    cursor: String(json.cursor ?? ""),
    changes: /** @type {Json[]} */ (json.changes ?? []).map((change) => ({
      key: atob(change.key),
      action: /** @type {"skip" | "create" | "update" | "delete"} */ ((change.action ?? "SKIP").toLowerCase()),
      note: String(change.note ?? ""),
      source: number(change.source),
      leaseBefore: String(change.lease_before ?? ""),
      leaseAfter: String(change.lease_after ?? ""),
    })),
    revision: number(plan.revision),
    creates: number(plan.creates),
    updates: number(plan.updates),
    deletes: number(plan.deletes),
    transactions: number(plan.transactions),
    keysWithoutLease: number(plan.lease_skips) + number(plan.detached),
    foreignLeases: Boolean(plan.foreign_leases),
    writable: Boolean(plan.writable),
    obstacle: String(plan.obstacle ?? ""),
    restored: number(result.restored),
    conflicts: number(result.conflicts),
    revisions: /** @type {Json[]} */ (json.revisions ?? []).map(number),
    txnKeys: number(json.txn_keys),
    txnEntries: /** @type {Json[]} */ (json.txn_entries ?? []).map(number),
    nextEntry: number(json.next_entry),
    maxValueBytes: number(json.max_value_bytes),
  };
}

/** Stands for the step before the first one. */
export const START = decode({});

/**
 * The part of a file that a step has asked for.
 * @param {ImportedFile} file @param {Step} last
 */
function partOf({ prefix, prune, entries }, { cursor, txnKeys, txnEntries, nextEntry, maxValueBytes }) {
  let freeBytes = Math.min(MAX_BYTES, maxValueBytes);
  const next = entries
    .slice(nextEntry, cursor ? nextEntry + MAX_ENTRIES : 0)
    .filter(({ key, value }, i) => (freeBytes -= key.length + value.length) >= 0 || i === 0);
  return {
    prefix: btoa(prefix),
    prune,
    ends: nextEntry + next.length === entries.length,
    entries: (txnKeys ? txnEntries.map((i) => entries[i]) : next).map(({ key, value, lease }) => ({
      suffix: btoa(key.slice(prefix.length)),
      lease: lease || 0,
      ...(value.length > maxValueBytes ? { too_large: true } : { value: btoa(value) }),
    })),
  };
}

/**
 * It does no harm to take a step again.
 * @param {Undo} undo @param {Step} last
 */
export async function nextStep({ scope, source: { revision, revisions, file, keys }, detach }, last) {
  const single = keys ?? ("key" in scope ? [scope.key] : []);
  const request = {
    prefix: btoa(!single.length && "prefix" in scope ? scope.prefix : ""),
    keys: single.map(btoa),
    source_revision: revisions ? revisions.reduce((a, b) => Math.min(a, b)) - 1 : revision,
    revisions,
    file: file && partOf(file, last),
    detach_leases: detach,
    write: last.planned,
    cursor: last.cursor,
  };
  return decode(await call("undo/step", request));
}
