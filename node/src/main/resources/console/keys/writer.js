// Writes the steps of a preview, by the same rules as RestoreWriter of the command line.
import * as api from "../shared/api.js";
import { UnknownOutcome, patiently } from "../shared/outcome.js";
import { CallError } from "../shared/session.js";
import { commit } from "./commit.js";
import { unusableLeases } from "./foreign-leases.js";
import { differs, leaseObstacle, reversed } from "./plan.js";

/** @import {Skip, Step} from "./plan.js" */

export class Writer {
  /** @type {Skip[]} */
  conflicts = [];
  /** Takes back the keys that were written. @type {Step[]} */
  wayBack = [];
  /** The keys of a transaction whose outcome stayed unknown. @type {Skip[]} */
  doubts = [];

  /** @param {boolean} undo whether the history is to show the writes as one @param {boolean} root whether the user is */
  constructor(undo, root) {
    this.undo = undo;
    this.root = root;
  }

  /** @param {Step[][]} batches each is one transaction @param {(writtenKeys: number) => void} progress */
  async write(batches, progress) {
    for (const batch of batches) {
      await this.#writeBatch(batch, batches.length === 1);
      progress(this.wayBack.length);
    }
  }

  /** @param {Step[]} batch @param {boolean} atomic */
  async #writeBatch(batch, atomic) {
    while (batch.length && !(atomic && this.conflicts.length)) {
      let refusal;
      try {
        const isOutdated = async () => (await deletedAgain(batch)).size > 0;
        const revision = await commit(batch, { undo: this.undo, isOutdated });
        if (revision) {
          this.wayBack.push(...reversed(batch, revision));
          return;
        }
      } catch (error) {
        if (error instanceof UnknownOutcome) this.doubts = batch.map(({ key }) => ({ key, reason: "no answer" }));
        if (!(error instanceof CallError && (error.leaseEnded || error.denied))) throw error;
        refusal = error;
      }
      const left = await this.#stillToWrite(batch);
      if (refusal && left.length === batch.length) throw refusal;
      batch = left;
    }
  }

  /** Leaves out the keys that somebody else has made as they should be. @param {Step[]} batch */
  async #stillToWrite(batch) {
    const keys = batch.map(({ key }) => key);
    const [entries, deleted, leases] = await patiently(() =>
      Promise.all([api.entriesAt(keys, 0), deletedAgain(batch), unusableLeases(batch, this.root, () => {})]),
    );
    const left = [];
    for (const [i, step] of batch.entries()) {
      const { key, before, after } = step;
      if (!differs({ before: entries[i], after })) continue;
      const reason =
        entries[i]?.revision !== before?.revision || deleted.has(key) ? "changed" : leaseObstacle(step, leases);
      if (reason) this.conflicts.push({ key, reason: `${reason} since the preview` });
      else left.push(step);
    }
    return left;
  }
}

/**
 * A transaction cannot tell a key that came and went from one that was missing all the time.
 * @param {Step[]} batch
 */
const deletedAgain = (batch) => api.changedAmong(batch.filter((step) => !step.before));
