import { useApp } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { Name } from "../shared/widgets.js";
import { nameOf, stateAt, stepsTo, withoutLaterChanges } from "./plan.js";
import { Preview } from "./preview.js";

/** @import {Check, Plan, Scope, Step} from "./plan.js" */

/**
 * A preview whose writes can be taken back.
 * @param {Markup} title @param {Scope} scope @param {(check: Check) => Promise<Plan>} load
 */
export const preview = (title, scope, load, undo = true) =>
  html`<${Preview} title=${title} scope=${scope} load=${load} undo=${undo}
    report=${(/** @type {string} */ text, /** @type {Step[]} */ wayBack) => undoable(text, scope, () => wayBack)} />`;

/**
 * Puts all keys of a scope back to a revision.
 * @param {{scope: Scope, revision: number, plain?: boolean, children: Markup}} props
 */
export function UndoButton({ scope, revision, plain, children }) {
  const { open } = useApp();
  const name = nameOf(scope);
  const title = html`Put ${name ? html`<${Name} of=${name} />` : "all keys"} back to revision ${revision}`;
  /** @param {Check} check */
  const load = async (check) => ({
    steps: await stepsTo(scope, await stateAt(scope, revision, check), check),
    skips: [],
  });
  return html`<button type="button" class=${plain ? "plain" : ""} onClick=${() => open(preview(title, scope, load))}>${children}</button>`;
}

/**
 * A message that offers to take one write back, and none that came after it.
 * @param {string} text @param {Scope} scope is shown after the undo @param {(check: Check) => Step[] | Promise<Step[]>} wayBack
 * @returns {Markup}
 */
export const undoable = (text, scope, wayBack) => html`<${Undoable} text=${text} scope=${scope} wayBack=${wayBack} />`;

/** @param {{text: string, scope: Scope, wayBack: Parameters<typeof undoable>[2]}} props */
function Undoable({ text, scope, wayBack }) {
  const { overview, open } = useApp();
  /** @param {Check} check */
  const load = async (check) => withoutLaterChanges(await wayBack(check), overview, check);
  return html`<span>${text}</span><button onClick=${() => open(preview("Undo this change", scope, load))}>Undo</button>`;
}
