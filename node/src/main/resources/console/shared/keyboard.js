import { html } from "./preact.js";
import { Dialog, caretToEnd } from "./widgets.js";

const SHORTCUTS = [
  ["1 … 7", "Open a view"],
  ["j k", "Go to the next or the previous row"],
  ["/", "Type a prefix, or search"],
  ["u", "Go up one folder"],
  ["]", "Next page"],
  ["n", "New key"],
  ["e", "Edit the key"],
  ["h", "History of the folder"],
  ["Ctrl Enter", "Save"],
  ["Esc", "Close a dialog without changes"],
];

export const Shortcuts = () => html`<${Dialog} title="Keyboard">
  <table>${SHORTCUTS.map(([keys, effect]) => html`<tr><td><kbd>${keys}</kbd></td><td>${effect}</td></tr>`)}</table>
<//>`;

/**
 * An element names its shortcut in the attribute data-key.
 * @param {KeyboardEvent} event
 */
export function onKey(event) {
  const field = event.target instanceof Element && event.target.closest("input, textarea, select");
  // With Alt, Ctrl types characters on many keyboards.
  const command = event.metaKey || (event.ctrlKey && !event.altKey);
  if (field instanceof HTMLElement) {
    // A key that repeats must not confirm the conflict that its first stroke has met.
    if (command && event.key === "Enter" && !document.querySelector(".primary.danger"))
      field.closest("form")?.requestSubmit();
    if (event.key === "Escape" && !field.closest("dialog")) field.blur();
    return;
  }
  if (command || document.querySelector("dialog")) return;
  const step = { j: 1, k: -1 }[event.key];
  const rows = [...document.querySelectorAll("main td:first-child a, main summary")];
  const target = step
    ? rows[rows.findIndex((row) => row === event.target) + step]
    : document.querySelector(`[data-key="${CSS.escape(event.key)}"]`);
  if (target instanceof HTMLElement) {
    event.preventDefault();
    target.focus();
    caretToEnd();
    if (!step) target.click();
  }
}
