import { encode } from "../shared/bytes.js";
import { html } from "../shared/preact.js";
import { Name } from "../shared/widgets.js";

const CAUSES = new Map([
  ["LEASE_EXPIRY", "lease expired"],
  ["LEASE_REVOCATION", "lease revoked"],
  ["UNDO", "undo"],
  ["MIGRATION", "migration"],
]);

/** @param {{of: import("../shared/api.js").Author}} props */
export function Author({ of }) {
  const cause = CAUSES.get(of?.cause ?? "");
  return html`<span class="author" title=${of?.explanation || of?.user}>
    ${of?.user ? html`<${Name} of=${encode(of.user)} />` : !cause && "–"}${cause && html`${" "}<span class="badge">${cause}</span>`}
  </span>`;
}
