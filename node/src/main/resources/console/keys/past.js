import * as api from "../shared/api.js";
import { count, time } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { ActionsHead, Dialog, Field, Loading, Name, Notice, Table, loaded } from "../shared/widgets.js";
import { Author } from "./author.js";
import { UndoButton } from "./undo.js";

/** @param {{scope: import("./undo-steps.js").Scope, at: number, timeMillis?: number, writable?: boolean}} props the time is missing until the revision is read */
export const PastNotice = ({ scope, at, timeMillis, writable }) =>
  at > 0 &&
  html`<${Notice} level="warning" title=${timeMillis !== undefined && "This is the past"} action=${html`
    ${writable && html`<${UndoButton} scope=${scope} revision=${at}>Restore this state<//>`}
    <a class="button" href=${link("keys", scope)}>Back to now</a>`}>
    Revision ${at}${timeMillis ? `, of ${time(timeMillis)}` : ""}.
  <//>`;

/** @param {{prefix: string, writable?: boolean}} props */
export function FolderHistory({ prefix, writable }) {
  const { compactRevision, revision } = useApp().overview;
  const usage = useLoad((/** @type {(partial: api.Usage) => void} */ progress) => api.usage(prefix, {}, progress), []);
  /** @param {Record<string, string>} fields */
  async function show(fields) {
    if (!fields.revision === !fields.time) throw new Error("Give either a revision or a time.");
    // Times are shown in seconds, so one stands for the end of its second.
    go("keys", { prefix, at: Number(fields.revision) || (await api.revisionAt(Date.parse(fields.time) + 999)) });
  }
  return html`<${Dialog} wide title=${html`History of ${prefix ? html`<${Name} of=${prefix} />` : "all keys"}`} verb="Show" action=${show}>
    <div class="columns">
      <${Field} label="At a revision" name="revision" type="number" min=${compactRevision || 1} hint="The history has ${compactRevision || 1} to ${revision}." />
      <${Field} label="At a time" name="time" type="datetime-local" step="1" hint="In the time zone ${Intl.DateTimeFormat().resolvedOptions().timeZone}." />
    </div>
    ${loaded(usage, ({ complete, total, revisions }) => {
      if (!complete)
        return html`<${Loading} text="Looking for the latest changes among ${count(total.versions, "version")}…" />`;
      if (!revisions.length) return html`<p class="muted">The history has no change of these keys.</p>`;
      return html`<${Table} head=${html`<th>Revision</th><th>Time</th><th>Author</th><th class="main">Latest changes</th><${ActionsHead} />`}>
        ${revisions.map(
          ({ revision, firstRevision, timeMillis, author, firstKey, puts, deletions }) => html`<tr>
          <td>${firstRevision < revision && `${firstRevision} to `}<a href=${link("keys", { prefix, at: revision })}>${revision}</a></td>
          <td>${time(timeMillis)}</td>
          <td><${Author} of=${author} /></td>
          <td><div class="row">
            ${puts > 0 && html`<span class="badge info">${count(puts, "put")}</span>`}
            ${deletions > 0 && html`<span class="badge error">${count(deletions, "deletion")}</span>`}
            <span><${Name} of=${firstKey} />${puts + deletions > 1 && ", …"}</span>
            ${author?.explanation && html`<small class="explanation">The ${author.explanation}.</small>`}
          </div></td>
          <td class="actions">${writable && html`<${UndoButton} plain scope=${{ prefix }} revision=${firstRevision - 1}>Undo from here<//>`}</td>
        </tr>`,
        )}
      <//>`;
    })}
  <//>`;
}
