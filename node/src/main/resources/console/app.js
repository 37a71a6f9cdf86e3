import { useBackups } from "./cluster/backups.js";
import { ClusterView } from "./cluster/view.js";
import { problems } from "./cluster/problems.js";
import { useSamples } from "./cluster/samples.js";
import { FolderView } from "./keys/folder.js";
import { KeyView } from "./keys/key.js";
import * as api from "./shared/api.js";
import { AppContext, useLoad } from "./shared/hooks.js";
import { Shortcuts, onKey } from "./shared/keyboard.js";
import { html, render, useEffect, useLayoutEffect, useRef, useState } from "./shared/preact.js";
import { currentRoute, dropParameters, link } from "./shared/route.js";
import { CallError, hasToken, logOut } from "./shared/session.js";
import { Choice, Empty, Icon, Loading, Notice, Throttled } from "./shared/widgets.js";
import { ClientsView } from "./views/clients.js";
import { LeasesView } from "./views/leases.js";
import { Login } from "./views/login.js";
import { TenantsView } from "./views/tenants.js";
import { UsageView } from "./views/usage.js";
import { UsersView } from "./views/users.js";

const THEME = "kelvin theme";

/** The roles and the phases of a migration in which a cluster takes no writes. @type {Record<string, string>} */
const CLOSURES = {
  FENCED: "fenced",
  STANDBY: "a standby",
  FOLLOWING: "the target of a migration",
  ABANDONED: "the target of an abandoned migration",
};

/** @param {{route: import("./shared/route.js").Route}} props */
const KeysView = ({ route }) =>
  html`<${route.key ? KeyView : FolderView} key=${JSON.stringify(route)} route=${route} />`;

const VIEWS = [
  { name: "cluster", title: "Cluster", View: ClusterView },
  { name: "keys", title: "Keys", View: KeysView },
  { name: "usage", title: "Usage", View: UsageView },
  { name: "leases", title: "Leases", View: LeasesView },
  { name: "users", title: "Users", View: UsersView },
  { name: "clients", title: "Clients", View: ClientsView },
  { name: "tenants", title: "Tenants", View: TenantsView },
];

const NoView = () => html`<${Empty} title="No such page">The menu has all views.<//>`;

function ThemeChoice() {
  const [theme, setTheme] = useState(localStorage.getItem(THEME) ?? "Auto");
  useLayoutEffect(() => {
    localStorage.setItem(THEME, theme);
    document.documentElement.dataset.theme = theme;
  }, [theme]);
  return html`<${Choice} options=${["Auto", "Light", "Dark"]} chosen=${theme} choose=${setTheme} />`;
}

function App() {
  const [route, setRoute] = useState(currentRoute());
  const [dialog, open] = useState(/** @type {Markup} */ (undefined));
  const [message, notify] = useState(/** @type {Markup} */ (undefined));
  const { data: overview, error } = useLoad(api.overview, [], 1000);
  const samples = useSamples(overview);
  const backups = useBackups(overview);
  const user = overview?.user;
  const lastUser = useRef(user);
  const { data: tenancy } = useLoad(async () => overview && { user, ...(await api.tenancy()) }, [user], 5000);
  const found = overview ? problems(overview, samples, backups, tenancy?.user === user ? tenancy : undefined) : [];
  const view = VIEWS.find((each) => each.name === route.view);
  const self = overview?.members.find((member) => member.id === overview.memberId);
  const closure = CLOSURES[self?.clusterRole ?? ""] ?? CLOSURES[self?.migration ?? ""];
  const needsLogin = error instanceof CallError && error.needsLogin;

  useLayoutEffect(() => {
    addEventListener("keydown", onKey);
    addEventListener("hashchange", () => {
      setRoute(currentRoute());
      scrollTo(0, 0);
    });
  }, []);
  useEffect(() => {
    document.title = view ? `${view.title} · Kelvin` : "Kelvin";
  }, [view]);
  useLayoutEffect(() => notify(undefined), [view]);
  // Another user must not see what the last one has left open.
  useLayoutEffect(() => {
    open(undefined);
    notify(undefined);
  }, [user]);
  useLayoutEffect(() => {
    if (lastUser.current) dropParameters();
    lastUser.current = user;
    if (overview?.tenantPrefix && ["", link("keys")].includes(location.hash))
      location.replace(link("keys", { prefix: overview.tenantPrefix }));
  }, [user]);

  return html`<${AppContext.Provider} value=${{ overview, open, notify }}>
    <aside>
      <a class="brand" href=${link("cluster")}><img src="icon.svg" alt="" />Kelvin</a>
      <nav>
        ${VIEWS.map(
          (
            { name, title },
            i,
          ) => html`<a href=${link(name)} data-key=${i + 1} aria-current=${name === route.view ? "page" : null}>
          <${Icon} name=${name} />${title}
          ${name === "cluster" && found.length > 0 && html`<span class="badge ${found[0].level}" title="Problems">${found.length}</span>`}
        </a>`,
        )}
      </nav>
      <footer>
        ${
          overview &&
          html`<div class="row">
          <span class="grow">${overview.user || "Authentication is off"}</span>
          ${hasToken() && html`<button class="plain" title="Removes the token from this browser. A copy of it works until it expires." onClick=${logOut}>Log out</button>`}
        </div>`
        }
        <button class="plain" data-key="?" onClick=${() => open(html`<${Shortcuts} />`)}>Keyboard <kbd>?</kbd></button>
        <${ThemeChoice} />
      </footer>
    </aside>
    <main class="stack" key=${user}>
      ${!dialog && html`<${Throttled} />`}
      ${
        closure &&
        route.view !== "cluster" &&
        html`<${Notice} level="warning" title=${`This cluster is ${closure}, so it takes no writes.`}>
        <a href=${link("cluster")}>Cluster</a> says more.
      <//>`
      }
      ${
        error &&
        !needsLogin &&
        html`<${Notice} level="error" title=${error.message}>
        The console goes on asking. Every other member has a console, too.${" "}
        ${!overview && html`A login needs a quorum. Without one, use <code>kelvin admin status</code> or <code>kubectl kelvin status</code>.`}
      <//>`
      }
      ${
        overview
          ? html`<div class="stack ${error ? "outdated" : ""}"><${view?.View ?? NoView} route=${route} samples=${samples} backups=${backups} problems=${found} outdated=${Boolean(error)} /></div>`
          : !error && html`<${Loading} />`
      }
    </main>
    ${message && html`<div class="toast row" role="status" key=${message} onAnimationEnd=${() => notify(undefined)}>${message}<button class="plain" aria-label="Dismiss" onClick=${() => notify(undefined)}>×</button></div>`}
    ${dialog}
    ${needsLogin && html`<${Login} refusal=${error} />`}
  <//>`;
}

render(html`<${App} />`, document.getElementById("app"));
