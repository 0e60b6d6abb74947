// Pieces that several pages show.
import { may, scopes } from "./access.js";
import { h } from "./view.js";
import { atLeast, clock, name, shell, some, span } from "./words.js";

/** The address of a page of the console, to be sent to a colleague. It never holds a secret. */
export function link(page, id = "", query = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== "" && value !== undefined);
  const search = given.map(([key, value]) => `${key}=${encodeURIComponent(value)}`).join("&");
  return `#/${page}${id === "" ? "" : `/${encodeURIComponent(id)}`}${search === "" ? "" : `?${search}`}`;
}

export function lockLink(lock) {
  return h("a", { href: link("lock", lock) }, name(lock));
}

export function sessionLink(session) {
  return may("admin", "") ? h("a", { href: link("session", String(session)), class: "session" }, `session ${session}`)
    : h("span", { class: "session" }, `session ${session}`);
}

/** The owner of a request that names none. It tells an operator nothing. */
const DEFAULT_OWNER = "main";

/** A holder or a waiter: the client's name, then its owner unless that is the default. */
export function who(user) {
  const owner = user.owner === undefined || user.owner === DEFAULT_OWNER ? null : name(user.owner);
  if (user.client === undefined) {
    return owner ?? `session ${user.session}`;
  }
  return [name(user.client), owner === null ? null : [" (", owner, ")"]];
}

/** What follows the first of these holders. */
export function andOthers(holders) {
  return holders.length > 1 ? ` and ${some(holders.length - 1, "other")}` : "";
}

/** A read of a lock lists no more holders than this, and does not count them. */
const HOLDERS_LISTED_MAX = 100;

/** Whether a lock may have holders that its read does not list. */
export function isCut(lock) {
  return lock.holders.length >= HOLDERS_LISTED_MAX;
}

/**
 * When the leader last received a keep-alive, and when the session expires without another. Never a claim that the client
 * is running: the leader cannot know that.
 */
export function liveness(session) {
  if (session.silentMillis === undefined) {
    return h("span", { class: "quiet" }, "unknown without a leader");
  }
  const whole = (millis) => h("span", { class: "whole" }, span(Math.max(0, millis)));
  const silent = whole(session.silentMillis);
  return h("span", { class: session.silentMillis > session.ttlMillis / 2 ? "sign bad" : null },
    session.noKeepAliveSeen ? ["no keep-alive seen for ", silent] : ["last keep-alive ", silent, " ago"],
    ", expires in ", whole(session.ttlMillis - session.silentMillis));
}

/** A message that stands out. The kind is good, warn or bad; the word says the same as the colour. */
export function notice(kind, title, ...content) {
  return h("div", { class: `notice ${kind}`, key: `notice ${title}` }, h("strong", null, title), ...content);
}

/** What is told of sessions that wait for each other. Only their programs know which of their threads do. */
export function circle() {
  return notice("bad", "Possible deadlock: these sessions wait for each other in a cycle.",
    h("p", null, "If the waiting threads are the ones that hold the locks, none can proceed. Force-release one of the locks, or end one of the sessions."));
}

/** What a page says while it has no data, or data that may be old. Nothing on a page is green beside the class "outdated". */
export function state({ data, problem, at, outdated }) {
  const message = stateNotice(data, problem, outdated ? `Showing data from ${clock(at)}. ` : "");
  return message === null ? null : h("div", { class: "outdated", key: "state" }, message);
}

function stateNotice(data, problem, age) {
  if (problem?.refused) {
    return notice("warn", problem.status === 403 ? "Permission denied." : "The request was refused.", h("p", null, `${problem.message}.`));
  }
  if (problem !== null) {
    return notice("bad", problem.status === 0 ? "No peer is reachable." : "The request failed.",
      h("p", null, problem.status === 0 ? "" : `${problem.message}. `, age, "Retrying."));
  }
  if (data?.old) {
    return notice("warn", "No leader: this data may be stale.",
      h("p", null, age, "This is the peer's last known state. No lock can be released until a majority of the peers is up: see ",
        h("a", { href: link("cluster") }, "the cluster"), "."));
  }
  return age === "" ? null : notice("warn", "Waiting for a response.", h("p", null, age));
}

/** Says that a list is partial, if the principal may read only some locks. */
export function readable() {
  return scopes("")[0] === "" ? null : h("p", { class: "quiet", key: "readable" }, "You can read only names that begin with ",
    scopes("").map((each, place) => [place > 0 ? " or " : "", h("code", null, name(each))]), ".");
}

/** A table that stays one on a narrow screen, where each row becomes a block with its column's names. */
export function table(label, columns, rows) {
  return h("table", { "aria-label": label, role: "table", class: columns.length > 6 ? "rows many" : "rows" },
    h("thead", { role: "rowgroup" }, h("tr", { role: "row" }, columns.map((column) =>
      h("th", { scope: "col", role: "columnheader", class: column.kind }, column.title)))),
    h("tbody", { role: "rowgroup" }, rows.map((row) => h("tr", { key: row.key, role: "row" },
      row.cells.map((cell, at) => h("td", { role: "cell", class: columns[at].kind, "data-title": columns[at].title },
        cell === "" ? null : cell))))));
}

/** The commands that show or do the same. */
export function terminal(...commands) {
  return h("details", { class: "terminal", key: "terminal" }, h("summary", null, "Command-line equivalents"),
    commands.map((command) => h("pre", { tabindex: 0 }, h("code", null, command))));
}

export function curl(path) {
  return `curl ${shell(`${location.origin}/${path}`)}`;
}

/** Who holds a lock, in a row of a list. */
export function holderOf(row) {
  if (row.holder === undefined) {
    return h("span", { class: "quiet" }, row.holders > 0 ? some(row.holders, "holder") : "free");
  }
  if (row.holder.kept) {
    return h("div", null, h("span", { class: "quiet" }, row.holder.revoked ? "revoked from " : "kept after release by "), who(row.holder),
      row.holder.keptMillisLeft > 0 ? h("span", { class: "quiet" }, `, ends in ${span(row.holder.keptMillisLeft)}`) : null);
  }
  return h("div", { class: "inline" }, row.holder.cached ? h("span", { class: "quiet" }, "cached by") : null,
    h("span", null, who(row.holder)), h("span", { class: "quiet" }, sessionLink(row.holder.session)),
    row.holders > 1 ? h("span", { class: "quiet" }, `and ${some(row.holders - 1, "other")}`) : null);
}

export function heldFor(holder) {
  return holder === undefined ? "" : atLeast(holder.heldMillis ?? 0);
}

export function waitedFor(waiter) {
  return waiter === undefined ? "" : atLeast(waiter.waitedMillis ?? 0);
}
