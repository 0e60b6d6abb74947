// What a lock went through lately: who held it, for how long, and why each hold ended.
import { who } from "./parts.js";
import { h } from "./view.js";
import { count, span, utc } from "./words.js";

const HOLDS_SHOWN = 12;
const CHANGES = {
  granted: "acquired the lock",
  released: "released the lock",
  expired: "lost the lock: its session ended or its hold time elapsed",
  forced: "lost the lock to a forced release",
  queued: "joined the queue",
  value: "published a value",
};
const CAUSES = { "session-expired": "session expired", "session-closed": "session closed", "max-hold": "maximum hold" };
const ENDS = new Set(["released", "expired", "forced"]);
const DELAY_ENDED = "delay-ended";

/**
 * Puts waits, grants and ends together. The events come with the newest first, and so do the holds. A grant may be older
 * than the events, also that of a present holder.
 */
export function holds(events, holders = []) {
  const found = new Map(holders.map((holder) => [holder.token, { user: holder }]));
  const waits = new Map();
  for (const event of [...events].reverse()) {
    const waiter = `${event.session} ${event.owner}`;
    if (event.type === "queued") {
      waits.set(waiter, event.at);
    } else if (event.type === "granted") {
      found.set(event.token, { user: event, asked: waits.get(waiter) ?? event.at, grant: event });
      waits.delete(waiter);
    } else if (ENDS.has(event.type) && event.cause !== DELAY_ENDED) {
      found.set(event.token, { user: event, ...found.get(event.token), end: event });
    }
  }
  return [...found.values()].sort((one, other) => other.user.token - one.user.token);
}

function when(event) {
  return event.time === undefined ? "an unknown time" : h("time", { datetime: event.time }, utc(event.time));
}

/** The row of `holdfast history`. */
function facts({ user, grant, end }) {
  const cause = CAUSES[end?.cause] ?? end?.cause ?? (end?.type === "expired" ? "expired, cause unknown" : end?.type);
  return h("span", { class: "facts" }, `Token ${count(user.token)}, `, grant === undefined ? "granted earlier" : ["from ", when(grant)],
    end === undefined ? null : [" until ", when(end)], ": ", h("b", null, cause ?? "still held"));
}

/** A bar for each of the last holds, on one scale of time: first the wait, then the hold. */
function plot(recent, now) {
  const shown = recent.slice(0, HOLDS_SHOWN);
  const begin = Math.min(...shown.map((hold) => hold.asked ?? hold.end?.at ?? now));
  const part = (from, to) => `${(100 * Math.max(0, to - from)) / Math.max(1, now - begin)}%`;
  return h("ol", { class: "holds" }, shown.map((hold) => {
    const end = hold.end?.at ?? now;
    const granted = hold.grant?.at ?? begin;
    const asked = hold.asked ?? begin;
    const waited = granted - asked;
    return h("li", { key: hold.user.token },
      h("span", null, who(hold.user)),
      facts(hold),
      h("span", { class: "track", style: { "--before": part(begin, asked), "--wait": part(asked, granted), "--hold": part(granted, end) } },
        h("i", { class: "wait" }), h("i", { class: "hold" })),
      h("span", { class: "quiet" }, hold.grant === undefined ? null
        : [waited >= 1_000 ? `waited ${span(waited)}, ` : "", hold.user.cached ? "cached for " : hold.end === undefined ? "holding for " : "held for ", span(end - granted)]));
  }));
}

/** The section of a lock's page. Each event has the time `at` which it was seen. The peer remembers none before `firstTime`. */
export function past(events, holders, firstTime, shownMax) {
  const recent = holds(events, holders);
  return h("section", { class: "card", key: "past" }, h("h2", null, "Recent activity"),
    recent.length === 0 ? null : [
      h("p", { class: "legend" }, h("i", { class: "wait" }), " waiting ", h("i", { class: "hold" }), " holding; the right edge is now"),
      plot(recent, Date.now()),
      recent.length > HOLDS_SHOWN ? h("p", { class: "quiet" }, h("code", null, "holdfast history"), " lists the earlier holds too.") : null],
    h("p", { class: "quiet" }, events.length === 0 ? "This peer has no recent events for the lock. " : null,
      firstTime === undefined ? null : `The peer's memory reaches back to ${utc(firstTime)}. `, "The audit trail has older expiries and forced releases."),
    events.length === 0 ? null
      : h("details", { key: "events" }, h("summary", null, "Events"),
        h("ol", { class: "events" }, events.slice(0, shownMax).map((event) => h("li", { key: `${event.index} ${event.type} ${event.session} ${event.token}` },
          h("time", null, utc(event.time ?? event.at)), event.owner === undefined ? "" : who(event), ` ${event.cause === DELAY_ENDED ? "stopped blocking the lock after its revocation" : CHANGES[event.type] ?? event.type}`,
          event.token ? h("span", { class: "quiet" }, ` token ${event.token}${event.cached ? ", cached" : ""}`) : null)))));
}
