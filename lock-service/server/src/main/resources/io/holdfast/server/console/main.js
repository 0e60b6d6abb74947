// The frame around the pages: who you are, how the cluster does, and which page the address names.
import { may, permit } from "./access.js";
import { follow } from "./live.js";
import * as locks from "./locks.js";
import { link, notice } from "./parts.js";
import { ask, isSignedIn, signIn } from "./peer.js";
import { draw, h } from "./view.js";
import { name } from "./words.js";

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
/** Follows who you are; null while the form asks for a token. */
let identity = null;
let health = null;

const app = {
  /** What the peer said of who you are. No page is open without it. */
  me: null,
  /** The peer's current description of the cluster, with its number of locks. */
  get cluster() {
    return health?.outdated ? undefined : health?.data?.cluster;
  },
  update() {
    if (identity === null) {
      return;
    }
    frame();
    if (page !== null) {
      draw(main, page.view());
      document.title = `${page.title} - Holdfast`;
      document.body.dataset.ready = "true";
    } else if (identity.problem?.refused) {
      app.signOut(identity.problem);
    } else {
      draw(main, identity.problem === null ? h("p", { class: "waiting" }, "Loading...")
        : notice("bad", "This peer is not responding.", h("p", null, "Retrying. Every peer of the cluster serves the same console.")));
    }
  },
  /** Forgets the token and all that it has read. The problem, if any, is why the token was refused. */
  signOut(problem = null) {
    const why = problem?.status === 401 ? ". Check that it is complete, or ask your administrator for a new one" : `: ${problem?.message}`;
    const refusal = problem !== null && isSignedIn() ? `Invalid token${why}.` : null;
    signIn("");
    opened += 1;
    page?.close();
    identity?.stop();
    health?.stop();
    page = identity = health = app.me = null;
    clear();
    askForToken(refusal);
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
};

/** Removes what belongs to the page that is left. */
function clear() {
  draw(news);
  document.querySelectorAll("dialog").forEach((dialog) => dialog.close());
}

async function open(moved = true) {
  if (app.me === null) {
    return;
  }
  opened += 1;
  const turn = opened;
  const [, wanted, id, search] = /^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(location.hash);
  const known = Object.hasOwn(PAGES, wanted) ? wanted : "locks";
  const make = await PAGES[known]();
  if (turn !== opened) {
    return;
  }
  section = { lock: "locks", job: "jobs", session: "sessions" }[known] ?? known;
  page?.close();
  if (moved) {
    clear();
  }
  page = make(app, decoded(id), new URLSearchParams(search));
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
  const { kind, title } = health?.problem?.status === 0 ? { kind: "bad", title: "No peer is reachable" }
    : health?.problem || health?.outdated ? { kind: "warn", title: "Cluster status unknown" }
      : health?.data?.verdict ?? { kind: "", title: "Checking peers..." };
  return h("a", { class: `health ${kind}`, href: link("cluster") }, title);
}

function frame() {
  const cluster = health?.data?.cluster.name;
  draw(top, h("a", { class: "brand", href: link("locks") }, "Holdfast"),
    cluster === undefined ? null : h("span", { class: "cluster-name", key: "cluster", title: "Cluster name" }, name(cluster)),
    app.me === null ? null : [
      h("nav", { "aria-label": "Pages", key: "pages" }, MENU.filter(([key]) => key !== "sessions" || may("admin", "")).map(([key, title]) =>
        h("a", { href: link(key), "aria-current": section === key ? "page" : null }, title))),
      state()],
    h("span", { class: "me", key: "me" }, app.me?.principal === undefined ? null : name(app.me.principal),
      isSignedIn() ? h("button", { class: "plain", onclick: () => app.signOut() }, "Sign out") : null));
}

async function lookAtCluster() {
  const cluster = await import("./cluster.js");
  const seen = await cluster.look();
  return { cluster: seen.cluster, verdict: cluster.verdict(seen) };
}

/** Asks for a token. It goes into the header of requests, never into an address. */
function askForToken(refusal) {
  document.title = "Sign in - Holdfast";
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

/** Keeps asking who you are, and opens the page again whenever the permissions have changed. */
function begin() {
  const own = follow(app, async () => {
    const me = await ask("GET", "v1/whoami");
    if (identity === own && JSON.stringify(me) !== JSON.stringify(app.me)) {
      app.me = me;
      permit(me.permissions);
      health ??= follow(app, lookAtCluster);
      await open(false);
    }
    return me;
  });
  identity = own;
  app.update();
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
// The fragment of the address names the page, so this link must not change it.
document.querySelector(".skip").addEventListener("click", (event) => {
  event.preventDefault();
  main.focus();
});
setTimeout(() => Object.values(PAGES).forEach((load) => load()), REST_MILLIS);
begin();
