import { useApp } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { Name } from "../shared/widgets.js";
import { Preview } from "./preview.js";

/** @import {Scope, Source} from "./undo-steps.js" */

/**
 * A preview whose writes can be taken back.
 * @param {Markup} title @param {Scope} scope @param {Source} source
 */
export const preview = (title, scope, source) =>
  html`<${Preview} title=${title} scope=${scope} source=${source}
    report=${(/** @type {string} */ text, /** @type {number[]} */ revisions) => undoable(text, scope, revisions, source.keys)} />`;

/**
 * Puts all keys of a scope back to a revision.
 * @param {{scope: Scope, revision: number, plain?: boolean, children: Markup}} props
 */
export function UndoButton({ scope, revision, plain, children }) {
  const { open } = useApp();
  const name = "key" in scope ? scope.key : scope.prefix;
  const title = html`Put ${name ? html`<${Name} of=${name} />` : "all keys"} back to revision ${revision}`;
  return html`<button type="button" class=${plain ? "plain" : ""} onClick=${() => open(preview(title, scope, { revision }))}>${children}</button>`;
}

/**
 * A message that offers to take the writes of some revisions back, and none that came after them.
 * @param {string} text @param {Scope} scope is shown after the undo @param {number[]} revisions
 * @param {string[]} [keys] those that were written, if the scope does not have all @returns {Markup}
 */
export const undoable = (text, scope, revisions, keys) =>
  html`<${Undoable} text=${text} scope=${scope} source=${{ revisions, keys }} />`;

/** @param {{text: string, scope: Scope, source: Source}} props */
function Undoable({ text, scope, source }) {
  const { open } = useApp();
  return html`<span>${text}</span><button onClick=${() => open(preview("Undo this change", scope, source))}>Undo</button>`;
}
