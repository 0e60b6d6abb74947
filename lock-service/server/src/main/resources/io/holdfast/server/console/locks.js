// The list of locks: find one by a part of its name, the busiest first.
import { scopes } from "./access.js";
import { follow } from "./live.js";
import { curl, heldFor, holderOf, link, lockLink, readable, state, table, terminal, waitedFor } from "./parts.js";
import { path } from "./peer.js";
import { first, matching } from "./search.js";
import { h } from "./view.js";
import { clock, count, name, shell, some } from "./words.js";

const ROWS = 50;
const ROWS_MAX = 1_000;
const ORDERS = { busy: "Most waiters", held: "Longest held", name: "Name" };

const COLUMNS = [
  { title: "Lock", kind: "main" },
  { title: "Held by" },
  { title: "Held (at least)", kind: "duration" },
  { title: "Waiters", kind: "number" },
  { title: "Longest wait (at least)", kind: "duration" },
  { title: "Last token", kind: "number" },
];

/** Those with a queue, then those that are held, then (of what was searched for) the free ones: none is hidden. */
async function busiest(prefix, max) {
  const orders = prefix === "" ? ["waiting", "held"] : ["waiting", "held", "name"];
  const pages = await Promise.all(orders.map((order) => first(prefix, order, max)));
  const rows = new Map();
  pages.flatMap((page) => page.locks).forEach((row) => rows.has(row.lock) || rows.set(row.lock, row));
  return {
    locks: [...rows.values()].slice(0, max),
    more: rows.size > max || pages.some((page) => page.more),
    old: pages.some((page) => page.old),
  };
}

export function open(app, unused, query) {
  const prefix = query.get("prefix") ?? "";
  const text = query.get("q") ?? "";
  const order = ORDERS[query.get("order")] === undefined ? "busy" : query.get("order");
  let max = ROWS;
  let pointed = false;
  let typing = 0;
  let typed = text;

  async function load(former) {
    const next = await (text !== "" ? matching(app.me, { prefix, text, order, max })
      : order === "busy" ? busiest(prefix, max) : first(prefix, order, max));
    return pointed && former !== null ? { ...next, locks: inPlace(former.locks, next.locks) } : next;
  }

  /** Rows do not jump away from under the pointer: new facts at once, the new order when it has left. */
  function inPlace(shown, next) {
    const fresh = new Map(next.map((row) => [row.lock, row]));
    const kept = shown.filter((row) => fresh.has(row.lock)).map((row) => fresh.get(row.lock));
    const known = new Set(kept.map((row) => row.lock));
    return [...kept, ...next.filter((row) => !known.has(row.lock))];
  }

  const prefixes = scopes(prefix);
  const shown = follow(app, load, text === "" && prefixes.length === 1 ? ["prefix", prefixes[0]] : null);

  function search(event) {
    clearTimeout(typing);
    typed = event.target.value;
    typing = setTimeout(() => app.replace(link("locks", "", { prefix, q: typed, order: query.get("order") ?? "" })), 200);
  }

  function summary(page) {
    if (page === null) {
      return shown.problem === null ? "Loading..." : "";
    }
    const shownOnly = page.more ? ` Showing the first ${count(page.locks.length)}.` : "";
    if (page.search !== undefined) {
      const { matches, names, complete, at } = page.search;
      return `${some(matches, "match", "matches")} in ${complete ? "" : "the first "}${some(names, "lock")}, as of ${clock(at)}.${shownOnly}`
        + (complete ? "" : " Other locks are found only by the beginning of their name.");
    }
    const total = app.cluster?.locks === undefined ? "" : ` The cluster has ${some(app.cluster.locks, "lock")}, including free ones.`;
    const listed = `${some(page.locks.length, "lock")}${prefix === "" && order !== "name" ? " in use" : ""}.`;
    return `${page.more ? shownOnly.trim() : listed}${total}`;
  }

  function rows(page) {
    return h("div", { class: "card flush", onpointerenter: () => { pointed = true; }, onpointerleave: () => { pointed = false; } },
      table("Locks", COLUMNS, page.locks.map((row) => ({
        key: row.lock,
        cells: [lockLink(row.lock), holderOf(row), heldFor(row.holder),
          row.waiting === 0 ? "" : h("strong", { class: "queue" }, count(row.waiting)), waitedFor(row.waiter), String(row.token)],
      }))));
  }

  function nothing() {
    if (prefix !== "" || text !== "") {
      return [h("p", null, "No lock matches."),
        h("p", null, h("a", { href: link("locks") }, "Show all locks"))];
    }
    return [h("p", null, order === "name" ? "No locks yet." : "No lock is held."),
      order === "name" ? null : h("p", null, h("a", { href: link("locks", "", { order: "name" }) }, "Show free locks too"))];
  }

  return {
    title: "Locks",
    view: () => [
      h("h1", null, "Locks"),
      h("div", { class: "tools" },
        h("label", { class: "search" }, h("span", null, "Search lock names"),
          h("input", { type: "search", id: "search", value: typed, oninput: search, autocomplete: "off",
            spellcheck: "false", autocapitalize: "none", placeholder: "Any part of a name" })),
        h("nav", { "aria-label": "Sort by", class: "choice" }, Object.entries(ORDERS).map(([key, title]) =>
          h("a", { href: link("locks", "", { prefix, q: text, order: key === "busy" ? "" : key }),
            "aria-current": key === order ? "true" : null }, title)))),
      prefix === "" ? null : h("p", { key: "prefix" }, "Only locks with the prefix ", name(prefix), ". ", h("a", { href: link("locks", "", { q: text }) }, "Clear")),
      state(shown),
      readable(),
      h("p", { class: "quiet", id: "summary" }, summary(shown.data)),
      shown.data === null ? null : shown.data.locks.length === 0 ? h("div", { class: "empty" }, nothing()) : rows(shown.data),
      shown.data?.more && max < ROWS_MAX
        ? h("button", { onclick: () => { max = ROWS_MAX; shown.refresh(); } }, `Show ${count(ROWS_MAX)}`) : null,
      terminal(...prefixes.flatMap((each) => [
        `holdfast locks${each === "" ? "" : ` ${shell(each)}`}${text === "" ? "" : ` | grep -iF -e ${shell(text)}`}`,
        curl(path("v1/locks", { prefix: each, order: order === "busy" ? "waiting" : order }))])),
    ],
    close: () => { clearTimeout(typing); shown.stop(); },
  };
}
