import * as api from "../shared/api.js";
import { asText, encode, parseHex, parseKey, showKey, toHex } from "../shared/bytes.js";
import { useApp } from "../shared/hooks.js";
import { grantLease, revokeLease } from "../shared/lease-writes.js";
import { UnknownOutcome, patiently } from "../shared/outcome.js";
import { html, useState } from "../shared/preact.js";
import { go } from "../shared/route.js";
import { Choice, Dialog, Failure, Field, Name, Notice } from "../shared/widgets.js";
import { commit } from "./commit.js";
import { Diff, LeaseChange } from "./diff.js";
import { FORMATS, formatOf, syntaxError } from "./syntax.js";
import { undoable } from "./undo.js";

/** @typedef {{format: string, text: string, lineEnd: string}} Draft */

/** That of etcd's leases. */
const MAX_TTL_SECONDS = 9e9;

/** @param {Draft} draft */
const valueOf = ({ format, text, lineEnd }) =>
  format === "Hex" ? parseHex(text) : encode(text.replaceAll("\n", lineEnd));

/**
 * A text field turns all line ends into \n. A value that would not come back as it is can only be edited in hex.
 * @param {string} value @param {string} format @returns {Draft}
 */
function draftOf(value, format) {
  const draft = {
    format,
    text: asText(value)?.replace(/\r\n?/g, "\n") ?? "",
    lineEnd: value.includes("\r\n") ? "\r\n" : "\n",
  };
  return format !== "Hex" && valueOf(draft) === value ? draft : { ...draft, format: "Hex", text: toHex(value) };
}

/** @param {{name: string, entry?: api.Entry}} props without an entry, the name is the beginning of a new key */
export function Editor({ name, entry }) {
  const { notify } = useApp();
  const [first] = useState(() => draftOf(entry?.value ?? "", formatOf(entry?.value ?? "")));
  const [draft, setDraft] = useState(first);
  const [formatError, setFormatError] = useState(/** @type {unknown} */ (undefined));
  // The version that a write may replace. After a conflict, it is the one that the user was shown.
  const [base, setBase] = useState(entry);
  const conflict = base !== entry;
  const [unanswered, setUnanswered] = useState(/** @type {api.Content[]} */ ([]));

  /**
   * Whether an attempt that got no answer has written a version.
   * @param {api.Entry} version @param {api.Entry} [before]
   */
  const isOwn = ({ key, value, lease, version }, before) =>
    version === (before?.version ?? 0) + 1 &&
    unanswered.some((sent) => sent.key === key && sent.value === value && sent.lease === lease);

  /**
   * Returns the revision of the save; or else the version that somebody else has written.
   * @param {api.Content} after @param {api.Entry} [before]
   * @returns {Promise<{revision?: number, current?: api.Entry}>}
   */
  async function store(after, before) {
    const revision = await commit([{ key: after.key, before, after }]);
    if (revision) return { revision };
    const current = await patiently(() => api.entryAt(after.key, 0));
    if (!current || !isOwn(current, before)) return { current };
    return current.value === after.value && current.lease === after.lease
      ? { revision: current.revision }
      : store(after, current);
  }

  /** @param {string} format */
  function switchTo(format) {
    try {
      const next = draftOf(valueOf(draft), format);
      if (next.format !== format) throw new Error("A text field would change these bytes. Edit them in hex.");
      setDraft(next);
      setFormatError(undefined);
    } catch (error) {
      setFormatError(error);
    }
  }

  /** @param {Record<string, string>} fields */
  async function save(fields) {
    const key = entry?.key ?? parseKey(fields.key);
    const mistake = syntaxError(draft.text, draft.format);
    if (mistake) throw new Error(`${mistake} Choose Text to save it as it is.`);
    const value = valueOf(draft);
    const lease = fields.ttl ? await grantLease(Number(fields.ttl)) : (base?.lease ?? "");
    // It may have expired already.
    const dropLease = async () => fields.ttl && revokeLease(lease).catch(() => {});
    const after = { key, value, lease };
    const { revision, current } = await store(after, base).catch(async (error) => {
      if (error instanceof UnknownOutcome) setUnanswered([...unanswered, after]);
      else await dropLease();
      throw error;
    });
    if (!revision) {
      await dropLease();
      const outcome = unanswered.length ? "Your earlier attempt may have come before that." : "Nothing was saved.";
      if (!entry) throw new Error(`This key exists already. ${outcome}`);
      setBase(current);
      throw new Error(`Somebody else has ${current ? "changed" : "deleted"} this key. ${outcome}`);
    }
    notify(undoable(`Saved as revision ${revision}.`, { key }, [revision]));
    go("keys", { key });
  }

  return html`<${Dialog} wide repeatable title=${entry ? html`Edit <${Name} of=${name} />` : "New key"} danger=${conflict} unsaved=${draft !== first} verb=${conflict ? "Overwrite" : "Save"} action=${save}>
    ${!entry && html`<${Field} label="Key" class="name" name="key" required defaultValue=${showKey(name)} hint=${"A slash makes a folder. \\xff stands for one byte."} />`}
    ${!entry && html`<${Field} label="Time to live, in seconds" name="ttl" type="number" min="1" max=${MAX_TTL_SECONDS} hint="The key gets a new lease, and is deleted when that ends. Without a time, it stays." />`}
    <div class="row">
      <${Choice} options=${FORMATS} chosen=${draft.format} choose=${switchTo} />
      <span class="muted">${base?.lease && "The key keeps its lease."}</span>
    </div>
    <${Failure} error=${formatError} />
    <textarea aria-label="Value" rows=${conflict || !entry ? 8 : 14} spellcheck=${false} autofocus=${Boolean(entry)} value=${draft.text}
      onInput=${(/** @type {EventOf<HTMLTextAreaElement>} */ event) => setDraft({ ...draft, text: event.currentTarget.value })} />
    ${unanswered.length > 0 && !conflict && html`<${Notice} level="warning" title="A save got no answer">You can save again. The console then finds out whether it was made.<//>`}
    ${entry?.lease && !base?.lease && html`<${Notice} level="warning" title="The key has lost its lease">If you write it now, it never expires.<//>`}
    ${conflict && html`<h2>What has changed since you began <${LeaseChange} before=${entry} after=${base} /></h2><div class="list" tabindex="0"><${Diff} before=${entry?.value} after=${base?.value} /></div>`}
  <//>`;
}
