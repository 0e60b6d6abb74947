// The jobs that run once per period: what each did last, and who is running it or standing by.
import { confirm } from "./dialog.js";
import { follow } from "./live.js";
import { curl, heldFor, holderOf, link, lockLink, readable, state, table, terminal, who } from "./parts.js";
import { ask, lockPath, path, read, requestId } from "./peer.js";
import { h } from "./view.js";
import { count, name, shell, some, span } from "./words.js";

const ROWS = 100;

const COLUMNS = [
  { title: "Job", kind: "main" },
  { title: "Last success" },
  { title: "Last attempt" },
  { title: "Running" },
  { title: "Standing by" },
];
const ACTIONS = { title: "Actions" };
const SIGNS = { succeeded: "sign good", failed: "sign bad", lost: "sign bad" };

/** An instant on the clock of a job's zone. A browser may not know that zone. */
function time(instant, zone = "UTC") {
  try {
    return `${new Date(instant).toLocaleString("sv-SE", { timeZone: zone === "Z" ? "UTC" : zone })} ${zone === "Z" ? "UTC" : zone}`;
  } catch {
    return instant;
  }
}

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
      "The job leaves this list until its next run.",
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

export function open(app, unused, query) {
  const prefix = query.get("prefix") ?? "";
  const after = query.get("after") ?? "";
  const shown = follow(app, () => read("v1/jobs", { prefix, after, max: ROWS }));

  function rows({ jobs }) {
    const mayReset = jobs.some((job) => app.may("admin", job.lock));
    const reset = (job) => (!app.may("admin", job.lock) || job.lastAttempt.outcome === "running" ? ""
      : h("div", { class: "inline small" },
        h("button", { onclick: () => askToReset(app, job, shown.refresh), "aria-label": `Reset ${job.lock}` }, "Reset...")));
    return h("div", { class: "card flush", key: "jobs" }, table("Jobs", mayReset ? [...COLUMNS, ACTIONS] : COLUMNS, jobs.map((job) => ({
      key: job.lock,
      cells: [
        h("div", null, lockLink(job.lock), job.overdue ? h("div", null, h("span", { class: "sign bad" }, "overdue"),
          h("div", { class: "quiet" }, "since ", time(job.overdueAt, job.lastAttempt.zone))) : null),
        job.lastSuccess === undefined ? h("span", { class: "quiet" }, "never") : runOf(job.lastSuccess),
        job.lastAttempt.outcome === "succeeded" ? h("span", { class: "quiet" }, "the last success") : runOf(job.lastAttempt),
        running(job), standbys(job), ...mayReset ? [reset(job)] : [],
      ],
    }))));
  }

  function list(page) {
    if (page.jobs.length === 0) {
      return h("div", { class: "empty" }, h("p", null, prefix === "" && after === "" ? "No job has run yet." : "No job matches."),
        h("p", null, "A lock is listed here once it has granted a period, as with ", h("code", null, "holdfast lock --every 1h"), "."));
    }
    const overdue = page.jobs.filter((job) => job.overdue).length;
    return [
      h("p", { class: "quiet", id: "summary" },
        `${some(page.jobs.length, "job")}${page.more || after !== "" ? " on this page" : ""}, ${overdue === 0 ? "none" : count(overdue)} overdue.`),
      rows(page),
      page.more ? h("p", null, h("a", { href: link("jobs", "", { prefix, after: page.jobs.at(-1).lock }) }, "Next page")) : null,
    ];
  }

  return {
    title: "Jobs",
    view: () => [
      h("h1", null, "Jobs"),
      h("p", { class: "quiet" }, "Each of these runs once per period. A job is overdue when the period after its last success has ended without one."),
      prefix === "" ? null : h("p", { key: "prefix" }, "Only jobs with the prefix ", name(prefix), ". ", h("a", { href: link("jobs") }, "Clear")),
      state(shown),
      shown.problem?.status === 403 ? readable(app, "jobs") : null,
      shown.data === null ? null : list(shown.data),
      terminal(`holdfast jobs${prefix === "" ? "" : ` ${shell(prefix)}`}`, curl(path("v1/jobs", { prefix }))),
    ],
    close: shown.stop,
  };
}
