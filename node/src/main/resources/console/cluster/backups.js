// A cluster knows its continuous backups by their holds (docs/internals/journal.md).
import * as api from "../shared/api.js";
import { count, duration } from "../shared/format.js";
import { useLoad } from "../shared/hooks.js";
import { html, useState } from "../shared/preact.js";
import { Table } from "../shared/widgets.js";

/** @typedef {ReturnType<typeof useBackups>[number]} Backup */

/** A backup renews its hold each minute, and moves it every 10 seconds. */
export const STALE_SECONDS = 180;
const CHECK_INTERVAL_MILLIS = 30_000;

/** The key under which the browser notes a stopped backup that the user has given up. @param {api.Member["holds"][number]} hold */
const dismissal = ({ name, revision }) => `kelvin dismissed ${name} at ${revision}`;

/** @param {api.Overview} [overview] */
export function useBackups(overview) {
  const running = overview?.members.filter((member) => member.running) ?? [];
  const witness = running.find(({ id }) => id === overview?.leaderId) ?? running.find(({ holds }) => holds.length);
  const holds = (witness?.holds ?? []).filter((hold) => !(hold.expired && localStorage.getItem(dismissal(hold))));
  const [, setDismissed] = useState("");
  // The browser's clock may be wrong.
  const nowMillis = holds.length ? (witness?.vitals?.timeMillis ?? 0) : 0;
  const { data: dueRevision = 0 } = useLoad(
    async () => nowMillis && api.revisionAt(nowMillis - 1000 * STALE_SECONDS),
    [Math.ceil(nowMillis / CHECK_INTERVAL_MILLIS)],
  );
  return holds.map((hold) => ({
    ...hold,
    title: hold.destination || hold.name,
    dismiss() {
      localStorage.setItem(dismissal(hold), "true");
      setDismissed(dismissal(hold));
    },
    silent: hold.ageSeconds > STALE_SECONDS,
    late: hold.revision < dueRevision,
    // One member that has the changes is enough.
    broken: running.every((member) => member.holds.some(({ name, broken }) => name === hold.name && broken)),
  }));
}

/** @param {Backup} backup */
const stateOf = ({ expired, broken, silent, late }) =>
  expired ? "stopped" : broken ? "gap" : silent ? "silent" : late ? "behind" : "follows";

/** @param {{backups: Backup[], primary: boolean}} props */
export function Backups({ backups, primary }) {
  if (!backups.length && !primary)
    return html`<p class="muted">Only the primary is backed up. A backup agent at this site waits for a promotion.</p>`;
  if (!backups.length)
    return html`<p class="muted">No continuous backup follows this cluster. <code>kelvin backup run</code> starts one.</p>`;
  return html`<${Table} head=${html`<th>Backup</th><th>State</th><th class="number">Stored revision</th><th class="number">Behind</th><th class="number">Last heard of</th>`}>
    ${backups.map(
      (backup) => html`<tr class="backup" key=${backup.name}>
      <td><b>${backup.title}</b>${backup.destination && html`<small>${backup.name}</small>`}</td>
      <td><span class="badge ${stateOf(backup) === "follows" ? "good" : "warning"}">${stateOf(backup)}</span>${backup.expired && html`<button class="plain" onClick=${backup.dismiss}>Dismiss</button>`}</td>
      <td class="number">${backup.revision}</td>
      <td class="number">${count(backup.lagRevisions, "revision")}</td>
      <td class="number">${duration(backup.ageSeconds)} ago</td>
    </tr>`,
    )}
  <//>`;
}
