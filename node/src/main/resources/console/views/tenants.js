import * as api from "../shared/api.js";
import { number, size } from "../shared/format.js";
import { useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { Bar, Empty, Name, Table, loaded } from "../shared/widgets.js";

export function TenantsView() {
  return html`
    <h1>Tenants</h1>
    ${loaded(useLoad(api.tenants, [], 2000), (tenants) =>
      tenants.length === 0
        ? html`<${Empty} title="No tenants">A tenant is a prefix with limits. <code>kelvin tenant add</code> makes one. You see those whose keys you may read.<//>`
        : html`<${Table} head=${html`<th>Tenant</th><th class="main">Prefix</th><th class="number">Users</th><th class="number">Size</th><th class="number">Keys</th><th class="number">Leases</th><th class="number">Watches here</th><th class="number">Write limit</th><th class="number">Read limit</th>`}>
          ${tenants.map(
            (tenant) => html`<tr key=${tenant.name}>
            <td>${tenant.name}${tenant.counting && html` <span class="muted">counting…</span>`}</td>
            <td class="unbroken"><a href=${link("keys", { prefix: tenant.prefix })}><${Name} of=${tenant.prefix} /></a></td>
            <td class="number">${number(tenant.users)}</td>
            <${Quota} ...${tenant.bytes} format=${size} />
            <${Quota} ...${tenant.keys} format=${number} />
            <${Quota} ...${tenant.leases} format=${number} />
            <${Quota} ...${tenant.watches} format=${number} />
            ${[tenant.maxWriteBytesPerSecond, tenant.maxReadBytesPerSecond].map((rate) => html`<td class="number">${rate ? `${size(rate)}/s` : "–"}</td>`)}
          </tr>`,
          )}
        <//>`,
    )}`;
}

/** @param {{used: number, limit: number, full: boolean, format: (value: number) => string}} props */
const Quota = ({ used, limit, full, format }) =>
  html`<td class="number">${format(used)}${limit > 0 && html` of ${format(limit)}<${Bar} part=${used} whole=${limit} warns full=${full} />`}</td>`;
