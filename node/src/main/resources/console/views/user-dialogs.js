import * as api from "../shared/api.js";
import { parseKey, prefixRange } from "../shared/bytes.js";
import { patiently, writeOnce } from "../shared/outcome.js";
import { html } from "../shared/preact.js";
import { call } from "../shared/session.js";
import { Dialog, Field } from "../shared/widgets.js";

/** @type {Record<string, string>} */
export const ACCESS = { READ: "read", WRITE: "write", READWRITE: "read and write" };

/**
 * @param {string} path @param {object} request
 * @param {() => Promise<boolean>} isMade only for a change that is refused the second time
 */
const change = (path, request, isMade = async () => false) => writeOnce(() => call(`auth/${path}`, request), isMade);

/** @param {"user" | "role"} kind @param {string} name */
const exists = async (kind, name) => (await api.names(kind)).includes(name);

/** @param {string} role @param {{key: string, range_end?: string}} range in base64 */
const permissionFor = async (role, { key, range_end = "" }) =>
  (await api.permissions(role)).find((each) => btoa(each.key) === key && btoa(each.end) === range_end);

/** @param {string} title @param {(fields: Record<string, string>) => unknown} action @param {Markup} fields */
const form = (title, action, fields) => html`<${Dialog} title=${title} verb="Save" action=${action}>${fields}<//>`;

/** @param {string} label @param {string} name @param {string[][]} options each with its value and its text */
const select = (label, name, options) => html`<label class="field">${label}
  <select name=${name} required>${options.map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select>
</label>`;

const nameField = () => html`<${Field} label="Name" name="name" required />`;

const passwordFields = () => html`
  <${Field} label="Password" name="password" type="password" autocomplete="new-password" required />
  <${Field} label="The password again" name="repeated" type="password" autocomplete="new-password" required />`;

/** @param {Record<string, string>} fields */
function login({ name, password, repeated }) {
  if (password !== repeated) throw new Error("The two passwords differ.");
  return { name, password };
}

export const addUser = () =>
  form("New user", (fields) => change("user/add", login(fields), () => exists("user", fields.name)), [
    nameField(),
    passwordFields(),
  ]);

export const addRole = () =>
  form("New role", ({ name }) => change("role/add", { name }, () => exists("role", name)), nameField());

/** @param {string} name */
export const changePassword = (name) =>
  form(`New password for ${name}`, (fields) => change("user/changepw", login({ ...fields, name })), [
    passwordFields(),
    name === "root" &&
      html`<p class="muted">On Kubernetes, change root's Secret instead. The operator sets the password from it.</p>`,
  ]);

/** @param {string} user @param {string[]} roles */
export const grantRole = (user, roles) =>
  form(
    `Give a role to ${user}`,
    ({ role }) => change("user/grant", { user, role }),
    select("Role", "role", [["", ""], ...roles.map((role) => [role, role])]),
  );

/** @param {string} name */
export const grantPermission = (name) =>
  form(
    `Give a permission to ${name}`,
    async ({ permType, scope, key }) => {
      if (!key !== (scope === "all"))
        throw new Error(key ? "For all keys, leave the key empty." : "Give a key or a prefix.");
      const range = scope === "key" ? { key: btoa(parseKey(key)) } : prefixRange(parseKey(key));
      // A grant replaces the permission for the same keys.
      const { type = permType } = (await patiently(() => permissionFor(name, range))) ?? {};
      await change("role/grant", { name, perm: { permType: type === permType ? type : "READWRITE", ...range } });
    },
    [
      select("To", "permType", Object.entries(ACCESS)),
      select("For", "scope", [
        ["prefix", "the keys with a prefix"],
        ["key", "one key"],
        ["all", "all keys"],
      ]),
      html`<${Field} label="Key or prefix" class="name" name="key" />`,
    ],
  );

/** @param {Markup} question @param {string} path @param {object} request @param {() => Promise<unknown>} find what it removes */
const removal = (question, path, request, find) =>
  html`<${Dialog} danger title=${question} verb="Remove" action=${() => change(path, request, async () => !(await find()))}>
    <p class="muted">Clients lose these rights at once.</p>
  <//>`;

/** @param {string} name */
export const removeUser = (name) =>
  removal(`Remove the user ${name}?`, "user/delete", { name }, () => exists("user", name));

/** @param {string} role */
export const removeRole = (role) =>
  removal(`Remove the role ${role}?`, "role/delete", { role }, () => exists("role", role));

/** @param {string} name @param {string} role */
export const revokeRole = (name, role) =>
  removal(`Take the role ${role} from ${name}?`, "user/revoke", { name, role }, async () =>
    (await api.rolesOf(name)).includes(role),
  );

/** @param {string} role @param {{key: string, range_end: string}} range in base64 @param {Markup} words */
export const revokePermission = (role, range, words) =>
  removal(html`Take from ${role} the permission to ${words}?`, "role/revoke", { role, ...range }, () =>
    permissionFor(role, range),
  );
