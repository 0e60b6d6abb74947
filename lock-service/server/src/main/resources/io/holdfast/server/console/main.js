// The frame around the pages: who you are, how the cluster does, and which page the address names.
import * as locks from "./locks.js";
import { link, notice } from "./parts.js";
import { ask, isSignedIn, signIn } from "./peer.js";
import { draw, h } from "./view.js";
import { name } from "./words.js";

const LOOK_MILLIS = 5_000;
const REST_MILLIS = 500;

// What most people see first comes at once, and the rest a moment later: before it is needed, or this peer gone.
const PAGES = {
  locks: async () => locks.open,
  lock: async () => (await import("./lock.js")).open,
  sessions: async () => (await import("./sessions.js")).openList,
  session: async () => (await import("./sessions.js")).openOne,
  jobs: async () => (await import("./jobs.js")).open,
  job: async () => (await import("./job.js")).open,
  waits: async () => (await import("./waits.js")).open,
  cluster: async () => (await import("./cluster.js")).open,
};
const MENU = [["locks", "Locks"], ["jobs", "Jobs"], ["waits", "Waits"], ["sessions", "Sessions"], ["cluster", "Cluster"]];

const top = document.getElementById("top");
const main = document.getElementById("main");
const news = document.getElementById("news");
let page = null;
let opened = 0;
let section = "locks";
let health = null;
let refusal = null;

const app = {
  /** What the peer said of who you are. Until then a page loads, but is not shown. */
  me: null,
  /** The peer's last description of the cluster, with its name and its number of locks. */
  cluster: null,
  update() {
    if (app.me !== null && page !== null) {
      draw(main, page.view());
      document.title = `${page.title} - Holdfast`;
      document.body.dataset.ready = "true";
    }
  },
  /** Shows what was done until the next page is opened. */
  say(kind, ...content) {
    draw(news, notice(kind, kind === "good" ? "Done. " : "", ...content,
      h("button", { class: "plain", "aria-label": "Dismiss this message", onclick: () => draw(news) }, "Dismiss")));
  },
  /** Goes on under another address, without a step in the history. */
  replace(address) {
    history.replaceState(null, "", address);
    open(false);
  },
  /** Whether the principal has a permission for a lock, or for all with a prefix. */
  may(permission, nameOrPrefix) {
    return app.me?.permissions.some((grant) => grant.allow.includes(permission) && nameOrPrefix.startsWith(grant.prefix)) ?? false;
  },
};

async function open(moved = true) {
  opened += 1;
  const turn = opened;
  const [route, search = ""] = location.hash.slice(2).split("?");
  const [wanted, id = ""] = route.split("/");
  const make = await (PAGES[wanted] ?? PAGES.locks)();
  if (turn !== opened) {
    return;
  }
  section = { lock: "locks", job: "jobs", session: "sessions" }[wanted] ?? (PAGES[wanted] === undefined ? "locks" : wanted);
  page?.close();
  if (moved) {
    draw(news);
  }
  page = make(app, decoded(id), new URLSearchParams(search));
  frame();
  app.update();
  if (moved) {
    scrollTo(0, 0);
    main.focus({ preventScroll: true });
  }
}

function decoded(id) {
  try {
    return decodeURIComponent(id);
  } catch {
    return id;
  }
}

function state() {
  if (health === null) {
    return h("span", { class: "health" }, "Checking peers...");
  }
  const [worst] = health.troubles;
  const word = health.problem ? "No peer is reachable" : worst?.title ?? (health.verified ? "All peers healthy" : "Cluster has a leader");
  return h("a", { class: `health ${health.problem ? "bad" : worst?.kind ?? "good"}`, href: link("cluster") }, word);
}

function frame() {
  if (app.me === null) {
    return;
  }
  draw(top, h("a", { class: "brand", href: link("locks") }, "Holdfast"),
    app.cluster?.name === undefined ? null : h("span", { class: "cluster-name", key: "cluster", title: "Cluster name" }, name(app.cluster.name)),
    h("nav", { "aria-label": "Pages", key: "pages" }, MENU.map(([key, title]) =>
      h("a", { href: link(key), "aria-current": section === key ? "page" : null }, title))),
    state(),
    app.me?.principal === undefined ? null : h("span", { class: "me" }, name(app.me.principal),
      isSignedIn() ? h("button", { class: "plain", onclick: () => { signIn(""); location.reload(); } }, "Sign out") : null));
}

async function watchHealth() {
  if (!document.hidden) {
    try {
      const cluster = await import("./cluster.js");
      const seen = await cluster.look(app);
      app.cluster = seen.cluster;
      health = { troubles: cluster.troubles(seen), verified: cluster.knowsAllPeers(seen), problem: false };
    } catch (problem) {
      health = { troubles: [{ kind: "warn", title: "Cluster status unavailable" }], problem: problem.status === 0 };
    }
    frame();
    app.update();
  }
  setTimeout(watchHealth, LOOK_MILLIS);
}

/** Asks for a token. It goes into the header of requests, never into an address. */
function askForToken() {
  draw(top, h("span", { class: "brand" }, "Holdfast"));
  draw(main, h("form", { class: "card sign-in", onsubmit: enter },
    h("h1", null, "Sign in"),
    h("p", null, "This cluster requires authentication. Enter your bearer token."),
    h("label", { class: "field" }, h("span", null, "Token"),
      h("input", { type: "password", id: "token", value: "", autocomplete: "off", "aria-describedby": refusal === null ? null : "refusal" })),
    refusal === null ? null : h("p", { class: "complaint", id: "refusal", role: "alert" }, refusal),
    h("p", { class: "quiet" }, "The token is kept in this tab until you close it or sign out."),
    h("div", { class: "buttons" }, h("button", { class: "solid" }, "Sign in"))));
  document.body.dataset.ready = "true";
  document.getElementById("token").focus();
}

function enter(event) {
  event.preventDefault();
  const token = document.getElementById("token").value.trim();
  if (token !== "") {
    signIn(token);
    begin();
  }
}

/** Asks who you are, and loads the page that the address names meanwhile. */
async function begin() {
  open(false);
  try {
    app.me = await ask("GET", "v1/whoami");
  } catch (problem) {
    opened += 1;
    page?.close();
    page = null;
    if (problem.status === 401) {
      refusal = isSignedIn() ? "Invalid token. Check that it is complete, or ask your administrator for a new one." : null;
      signIn("");
      askForToken();
      return;
    }
    setTimeout(begin, LOOK_MILLIS);
    draw(main, notice("bad", "This peer is not responding.", h("p", null, "Retrying. Every peer of the cluster serves the same console.")));
    return;
  }
  addEventListener("hashchange", () => open());
  addEventListener("keydown", (event) => {
    if (event.key === "/" && !/^(INPUT|TEXTAREA|SELECT)$/.test(event.target.tagName)) {
      const search = document.getElementById("search");
      if (search !== null) {
        event.preventDefault();
        search.focus();
      }
    }
  });
  frame();
  app.update();
  setTimeout(() => {
    Object.values(PAGES).forEach((load) => load());
    watchHealth();
  }, REST_MILLIS);
}

begin();
