import * as api from "../shared/api.js";
import { count, duration, leaseId } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { write } from "../shared/session.js";
import { ActionsHead, Bar, Dialog, Empty, KeyLink, Pager, Table, loaded } from "../shared/widgets.js";

const LISTED_KEYS = 1000;

/** @param {{route: import("../shared/route.js").Route}} props */
export function LeasesView({ route: { from } }) {
  const { overview, open } = useApp();
  // For other users than root, the node goes through all leases.
  const page = useLoad(() => api.leases(from || "0"), [from], overview.root ? 2000 : 30_000);
  return html`
    <h1>Leases</h1>
    ${loaded(
      page,
      ({ leases, next }) => html`
      ${
        leases.length
          ? html`<${Table} head=${html`<th>Lease</th><th>Time left</th><th class="main">Keys</th><${ActionsHead} />`}>
            ${leases.map(
              ({ id, ttlSeconds, leftSeconds, keys, moreKeys }) => html`<tr key=${id}>
              <td><code>${leaseId(id)}</code></td>
              <td><small>${leftSeconds < 0 ? "ended" : `${duration(leftSeconds)} of ${duration(ttlSeconds)}`}</small><${Bar} part=${Math.max(0, leftSeconds)} whole=${ttlSeconds} /></td>
              <td>
                ${keys.length ? keys.map((key) => html`<div><${KeyLink} to=${key} /></div>`) : html`<span class="muted">none</span>`}
                ${moreKeys && html`<button class="plain" onClick=${() => open(html`<${LeaseKeys} id=${id} />`)}>More keys…</button>`}
              </td>
              <td class="actions">${!overview.readOnly && html`<button class="plain danger" onClick=${() => open(html`<${LeaseKeys} id=${id} revoking />`)}>Revoke</button>`}</td>
            </tr>`,
            )}
          <//>`
          : html`<${Empty} title=${overview.root ? "No leases" : "No leases on keys that you may read"}>A lease deletes its keys when its client stops renewing it.<//>`
      }
      <${Pager} from=${from} next=${next} href=${(/** @type {string} */ from) => link("leases", { from })} />`,
    )}`;
}

/** @param {{id: string, revoking?: boolean}} props */
function LeaseKeys({ id, revoking }) {
  const state = useLoad(() => api.leaseKeys(id), []);
  return html`<${Dialog} danger title="Lease ${leaseId(id)}" verb=${revoking && state.data && "Revoke the lease"} action=${() => write("lease/revoke", { ID: id })}>
    ${loaded(
      state,
      (keys) => html`
      <p>${revoking ? `This deletes its ${count(keys.length, "key")}. Its client loses the locks that it holds with it.` : `It has ${count(keys.length, "key")}.`}</p>
      <div class="list">
        ${keys.slice(0, LISTED_KEYS).map((key) => html`<div><${KeyLink} to=${key} /></div>`)}
        ${keys.length > LISTED_KEYS && html`<p class="muted">For the others: <code>kelvin lease timetolive --keys ${leaseId(id)}</code></p>`}
      </div>`,
    )}
  <//>`;
}
