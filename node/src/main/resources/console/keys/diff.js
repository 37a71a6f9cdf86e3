import { diffLines } from "../lib/diff/diff/line.js";
import { asText, hexDump } from "../shared/bytes.js";
import { count, number } from "../shared/format.js";
import { html, useMemo, useState } from "../shared/preact.js";
import { Choice, loaded } from "../shared/widgets.js";
import { useObject } from "./object.js";
import { formatOf, indentJson } from "./syntax.js";

/** @import {Change} from "../shared/api.js" */

const CONTEXT_LINES = 3;
const CHANGED_LINES = 500;
const COMPARISON_MILLIS = 2000;

/** @param {string[]} values */
function comparable(values) {
  const formats = values.filter(Boolean).map(formatOf);
  if (formats.includes("Hex")) return values.map(hexDump);
  const texts = values.map((value) => asText(value) ?? "");
  // Indenting would hide a change of the line ends.
  const indents = formats.every((format) => format === "JSON") && texts[0].includes("\r") === texts[1].includes("\r");
  const indented = indents ? texts.map(indentJson) : texts;
  return indented[0] === indented[1] ? texts : indented;
}

/** @param {DiffPart} part */
function block({ value, added, removed }) {
  const lines = value
    .replace(/\n$/, "")
    .split("\n")
    .map((line) => `${added ? "+" : removed ? "-" : " "} ${line.replaceAll("\r", "␍")}`);
  const kept = added || removed ? CHANGED_LINES : CONTEXT_LINES;
  const hidden = lines.length - 2 * kept;
  if (hidden > 1) lines.splice(kept, hidden, `  … ${count(hidden, "line")} …`);
  return value && html`<div class=${added ? "good" : removed ? "error" : ""}>${lines.join("\n")}</div>`;
}

/**
 * Leaves the common beginning and end out of the comparison, whose time grows with the square of the changed lines.
 * @param {string[]} texts
 */
function compare(texts) {
  // The end of the last line is reported by itself.
  const [old, next] = texts.map((text) => (text ? text.replace(/\n$/, "").split("\n") : []));
  const shared = Math.min(old.length, next.length);
  let [head, tail] = [0, 0];
  while (head < shared && old[head] === next[head]) head++;
  while (head + tail < shared && old.at(-1 - tail) === next.at(-1 - tail)) tail++;
  const join = (/** @type {string[]} */ lines) => lines.map((line) => `${line}\n`).join("");
  const [from, to] = [old, next].map((lines) => join(lines.slice(head, lines.length - tail)));
  const middle = diffLines(from, to, { timeout: COMPARISON_MILLIS });
  const parts = middle && [
    { value: join(old.slice(0, head)) },
    ...middle,
    { value: join(old.slice(old.length - tail)) },
  ];
  return { parts, from, to, firstLine: head + 1 };
}

/** @param {{before: string, after: string}} props */
const LineDiff = ({ before, after }) =>
  useMemo(() => {
    if (before === after) return html`<p class="muted">The value is ${before ? "the same" : "empty"}.</p>`;
    const { parts, from, to, firstLine } = compare(comparable([before, after]));
    if (!parts) {
      return html`<p class="muted">Too many lines differ to mark them. These are both values from line ${number(firstLine)} to the last difference.</p>
        <div class="columns"><div><h2>Before</h2><pre class="list">${from}</pre></div><div><h2>After</h2><pre class="list">${to}</pre></div></div>`;
    }
    const lastLineEnd = before && after && before.endsWith("\n") !== after.endsWith("\n");
    return html`<pre class="diff">${parts.map(block)}</pre>
      ${lastLineEnd && html`<p class="muted">The last line ${after.endsWith("\n") ? "gets a" : "loses its"} line end.</p>`}`;
  }, [before, after]);

/**
 * Joins the lines that have the same sign.
 * @param {{text: string}} difference
 */
const fieldBlocks = ({ text }) =>
  html`<pre class="diff">${text
    .match(/(?:-.*\n)+|(?:\+.*\n)+|.+/g)
    ?.map((lines) => html`<div class=${{ "+": "good", "-": "error" }[lines[0]]}>${lines}</div>`)}</pre>`;

/** @param {{before?: string, after?: string}} props */
export function Diff({ before = "", after = "" }) {
  const [form, choose] = useState("Fields");
  const object = useObject(after, before);
  const lines = html`<${LineDiff} before=${before} after=${after} />`;
  if (!object) return lines;
  return html`
    <div class="row">
      <${Choice} options=${["Fields", "Raw"]} chosen=${form} choose=${choose} />
      ${form === "Fields" && object.switches}
    </div>
    ${form === "Fields" ? loaded(object.state, fieldBlocks) : lines}`;
}

/** @param {Change} change */
export const actionOf = ({ before, after }) => (!after ? "delete" : before ? "update" : "create");

/** @param {Omit<Change, "key">} props */
export function LeaseChange({ before, after }) {
  if (!before || !after || before.lease === after.lease) return undefined;
  const change = !after.lease ? "loses its lease" : before.lease ? "gets another lease" : "gets a lease";
  return html`<span class="badge warning">${change}</span>`;
}

/**
 * A line that opens to the difference.
 * @param {{change: Change, action?: ReturnType<typeof actionOf>, expanded?: boolean, content?: Markup, footer?: Markup, children: Markup}} props
 * content stands in place of the difference
 */
export function ChangeRow({ change, action = actionOf(change), expanded = false, content, footer, children }) {
  const [open, setOpen] = useState(expanded);
  return html`<details open=${open} onToggle=${(/** @type {EventOf<HTMLDetailsElement>} */ event) => setOpen(event.currentTarget.open)}>
    <summary class="row"><span class="badge action ${{ create: "good", update: "info", delete: "error" }[action]}">${action}</span>${action === "update" && html`<${LeaseChange} ...${change} />`}${children}</summary>
    ${open && html`<div class="stack tight">${content || html`<${Diff} before=${change.before?.value} after=${change.after?.value} />`}${footer}</div>`}
  </details>`;
}
