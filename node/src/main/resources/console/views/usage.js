import * as api from "../shared/api.js";
import { count, number, size } from "../shared/format.js";
import { useLoad } from "../shared/hooks.js";
import { html } from "../shared/preact.js";
import { go, link } from "../shared/route.js";
import { Bar, Choice, Crumbs, Empty, Facts, KeyLink, Loading, Name, Table, loaded } from "../shared/widgets.js";

const ROWS = 30;
const PERIOD_SECONDS = new Map([
  ["1m", 60],
  ["5m", 300],
  ["1h", 3600],
  ["24h", 86400],
]);
const COLUMNS = /** @type {const} */ ([
  ["bytes", "Size"],
  ["versions", "Versions"],
  ["writes", "Recent writes"],
]);

/** @param {{route: import("../shared/route.js").Route}} props */
export const UsageView = ({ route }) =>
  html`<${Report} key="${route.since || "5m"} ${route.prefix}" prefix=${route.prefix} sort=${route.sort} since=${PERIOD_SECONDS.has(route.since) ? route.since : "5m"} />`;

/** @param {{prefix: string, sort: string, since: string}} props */
function Report({ prefix, sort, since }) {
  const usage = useLoad(
    (/** @type {(partial: api.Usage) => void} */ progress) =>
      api.usage(prefix, { recentSeconds: PERIOD_SECONDS.get(since), descend: true }, progress),
    [],
  );
  const shown = usage.data?.prefix ?? prefix;
  /** @param {Record<string, string>} changed */
  const href = (changed) => link("usage", { prefix, sort, since, ...changed });
  return html`
    <header class="row">
      <div class="grow"><${Crumbs} title="Usage" path=${shown} href=${(/** @type {string} */ prefix) => href({ prefix })} /></div>
      <span class="muted">Writes of the last</span>
      <${Choice} options=${[...PERIOD_SECONDS.keys()]} chosen=${since} choose=${(/** @type {string} */ since) => go("usage", { prefix, sort, since })} />
      <a class="button" href=${link("keys", { prefix: shown })}>Browse</a>
      <button onClick=${usage.reload}>Count again</button>
    </header>
    ${loaded(usage, (report) => {
      const { total, largestKeys } = report;
      if (!report.complete)
        return !usage.error && html`<${Loading} text="Counting: ${count(total.keys, "key")} so far…" />`;
      if (!total.versions)
        return html`<${Empty} title="Nothing is stored here">This view shows which prefixes take the space, and which are written most.<//>`;
      return html`
        <${Facts} facts=${{
          Keys: number(total.keys),
          "Size of keys and values": size(total.bytes),
          "Versions in the history": number(total.versions),
          [report.wholeHistory ? "Writes in all of the history" : `Writes of the last ${since}`]: number(total.writes),
        }} />
        <${Children} report=${report} sort=${COLUMNS.find(([name]) => name === sort)?.[0] ?? "bytes"} href=${href} />
        ${
          largestKeys.length > 0 &&
          html`<${Table} head=${html`<th class="main">Largest keys</th><th class="number">Size</th>`}>
          ${largestKeys.map(({ key, bytes }) => html`<tr><td><${KeyLink} to=${key} /></td><td class="number">${size(bytes)}</td></tr>`)}
        <//>`
        }`;
    })}`;
}

/** @param {{report: api.Usage, sort: typeof COLUMNS[number][0], href: (changed: Record<string, string>) => string}} props */
function Children({ report: { prefix, total, children }, sort, href }) {
  const rows = children.toSorted((a, b) => b[sort] - a[sort]).slice(0, ROWS);
  const others = rows.reduce(
    (rest, row) => ({
      key: "",
      keys: rest.keys - row.keys,
      bytes: rest.bytes - row.bytes,
      versions: rest.versions - row.versions,
      writes: rest.writes - row.writes,
    }),
    total,
  );
  /** @param {string} key */
  const name = (key) =>
    key !== prefix && /[/:]$/.test(key)
      ? html`<a href=${href({ prefix: key })}><${Name} of=${key} /></a>`
      : html`<${KeyLink} to=${key} />`;
  return html`<${Table} head=${html`<th>Prefix</th><th class="share">Share</th><th class="number">Keys</th>
    ${COLUMNS.map(([column, title]) => html`<th class="number" aria-sort=${column === sort ? "descending" : null}><a href=${href({ sort: column })}>${title}</a></th>`)}`}>
    ${[...rows, others].map(
      (row) =>
        row.versions > 0 &&
        html`<tr>
      <td>${row.key ? name(row.key) : html`<i class="muted">all others</i>`}</td>
      <td><${Bar} part=${row[sort]} whole=${total[sort]} /></td>
      ${[number(row.keys), size(row.bytes), number(row.versions), number(row.writes)].map((fact) => html`<td class="number">${fact}</td>`)}
    </tr>`,
    )}
  <//>`;
}
