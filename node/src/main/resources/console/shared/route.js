// All that selects a view is in the fragment of the address. Browsers do not send it, and do not resolve ".." in it.
import { parseKey, showKey } from "./bytes.js";

/** @typedef {ReturnType<typeof currentRoute>} Route */

export function currentRoute() {
  const [, view, query] = /^#?\/?([^?]*)\??(.*)/.exec(location.hash) ?? [];
  const parameters = new URLSearchParams(query);
  /** @param {string} name */
  const bytes = (name) => parseKey(parameters.get(name) ?? "");
  return {
    view: view || "cluster",
    prefix: bytes("prefix"),
    key: bytes("key"),
    search: bytes("search"),
    from: bytes("from"),
    sort: bytes("sort"),
    since: bytes("since"),
    /** 0 for the current revision. */
    at: Math.max(0, parseInt(bytes("at")) || 0),
  };
}

/** @param {string} view @param {Record<string, string | number>} parameters */
export function link(view, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => value);
  const query = new URLSearchParams(given.map(([name, value]) => [name, showKey(String(value))]));
  return `#/${view}${given.length ? "?" : ""}${query.toString().replaceAll("%2F", "/")}`;
}

/** Keeps only the view, so that the next user does not learn which keys the last one has looked at. */
export function dropParameters() {
  if (location.hash.includes("?")) location.replace(link(currentRoute().view));
}

/** @param {Parameters<typeof link>} target */
export function go(...target) {
  location.hash = link(...target);
}
