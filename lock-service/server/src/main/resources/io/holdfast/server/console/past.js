// The holds of a lock, page by page, as `holdfast history` lists them.
import { follow } from "./live.js";
import { isCut, link, notice, sessionLink, table, who } from "./parts.js";
import { ask, lockPath, path } from "./peer.js";
import { h } from "./view.js";
import { count, shell, span } from "./words.js";

const ROWS = 25;

/** A peer bounds its work for each request, so a page may be empty although more follow. */
const EMPTY_PAGES_MAX = 20;

/** How long a page that no new hold can change is reused. It is also the allowance for the difference between clocks. */
const SETTLED_MILLIS = 60_000;

/** What a peer lacks for these reasons, it may have at the next read. */
const PASSING = ["unreadable", "behind"];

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

/** Reads the first page from the cursor on that has holds, or reuses the former one if it cannot have changed. */
async function readPage(lock, range, cursor, former) {
  const began = Date.now();
  if (began < former?.reusableUntil) {
    return former;
  }
  const missing = new Map();
  let page = { holds: [], next: cursor };
  for (let left = EMPTY_PAGES_MAX; left > 0 && page.holds.length === 0 && page.next !== undefined; left--) {
    page = await ask("GET", path(lockPath(lock).replace("locks", "history"), { ...range, max: ROWS, cursor: page.next }));
    page.missing.forEach((gap) => missing.set(gap.message, gap.reason));
  }
  // Only the first page gains holds, and only while its range is not over or a hold in it is open.
  const isSettled = (cursor !== "" || Date.parse(range.until) < began - SETTLED_MILLIS)
    && page.holds.every((hold) => hold.cause !== undefined) && ![...missing.values()].some((reason) => PASSING.includes(reason));
  return { ...page, missing: [...missing.keys()], reusableUntil: isSettled ? began + SETTLED_MILLIS : 0 };
}

/**
 * The history on a lock's page. It is read apart from the lock's state, and its range is part of the page's address.
 *
 * @return `view` for the lock's state, `refresh`, `stop`, and the equivalent `options` of the command
 */
export function past(app, lock, query) {
  let range = { since: query.get("since") ?? "", until: query.get("until") ?? "" };
  const typed = { since: asField(range.since), until: asField(range.until) };
  /** The cursors that led to the wanted page, whose own is the last. */
  let cursors = [];
  /** Follows one page of one range, so it never has the rows of another. */
  let shown = followPage();

  function followPage() {
    return follow(app, readPage.bind(null, lock, range, cursors.at(-1) ?? ""));
  }

  function turn(to) {
    cursors = to;
    shown.stop();
    shown = followPage();
    app.update();
  }

  function select(event) {
    event.preventDefault();
    const instant = (minute, seconds) => (minute === "" ? "" : `${minute}:${seconds}Z`);
    range = { since: instant(typed.since, "00"), until: instant(typed.until, "59.999") };
    history.replaceState(null, "", link("lock", lock, range));
    turn([]);
  }

  const field = (id, title) => h("label", { class: "field" }, h("span", null, title),
    h("input", { type: "datetime-local", id, max: "9999-12-31T23:59", value: typed[id], oninput: (event) => { typed[id] = event.target.value; } }));

  function rows(known, { data: page, problem, outdated }) {
    if (problem !== null) {
      return notice("warn", "The history could not be read.",
        h("p", null, problem.status === 404 ? "This peer runs an older version." : `${problem.field} ${problem.message}.`.trim()));
    }
    if (page === null || outdated) {
      return h("p", { class: "quiet" }, "Loading...");
    }
    const isOver = (hold) => page.index < known.index && !isCut(known) && !known.holders.some((holder) => holder.token === hold.token);
    return [
      page.holds.length > 0 ? table("Holds", COLUMNS, page.holds.map((hold) => ({ key: hold.token, cells: cells(hold, isOver(hold)) })))
        : h("p", null, page.next === undefined ? "No hold is on record" : "No hold was found so far", range.since + range.until === "" ? "." : " in this range."),
      page.missing.map((message) => h("p", { class: "quiet missing", key: message }, message)),
    ];
  }

  /** Older stays while a later page loads, and so keeps the focus. */
  function pager({ data: page }) {
    const hasOlder = page === null ? cursors.length > 0 : page.next !== undefined;
    return cursors.length === 0 && !hasOlder ? null : h("p", { class: "inline", key: "pages" },
      cursors.length === 0 ? null : h("button", { key: "newer", onclick: () => turn(cursors.slice(0, -1)) }, "Newer"),
      hasOlder ? h("button", { key: "older", "aria-disabled": String(page === null), onclick: () => page && turn([...cursors, page.next]) }, "Older") : null);
  }

  return {
    refresh: () => shown.refresh(),
    stop: () => shown.stop(),
    view: (known) => h("section", { class: "card flush", id: "history", key: "history" }, h("h2", null, "History"),
      h("form", { class: "range", onsubmit: select }, field("since", "Since (UTC)"), field("until", "Until (UTC)"), h("button", null, "Show")),
      rows(known, shown), pager(shown)),
    options: () => Object.entries(range).map(([option, time]) => (time === "" ? "" : ` --${option} ${shell(time)}`)).join(""),
  };
}
