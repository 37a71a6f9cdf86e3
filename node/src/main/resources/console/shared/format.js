/** @param {number} value */
export const number = (value) => value.toLocaleString("en");

/** @param {number} value @param {string} noun */
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @param {number} bytes */
export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : count(Math.round(seconds / 86400), "day");
}

const TIME = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "long" });

/**
 * In the browser's time zone, which it names. Swedish has the order of ISO 8601.
 * @param {number} millis 0 if the time is not known
 */
export const time = (millis) => (millis ? TIME.format(millis) : "–");

/**
 * An ID as the command line shows it.
 * @param {string} decimal
 */
export const hexId = (decimal) => BigInt.asUintN(64, BigInt(decimal)).toString(16);

/** @param {string} decimal */
export const leaseId = (decimal) => hexId(decimal).padStart(16, "0");

/**
 * Returns nothing if the text is no ID.
 * @param {string} hex
 */
export const parseLeaseId = (hex) =>
  /^[\da-f]{1,16}$/i.test(hex) ? String(BigInt.asIntN(64, BigInt(`0x${hex}`))) : undefined;
