// The jobs that run once per period, a line each, with those in trouble first.
import { scopes } from "./access.js";
import { follow } from "./live.js";
import { curl, link, notice, readable, state, table, terminal } from "./parts.js";
import { path, read } from "./peer.js";
import { legend, stateOf, strip, time, TROUBLE } from "./periods.js";
import { h } from "./view.js";
import { count, name, shell, some, span } from "./words.js";

const ROWS = 50;
const FILTERS = { all: "All", trouble: "In trouble", failing: "Failing", late: "Late", running: "Running" };

const COLUMNS = [
  { title: "Job", kind: "main" },
  { title: "State" },
  { title: "Schedule" },
  { title: "Last run" },
  { title: "Next run" },
  { title: "Recent periods", kind: "recent" },
];

const troubled = (counts) => TROUBLE.reduce((total, each) => total + (counts[each] ?? 0), 0);

/** Adds the wanted jobs to the list, by name, until it has more than a page. One request looks at a bounded number of jobs. */
async function fill(list, query, isWanted) {
  for (const prefix of scopes(query.prefix)) {
    let { after } = query;
    while (after !== undefined && list.jobs.length <= ROWS) {
      const page = await read("v1/jobs", { ...query, prefix, after, max: ROWS + 1 });
      list.jobs.push(...page.jobs.filter(isWanted));
      list.now = page.now;
      list.old ||= page.old;
      after = page.after;
    }
  }
}

/** Counts all jobs by state. */
async function survey({ prefix: within, search }) {
  const counts = {};
  for (const prefix of scopes(within)) {
    let page = {};
    do {
      page = await read("v1/jobs", { prefix, search, state: "trouble", counts: true, after: page.countAfter, max: 1 });
      Object.entries(page.counts ?? {}).forEach(([each, number]) => { counts[each] = (counts[each] ?? 0) + number; });
    } while (page.countAfter !== undefined);
  }
  return counts;
}

/**
 * One page, and where the `next` begins. The list of all jobs has two parts, each by name: those in trouble, then the
 * others. `others` says that `after` is a position in the second part.
 */
async function load({ others, ...query }) {
  const list = { jobs: [], counts: await survey(query) };
  if (query.state !== "all") {
    await fill(list, query, () => true);
  } else {
    if (!others && troubled(list.counts) > 0) {
      await fill(list, { ...query, state: "trouble" }, () => true);
    }
    await fill(list, { ...query, after: others ? query.after : "" }, (job) => !job.trouble);
  }
  const jobs = list.jobs.slice(0, ROWS);
  const next = list.jobs.length > ROWS ? { after: jobs.at(-1).lock, others: jobs.at(-1).trouble ? "" : "true" } : undefined;
  const rank = (job) => (job.trouble ? TROUBLE.indexOf(job.state) : TROUBLE.length);
  return { ...list, next, jobs: jobs.sort((one, other) => rank(one) - rank(other)) };
}

function summary({ counts }) {
  const all = Object.values(counts).reduce((total, each) => total + each, 0);
  const kinds = TROUBLE.filter((each) => counts[each] > 0).map((each) => `${count(counts[each])} ${each}`);
  return all === 0 ? null : h("div", { id: "summary", key: "summary" }, kinds.length === 0
    ? notice("good", `${some(all, "job")}, none in trouble.`)
    : notice("bad", `${count(troubled(counts))} of ${some(all, "job")} in trouble: ${kinds.join(", ")}.`));
}

function rows({ jobs, now }) {
  const present = now === undefined ? Date.now() : Date.parse(now);
  const when = (job, instant, words) => (instant === undefined ? ""
    : h("time", { datetime: instant, title: time(instant, job.lastAttempt.zone) }, words(span(Math.abs(Date.parse(instant) - present)))));
  return h("div", { class: "card flush", key: "jobs" }, table("Jobs", COLUMNS, jobs.map((job) => ({
    key: job.lock,
    cells: [
      h("a", { href: link("job", job.lock) }, name(job.lock)),
      stateOf(job),
      job.schedule === undefined ? "" : h("span", null, name(job.schedule), " ", h("span", { class: "quiet" }, job.lastAttempt.zone === "Z" ? "UTC" : job.lastAttempt.zone)),
      when(job, job.lastAttempt.startedAt, (length) => `${length} ago`),
      Date.parse(job.dueAt) <= present ? when(job, job.dueAt, (length) => `due ${length} ago`) : when(job, job.nextAt, (length) => `in ${length}`),
      job.periods === undefined ? "" : h("a", { href: link("job", job.lock) }, strip(job)),
    ],
  }))));
}

export function open(app, unused, query) {
  const prefix = query.get("prefix") ?? "";
  const after = query.get("after") ?? "";
  const search = query.get("q") ?? "";
  const filter = query.get("state") ?? "all";
  const address = (changes) => link("jobs", "", { prefix, q: search, state: filter, ...changes });
  let typed = search;
  let typing = 0;

  const shown = follow(app, () => load({ prefix, search, after, state: filter, others: query.has("others") }));

  function type(event) {
    clearTimeout(typing);
    typed = event.target.value;
    typing = setTimeout(() => app.replace(address({ q: typed })), 200);
  }

  function nothing() {
    return h("div", { class: "empty" }, h("p", null, prefix + after + search === "" && filter === "all" ? "No job has run yet." : "No job matches."),
      h("p", null, "A lock is listed here once it has granted a period, as with ", h("code", null, "holdfast once"), "."));
  }

  return {
    title: "Jobs",
    view: () => [
      h("h1", null, "Jobs"),
      h("div", { class: "tools" },
        h("label", { class: "search" }, h("span", null, "Search job names"),
          h("input", { type: "search", id: "search", value: typed, oninput: type, autocomplete: "off",
            spellcheck: "false", autocapitalize: "none", placeholder: "Any part of a name" })),
        h("nav", { "aria-label": "Show", class: "choice states" }, Object.entries(FILTERS).map(([key, title]) =>
          h("a", { href: address({ state: key }), "aria-current": key === filter ? "true" : null }, title)))),
      prefix === "" ? null : h("p", { key: "prefix" }, "Only jobs with the prefix ", name(prefix), ". ", h("a", { href: address({ prefix: "" }) }, "Clear")),
      state(shown),
      readable(),
      shown.data === null ? null : [summary(shown.data), shown.data.jobs.length === 0 ? nothing() : [legend(), rows(shown.data)]],
      shown.data?.next === undefined ? null : h("p", null, h("a", { href: address(shown.data.next) }, "Next page")),
      terminal(...scopes(prefix).flatMap((each) => [
        `holdfast jobs${each === "" ? "" : ` ${shell(each)}`} --state ${shell(filter)}${search === "" ? "" : ` --search ${shell(search)}`}`,
        curl(path("v1/jobs", { prefix: each, state: filter, search }))])),
    ],
    close: () => { clearTimeout(typing); shown.stop(); },
  };
}
