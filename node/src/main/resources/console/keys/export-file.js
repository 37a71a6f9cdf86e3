// The file of an export, as docs/export.md describes it. The command line writes the same bytes.
import { decode, encode } from "../shared/bytes.js";
import { leaseId, parseLeaseId } from "../shared/format.js";

/** @import {Content} from "../shared/api.js" */
/** @typedef {{prefix: string, revision: string, entries: Content[]}} Export */

const FORMAT = "kelvin-export-1";

/** What the browser keeps of a file. */
export const MAX_STATE_BYTES = 32 << 20;
export const TOO_MUCH =
  "These keys are too much for a browser. The commands kelvin export and kelvin import have no limit.";

/** What a key takes in memory beside its bytes. */
const ENTRY_BYTES = 200;

/** @param {Content} entry */
export const memoryBytes = ({ key, value }) => ENTRY_BYTES + key.length + value.length;

/** What terminals obey, and what editors change. */
const UNSAFE = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u2028\u2029\ufeff\ufffd]/;

const CRC_TABLE = Array.from({ length: 256 }, (_, crc) => {
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
});

/** @param {Export} file */
function checksum({ prefix, revision, entries }) {
  let crc = -1;
  for (const field of [prefix, revision, ...entries.flatMap(({ key, value, lease }) => [key, value, lease || "0"])]) {
    const bytes = `${field.length}:${field}`;
    for (let i = 0; i < bytes.length; i++) crc = (crc >>> 8) ^ CRC_TABLE[(crc ^ bytes.charCodeAt(i)) & 0xff];
  }
  return (~crc >>> 0).toString(16).padStart(8, "0");
}

/** @param {string} name @param {string} bytes */
function field(name, bytes) {
  const text = decode(bytes);
  return text === undefined || UNSAFE.test(text) ? { [`${name}_base64`]: btoa(bytes) } : { [name]: text };
}

/** @param {Export} file */
export function formatExport(file) {
  const lines = [
    { format: FORMAT, ...field("prefix", file.prefix), revision: file.revision },
    ...file.entries.map(({ key, value, lease }) => ({
      ...field("key", key),
      ...field("value", value),
      ...(lease && { lease: leaseId(lease) }),
    })),
    { checksum: checksum(file) },
  ];
  return new Blob(lines.map((line) => `${JSON.stringify(line)}\n`));
}

/** The fields of an object, and the line on which it begins. Each field can be taken once. */
class Line {
  /** @param {string} text @param {number} number */
  constructor(text, number) {
    this.number = number;
    let json;
    try {
      json = JSON.parse(text);
    } catch {
      json = undefined;
    }
    if (text.trimStart().startsWith("["))
      throw this.mistake("It must be an object, and not an array. jq -c '.[]' takes an array apart.");
    if (json?.constructor !== Object || Object.values(json).some((value) => typeof value !== "string"))
      throw this.mistake("It must be one JSON object of strings. The file is cut, damaged or no export.");
    /** @type {Map<string, string>} */
    this.fields = new Map(Object.entries(json));
    if (text.replace(/\\./g, "").split('"').length > 4 * this.fields.size + 1)
      throw this.mistake("It must have each field once.");
  }

  /** @param {string} text */
  mistake(text) {
    return new Error(`Line ${this.number}: ${text}`);
  }

  /** @param {string} name */
  take(name) {
    const text = this.fields.get(name);
    this.fields.delete(name);
    return text;
  }

  /** @param {string} name */
  takeBytes(name) {
    const text = this.take(name);
    if (text !== undefined) {
      if (/\p{Cs}/u.test(text)) throw this.mistake(`The ${name} must be valid Unicode.`);
      return encode(text);
    }
    const encoded = this.take(`${name}_base64`);
    if (encoded === undefined) throw this.mistake(`It must have ${name} or ${name}_base64.`);
    try {
      return atob(encoded);
    } catch {
      throw this.mistake(`The field ${name}_base64 must be base64.`);
    }
  }

  takeEntry() {
    const [key, value, lease = "0"] = [this.takeBytes("key"), this.takeBytes("value"), this.take("lease")];
    const id = parseLeaseId(lease);
    if (id === undefined) throw this.mistake("The lease must have up to 16 hexadecimal digits.");
    if (this.fields.size) throw this.mistake("It must have only one key, one value, and a lease.");
    return { key, value, lease: id === "0" ? "" : id };
  }
}

/** @param {Uint8Array} bytes */
function* linesOf(bytes) {
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()] ?? "utf-8";
  let text;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error("The file is cut, damaged or in another encoding. Save it in UTF-8.");
  }
  let number = 0;
  let object = [];
  for (const [, line] of text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    number++;
    if (object.length || line.trim()) object.push(line);
    // No string has a line break, and no object is nested.
    if (line.trimEnd().endsWith("}")) {
      yield new Line(object.join("\n"), number + 1 - object.length);
      object = [];
    }
  }
  if (object.length) yield new Line(object.join("\n"), number + 1 - object.length);
}

/**
 * Refuses a file that is cut or damaged.
 * @param {Blob} blob @returns {Promise<Export>}
 */
export async function parseExport(blob) {
  if (blob.size > 4 * MAX_STATE_BYTES) throw new Error(TOO_MUCH);
  const lines = linesOf(new Uint8Array(await blob.arrayBuffer()));
  const header = lines.next().value;
  if (!header || header.take("format") !== FORMAT)
    throw new Error(`This is no export. Its first line must have "format":"${FORMAT}".`);
  /** @type {Export} */
  const file = { prefix: header.takeBytes("prefix"), revision: encode(header.take("revision") ?? ""), entries: [] };
  let bytes = 0;
  /** @type {Map<string, number>} */
  const lineNumbers = new Map();
  for (const line of lines) {
    if (line.fields.has("checksum") && line.fields.size === 1) {
      file.entries.sort((a, b) => (a.key < b.key ? -1 : 1));
      if (!["none", checksum(file)].includes(line.take("checksum") ?? ""))
        throw line.mistake(
          'The checksum does not match, so the file is damaged. If you have edited it, write {"checksum":"none"}.',
        );
      const surplus = lines.next().value;
      if (surplus) throw surplus.mistake("Nothing may follow the checksum. Put new keys before it.");
      return file;
    }
    const entry = line.takeEntry();
    if (!entry.key.startsWith(file.prefix)) throw line.mistake("The key must begin with the prefix of the first line.");
    if (!entry.key) throw line.mistake("The key must not be empty.");
    if (lineNumbers.has(entry.key))
      throw new Error(`Lines ${lineNumbers.get(entry.key)} and ${line.number} have the same key. Delete one of them.`);
    lineNumbers.set(entry.key, line.number);
    if ((bytes += memoryBytes(entry)) > MAX_STATE_BYTES) throw new Error(TOO_MUCH);
    file.entries.push(entry);
  }
  throw new Error("The file is cut. Its last line, with the checksum, is missing.");
}
