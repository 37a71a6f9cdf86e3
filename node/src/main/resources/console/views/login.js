import { useSubmit } from "../shared/hooks.js";
import { html, useEffect } from "../shared/preact.js";
import { askOtherTabs, hasToken, logIn } from "../shared/session.js";
import { Failure, Field, useModal } from "../shared/widgets.js";

/**
 * It covers the page and does not replace it, so that an edit outlasts the end of a session.
 * @param {{refusal: import("../shared/session.js").CallError}} props
 */
export function Login({ refusal }) {
  useEffect(askOtherTabs, []);
  const dialog = useModal();
  const { busy, error, submit } = useSubmit(({ name, password }) => logIn(name, password));
  return html`<dialog class="login" ref=${dialog} aria-label="Log in" onClose=${() => dialog.current?.showModal()}>
    <form class="stack" onSubmit=${submit}>
      <div class="brand"><img src="icon.svg" alt="" />Kelvin</div>
      <p class="muted">${hasToken() ? "Your session has ended. Log in to go on." : "Log in as a user of this cluster."}</p>
      ${refusal.outdatedByChange && html`<p class="muted">Each change of users or roles ends all JSON Web Tokens. After this login, the console gets new ones by itself, until you reload it.</p>`}
      <${Field} label="User" name="name" autocomplete="username" autocapitalize="off" required />
      <${Field} label="Password" name="password" type="password" autocomplete="current-password" required />
      <${Failure} error=${error} />
      <button class="primary" disabled=${busy}>Log in</button>
    </form>
  </dialog>`;
}
