import { DEFAULT_SCHEMA, Type, loadAll } from "../lib/js-yaml/js-yaml.mjs";
import { asText } from "../shared/bytes.js";

export const FORMATS = ["Text", "JSON", "YAML", "Hex"];

/** Deeper levels get no more spaces, which would grow with the square of the length. */
const MAX_DEPTH = 32;

/** Programs define their own tags, such as !Ref. */
const ANY_TAGS = DEFAULT_SCHEMA.extend(
  ["scalar", "sequence", "mapping"].map((kind) => new Type("", { kind, multi: true })),
);

/**
 * Returns why a text does not have a format; empty if it has.
 * @param {string} text @param {string} format
 */
export function syntaxError(text, format) {
  try {
    if (format === "JSON") JSON.parse(text);
    if (format === "YAML") loadAll(text, { schema: ANY_TAGS });
    return "";
  } catch (error) {
    return `This is not ${format}: ${error instanceof Error && error.message.split("\n")[0]}.`;
  }
}

/**
 * It does not parse YAML, which a small text of somebody else can keep busy for long.
 * @param {string} value
 */
export function formatOf(value) {
  const text = asText(value);
  if (text === undefined) return "Hex";
  if (/^\s*[[{]/.test(text) && !syntaxError(text, "JSON")) return "JSON";
  return /^(#.*\r?\n|---\r?\n)*[\w.-]+:\s/.test(text.slice(0, 1000)) && text.includes("\n") ? "YAML" : "Text";
}

/**
 * Changes only spaces. JSON.stringify would round numbers, and drop fields that occur twice.
 * @param {string} text valid JSON
 */
export function indentJson(text) {
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, MAX_DEPTH))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[[\]{},:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") {
      depth--;
      return newLine() + token;
    }
    return ["{", "[", ","].includes(token) ? token + newLine() : token === ":" ? ": " : token.trim();
  });
}

/** The parts of a line of JSON or YAML that get a colour. */
const TOKEN =
  /(?<label>(?:"(?:[^"\\]|\\.)*"|[\w./-]+)(?=:(?:\s|$)))|(?<string>"(?:[^"\\]|\\.)*")|(?<comment>(?<=^|\s)#.*)|(?<literal>(?:-?\d[\d.e+-]*|true|false|null)(?=,?\s*$))|[\w./-]+|\s+|[^]/g;

/** @param {string} line */
export const tokens = (line) =>
  line.length > 500
    ? [{ text: line, kind: undefined }]
    : [...line.matchAll(TOKEN)].map(({ 0: text, groups = {} }) => ({
        text,
        kind: Object.keys(groups).find((name) => groups[name]),
      }));
