import * as api from "../shared/api.js";
import { encode, prefixRange, showKey } from "../shared/bytes.js";
import { number } from "../shared/format.js";
import { useApp, useLoad } from "../shared/hooks.js";
import { html, useState } from "../shared/preact.js";
import { link } from "../shared/route.js";
import { ActionsHead, Empty, KeyLink, Name, Notice, Table, loaded } from "../shared/widgets.js";
import * as dialogs from "./user-dialogs.js";

/** Each row takes a call. */
const ROWS = 50;
const INTERVAL_MILLIS = 10_000;

/** Tells names apart that differ in what cannot be seen. @param {string} name */
const showName = (name) => showKey(encode(name));

/** @param {{dialog: () => Markup, children: Markup}} props the others are those of the button */
function RootButton({ dialog, children, ...button }) {
  const { overview, open } = useApp();
  return (
    overview.root &&
    !overview.readOnly &&
    html`<button class="plain" ...${button} onClick=${() => open(dialog())}>${children}</button>`
  );
}

export function UsersView() {
  const { user, root } = useApp().overview;
  const [filter, setFilter] = useState("");
  const names = useLoad(
    () => Promise.all(root ? [api.names("user"), api.names("role")] : [[user], api.rolesOf(user)]),
    [root],
    INTERVAL_MILLIS,
  );
  /** @param {string} kind @param {string} column @param {string[]} all @param {(name: string) => Markup} row */
  function table(kind, column, all, row) {
    const found = all.filter((name) => name.includes(filter));
    if (!found.length)
      return html`<${Empty} title="No ${kind.toLowerCase()}s">${filter ? "No name has this text." : "A user has roles, and a role permits keys."}<//>`;
    return html`
      <${Table} head=${html`<th class="first">${kind}</th><th class="main">${column}</th><${ActionsHead} />`}>${found.slice(0, ROWS).map(row)}<//>
      ${found.length > ROWS && html`<p class="muted">The filter finds the other ${number(found.length - ROWS)}.</p>`}`;
  }
  return html`
    <header class="row">
      <h1 class="grow">${root ? "Users and roles" : "Your rights"}</h1>
      <div><input type="search" aria-label="Filter" placeholder="Filter" data-key="/" onInput=${(/** @type {EventOf<HTMLInputElement>} */ event) => setFilter(event.currentTarget.value)} /></div>
      <${RootButton} class="" dialog=${dialogs.addRole}>New role<//>
      <${RootButton} class="primary" dialog=${dialogs.addUser}>New user<//>
    </header>
    ${
      !user &&
      html`<${Notice} level="warning" title="Authentication is off, so every client may do everything.">
      Add the user root, and run <code>kelvin auth enable</code>. On Kubernetes, set <code>spec.auth</code>.
    <//>`
    }
    ${loaded(
      names,
      ([users, roles]) => html`
      ${table("User", "Roles", users, (name) => html`<${UserRow} key=${name} name=${name} roles=${[...new Set([...roles, "root"])]} />`)}
      ${table("Role", "Permissions", roles, (role) => html`<${RoleRow} key=${role} role=${role} />`)}`,
    )}`;
}

/** @param {{name: string, roles: string[]}} props */
function UserRow({ name, roles }) {
  const { data: user, error } = useLoad(() => api.user(name), [], INTERVAL_MILLIS);
  const own = user?.roles ?? [];
  return html`<tr>
    <td><b>${showName(name)}</b>${user?.noPassword && html`<small>certificate only</small>`}</td>
    <td><div class="row">
      ${error?.message}
      ${own.map(
        (role) => html`<span class="badge">${showName(role)}
        <${RootButton} aria-label="Take ${role} from ${name}" dialog=${() => dialogs.revokeRole(name, role)}>×<//>
      </span>`,
      )}
    </div></td>
    <td class="actions">
      <${RootButton} dialog=${() =>
        dialogs.grantRole(
          name,
          roles.filter((role) => !own.includes(role)),
        )}>Add role<//>
      ${user && !user.noPassword && html`<${RootButton} dialog=${() => dialogs.changePassword(name)}>Password<//>`}
      <${RootButton} class="plain danger" dialog=${() => dialogs.removeUser(name)}>Remove<//>
    </td>
  </tr>`;
}

/** @param {string} key @param {string} end */
function keysOf(key, end) {
  if (!end) return html`the key <${KeyLink} to=${key} />`;
  if (end === "\0") return key > "\0" ? html`all keys from <${Name} of=${key} />` : "all keys";
  if (btoa(end) === prefixRange(key).range_end)
    return html`the prefix <a href=${link("keys", { prefix: key })}><${Name} of=${key} /></a>`;
  return html`the keys from <${Name} of=${key} /> up to <${Name} of=${end} />`;
}

/** @param {{role: string}} props */
function RoleRow({ role }) {
  const { data: permissions, error } = useLoad(() => api.permissions(role), [], INTERVAL_MILLIS);
  if (role === "root") return html`<tr><td><b>root</b></td><td>everything</td><td class="actions" /></tr>`;
  return html`<tr>
    <td><b>${showName(role)}</b></td>
    <td>
      ${error?.message}
      ${permissions?.length === 0 && html`<span class="muted">none</span>`}
      ${permissions?.map(
        ({ type, key, end }) => html`<div>
        ${dialogs.ACCESS[type]} ${keysOf(key, end)}${" "}
        <${RootButton} aria-label="Take this permission" dialog=${() => dialogs.revokePermission(role, { key: btoa(key), range_end: btoa(end) }, html`${dialogs.ACCESS[type]} ${keysOf(key, end)}`)}>×<//>
      </div>`,
      )}
    </td>
    <td class="actions">
      <${RootButton} dialog=${() => dialogs.grantPermission(role)}>Add permission<//>
      <${RootButton} class="plain danger" dialog=${() => dialogs.removeRole(role)}>Remove<//>
    </td>
  </tr>`;
}
