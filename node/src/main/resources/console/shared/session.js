// Calls the JSON gateway as the user who has logged in. No cookie is used, so no other page can act as this user.
import { dropParameters } from "./route.js";

const TOKEN = `kelvin token for ${location.pathname}`;
const TIMEOUT_MILLIS = 30_000;
const UNAVAILABLE = 14;

/** Fires "change" after a write or a login. */
export const changes = new EventTarget();

/** Fires "wait" before a request is sent again, with its CallError as the detail. */
export const throttling = new EventTarget();

/** For errors of etcd's API whose texts do not say what is wrong. @type {Record<string, string>} */
const PLAIN_WORDS = {
  "invalid auth management": "while authentication is on, the user root and its role root must stay",
  "required revision is a future revision": "the cluster has not reached this revision yet",
  "required revision has been compacted": "the history no longer has this revision, because it was compacted",
};

export class CallError extends Error {
  /** @param {number} code that of gRPC @param {string} text */
  constructor(code, text) {
    const words = text.replace(/^(etcdserver|kelvin): (mvcc: )?/, "");
    super((PLAIN_WORDS[words] ?? words).replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, "."));
    this.unanswered = code === UNAVAILABLE;
    this.outdatedByChange = words === "revision of auth store is old";
    this.needsLogin = /user name is empty|invalid auth token|revision of auth store is old/.test(text);
    const [, requests, seconds] = /^tenant \S+ (reads|writes) too fast: .*; try again in (\d+) s$/.exec(words) ?? [];
    /** "reads" or "writes" if the request was beyond that rate of its tenant. */
    this.tooFast = requests;
    this.waitMillis = 1000 * Number(seconds ?? 0);
  }
}

/**
 * Only in memory, for a new token when the last one has ended.
 * @type {{name: string, password: string} | undefined}
 */
let credentials;

/** @param {string} path @param {object} request @param {string | null} token @returns {Promise<Json>} */
async function post(path, request, token, timeoutMillis = TIMEOUT_MILLIS) {
  let response, body;
  try {
    response = await fetch(`../v3/${path}`, {
      method: "POST",
      headers: token ? { Authorization: token } : {},
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(timeoutMillis),
    });
    body = await response.json();
  } catch {
    throw new CallError(UNAVAILABLE, `the node does not answer${response ? ` (HTTP status ${response.status})` : ""}`);
  }
  if (!response.ok)
    throw new CallError(body.code ?? UNAVAILABLE, body.message ?? body.detail ?? `HTTP status ${response.status}`);
  return body;
}

/** @param {{name: string, password: string}} user */
async function renewToken(user) {
  sessionStorage.setItem(TOKEN, (await post("auth/authenticate", user, null)).token);
  tabs.postMessage({ token: sessionStorage.getItem(TOKEN), name: user.name });
}

/** @param {string} name @param {string} password */
export async function logIn(name, password) {
  await renewToken({ name, password });
  credentials = { name, password };
  changes.dispatchEvent(new Event("change"));
}

/** Without a token, a proxy may have logged in. */
export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;

function endSession() {
  credentials = undefined;
  sessionStorage.removeItem(TOKEN);
  dropParameters();
  location.reload();
}

export function logOut() {
  tabs.postMessage({ loggedOut: true });
  endSession();
}

/** All tabs have one session. A new tab gets the token from an open one, so it is never stored beyond their life. */
const tabs = new BroadcastChannel(TOKEN);
tabs.addEventListener("message", async ({ data }) => {
  if (data.token) {
    if (data.name !== credentials?.name) credentials = undefined;
    sessionStorage.setItem(TOKEN, data.token);
    changes.dispatchEvent(new Event("change"));
  } else if (!hasToken()) {
    return;
  } else if (data.loggedOut) {
    endSession();
  } else if (data.asking) {
    // The token of a hidden tab may have ended. The call renews it.
    const overview = await call("console/overview").catch(() => undefined);
    if (overview) tabs.postMessage({ token: sessionStorage.getItem(TOKEN), name: overview.user });
  }
});
export const askOtherTabs = () => tabs.postMessage({ asking: true });
if (!hasToken()) askOtherTabs();

/** @param {CallError} refusal */
export function waitAsAsked(refusal) {
  throttling.dispatchEvent(new CustomEvent("wait", { detail: refusal }));
  return new Promise((resolve) => setTimeout(resolve, refusal.waitMillis));
}

/** @param {string} path @param {object} request */
export async function call(path, request = {}, timeoutMillis = TIMEOUT_MILLIS) {
  for (;;) {
    try {
      return await callAsUser(path, request, timeoutMillis);
    } catch (error) {
      if (!(error instanceof CallError && error.tooFast === "reads")) throw error;
      await waitAsAsked(error);
    }
  }
}

/** @param {string} path @param {object} request @param {number} timeoutMillis */
async function callAsUser(path, request, timeoutMillis) {
  try {
    return await post(path, request, sessionStorage.getItem(TOKEN), timeoutMillis);
  } catch (error) {
    if (!(error instanceof CallError && error.needsLogin && credentials)) throw error;
    await renewToken(credentials).catch((refusal) => {
      if (refusal.unanswered) throw refusal;
      credentials = undefined;
      throw error;
    });
    return post(path, request, sessionStorage.getItem(TOKEN), timeoutMillis);
  }
}
