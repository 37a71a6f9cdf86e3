import * as api from "../shared/api.js";
import { count, number } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useMemo, useState } from "../shared/preact.js";
import { go } from "../shared/route.js";
import { Dialog, Name, Notice, loaded } from "../shared/widgets.js";
import { ChangeRow, actionOf } from "./diff.js";
import { differences, transactions } from "./plan.js";

/** @import {Scope} from "./plan.js" */

const LISTED_KEYS = 200;

/** @param {{scope: Scope, revision: number, plain?: boolean, children: Markup}} props */
export function UndoButton({ scope, revision, plain, children }) {
  const { open } = useApp();
  return html`<button type="button" class=${plain ? "plain" : ""} onClick=${() => open(html`<${Undo} scope=${scope} revision=${revision} />`)}>${children}</button>`;
}

/**
 * A message that offers to take a write back.
 * @param {string} text @param {Scope} scope @param {number} revision that of the write
 */
export const undoable = (text, scope, revision) =>
  html`<span>${text}</span><${UndoButton} scope=${scope} revision=${revision - 1}>Undo<//>`;

/** @param {{scope: Scope, revision: number}} props */
function Undo({ scope, revision }) {
  const { overview, notify } = useApp();
  const [detach, setDetach] = useState(false);
  const [written, setWritten] = useState(0);
  const preview = useLoad(
    (/** @type {(partial: Awaited<ReturnType<typeof differences>> | undefined) => void} */ progress) =>
      differences(scope, revision, () => progress(undefined)),
    [],
  );
  const detached = preview.data?.detached ?? [];
  const changes = useMemo(
    () => [...(preview.data?.changes ?? []), ...(detach ? detached : [])],
    [preview.data, detach],
  );
  const batches = useMemo(() => transactions(changes, overview), [changes]);

  async function restore() {
    let done = 0;
    let firstRevision = 0;
    try {
      for (const batch of batches) {
        const committed = await api.commit(batch);
        if (!committed) throw new Error("A key has changed since the preview.");
        firstRevision ||= committed;
        setWritten((done += batch.length));
      }
    } catch (error) {
      setWritten(0);
      preview.reload();
      throw new Error(
        `${error instanceof Error && error.message} ${number(done)} of ${count(changes.length, "key")} were written. The new preview shows what still differs.`,
      );
    }
    notify(undoable(`Changed ${count(done, "key")}.`, scope, firstRevision));
    go("keys", scope);
  }

  const name = "key" in scope ? scope.key : scope.prefix;
  // Those that replace something come first.
  const listed = changes.toSorted((a, b) => Number(!a.before) - Number(!b.before)).slice(0, LISTED_KEYS);
  const totals = ["create", "update", "delete"].map(
    (action) => `${number(changes.filter((change) => actionOf(change) === action).length)} to ${action}`,
  );
  return html`<${Dialog} wide title=${html`Put ${name ? html`<${Name} of=${name} />` : "all keys"} back to revision ${revision}`}
    danger=${changes.some((change) => change.before)} verb=${changes.length > 0 && `Change ${count(changes.length, "key")}`} action=${restore}>
    ${loaded(
      preview,
      () => html`
      <p>${changes.length ? `${totals.join(", ")}. These are new writes, and watchers see them.` : "There is nothing to write."}</p>
      ${
        changes.length > 0 &&
        html`<div class="card list">
        ${listed.map(
          (change) => html`<${ChangeRow} key=${change.key} change=${change} expanded=${changes.length === 1}>
          <${Name} of=${change.key} />${change.before?.lease && html`<span class="badge warning">has a live lease</span>`}
        <//>`,
        )}
        ${changes.length > LISTED_KEYS && html`<p class="muted">and ${number(changes.length - LISTED_KEYS)} more</p>`}
      </div>`
      }
      ${
        detached.length > 0 &&
        html`<label class="row">
        <input type="checkbox" checked=${detach} onChange=${() => setDetach(!detach)} />
        Also write ${count(detached.length, "key")} whose lease has ended. Without a lease, a key never expires.
      </label>`
      }
      ${
        batches.length > 1 &&
        html`<${Notice} level="warning" title="This is not atomic">
        It takes ${count(batches.length, "transaction")}. Keep this page open until the end.
      <//>`
      }
      ${written > 0 && html`<progress value=${written} max=${changes.length} />`}`,
    )}
  <//>`;
}
