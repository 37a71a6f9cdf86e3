import { asText, hexDump, showKey, toArray } from "../shared/bytes.js";
import { html, useMemo, useState } from "../shared/preact.js";
import { Choice } from "../shared/widgets.js";
import { FORMATS, formatOf, indentJson, syntaxError, tokens } from "./syntax.js";

const SHOWN_CHARACTERS = 100_000;

/** @param {string} value @param {string} format */
function present(value, format) {
  const text = asText(value);
  if (!value) return { text: "", remark: "The value is empty." };
  if (format === "Hex") return { text: hexDump(value.slice(0, SHOWN_CHARACTERS)) };
  if (text === undefined)
    return {
      text: showKey(value.slice(0, SHOWN_CHARACTERS + 1)),
      remark: "The value is not text. Other bytes are shown as \\xff.",
    };
  if (format !== "JSON") return { text, colored: format === "YAML" };
  const remark = syntaxError(text, format);
  return remark ? { text, remark } : { text: indentJson(text), colored: true };
}

/** @param {string} text */
const colorize = (text) =>
  text
    .split(/(?<=\n)/)
    .map((line) => tokens(line).map(({ text, kind }) => (kind ? html`<span class=${kind}>${text}</span>` : text)));

/** @param {string} value */
function download(value) {
  const href = URL.createObjectURL(new Blob([toArray(value)], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: "value" }).click();
  URL.revokeObjectURL(href);
}

/** @param {{value: string}} props */
export function Value({ value }) {
  const [chosen, choose] = useState("");
  return useMemo(() => {
    const format = chosen || formatOf(value);
    const { text, remark, colored } = present(value, format);
    const shown = text.slice(0, SHOWN_CHARACTERS);
    return html`<section class="card value">
      <header class="row">
        <${Choice} options=${FORMATS} chosen=${format} choose=${choose} />
        <span class="muted grow">${remark} ${shown !== text && "This is only the beginning."}</span>
        <button class="plain" onClick=${() => download(value)}>Download</button>
      </header>
      <pre tabindex="0">${colored ? colorize(shown) : shown}</pre>
    </section>`;
  }, [value, chosen]);
}
