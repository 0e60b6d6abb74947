// What a lock went through lately: how long each waited for it and held it.
import { who } from "./parts.js";
import { h } from "./view.js";
import { clock, span } from "./words.js";

const HOLDS_SHOWN = 12;
const CHANGES = {
  granted: "acquired the lock",
  released: "released the lock",
  expired: "lost the lock: its session ended or its hold time elapsed",
  forced: "lost the lock to a forced release",
  queued: "joined the queue",
  value: "published a value",
};
const ENDS = new Set(["released", "expired", "forced"]);

/** Puts waits, grants and ends together. The events come with the newest first, and so do the holds. */
export function holds(events) {
  const found = new Map();
  const waits = new Map();
  for (const event of [...events].reverse()) {
    if (event.type === "queued") {
      waits.set(`${event.session} ${event.owner}`, event.at);
    } else if (event.type === "granted") {
      const waiter = `${event.session} ${event.owner}`;
      found.set(event.token, { token: event.token, user: event, asked: waits.get(waiter) ?? event.at, granted: event.at, ended: null });
      waits.delete(waiter);
    } else if (ENDS.has(event.type) && found.has(event.token)) {
      found.get(event.token).ended = event.at;
    }
  }
  return [...found.values()].reverse();
}

/** A bar for each of the last holds, on one scale of time: first the wait, then the hold. */
function plot(recent, now) {
  const shown = recent.slice(0, HOLDS_SHOWN);
  const begin = Math.min(...shown.map((hold) => hold.asked));
  const part = (from, to) => `${(100 * (to - from)) / Math.max(1, now - begin)}%`;
  return h("ol", { class: "holds" }, shown.map((hold) => {
    const end = hold.ended ?? now;
    const waited = hold.granted - hold.asked;
    return h("li", { key: hold.token },
      h("span", null, who(hold.user)),
      h("span", { class: "track", style: { "--before": part(begin, hold.asked), "--wait": part(hold.asked, hold.granted), "--hold": part(hold.granted, end) } },
        h("i", { class: "wait" }), h("i", { class: "hold" })),
      h("span", { class: "quiet" }, waited >= 1_000 ? `waited ${span(waited)}, ` : "", hold.user.cached ? "cached for " : hold.ended === null ? "holding for " : "held for ", span(end - hold.granted)));
  }));
}

/** The section of a lock's page. Each event has the time `at` which it was seen. */
export function past(events, shownMax) {
  const recent = holds(events);
  return h("section", { class: "card", key: "past" }, h("h2", null, "Recent activity"),
    recent.length === 0 ? null : [
      h("p", { class: "legend" }, h("i", { class: "wait" }), " waiting ", h("i", { class: "hold" }), " holding; the right edge is now"),
      plot(recent, Date.now())],
    events.length === 0 ? h("p", { class: "quiet" }, "This peer has no recent events for the lock.")
      : h("details", { key: "events" }, h("summary", null, "Events"),
        h("ol", { class: "events" }, events.slice(0, shownMax).map((event) => h("li", { key: `${event.index} ${event.type} ${event.session}` },
          h("time", null, clock(new Date(event.at))), event.owner === undefined ? "" : who(event), ` ${CHANGES[event.type] ?? event.type}`,
          event.token ? h("span", { class: "quiet" }, ` token ${event.token}${event.cached ? ", cached" : ""}`) : null)))));
}
