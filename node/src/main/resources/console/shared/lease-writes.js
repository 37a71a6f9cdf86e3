import * as api from "./api.js";
import { writeOnce } from "./outcome.js";
import { call } from "./session.js";

/** @param {string} id */
const isLive = async (id) => (await api.secondsLeft(id)) >= 0;

/**
 * The browser draws the ID, so that it finds the lease after a lost answer.
 * @param {number} ttlSeconds
 */
export async function grantLease(ttlSeconds) {
  const id = String((crypto.getRandomValues(new BigUint64Array(1))[0] >> 1n) | 1n);
  await writeOnce(
    () => call("lease/grant", { ID: id, TTL: ttlSeconds }),
    () => isLive(id),
  );
  return id;
}

/** @param {string} id */
export const revokeLease = (id) =>
  writeOnce(
    () => call("lease/revoke", { ID: id }),
    async () => !(await isLive(id)),
  );
