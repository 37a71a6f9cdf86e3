import * as api from "../shared/api.js";
import { count, duration, leaseId, parseLeaseId, time } from "../shared/format.js";
import { useApp, useLoad, useSubmit } from "../shared/hooks.js";
import { revokeLease } from "../shared/lease-writes.js";
import { patiently } from "../shared/outcome.js";
import { html } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { ActionsHead, Bar, Dialog, Empty, KeyLink, Pager, Table, loaded } from "../shared/widgets.js";

const LISTED_KEYS = 1000;

/** @param {{route: import("../shared/route.js").Route}} props */
export function LeasesView({ route: { from, search } }) {
  const find = useSubmit((fields) => go("leases", { search: fields.id.trim() }));
  return html`
    <header class="row">
      <h1 class="grow">Leases</h1>
      <form role="search" onSubmit=${find.submit}>
        <input key=${search} class="name" name="id" aria-label="ID of a lease" placeholder="Find an ID" data-key="/" autocomplete="off" defaultValue=${search} />
      </form>
    </header>
    <${Leases} key="${from} ${search}" from=${from} search=${search} />`;
}

/** @param {{from: string, search: string}} props */
function Leases({ from, search }) {
  const { overview, open } = useApp();
  // For other users than root, the node goes through all leases.
  const page = useLoad(
    () => (search ? withId(search) : api.leases(from || "0", false)),
    [],
    overview.root ? 2000 : 30_000,
  );
  const none = search ? "No such lease" : "No leases";
  return loaded(page, ({ leases, next, expiry }) =>
    expiry
      ? html`<${Empty} title="This lease has expired">
        The ${expiry.author?.explanation}. That was revision ${expiry.revision}${expiry.timeMillis > 0 && `, of ${time(expiry.timeMillis)}`}.
        ${" "}It has deleted <${KeyLink} to=${expiry.firstKey} />, and any other keys of the lease.
      <//>`
      : html`
      ${
        leases.length
          ? html`<${Table} head=${html`<th>Lease</th><th>Time left</th><th class="main">Keys</th><${ActionsHead} />`}>
            ${leases.map(
              ({ id, ttlSeconds, leftSeconds, keys, moreKeys, revocable }) => html`<tr key=${id}>
              <td><code>${leaseId(id)}</code></td>
              <td><small>${leftSeconds < 0 ? "ended" : `${duration(leftSeconds)} of ${duration(ttlSeconds)}`}</small><${Bar} part=${Math.max(0, leftSeconds)} whole=${ttlSeconds} /></td>
              <td>
                ${keys.length ? keys.map((key) => html`<div><${KeyLink} to=${key} /></div>`) : html`<span class="muted">none</span>`}
                ${moreKeys && html`<button class="plain" onClick=${() => open(html`<${LeaseKeys} id=${id} />`)}>More keys…</button>`}
              </td>
              <td class="actions">${revocable && html`<button class="plain danger" onClick=${() => open(html`<${LeaseKeys} id=${id} revoking />`)}>Revoke</button>`}</td>
            </tr>`,
            )}
          <//>`
          : html`<${Empty} title=${overview.root ? none : `${none} on keys that you may read`}>A lease deletes its keys when its client stops renewing it.<//>`
      }
      <${Pager} from=${from} next=${next} href=${(/** @type {string} */ from) => link("leases", { from })} />`,
  );
}

/** @param {string} hex */
async function withId(hex) {
  const id = parseLeaseId(hex);
  if (id === undefined) throw new Error("The ID of a lease has up to 16 hexadecimal digits.");
  return api.leases(id, true);
}

/** @param {{id: string, revoking?: boolean}} props */
function LeaseKeys({ id, revoking }) {
  const state = useLoad(() => api.leaseKeys(id), []);
  // A revocation can have no condition, so the keys are compared just before it.
  async function revoke() {
    const shown = new Set(state.data);
    if ((await patiently(() => api.leaseKeys(id))).some((key) => !shown.has(key))) {
      state.reload();
      throw new Error("The lease has got further keys. It was not revoked. They are listed again.");
    }
    await revokeLease(id);
  }
  return html`<${Dialog} danger title="Lease ${leaseId(id)}" verb=${revoking && state.data && "Revoke the lease"} action=${revoke}>
    ${loaded(
      state,
      (keys) => html`
      <p>${revoking ? `This deletes all its keys. It has ${count(keys.length, "key")} now. Its client loses the locks that it holds with it.` : `It has ${count(keys.length, "key")}.`}</p>
      <div class="list">
        ${keys.slice(0, LISTED_KEYS).map((key) => html`<div><${KeyLink} to=${key} /></div>`)}
        ${keys.length > LISTED_KEYS && html`<p class="muted">For the others: <code>kelvin lease timetolive --keys ${leaseId(id)}</code></p>`}
      </div>`,
    )}
  <//>`;
}
