import { parseKey, prefixRange } from "../shared/bytes.js";
import { html } from "../shared/preact.js";
import { write } from "../shared/session.js";
import { Dialog, Field } from "../shared/widgets.js";

/** @type {Record<string, string>} */
export const ACCESS = { READ: "read", WRITE: "write", READWRITE: "read and write" };

/** @param {string} title @param {string} path @param {(fields: Record<string, string>) => object} request @param {Markup} fields */
const form = (title, path, request, fields) =>
  html`<${Dialog} title=${title} verb="Save" action=${(/** @type {Record<string, string>} */ given) => write(`auth/${path}`, request(given))}>${fields}<//>`;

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

export const addUser = () => form("New user", "user/add", login, [nameField(), passwordFields()]);

export const addRole = () => form("New role", "role/add", (fields) => fields, nameField());

/** @param {string} name */
export const changePassword = (name) =>
  form(`New password for ${name}`, "user/changepw", (fields) => login({ ...fields, name }), [
    passwordFields(),
    name === "root" &&
      html`<p class="muted">On Kubernetes, change root's Secret instead. The operator sets the password from it.</p>`,
  ]);

/** @param {string} user @param {string[]} roles */
export const grantRole = (user, roles) =>
  form(
    `Give a role to ${user}`,
    "user/grant",
    ({ role }) => ({ user, role }),
    select("Role", "role", [["", ""], ...roles.map((role) => [role, role])]),
  );

/** @param {string} name */
export const grantPermission = (name) =>
  form(
    `Give a permission to ${name}`,
    "role/grant",
    ({ permType, scope, key }) => {
      if (!key !== (scope === "all"))
        throw new Error(key ? "For all keys, leave the key empty." : "Give a key or a prefix.");
      return {
        name,
        perm: { permType, ...(scope === "key" ? { key: btoa(parseKey(key)) } : prefixRange(parseKey(key))) },
      };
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

/** @param {string} question @param {string} path @param {object} request */
export const removal = (
  question,
  path,
  request,
) => html`<${Dialog} danger title=${question} verb="Remove" action=${() => write(`auth/${path}`, request)}>
  <p class="muted">Clients lose these rights at once.</p>
<//>`;
