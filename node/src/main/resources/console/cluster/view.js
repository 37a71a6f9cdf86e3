import { count, duration, hexId, number, size, time } from "../shared/format.js";
import { useApp } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { Bar, Facts, Notice, Table } from "../shared/widgets.js";
import { Backups } from "./backups.js";
import { Plot } from "./plot.js";
import { sum } from "./samples.js";

/** @import {Member, Vitals} from "../shared/api.js" */
/** @import {Sample} from "./samples.js" */

/** @param {{samples: Sample[], backups: import("./backups.js").Backup[], problems: import("./problems.js").Problem[], outdated: boolean}} props */
export function ClusterView({ samples, backups, problems, outdated }) {
  const { overview } = useApp();
  const { members, root } = overview;
  const self = members.find((member) => member.id === overview.memberId);
  return html`
    <header class="row"><h1 class="grow">Cluster</h1><span class="muted">${hexId(overview.clusterId)}, as ${self?.name} sees it</span></header>
    <div class="stack tight">
      ${outdated && html`<${Notice} title="The health is unknown">This page shows the last answer.<//>`}
      ${
        !outdated &&
        problems.length === 0 &&
        html`<${Notice} level="good" title="Healthy">
        ${members.length === 1 ? "The only member answers" : `All ${count(members.length, "member")} answer`}, and no alarm is raised.
      <//>`
      }
      ${problems.map(
        ({ level, title, remedy }) => html`<${Notice} level=${level} title=${title}>
        ${remedy.split("`").map((part, i) => (i % 2 ? html`<code>${part}</code>` : part))}
      <//>`,
      )}
    </div>
    <${Facts} facts=${{
      Leader: members.find((member) => member.id === overview.leaderId)?.name ?? "none",
      Term: self?.term,
      Revision: overview.revision,
      "History from": overview.compactRevision || "the start",
      Watches: root && number(sum(members.map((member) => member.vitals?.watches ?? 0))),
      Leases: root && number(self?.vitals?.leases ?? 0),
    }} />
    ${root && html`<${Plots} samples=${samples} />`}
    <${Table} head=${html`<th>Member</th><th>Role</th><th class="number">Lag</th><th class="number">Store</th>
      ${root && html`<th class="number">Log</th><th>Disk</th><th>Certificates end</th><th>Version</th>`}`}>
      ${members.map((member) => html`<${MemberRow} key=${member.id} member=${member} />`)}
    <//>
    ${root && html`<${Backups} backups=${backups} primary=${self?.clusterRole === "PRIMARY"} />`}
    ${root && self?.vitals && html`<${Pools} members=${members} names=${self.vitals.pools.map((pool) => pool.name)} />`}`;
}

/** @param {{samples: Sample[]}} props */
function Plots({ samples }) {
  /** @param {Exclude<keyof Sample, "refusingPools">} name */
  const line = (name) => samples.map((sample) => sample[name]);
  const times = line("timeSeconds");
  return html`<div class="columns">
    <${Plot} title="Requests" unit="/s" times=${times} lines=${{ reads: line("reads"), writes: line("writes") }} />
    <${Plot} title="Latency of gRPC" unit=" ms" times=${times} lines=${{ median: line("callMedianMillis"), p99: line("callP99Millis") }} />
    <${Plot} title="Latency of fsync" unit=" ms" times=${times} lines=${{ median: line("syncMedianMillis"), p99: line("syncP99Millis") }} />
  </div>`;
}

/** @param {{member: Member}} props */
function MemberRow({ member }) {
  const { leaderId, root } = useApp().overview;
  const duty = member.id === leaderId ? "leader" : member.learner ? "learner" : "follower";
  const role = member.running ? duty : member.state.toLowerCase() || "unreachable";
  return html`<tr data-role=${role}>
    <td title=${member.peerUrl}><b>${member.name}</b><small>${hexId(member.id)}</small></td>
    <td><span class="badge ${role === "leader" ? "info" : member.running ? "" : "error"}">${role}</span></td>
    ${
      member.running
        ? html`<td class="number">${number(member.lag)}</td><td class="number">${size(member.storeBytes)}</td>
        ${
          root &&
          html`<td class="number">${size(member.logBytes)}</td>
          <td><small>${size(member.freeBytes)} free</small><${Bar} warns part=${member.diskBytes - member.freeBytes} whole=${member.diskBytes} /></td>
          <td>${member.vitals ? certificates(member.vitals) : "–"}</td>
          <td>${member.version}</td>`
        }`
        : html`<td colspan=${root ? 6 : 2} />`
    }
  </tr>`;
}

/** @param {Vitals} vitals */
function certificates({ certificates, timeMillis }) {
  if (!certificates.length) return html`<span class="muted">no TLS</span>`;
  return certificates.map(
    ({ port, endMillis }) => html`<small title=${time(endMillis)}>
    ${port}: ${endMillis > timeMillis ? `in ${duration((endMillis - timeMillis) / 1000)}` : "expired"}
  </small>`,
  );
}

/** @param {{members: Member[], names: string[]}} props */
const Pools = ({
  members,
  names,
}) => html`<${Table} head=${["Memory pools", ...names].map((name) => html`<th>${name}</th>`)}>
  ${members.map(
    (member) => html`<tr>
    <td><b>${member.name}</b></td>
    ${names.map((name) => {
      const pool = member.vitals?.pools.find((each) => each.name === name);
      return html`<td title=${pool && `of ${size(pool.limitBytes)}; ${count(pool.refusals, "request")} refused since the start`}>
        ${pool ? html`<small>${size(pool.usedBytes)}</small><${Bar} warns part=${pool.usedBytes} whole=${pool.limitBytes} />` : "–"}
      </td>`;
    })}
  </tr>`,
  )}
<//>`;
