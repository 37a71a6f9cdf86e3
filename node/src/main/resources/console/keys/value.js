import { asText, hexDump, showKey, toArray } from "../shared/bytes.js";
import { html, useMemo, useState } from "../shared/preact.js";
import { Choice, loaded } from "../shared/widgets.js";
import { useObject } from "./object.js";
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
  const object = useObject(value);
  const formats = object ? ["Object", ...FORMATS.filter((format) => format !== "YAML")] : FORMATS;
  const usual = useMemo(() => formatOf(value), [value]);
  const format = formats.includes(chosen) ? chosen : object ? "Object" : usual;
  const decoded = format === "Object" && object;
  const yaml = object?.state.data?.text ?? "";
  const { remark, content } = useMemo(() => {
    const { text, remark = "", colored } = decoded ? { text: yaml, colored: true } : present(value, format);
    const shown = text.slice(0, SHOWN_CHARACTERS);
    return {
      remark: shown === text ? remark : `${remark} This is only the beginning.`,
      content: html`<pre tabindex="0">${colored ? colorize(shown) : shown}</pre>`,
    };
  }, [value, format, yaml]);
  return html`<section class="card value">
    <header class="row">
      <${Choice} options=${formats} chosen=${format} choose=${choose} />
      <span class="muted grow">${remark}</span>
      ${decoded && decoded.switches}
      <button class="plain" onClick=${() => download(value)}>Download</button>
    </header>
    ${decoded ? loaded(decoded.state, () => content) : content}
  </section>`;
}
