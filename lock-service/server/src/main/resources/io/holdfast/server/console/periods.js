// How the pages of jobs show states, periods and times.
import { h } from "./view.js";
import { count } from "./words.js";

export const TROUBLE = ["failing", "late", "overrunning", "missed"];

const SIGNS = { failing: "bad", late: "bad", overrunning: "warn", missed: "warn", ok: "good" };

/** Each outcome has a mark of its own, so colour is never the only sign. */
const MARKS = { succeeded: "\u2713", failed: "\u2715", missed: "!", repaired: "R", running: "\u25b8", pending: "\u00b7" };

const formats = new Map();

/** An instant on the clock of a job's zone. A browser may not know that zone. */
export function time(instant, zone = "UTC") {
  const timeZone = zone === "Z" ? "UTC" : zone;
  try {
    if (!formats.has(timeZone)) {
      formats.set(timeZone, new Intl.DateTimeFormat("sv-SE", { timeZone, dateStyle: "short", timeStyle: "medium" }));
    }
    return `${formats.get(timeZone).format(new Date(instant))} ${timeZone}`;
  } catch {
    return instant;
  }
}

export function stateOf(job) {
  return h("span", { class: `sign ${SIGNS[job.state] ?? ""}` }, job.state);
}

export function outcomeOf(period) {
  return period.count > 1 ? `${count(period.count)} periods ${period.outcome}` : period.outcome;
}

export function mark(period, title = null) {
  return h("i", { class: `mark is-${period.outcome}`, title, "aria-hidden": "true" }, MARKS[period.outcome], period.count > 1 ? count(period.count) : null);
}

export function strip({ periods = [], lastAttempt }) {
  return h("span", { class: "strip", role: "img", "aria-label": `Oldest first: ${periods.map(outcomeOf).join(", ")}` },
    periods.map((period) => mark(period, `${time(period.period, lastAttempt.zone)}: ${outcomeOf(period)}`)));
}

export function legend() {
  return h("p", { class: "quiet inline", key: "legend" }, Object.keys(MARKS).map((outcome) => h("span", null, mark({ outcome }), ` ${outcome}`)));
}
