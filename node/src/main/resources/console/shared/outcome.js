// Makes writes, and finds out what became of one whose answer was lost.
import { CallError, changes, waitAsAsked } from "./session.js";

const RETRY_MILLIS = 500;

/** @typedef {{message: string, stop: () => void}} Outage */

/** Fires "change" with an Outage as the detail while the console waits for an answer, and without one afterwards. */
export const outages = new EventTarget();

/** A write was sent, and nobody can tell whether it was made. */
export class UnknownOutcome extends Error {}

/**
 * @param {unknown} error
 * @returns {error is CallError}
 */
const isUnanswered = (error) => error instanceof CallError && error.unanswered;

/**
 * Repeats an attempt until the cluster answers, or the user stops waiting.
 * @template T
 * @param {() => Promise<T>} attempt @returns {Promise<T>}
 */
export async function patiently(attempt) {
  /** @type {(error: Error) => void} */
  let stop;
  /** @type {Promise<never>} */
  const stopped = new Promise((_, reject) => (stop = reject));
  try {
    for (;;) {
      try {
        return await Promise.race([stopped, attempt()]);
      } catch (error) {
        if (!isUnanswered(error)) throw error;
        const { message } = error;
        outages.dispatchEvent(new CustomEvent("change", { detail: { message, stop: () => stop(new Error(message)) } }));
      }
      await Promise.race([stopped, new Promise((resolve) => setTimeout(resolve, RETRY_MILLIS))]);
    }
  } finally {
    outages.dispatchEvent(new CustomEvent("change"));
  }
}

/**
 * Sends a write until it is known whether it was made. A refusal proves nothing by itself: it can answer a second copy,
 * which browsers and proxies also send on their own.
 * @template T
 * @param {() => Promise<T | undefined>} send must do no harm if it is repeated; gives nothing if a condition does not hold
 * @param {() => Promise<T | undefined>} lookUp gives the result of an earlier copy, if the store shows one
 */
export async function write(send, lookUp) {
  let lost = false;
  /** @returns {Promise<T | undefined>} */
  async function attempt() {
    const earlier = lost ? await lookUp() : undefined;
    try {
      return earlier || (await send()) || (await lookUp());
    } catch (error) {
      lost ||= isUnanswered(error);
      if (error instanceof CallError && error.tooFast) return waitAsAsked(error).then(attempt);
      const made = !isUnanswered(error) && (await lookUp());
      if (made) return made;
      throw error;
    }
  }
  try {
    return await patiently(attempt);
  } catch (error) {
    throw lost && error instanceof Error
      ? new UnknownOutcome(`${error.message} The change may have been made.`, { cause: error })
      : error;
  } finally {
    changes.dispatchEvent(new Event("change"));
  }
}

/**
 * For a write that the cluster refuses the second time, such as that of a new user.
 * @param {() => Promise<unknown>} send @param {() => Promise<boolean>} isMade whether the store is as the write leaves it
 */
export async function writeOnce(send, isMade) {
  const before = await patiently(isMade);
  await write(send, async () => !before && isMade());
}
