import * as api from "../shared/api.js";
import { encode } from "../shared/bytes.js";
import { leaseId, number, size } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { Bar, Choice, Empty, Facts, Loading, Name, Notice, Table, loaded } from "../shared/widgets.js";

const ROWS = 30;

/** @type {Record<string, (load: api.Load) => number>} */
const SCORES = {
  requests: (load) => load.requests,
  bytes: (load) => load.receivedBytes + load.sentBytes,
  watches: (load) => load.watches,
};

/** @param {{route: import("../shared/route.js").Route}} props */
export function ClientsView({ route }) {
  const { overview } = useApp();
  const sort = Object.hasOwn(SCORES, route.sort) ? route.sort : "requests";
  return html`
    <header class="row">
      <h1 class="grow">Clients</h1>
      ${overview.root && html`<span class="muted">Sort by</span><${Choice} options=${Object.keys(SCORES)} chosen=${sort} choose=${(/** @type {string} */ sort) => go("clients", { sort })} />`}
    </header>
    ${overview.root ? html`<${Activity} score=${SCORES[sort]} />` : html`<${Empty} title="This view needs the role root">It names the users and addresses of all clients.<//>`}`;
}

/** @param {{score: (load: api.Load) => number}} props */
const Activity = ({ score }) =>
  loaded(useLoad(api.top, [], 1000), ({ pending, missingMembers, total, users, addresses, owners, lateLeases }) =>
    pending
      ? html`<${Loading} text="Measuring…" />`
      : html`
        ${missingMembers.length > 0 && html`<${Notice} level="warning" title="The clients of ${missingMembers.join(", ")} are missing">Such a member does not answer.<//>`}
        <${Facts} facts=${{
          "Requests a second": number(total.requests),
          "Received a second": size(total.receivedBytes),
          "Sent a second": size(total.sentBytes),
          Watches: number(total.watches),
        }} />
        ${lateLeases.length > 0 && html`<${LateLeases} leases=${lateLeases} />`}
        <${Owners} loads=${owners} />
        <${Loads} title="User" loads=${users} total=${total} score=${score} />
        <${Loads} title="Address" loads=${addresses} total=${total} score=${score} />`,
  );

/** @param {{leases: api.LateLease[]}} props */
const LateLeases = ({ leases }) => html`
  <${Table} head=${html`<th class="main" title="Two thirds of its TTL without a renewal, in the last five minutes">Late lease</th><th>User</th><th>Address</th><th>Member</th><th class="number">TTL</th><th class="number">Not renewed for</th>`}>
    ${leases.map(
      (late) => html`<tr key=${`${late.id} ${late.member}`}>
        <td><a href=${link("leases", { search: leaseId(late.id) })}>${leaseId(late.id)}</a>${late.overdue && html`${" "}<span class="badge error">overdue</span>`}</td>
        <td>${late.user ? html`<${Name} of=${encode(late.user)} />` : "–"}</td>
        <td>${late.address}</td>
        <td>${late.member}</td>
        <td class="number">${number(late.ttlSeconds)} s</td>
        <td class="number">${(late.gapMillis / 1000).toFixed(1)} s</td>
      </tr>`,
    )}
  <//>`;

/** @param {{loads: api.OwnerLoad[]}} props */
function Owners({ loads }) {
  const whole = loads.reduce((sum, load) => sum + load.workMillis, 0);
  return html`
    <${Table} head=${html`<th class="main" title="A tenant, else a user, else an address">Owner</th><th>Kind</th><th class="number" title="1,000 ms are about one busy core">Work/s</th><th class="number" title="For its turn, all requests added up">Waiting/s</th>`}>
      ${loads.map(
        (load) => html`<tr key=${`${load.kind} ${load.name}`}>
          <td><${Name} of=${encode(load.name)} /><${Bar} part=${load.workMillis} whole=${whole} /></td>
          <td>${load.kind}</td>
          <td class="number">${load.workMillis.toFixed(1)} ms</td>
          <td class="number">${load.waitMillis.toFixed(1)} ms</td>
        </tr>`,
      )}
    <//>`;
}

/** @param {{title: string, loads: api.Load[], total: api.Load, score: (load: api.Load) => number}} props */
const Loads = ({ title, loads, total, score }) => html`
  <${Table} head=${html`<th class="main">${title}</th><th class="number">Requests/s</th><th class="number">Received/s</th><th class="number">Sent/s</th><th class="number">Watches</th>`}>
    ${loads
      .toSorted((a, b) => score(b) - score(a))
      .slice(0, ROWS)
      .map(
        (load) => html`<tr key=${load.name}>
        <td>${load.name ? html`<${Name} of=${encode(load.name)} />` : html`<span class="muted">without a name</span>`}<${Bar} part=${score(load)} whole=${score(total)} /></td>
        <td class="number">${number(load.requests)}</td>
        <td class="number">${size(load.receivedBytes)}</td>
        <td class="number">${size(load.sentBytes)}</td>
        <td class="number">${number(load.watches)}</td>
      </tr>`,
      )}
  <//>`;
