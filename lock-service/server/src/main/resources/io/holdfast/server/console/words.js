// Numbers, times and names as people read them.
import { h } from "./view.js";

const UNITS = [["day", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1_000]];

/** A time, rounded down: "3 days", "2 h 5 min", "4 min", "12 s", "under 1 s". */
export function span(millis) {
  for (const [at, [unit, size]] of UNITS.entries()) {
    const whole = Math.floor(millis / size);
    if (whole >= 1) {
      const name = unit === "day" && whole > 1 ? "days" : unit;
      const next = UNITS[at + 1];
      const rest = next && whole < 10 ? Math.floor((millis % size) / next[1]) : 0;
      return `${count(whole)} ${name}${rest > 0 ? ` ${rest} ${next[0]}` : ""}`;
    }
  }
  return "under 1 s";
}

/** How long at least; a peer that has just started remembers nothing, and says so by leaving the time out. */
export function atLeast(millis) {
  return millis >= 1_000 ? span(millis) : "0 s";
}

/** " for at least 3 min" after the lead-in, or nothing where the time is too short or unknown. */
export function forAtLeast(millis, lead = "") {
  return millis >= 1_000 ? `${lead} for at least ${span(millis)}` : "";
}

/** A whole number with its thousands apart. The browser's own formats take long to load. */
export function count(number) {
  return String(number).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** "1 lock", "3 locks". */
export function some(number, one, many = `${one}s`) {
  return `${count(number)} ${number === 1 ? one : many}`;
}

// Characters that show nothing themselves, or turn the text around them about: formats, separators, odd spaces.
const HIDDEN = /([\p{Cf}\p{Zl}\p{Zp}\u00a0\u115f\u1160\u2000-\u200a\u202f\u205f\u3000\u3164\uffa0])/u;

/** A name that a client chose: set apart from the text around it, with what is hidden in it made visible. */
export function name(text) {
  const parts = text.split(HIDDEN).filter((part) => part !== "");
  return h("bdi", { class: "name", dir: parts.length > 1 ? "ltr" : "auto" },
    parts.map((part) => (HIDDEN.test(part)
      ? h("span", { class: "hidden-character", title: "invisible character" },
        `U+${part.codePointAt(0).toString(16).toUpperCase().padStart(4, "0")}`)
      : part)));
}

/** A name as an argument of a shell's command. */
export function shell(text) {
  return /^[\w./:@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The time of day, to the second. */
export function clock(date) {
  return date.toLocaleTimeString("en-GB", { timeZoneName: "short" });
}
