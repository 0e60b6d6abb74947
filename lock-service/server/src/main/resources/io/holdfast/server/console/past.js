// The holds of a lock, page by page, as `holdfast history` lists them.
import { isCut, link, notice, sessionLink, table, who } from "./parts.js";
import { ask, lockPath, path } from "./peer.js";
import { h } from "./view.js";
import { count, shell, span } from "./words.js";

const ROWS = 25;

/** A peer bounds its work for each request, so a page may be empty although more follow. */
const EMPTY_PAGES_MAX = 20;

const CAUSES = { "session-expired": "session expired", "session-closed": "session closed", "max-hold": "maximum hold" };
const COLUMNS = [
  { title: "Client", kind: "main" },
  { title: "Token", kind: "number" },
  { title: "Granted (UTC)" },
  { title: "Ended (UTC)" },
  { title: "Why" },
  { title: "Held", kind: "duration" },
  { title: "Waited", kind: "duration" },
  { title: "Session" },
];

const unknown = () => h("span", { class: "quiet" }, "unknown");

function when(time) {
  if (time === undefined) {
    return unknown();
  }
  const [day, clock] = new Date(time).toISOString().slice(0, -1).split("T");
  return h("time", { datetime: time }, h("span", null, day), " ", h("span", null, clock));
}

const length = (millis) => (millis < 1_000 ? `${millis} ms` : span(millis));

/** @param isOver whether a read that is newer than the history has shown that the hold is over */
function cells(hold, isOver) {
  const isOpen = hold.cause === undefined && !isOver;
  const held = Date.parse(hold.endedAt) - Date.parse(hold.grantedAt);
  return [
    h("span", null, who(hold)),
    String(hold.token),
    when(hold.grantedAt),
    isOpen ? "" : when(hold.endedAt),
    isOpen ? h("strong", null, "still held", hold.kept ? " (kept)" : "") : CAUSES[hold.cause] ?? hold.cause ?? unknown(),
    held >= 0 ? h("span", null, length(held), hold.cached ? " (cached)" : "") : "",
    hold.waitedMillis === undefined ? unknown() : hold.waitedMillis === 0 ? "" : length(hold.waitedMillis),
    sessionLink(hold.session),
  ];
}

/** An instant as the value of a field for date and time. */
function asField(instant) {
  return Number.isNaN(Date.parse(instant)) ? "" : new Date(instant).toISOString().slice(0, 16);
}

/**
 * The history on a lock's page. Its range is part of the page's address.
 *
 * @param refresh makes the page call `load` again
 * @return `load`, `view` for the lock's state and what `load` returned, and the equivalent `options` of the command
 */
export function past(lock, query, refresh) {
  let range = { since: query.get("since") ?? "", until: query.get("until") ?? "" };
  const typed = { since: asField(range.since), until: asField(range.until) };
  /** The cursors that led to the wanted page, whose own is the last. */
  let cursors = [];

  async function load() {
    const asked = cursors;
    const missing = new Set();
    let page = { holds: [], next: asked.at(-1) ?? "" };
    try {
      for (let left = EMPTY_PAGES_MAX; left > 0 && page.holds.length === 0 && page.next !== undefined; left--) {
        page = await ask("GET", path(lockPath(lock).replace("locks", "history"), { ...range, max: ROWS, cursor: page.next }));
        page.missing.forEach((gap) => missing.add(gap.message));
      }
    } catch (problem) {
      return { problem };
    }
    return { ...page, missing: [...missing], cursors: asked };
  }

  function turn(to) {
    cursors = to;
    refresh();
  }

  function select(event) {
    event.preventDefault();
    const instant = (value) => (value === "" ? "" : `${value}:00Z`);
    range = { since: instant(typed.since), until: instant(typed.until) };
    history.replaceState(null, "", link("lock", lock, range));
    turn([]);
  }

  const field = (id, title) => h("label", { class: "field" }, h("span", null, title),
    h("input", { type: "datetime-local", id, max: "9999-12-31T23:59", value: typed[id], oninput: (event) => { typed[id] = event.target.value; } }));

  function rows(known, page) {
    if (page.problem !== undefined) {
      return notice("warn", "The history could not be read.",
        h("p", null, page.problem.status === 404 ? "This peer runs an older version." : `${page.problem.message}.`));
    }
    const isOver = (hold) => page.index < known.index && !isCut(known) && !known.holders.some((holder) => holder.token === hold.token);
    return [
      page.holds.length > 0 ? table("Holds", COLUMNS, page.holds.map((hold) => ({ key: hold.token, cells: cells(hold, isOver(hold)) })))
        : h("p", null, page.next === undefined ? "No hold is on record" : "No hold was found so far", range.since + range.until === "" ? "." : " in this range."),
      page.missing.map((message) => h("p", { class: "quiet missing", key: message }, message)),
      page.cursors.length === 0 && page.next === undefined ? null : h("p", { class: "inline", key: "pages" },
        page.cursors.length === 0 ? null : h("button", { key: "newer", onclick: () => turn(page.cursors.slice(0, -1)) }, "Newer"),
        page.next === undefined ? null : h("button", { key: "older", onclick: () => turn([...page.cursors, page.next]) }, "Older")),
    ];
  }

  return {
    load,
    view: (known, page) => h("section", { class: "card flush", id: "history", key: "history" }, h("h2", null, "History"),
      h("form", { class: "range", onsubmit: select }, field("since", "Since (UTC)"), field("until", "Until (UTC)"), h("button", null, "Show")),
      rows(known, page)),
    options: () => Object.entries(range).map(([option, time]) => (time === "" ? "" : ` --${option} ${shell(time)}`)).join(""),
  };
}
