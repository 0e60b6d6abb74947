// The clients that are connected, and what one of them holds and waits for.
import { may } from "./access.js";
import { askToEnd } from "./free.js";
import { follow } from "./live.js";
import { curl, heldFor, link, liveness, lockLink, notice, state, table, terminal, waitedFor } from "./parts.js";
import { read } from "./peer.js";
import { h } from "./view.js";
import { count, name, shell, some, span } from "./words.js";

const ROWS = 100;
const ROWS_MAX = 1_000;

const COLUMNS = [
  { title: "Session", kind: "main" },
  { title: "Client" },
  { title: "Holds", kind: "number" },
  { title: "Waits", kind: "number" },
  { title: "Liveness" },
];

function refused() {
  return notice("warn", "Permission denied.",
    h("p", null, "Viewing sessions requires the admin permission on all locks. Each lock's page still shows its holders."));
}

export function openList(app) {
  let max = ROWS;
  const shown = follow(app, () => read("v1/sessions", { max }));

  function rows(page) {
    return h("div", { class: "card flush", key: "sessions" }, table("Sessions", COLUMNS, page.sessions.map((row) => ({
      key: row.session,
      cells: [h("a", { href: link("session", String(row.session)) }, String(row.session)),
        h("div", { class: "inline" }, row.owner === "" ? h("span", { class: "quiet" }, "unnamed") : name(row.owner),
          row.principal === undefined ? null : h("span", { class: "quiet" }, name(row.principal))),
        count(row.holds), count(row.waits),
        liveness(row)],
    }))));
  }

  return {
    title: "Sessions",
    view: () => [
      h("h1", null, "Sessions"),
      h("p", { class: "quiet" }, "A session keeps its locks until it is closed, or until its TTL passes without a keep-alive."),
      shown.problem?.status === 403 ? refused() : state(shown),
      shown.data === null ? null : shown.data.sessions.length === 0
        ? h("div", { class: "empty" }, h("p", null, "No open sessions."))
        : [h("p", { class: "quiet" }, `${shown.data.more ? "The first " : ""}${some(shown.data.sessions.length, "session")}, oldest first.`), rows(shown.data)],
      shown.data?.more && max < ROWS_MAX
        ? h("button", { onclick: () => { max = ROWS_MAX; shown.refresh(); } }, `Show ${count(ROWS_MAX)}`) : null,
      terminal("holdfast sessions", curl("v1/sessions")),
    ],
    close: shown.stop,
  };
}

export function openOne(app, id) {
  const shown = follow(app, () => read(`v1/sessions/${encodeURIComponent(id)}`));

  const list = (title, rows, time) => h("section", { class: "card flush", key: title }, h("h2", null, title),
    table(title, [{ title: "Lock", kind: "main" }, { title: "Duration (at least)", kind: "duration" }, { title: "Owner" }], rows.map((row) => ({
      key: `${row.lock} ${(row.holder ?? row.waiter).index}`,
      cells: [lockLink(row.lock), time(row), name((row.holder ?? row.waiter).owner)],
    }))));

  function details(session) {
    return [
      h("section", { class: "card", key: "session" },
        h("p", { class: "headline" }, session.owner === "" ? "Unnamed client" : name(session.owner)),
        h("p", null, `TTL ${span(session.ttlMillis)}; `, liveness(session), "."),
        h("p", null, `Holds ${some(session.holding, "lock")} and is waiting for ${count(session.waiting)}. `,
          session.principal === undefined ? "" : ["Principal: ", name(session.principal), "."]),
        may("admin", "") ? h("button", { class: "danger", onclick: () => askToEnd(app, id, session, shown.refresh) }, "End session...") : null),
      session.waits.length === 0 ? null : list("Waiting for", session.waits, (row) => waitedFor(row.waiter)),
      session.holds.length === 0 ? null : list(session.holding > session.holds.length ? `Holds ${count(session.holding)}, newest first` : "Holds",
        session.holds, (row) => [heldFor(row.holder), row.holder.cached ? " (cached)" : ""]),
    ];
  }

  function trouble() {
    return {
      403: refused,
      410: () => notice("warn", "No such session is open.", h("p", null, `The cluster reports: ${shown.problem.message}.`)),
    }[shown.problem?.status]?.() ?? state(shown);
  }

  return {
    title: `Session ${id}`,
    view: () => [
      h("p", { class: "crumb" }, h("a", { href: link("sessions") }, "Sessions")),
      h("h1", null, `Session ${id}`),
      trouble(),
      shown.data === null ? null : details(shown.data),
      terminal(`holdfast end-sessions ${shell(id)}`, curl(`v1/sessions/${encodeURIComponent(id)}`)),
    ],
    close: shown.stop,
  };
}
