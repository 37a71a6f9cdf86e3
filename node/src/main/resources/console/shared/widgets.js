import { showKey } from "./bytes.js";
import { useApp, useSubmit } from "./hooks.js";
import { UnknownOutcome, outages } from "./outcome.js";
import { html, useLayoutEffect, useRef, useState } from "./preact.js";
import { link } from "./route.js";
import { throttling } from "./session.js";

/** The node cuts keys in summaries at this length. */
const NAME_BYTES = 1024;

const ICONS = {
  cluster: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01",
  keys: "M3 6a1 1 0 0 1 1-1h5l2 3h9a1 1 0 0 1 1 1v9a1 1 0 0 1-1 1H4a1 1 0 0 1-1-1z",
  key: "M6 3h8l4 4v14H6zM9 12h6M9 16h6",
  usage: "M5 20v-7M12 20V4M19 20V9",
  leases: "M12 3a9 9 0 1 0 .01 0M12 7v5l3 2",
  clients: "M3 12h4l3-8 4 16 3-8h4",
  tenants: "M4 4h16v16H4zM12 4v16M12 12h8",
  users: "M12 4a4 4 0 1 0 .01 0M4 21c0-8 16-8 16 0",
};

/** @param {{name: keyof typeof ICONS}} props */
export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

/** @param {{of: string}} props */
export const Name = ({ of }) =>
  html`<bdi class="name" dir="ltr">${showKey(of.slice(0, NAME_BYTES))}${of.length >= NAME_BYTES && "…"}</bdi>`;

/**
 * For a key of a summary. One that was cut leads to all keys that begin like it.
 * @param {{to: string}} props
 */
export const KeyLink = ({ to }) =>
  html`<a href=${link("keys", to.length === NAME_BYTES ? { prefix: to } : { key: to })}><${Name} of=${to} /></a>`;

/** @param {{title?: string, path: string, href: (prefix: string) => string}} props */
export function Crumbs({ title = "Keys", path, href }) {
  const parts = [...path.slice(0, NAME_BYTES).matchAll(/[^/]*\/|[^/]+/g)];
  return html`<h1 class="crumbs">
    <a href=${href("")} data-key=${parts.length === 1 ? "u" : null}>${title}</a>
    ${parts.map(({ 0: part, index }, i) =>
      i === parts.length - 1
        ? html`<${Name} of=${path.slice(index)} />`
        : html`<a href=${href(path.slice(0, index) + part)} data-key=${i === parts.length - 2 ? "u" : null}><${Name} of=${part} /></a>`,
    )}
  </h1>`;
}

/** @param {{level?: "good" | "info" | "warning" | "error", title?: string, action?: Markup, children?: Markup}} props */
export const Notice = ({ level = "info", title, action, children }) => html`
  <div class="notice ${level}" role=${level === "error" ? "alert" : "status"}>
    <div>${title && html`<strong>${title}</strong>`}${children}</div>
    ${action}
  </div>`;

/** @param {{error: unknown, retry?: () => void}} props */
export const Failure = ({ error, retry }) =>
  error instanceof Error &&
  html`<${Notice} level="error" action=${retry && html`<button type="button" onClick=${retry}>Try again</button>`}>${error.message}<//>`;

/** Says why requests take long. It stays a little longer than a wait, because the next one often follows. */
export function Throttled() {
  const [reason, setReason] = useState("");
  useLayoutEffect(() => {
    const ended = new AbortController();
    let timer = 0;
    /** @param {Event} event */
    function show(event) {
      const { message, waitMillis } = /** @type {CustomEvent} */ (event).detail;
      setReason(message.replace(/; try again.*/, "."));
      clearTimeout(timer);
      timer = setTimeout(() => setReason(""), waitMillis + 2000);
    }
    throttling.addEventListener("wait", show, ended);
    return () => ended.abort();
  }, []);
  return reason && html`<${Notice} title="The console goes on more slowly">${reason}<//>`;
}

/** Says that a write waits for the cluster. */
function Waiting() {
  const [outage, setOutage] = useState(/** @type {import("./outcome.js").Outage | null} */ (null));
  useLayoutEffect(() => {
    const ended = new AbortController();
    outages.addEventListener("change", (event) => setOutage(/** @type {CustomEvent} */ (event).detail), ended);
    return () => ended.abort();
  }, []);
  return (
    outage &&
    html`<${Notice} level="warning" title=${outage.message} action=${html`<button type="button" onClick=${outage.stop}>Stop waiting</button>`}>
      The console goes on asking until it knows what was written.
    <//>`
  );
}

export const Loading = ({ text = "Loading…" }) => html`<p class="loading" role="status">${text}</p>`;

/** @param {{title: string, children: Markup}} props */
export const Empty = ({ title, children }) => html`<div class="card empty"><h2>${title}</h2><p>${children}</p></div>`;

/**
 * Shows the result of useLoad. After an error, the last data stay in sight.
 * @template T
 * @param {{data?: T, error?: Error, reload: () => void}} state
 * @param {(data: T) => Markup} show
 */
export const loaded = ({ data, error, reload }, show) => html`
  <${Failure} error=${error} retry=${reload} />
  ${data === undefined ? !error && html`<${Loading} />` : show(data)}`;

/** @param {{part: number, whole: number, warns?: boolean, full?: boolean}} props */
export function Bar({ part, whole, warns, full }) {
  const share = whole > 0 ? Math.min(1, part / whole) : 0;
  return html`<div class="bar ${full ? "error" : warns && share > 0.85 ? "warning" : ""}"><div style=${{ width: `${100 * share}%` }} /></div>`;
}

/** @param {{facts: Record<string, Markup>}} props those that are false are left out */
export const Facts = ({ facts }) => html`<dl class="card facts">
  ${Object.entries(facts).map(([name, value]) => value !== false && html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

/** @param {{head: Markup, children: Markup}} props */
export const Table = ({ head, children }) =>
  html`<div class="card table" tabindex="0"><table><thead><tr>${head}</tr></thead><tbody>${children}</tbody></table></div>`;

/** The head of the last column, which has buttons. */
export const ActionsHead = () => html`<th class="actions">Actions</th>`;

/** @param {{from: string, next: string, href: (from: string) => string}} props */
export const Pager = ({ from, next, href }) =>
  (from || next) &&
  html`<div class="row end">
    ${from && html`<a class="button" href=${href("")}>First page</a>`}
    ${next && html`<a class="button" href=${href(next)} data-key="]">Next page</a>`}
  </div>`;

/** @param {{options: string[], chosen: string, choose: (option: string) => void}} props */
export const Choice = ({ options, chosen, choose }) => html`<div class="choice" role="group">
  ${options.map((option) => html`<button type="button" aria-pressed=${String(option === chosen)} onClick=${() => choose(option)}>${option}</button>`)}
</div>`;

/** @param {{label: string, hint?: string}} props the others are those of the input */
export const Field = ({ label, hint, ...input }) => html`
  <label class="field">${label}<input autocomplete="off" spellcheck=${false} ...${input} />${hint && html`<small>${hint}</small>`}</label>`;

/** A field that gets the focus from a script has its caret before its text. */
export function caretToEnd() {
  const field = document.activeElement;
  if (field instanceof HTMLInputElement && field.selectionStart !== null)
    field.setSelectionRange(field.value.length, field.value.length);
}

/** Returns the reference for a dialog that is open as long as it exists. */
export function useModal() {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    const element = dialog.current;
    const opener = document.activeElement;
    element?.showModal();
    caretToEnd();
    return () => queueMicrotask(() => opener instanceof HTMLElement && opener.focus());
  }, []);
  return dialog;
}

/**
 * A form that closes when its action has succeeded. While it works or has unsaved text, only its buttons close it.
 * @param {{title: Markup, verb?: string, action?: (fields: Record<string, string>) => unknown, danger?: boolean, wide?: boolean, unsaved?: boolean, continues?: boolean, repeatable?: boolean, children: Markup}} props
 * continues says that the action opens the next dialog, and repeatable that it knows its own earlier attempts
 */
export function Dialog({ title, verb, action, danger, wide, unsaved, continues, repeatable, children }) {
  const { open } = useApp();
  const { busy, error, submit } = useSubmit(async (fields) => {
    await action?.(fields);
    if (!continues) open();
  });
  // Another attempt would take the first one for the write of somebody else.
  /** @type {string | false | undefined} */
  const offered = (repeatable || !(error instanceof UnknownOutcome)) && verb;
  const dialog = useModal();
  const locked = busy || unsaved;
  useLayoutEffect(() => {
    const ended = new AbortController();
    if (locked) addEventListener("beforeunload", (event) => event.preventDefault(), ended);
    else addEventListener("hashchange", () => open(), ended);
    return () => ended.abort();
  }, [locked]);
  const ignoreDoubleClick = (/** @type {MouseEvent} */ event) => event.detail > 1 && event.preventDefault();
  return html`<dialog ref=${dialog} class=${wide ? "wide" : ""} aria-labelledby="dialog-title" onClose=${() => (locked ? dialog.current?.showModal() : open())}>
    <form class="stack" onSubmit=${offered ? submit : (/** @type {Event} */ event) => event.preventDefault()}>
      <h2 id="dialog-title">${title}</h2>
      ${children}
      <footer class="stack">
        <${Throttled} />
        <${Waiting} />
        <${Failure} error=${error} />
        <div class="row end">
          <button type="button" disabled=${busy} onClick=${() => open()}>${offered ? "Cancel" : "Close"}</button>
          ${offered && html`<button class=${danger ? "primary danger" : "primary"} disabled=${busy} onClick=${ignoreDoubleClick}>${offered}</button>`}
        </div>
      </footer>
    </form>
  </dialog>`;
}
