import * as api from "../shared/api.js";
import { count, number } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { UnknownOutcome, patiently, write } from "../shared/outcome.js";
import { html, useMemo, useRef, useState } from "../shared/preact.js";
import { go } from "../shared/route.js";
import { Dialog, Name, Notice, loaded } from "../shared/widgets.js";
import { ChangeRow, Diff } from "./diff.js";
import { START, nextStep } from "./undo-steps.js";

/** @import {Planned, Scope, Source, Undo} from "./undo-steps.js" */
/** @typedef {Awaited<ReturnType<typeof plan>>} Plan */

const LISTED_KEYS = 200;

/** The first ones of any number of changes. */
class List {
  /** @type {Planned[]} */
  first = [];
  length = 0;

  /** @param {Planned} change */
  add(change) {
    if (++this.length <= LISTED_KEYS) this.first.push(change);
  }
}

/** @param {Undo} undo @param {() => void} check throws if nobody waits any more */
async function plan(undo, check) {
  const [replaced, created, skips] = [new List(), new List(), new List()];
  let last = START;
  while (!last.planned) {
    last = await patiently(async () => {
      check();
      return nextStep(undo, last);
    });
    for (const change of last.changes)
      ({ skip: skips, create: created, update: replaced, delete: replaced })[change.action].add(change);
  }
  const listed = [...replaced.first, ...created.first].slice(0, LISTED_KEYS);
  return { undo, last, skips, listed, keys: replaced.length + created.length };
}

/**
 * Shows what an undo or an import would write, and has it written.
 * @param {{title: Markup, scope: Scope, source: Source, report: (text: string, revisions: number[]) => Markup}} props
 * report makes the message after the writes
 */
export function Preview({ title, scope, source, report }) {
  const { notify } = useApp();
  const [detach, setDetach] = useState(false);
  const [writtenKeys, setWrittenKeys] = useState(0);
  const [attempt, setAttempt] = useState({ plan: /** @type {Plan | undefined} */ (undefined), left: new List() });
  // Of all attempts.
  const total = useRef({ keys: 0, revisions: /** @type {Set<number>} */ (new Set()) }).current;
  const preview = useLoad(
    (/** @type {(partial: undefined) => void} */ progress) =>
      plan({ scope, source, detach }, () => progress(undefined)),
    [detach],
  );
  const { data } = preview;

  /** @param {Plan} plan */
  async function carryOut(plan) {
    const left = new List();
    let { last } = plan;
    let failure = "";
    let doubt = "";
    try {
      while (last.cursor) {
        const next = await write(
          () => nextStep(plan.undo, last),
          async () => undefined,
        );
        last = /** @type {typeof last} */ (next);
        last.changes.forEach((change) => left.add(change));
        last.revisions.forEach((revision) => total.revisions.add(revision));
        setWrittenKeys(last.restored);
      }
    } catch (error) {
      failure = /** @type {Error} */ (error instanceof UnknownOutcome ? error.cause : error).message;
      if (error instanceof UnknownOutcome && last.txnKeys)
        doubt = ` Up to ${number(last.txnKeys)} more may have been, which Undo does not revert.`;
    }
    // The last step only releases the pin, which expires otherwise.
    if (last.written) failure = last.conflicts ? `${count(last.conflicts, "key")} changed since the preview.` : "";
    total.keys += last.restored;
    const skips = plan.skips.length + left.length;
    const text = `Changed ${count(total.keys, "key")}.${skips ? ` Skipped ${number(skips)}.` : ""}`;
    if (total.keys) notify(report(text, [...total.revisions]));
    else if (!failure) notify(text);
    if (!failure) return go("keys", scope);
    setWrittenKeys(0);
    setAttempt({ plan, left });
    preview.reload();
    throw new Error(
      `${failure} ${number(last.restored)} of ${count(plan.keys, "key")} were written.${doubt} The new preview shows what still differs.`,
    );
  }

  const isCurrent = data && data !== attempt.plan && data.undo.detach === detach;
  return html`<${Dialog} wide title=${title} danger=${data && data.keys > data.last.creates} action=${() => data && carryOut(data)}
    verb=${isCurrent && data.keys > 0 && data.last.writable && !data.last.obstacle && `Change ${count(data.keys, "key")}`}>
    ${loaded(
      preview,
      (data) =>
        data &&
        html`
      <${Skips} skips=${data.skips} label="Keys that are skipped" />
      ${
        (detach || data.last.keysWithoutLease > 0) &&
        html`<label class="row">
        <input type="checkbox" checked=${detach} onChange=${() => setDetach(!detach)} />
        Also write ${count(data.last.keysWithoutLease, "key")} whose lease has ended${data.last.foreignLeases ? " or belongs to another prefix" : ""}. Without a lease, a key never expires.
      </label>`
      }
      ${
        data.last.transactions > 1 &&
        html`<${Notice} level="warning" title="This is not atomic">
        It takes ${count(data.last.transactions, "transaction")}. Keep this page open until the end.
      <//>`
      }
      ${data.last.obstacle && html`<${Notice} level="error" title="There is no room for this">${data.last.obstacle.replace(/^./, (first) => first.toUpperCase())}.<//>`}
      ${!data.last.writable && html`<${Notice} level="error">You need the right to read and write all of these keys.<//>`}
      <${Changes} plan=${data} />
      ${writtenKeys > 0 && html`<progress aria-label="Written keys" value=${writtenKeys} max=${data.keys} />`}`,
    )}
    <${Skips} skips=${attempt.left} label="Keys that were left as they are" />
  <//>`;
}

/** Those that replace something come first. @param {{plan: Plan}} props */
const Changes = ({ plan }) =>
  useMemo(() => {
    if (!plan.keys) return html`<p>There is nothing to write.</p>`;
    const { creates, updates, deletes } = plan.last;
    return html`
      <p>${number(creates)} to create, ${number(updates)} to update, ${number(deletes)} to delete. These are new writes, and watchers see them.</p>
      <div class="card list">
        ${plan.listed.map(
          (change) => html`<${ChangeRow} key=${change.key} action=${change.action} expanded=${plan.keys === 1}
          change=${{ before: { lease: change.leaseBefore }, after: { lease: change.leaseAfter } }} content=${html`<${Values} plan=${plan} change=${change} />`}>
          <${Name} of=${change.key} />${change.action === "delete" && change.note && html`<span class="badge warning">${change.note}</span>`}
        <//>`,
        )}
        ${unlisted(plan.keys)}
      </div>`;
  }, [plan]);

/** A plan has no values, so they are read when a row is opened. @param {{plan: Plan, change: Planned}} props */
function Values({ plan: { undo, last }, change: { key, action, source } }) {
  const values = useLoad(async () => {
    const before = await api.entryAt(key, last.revision);
    const after =
      action === "delete" ? undefined : (undo.source.file?.entries[source] ?? (await api.entryAt(key, source)));
    return { before: before?.value, after: after?.value };
  }, [last]);
  return loaded(values, (both) => html`<${Diff} ...${both} />`);
}

/** @param {{skips: List, label: string}} props */
const Skips = ({ skips, label }) =>
  skips.length > 0 &&
  html`<h2>${label}</h2>
  <div class="card list skips" tabindex="0">
    ${skips.first.map(({ key, note }) => html`<p class="row"><${Name} of=${key} /><span class="badge warning">${note}</span></p>`)}
    ${unlisted(skips.length)}
  </div>`;

/** @param {number} keys */
const unlisted = (keys) => keys > LISTED_KEYS && html`<p class="muted">and ${number(keys - LISTED_KEYS)} more</p>`;
