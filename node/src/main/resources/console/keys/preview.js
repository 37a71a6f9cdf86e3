import * as api from "../shared/api.js";
import { count, number } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useMemo, useRef, useState } from "../shared/preact.js";
import { go } from "../shared/route.js";
import { Dialog, Name, Notice, loaded } from "../shared/widgets.js";
import { ChangeRow, actionOf } from "./diff.js";
import { unusableLeases } from "./foreign-leases.js";
import { leaseObstacle, transactions, writable } from "./plan.js";
import { lackOfRoom, limitedTenants, shrinkingFirst } from "./room.js";
import { Writer } from "./writer.js";

/** @import {Check, Plan, Scope, Skip, Step} from "./plan.js" */

const LISTED_KEYS = 200;

/**
 * Shows what an undo or an import would write, and writes it.
 * @param {{undo: boolean, title: Markup, scope: Scope, load: (check: Check) => Promise<Plan>, report: (text: string, wayBack: Step[]) => Markup}} props
 * report makes the message after the writes
 */
export function Preview({ title, scope, load, report, undo }) {
  const { overview, notify } = useApp();
  const [detach, setDetach] = useState(false);
  const [writtenKeys, setWrittenKeys] = useState(0);
  const [{ conflicts, doubts }, setLeft] = useState(
    /** @type {Record<string, Skip[]>} */ ({ conflicts: [], doubts: [] }),
  );
  // Of all attempts, by key.
  const wayBack = useRef(/** @type {Map<string, Step>} */ (new Map())).current;
  const preview = useLoad(async (/** @type {(partial: undefined) => void} */ progress) => {
    const check = () => progress(undefined);
    check();
    const plan = await load(check);
    const leases = await unusableLeases(plan.steps, overview.root, check);
    plan.foreignLeases?.forEach((lease) => leases.foreign.add(lease));
    const tenants = limitedTenants(await api.tenants(), plan.steps);
    return { plan, leases, tenants, endedKeys: plan.steps.filter((step) => leaseObstacle(step, leases)).length };
  }, []);
  const { steps, skips, batches, lacks } = useMemo(() => {
    if (!preview.data) return { steps: [], skips: [], batches: [], lacks: [] };
    const { plan, leases, tenants } = preview.data;
    const { steps, skips } = writable(plan, leases, detach, overview);
    const batches = transactions(steps, overview);
    // One transaction is refused as a whole.
    if (batches.length <= 1 || !tenants.length) return { steps, skips, batches, lacks: [] };
    const lacks = tenants.flatMap((tenant) => lackOfRoom(tenant, steps) ?? []);
    return { steps, skips, batches: transactions(shrinkingFirst(steps), overview), lacks };
  }, [preview.data, detach]);

  async function write() {
    const writer = new Writer(undo, overview.root);
    const failure = await writer.write(batches, setWrittenKeys).then(
      () => writer.conflicts.length > 0 && `${count(writer.conflicts.length, "key")} changed since the preview.`,
      (error) => error.message,
    );
    writer.wayBack.forEach((step) => wayBack.set(step.key, step));
    const skipped = skips.length ? ` Skipped ${number(skips.length)}.` : "";
    if (wayBack.size) notify(report(`Changed ${count(wayBack.size, "key")}.${skipped}`, [...wayBack.values()]));
    else if (!failure) notify("Somebody else has made these changes already.");
    if (!failure) return go("keys", scope);
    setWrittenKeys(0);
    setLeft({ conflicts: writer.conflicts, doubts: writer.doubts });
    preview.reload();
    const doubt = writer.doubts.length
      ? ` ${number(writer.doubts.length)} more may have been, which Undo does not revert.`
      : "";
    throw new Error(
      `${failure} ${number(writer.wayBack.length)} of ${count(steps.length, "key")} were written.${doubt} The new preview shows what still differs.`,
    );
  }

  return html`<${Dialog} wide title=${title} danger=${steps.some((step) => step.before)}
    verb=${steps.length > 0 && !lacks.length && `Change ${count(steps.length, "key")}`} action=${write}>
    ${loaded(
      preview,
      (data) => html`
      <${Skips} skips=${skips} label="Keys that are skipped" />
      ${
        data?.endedKeys
          ? html`<label class="row">
        <input type="checkbox" checked=${detach} onChange=${() => setDetach(!detach)} />
        Also write ${count(data.endedKeys, "key")} whose lease has ended${data.leases.foreign.size ? " or belongs to another prefix" : ""}. Without a lease, a key never expires.
      </label>`
          : ""
      }
      ${
        batches.length > 1 &&
        html`<${Notice} level="warning" title="This is not atomic">
        It takes ${count(batches.length, "transaction")}. Keep this page open until the end.
      <//>`
      }
      ${lacks.map((lack) => html`<${Notice} level="error" title=${lack}>Nothing can be written until root raises the limit.<//>`)}
      <${Steps} steps=${steps} />
      ${writtenKeys > 0 && html`<progress aria-label="Written keys" value=${writtenKeys} max=${steps.length} />`}`,
    )}
    <${Skips} skips=${conflicts} label="Keys that were left as they are" />
    <${Skips} skips=${doubts} label="Keys that may have been written" />
  <//>`;
}

/** @param {{steps: Step[]}} props */
const Steps = ({ steps }) =>
  useMemo(() => {
    if (!steps.length) return html`<p>There is nothing to write.</p>`;
    const totals = ["create", "update", "delete"].map(
      (action) => `${number(steps.filter((step) => actionOf(step) === action).length)} to ${action}`,
    );
    // Those that replace something come first.
    const listed = steps.toSorted((a, b) => Number(!a.before) - Number(!b.before)).slice(0, LISTED_KEYS);
    return html`
      <p>${totals.join(", ")}. These are new writes, and watchers see them.</p>
      <div class="card list">
        ${listed.map(
          (step) => html`<${ChangeRow} key=${step.key} change=${step} expanded=${steps.length === 1}>
          <${Name} of=${step.key} />${!step.after && step.before?.lease && html`<span class="badge warning">has a live lease</span>`}
        <//>`,
        )}
        ${unlisted(steps)}
      </div>`;
  }, [steps]);

/** @param {{skips: Skip[], label: string}} props */
const Skips = ({ skips, label }) =>
  skips.length > 0 &&
  html`<h2>${label}</h2>
  <div class="card list skips" tabindex="0">
    ${skips.slice(0, LISTED_KEYS).map(({ key, reason }) => html`<p class="row"><${Name} of=${key} /><span class="badge warning">${reason}</span></p>`)}
    ${unlisted(skips)}
  </div>`;

/** @param {unknown[]} all */
const unlisted = (all) =>
  all.length > LISTED_KEYS && html`<p class="muted">and ${number(all.length - LISTED_KEYS)} more</p>`;
