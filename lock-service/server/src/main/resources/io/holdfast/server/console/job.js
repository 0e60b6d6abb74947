// One job: its schedule, its recent periods, and who is running it or standing by.
import { may } from "./access.js";
import { confirm } from "./dialog.js";
import { follow } from "./live.js";
import { heldFor, holderOf, link, lockLink, state, table, terminal, who } from "./parts.js";
import { ask, lockPath, path, requestId, read } from "./peer.js";
import { mark, outcomeOf, stateOf, time } from "./periods.js";
import { h } from "./view.js";
import { count, name, shell, span } from "./words.js";

const COLUMNS = [
  { title: "Period" },
  { title: "Outcome" },
  { title: "Attempts", kind: "number" },
  { title: "Duration", kind: "duration" },
  { title: "Exit code", kind: "number" },
];
const SIGNS = { succeeded: "sign good", failed: "sign bad", lost: "sign bad" };

function runOf(run) {
  const took = Date.parse(run.endedAt) - Date.parse(run.startedAt);
  return h("div", null,
    h("div", null, "Period ", time(run.period, run.zone)),
    h("div", null, h("span", { class: SIGNS[run.outcome] }, run.outcome.replace("-", " ")),
      took >= 0 ? `, took ${span(took)}` : "", `, attempt ${count(run.attempt)}`),
    h("div", { class: "quiet" }, run.client === undefined ? name(run.owner ?? "") : who(run)),
    run.startedAt === undefined ? null : h("div", { class: "quiet" }, "started ", time(run.startedAt, run.zone)));
}

function running(job) {
  if (job.holder === undefined) {
    return "";
  }
  return h("div", null, holderOf(job), job.holder.kept ? null
    : h("div", { class: "quiet" }, `for at least ${heldFor(job.holder)}`, job.lastAttempt.outcome === "running" ? "" : ", without a period"));
}

function standbys({ waiters = [], waiting }) {
  return waiters.length === 0 ? "" : h("div", null, waiters.map((waiter) => h("div", null, who(waiter))),
    waiting > waiters.length ? h("div", { class: "quiet" }, `and ${count(waiting - waiters.length)} more`) : null);
}

function askToReset(app, job, then) {
  const id = requestId();
  confirm(app, {
    title: ["Reset ", name(job.lock), "?"],
    consequences: [
      "Its record is removed, so any period can be granted again, even one that has succeeded.",
      "The job leaves the list until its next run.",
    ],
    type: job.lock,
    button: "Reset job",
    act: async ({ reason }) => {
      await ask("POST", path(`${lockPath(job.lock).replace("locks", "jobs")}/reset`, { reason }), { requestId: id });
      then();
      return [name(job.lock), " was reset."];
    },
  });
}

function facts(job) {
  const at = (instant) => (instant === undefined ? "" : time(instant, job.lastAttempt.zone));
  return h("dl", null, Object.entries({
    State: stateOf(job),
    Schedule: job.schedule === undefined ? "" : name(job.schedule),
    Due: at(job.dueAt),
    "Late from": at(job.lateAt),
    "Next period": job.nextAt === job.dueAt ? "" : at(job.nextAt),
    "Overdue since": job.overdue ? at(job.overdueAt) : "",
    "Last attempt": job.lastAttempt.outcome === "succeeded" ? "" : runOf(job.lastAttempt),
    "Last success": job.lastSuccess === undefined ? "never" : runOf(job.lastSuccess),
    "Held by": running(job),
    "Standing by": standbys(job),
    Lock: lockLink(job.lock),
  }).filter(([, value]) => value !== "").map(([title, value]) => h("div", { key: title }, h("dt", null, title), h("dd", null, value))));
}

function history({ periods = [], lastAttempt }) {
  return h("div", { class: "card flush" }, table("Periods", COLUMNS, periods.map((period) => ({
    key: period.period,
    cells: [time(period.period, lastAttempt.zone), h("span", null, mark({ outcome: period.outcome }), ` ${outcomeOf(period)}`),
      period.attempts || "", period.durationMillis === undefined ? "" : span(period.durationMillis), period.exitCode ?? ""],
  })).reverse()));
}

export function open(app, lock) {
  const shown = follow(app, () => read("v1/jobs", { prefix: lock, max: 1, state: "all" }));

  function record([job]) {
    if (job?.lock !== lock) {
      return h("div", { class: "empty" }, h("p", null, "This lock has no record of periods."));
    }
    const mayReset = may("admin", lock) && job.lastAttempt.outcome !== "running";
    return h("div", { class: "columns job" },
      h("div", null, h("div", { class: "card" }, facts(job), mayReset ? h("button", { onclick: () => askToReset(app, job, shown.refresh) }, "Reset...") : null)),
      h("div", null, history(job)));
  }

  return {
    title: lock,
    view: () => [
      h("p", { class: "crumb" }, h("a", { href: link("jobs") }, "Jobs")),
      h("h1", { class: "lock-name" }, name(lock)),
      state(shown),
      shown.data === null ? null : record(shown.data.jobs),
      terminal(`holdfast jobs ${shell(lock)} --history`, `holdfast repair-job ${shell(lock)}`),
    ],
    close: shown.stop,
  };
}
