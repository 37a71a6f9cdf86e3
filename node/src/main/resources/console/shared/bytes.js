// Keys and values are strings with one character for each byte, as atob gives them. They compare as in the store.

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** What cannot be seen, or changes how its neighbours look. Some scripts need the two joiners. */
const UNSEEN = /(?![ \u200c\u200d])[\p{C}\p{Z}]/u;

/** @param {string} bytes */
export const toArray = (bytes) => Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));

/** @param {string} text */
export const encode = (text) =>
  Array.from(new TextEncoder().encode(text), (code) => String.fromCharCode(code)).join("");

/**
 * Returns nothing if the bytes are not UTF-8.
 * @param {string} bytes
 */
export function decode(bytes) {
  try {
    return UTF8.decode(toArray(bytes));
  } catch {
    return undefined;
  }
}

/**
 * Returns nothing for a binary value.
 * @param {string} bytes
 */
export const asText = (bytes) => (/[\0-\x08\x0b\x0c\x0e-\x1f]/.test(bytes) ? undefined : decode(bytes));

/** @param {string} byte */
const digits = (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0");

/** @param {string} pair */
const byteOf = (pair) => String.fromCharCode(parseInt(pair, 16));

/**
 * Shows a key on one line, with \xff for what is not readable, such as a space at an end. parseKey gives the same bytes back.
 * @param {string} key
 */
export const showKey = (key) =>
  key.replace(
    /\\(?=x[\da-fA-F]{2})|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]|^ | $/g,
    (bytes) => {
      const text = bytes.length > 1 && decode(bytes);
      return text && !UNSEEN.test(text) ? text : Array.from(bytes, (byte) => `\\x${digits(byte)}`).join("");
    },
  );

/** @param {string} text */
export const parseKey = (text) => encode(text).replace(/\\x([\da-fA-F]{2})/g, (_, pair) => byteOf(pair));

/** @param {string} bytes */
const lines = (bytes) => bytes.match(/[^]{1,16}/g) ?? [];

/** @param {string} bytes */
export const toHex = (bytes) =>
  lines(bytes)
    .map((line) => Array.from(line, digits).join(" "))
    .join("\n");

/** @param {string} bytes */
export const hexDump = (bytes) =>
  lines(bytes)
    .map(
      (line, i) =>
        `${(16 * i).toString(16).padStart(6, "0")}  ${toHex(line).padEnd(47)}  ${line.replace(/[^ -~]/g, "·")}`,
    )
    .join("\n");

/** @param {string} text */
export function parseHex(text) {
  const words = text.split(/\s+/);
  if (words.some((word) => word.length % 2 || /[^\da-f]/i.test(word))) {
    throw new Error("Each byte needs two hexadecimal digits, for example: 00 7f ff");
  }
  return words.join("").replace(/../g, byteOf);
}

/**
 * The keys with a prefix, as a range of etcd's API.
 * @param {string} prefix
 */
export function prefixRange(prefix) {
  let last = prefix.length - 1;
  while (prefix[last] === "\xff") last--;
  const end = last < 0 ? "\0" : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
  return { key: btoa(prefix || "\0"), range_end: btoa(end) };
}

/**
 * The part of a key up to its last slash.
 * @param {string} key
 */
export const folderOf = (key) => key.slice(0, key.lastIndexOf("/") + 1);
