"use strict";

const WORDS = { ok: "done", fail: "refused", not_done: "not checked", unknown: "outcome unknown" };

function describeLines(o, timed) {
  const from = formatMoment(o.invoked);
  const to = o.returned === null ? "never completed" : "answered " + formatMoment(o.returned);
  const lines = [
    "#" + o.id + "  " + (o.process < 0 ? "service" : "process " + o.client) + ": " + o.text,
    "asked " + from + ", " + to + (o.returned === null ? "" : " (took " + formatSpan(o.returned - o.invoked, timed) + ")"),
    WORDS[o.outcome] + (o.key ? ", key " + o.key : "") + (o.line ? ", line " + o.line : ""),
  ];
  return lines.concat(recorded(o));
}

/** What was recorded with the operation besides its values. */
function recorded(o) {
  return [o.error && "error: " + o.error, o.fields].filter(Boolean);
}

/** A text, and below it the operation's error and further fields. */
function withRecorded(name, text, o) {
  return element(name, {}, text, ...recorded(o).map((line) => element("span", { className: "quiet recorded", textContent: line })));
}

function element(name, properties, ...children) {
  const node = document.createElement(name);
  Object.assign(node, properties || {});
  node.append(...children);
  return node;
}

const data = JSON.parse(document.getElementById("data").textContent);
const operations = data.operations.map(
  ([id, process, fn, key, outcome, invoked, returned, text, line, invokedAt, returnedAt]) => ({
    id, process, client: data.processNames[process] ?? process,
    function: data.functions[fn], key: data.keys[key], outcome, invoked, returned, text, line,
    invokedAt, returnedAt,
  })
);
const byId = new Map(operations.map((o) => [o.id, o]));
for (const [id, error, fields] of data.details) {
  Object.assign(byId.get(id), { error: data.detailTexts[error], fields: data.detailTexts[fields] });
}
const formatMoment = momentFormat(operations.flatMap((o) => [o.invoked, o.returned ?? o.invoked]), data.timed);
const end = data.plots.slice * data.plots.ok.length;
const bands = data.bands.map(([from, to, name, key]) => ({ from, to: to ?? Math.max(from, end), name, key }));
// Operations are numbered in the order of their invocation, so a jump in the numbers is a stretch that was left out.
const cuts = operations.slice(1).flatMap((o, at) => {
  const missing = o.id - operations[at].id - 1;
  return missing ? [{ from: operations[at].invoked, to: o.invoked, name: missing.toLocaleString("en") + " operations left out" }] : [];
});
const timeline = new Timeline(document.getElementById("timeline"), data.timed, showDetails);
const plots = new Plots(data.plots, bands.filter((band) => !band.key), data.timed);
let current = null;

function showDetails(o) {
  const details = document.getElementById("details");
  details.replaceChildren();
  if (o) {
    for (const line of describeLines(o, data.timed)) details.append(element("div", { textContent: line }));
  }
}

function writeHead() {
  document.title = data.conclusion + ": " + data.title;
  const badge = document.getElementById("badge");
  badge.textContent = data.conclusion;
  badge.classList.add(["valid", "invalid"].includes(data.conclusion) ? data.conclusion : "unknown");
  document.getElementById("title").textContent = data.title;
  document.getElementById("subtitle").textContent =
    "model " + data.model + " · " + data.operationCount.toLocaleString("en") + " operations · " +
    data.partitionCount.toLocaleString("en") + (data.partitionCount === 1 ? " object" : " objects") +
    " · checked in " + formatSpan(data.elapsedMillis * 1e6, true) +
    (data.unchecked ? " · some results were not checked" : "");
  document.getElementById("notes").hidden = data.notes.length === 0;
  document.getElementById("note-list").append(...data.notes.map((note) => element("li", { textContent: note })));
  document.getElementById("command").textContent = data.command;
  document.getElementById("command").parentElement.hidden = !data.command;
  document.getElementById("facts").append(
    ...data.facts.map(([name, value]) =>
      element("tr", {}, element("th", { scope: "row", textContent: name }), element("td", { textContent: value })))
  );
  const cut = document.getElementById("cut");
  cut.hidden = data.operationsShown === data.operationCount;
  cut.textContent =
    "This page has only " + data.operationsShown.toLocaleString("en") + " of the history's " +
    data.operationCount.toLocaleString("en") + " operations: those around a violation, then the first ones.";
}

/** Shows an operation in the timeline below. */
function showInTimeline(o) {
  timeline.showOnly(new Set([o.id]));
  timeline.pick(o);
  timeline.canvas.scrollIntoView({ block: "center" });
}

/**
 * The contradiction in a few steps: each a sentence and a bar from request to answer. The bars share a
 * scale on which every beginning and end has its own place, so that one sees at a glance what came
 * before what, however far apart they are in time.
 */
function story(partition) {
  const told = partition.story.map(([id]) => byId.get(id)).filter(Boolean);
  const last = (o) => (o.returned === null ? Infinity : o.returned);
  const moments = [...new Set(told.flatMap((o) => [o.invoked, last(o)]))].sort((a, b) => a - b);
  const place = (moment) => (100 * (moments.indexOf(moment) + 0.5)) / moments.length;
  return element("ol", { className: "story" }, ...partition.story.map(([id, caption, text]) => {
    const o = byId.get(id);
    if (!o) return element("li", { textContent: text });
    const role = id === accused(partition) ? " accused" : id === partition.decisive ? " decisive" : "";
    const bar = element("button", { className: "bar" + role, type: "button", textContent: id === accused(partition) ? "Impossible: " + o.text : caption, title: "Show in the timeline" });
    const from = place(o.invoked);
    bar.style.marginLeft = from + "%";
    bar.style.width = Math.max(2, place(last(o)) - from) + "%";
    bar.addEventListener("click", () => showInTimeline(o));
    return element("li", {}, withRecorded("span", text, o), element("div", { className: "track" }, bar));
  }));
}

/** The operation that cannot be: the last of the steps. */
function accused(partition) {
  return partition.story[partition.story.length - 1][0];
}

/** What the timeline outlines: the steps, and whatever else belongs to the smallest contradiction. */
function contradicting(partition) {
  return partition.story ? [...new Set(partition.story.map(([id]) => id).concat(partition.minimal))].filter((id) => id >= 0) : [];
}

function writeWhy(partition) {
  const why = document.getElementById("why");
  why.hidden = !partition || (!partition.violation && !partition.undecided);
  why.replaceChildren();
  if (why.hidden) return;
  if (partition.undecided) {
    why.append(element("h2", { textContent: "Why there is no verdict" }), element("p", { textContent: partition.undecided }));
    return;
  }
  why.append(
    element("h2", {}, "Violation: ", element("span", { className: "violation", textContent: partition.violation }),
      partition.key ? " on " + partition.key : ""),
    element("p", { className: "summary", textContent: partition.summary }),
    story(partition));
}

/** Columns whose cells are never broken into lines; a phone has no room for times. */
const SHORT = new Map([["#", "short"], ["Process", "short"], ["Invoked", "short time"], ["Completed", "short time"]]);

function operationTable(ids, heading, reasons) {
  const table = element("table");
  table.append(element("tr", {}, ...["#", "Process", "Operation", "Invoked", "Completed"].concat(reasons ? [heading] : [])
    .map((text) => element("th", { className: SHORT.get(text) || "", textContent: text }))));
  ids.forEach((id, index) => {
    const o = byId.get(id);
    if (!o) return;
    const row = element("tr", { className: "row", tabIndex: 0 },
      element("td", { className: "short", textContent: o.id }),
      element("td", { className: "short", textContent: o.process < 0 ? "service" : o.client }),
      withRecorded("td", o.text, o),
      element("td", { className: "short time", textContent: formatMoment(o.invoked) }),
      element("td", { className: "short time", textContent: o.returned === null ? "never" : formatMoment(o.returned) }));
    if (reasons) row.append(element("td", { textContent: reasons[index] }));
    activate(row, () => timeline.pick(o));
    table.append(row);
  });
  return element("div", { className: "scroll" }, table);
}

function writeEvidence(partition) {
  const evidence = document.getElementById("evidence");
  evidence.hidden = !partition || !partition.violation;
  evidence.replaceChildren();
  if (evidence.hidden) return;
  evidence.append(element("h2", { textContent: "Evidence" }));
  evidence.append(
    element("h3", { textContent: partition.minimalProven ? "Minimal counterexample" : "Counterexample" }),
    element("p", { className: "quiet", textContent: partition.minimalLength +
      (partition.minimalLength === 1 ? " operation is not linearizable" : " operations are not linearizable together") +
      ", whether each other operation happened as recorded or not at all" +
      (partition.minimalProven ? "; without any one of them, the rest is linearizable." : ".") }),
    operationTable(partition.minimal, ""));
  const prefix = operationTable(partition.prefix, "");
  evidence.append(
    element("h3", { textContent: "Longest linearizable prefix" }),
    element("p", { className: "quiet", textContent: partition.prefixLength +
      (partition.prefixLength === 1 ? " operation is linearizable" : " operations are linearizable in this order") +
      (partition.prefixLength > partition.prefix.length ? " (the last " + partition.prefix.length + " are shown)" : "") +
      (partition.prefixInferred ? ". The effect of " + partition.prefixInferred + " of them is inferred, and the state and reasons below assume it" : "") +
      (partition.prefixLength === 1 ? ". After it: " : ". After them: ") + partition.prefixState }),
    prefix);
  // What matters is how far the order came.
  prefix.scrollTop = prefix.scrollHeight;
  if (partition.refusals.length) {
    evidence.append(
      element("h3", { textContent: "Why no operation can follow" }),
      operationTable(partition.refusals.map((r) => r[0]), "Reason", partition.refusals.map((r) => r[1])));
  }
}

/** Makes a table row act on click and on Enter. */
function activate(row, action) {
  row.addEventListener("click", action);
  row.addEventListener("keydown", (event) => {
    if (event.key === "Enter") action();
  });
}

function writePartitions(filter) {
  const table = document.getElementById("partitions");
  table.replaceChildren(element("tr", {},
    ...["Key", "Verdict", "What"].map((text) => element("th", { textContent: text })),
    element("th", { className: "number", textContent: "Operations" }),
    ...["Steps", "Time"].map((text) => element("th", { className: "number extra", textContent: text })),
    element("th", { className: "extra", textContent: "Decided by" })));
  const wanted = filter.trim().toLowerCase();
  for (const partition of data.partitions) {
    if (wanted && !partition.key.toLowerCase().includes(wanted)) continue;
    const row = element("tr", { className: "row", tabIndex: 0 },
      element("td", { textContent: partition.key || "(the whole history)" }),
      element("td", { className: "short" }, element("span", { className: "word " + partition.conclusion, textContent: partition.conclusion })),
      element("td", { textContent: partition.violation || partition.undecided || "" }),
      element("td", { className: "number", textContent: partition.operations.toLocaleString("en") }),
      element("td", { className: "number extra", textContent: partition.steps.toLocaleString("en") }),
      element("td", { className: "number extra", textContent: formatSpan(partition.millis * 1e6, true) }),
      element("td", { className: "extra", textContent: partition.method }));
    activate(row, () => reveal(partition));
    table.append(row);
  }
  document.getElementById("partitions-note").textContent =
    data.partitions.length < data.partitionCount
      ? "The first " + data.partitions.length + " of " + data.partitionCount + " are listed: invalid, unknown, valid."
      : "";
}

/** Shows one partition everywhere on the page. */
function select(partition) {
  current = partition;
  document.getElementById("key-select").value = String(data.partitions.indexOf(partition));
  const whole = data.partitionCount === 1;
  const shown = operations.filter((o) => whole || o.key === partition.key);
  const own = bands.filter((band) => whole || !band.key || band.key === partition.key);
  timeline.show(shown, contradicting(partition), partition.order || [], partition.story && accused(partition), own.concat(cuts));
  writeWhy(partition);
  writeEvidence(partition);
  showDetails(null);
  showFault();
}

/** Selects the partition, and scrolls to the first card that shows it. */
function reveal(partition) {
  select(partition);
  const why = document.getElementById("why");
  (why.hidden ? document.getElementById("timeline-section") : why).scrollIntoView();
}

/** A chaos report links here with "#key=NAME&run". */
function followLink() {
  const link = new URLSearchParams(location.hash.slice(1));
  document.getElementById("back").hidden = !link.has("run");
  const partition = data.partitions.find((it) => it.key === link.get("key"));
  if (partition) reveal(partition);
}

function showFault() {
  if (current && current.story) {
    timeline.showOnly(new Set([current.decisive, accused(current)]), accused(current));
  } else {
    timeline.showStart();
  }
}

function search(text) {
  const found = timeline.search(text);
  document.getElementById("search-count").textContent = found < 0 ? "" : found + " found";
}

function listen() {
  const on = (id, event, action) => document.getElementById(id).addEventListener(event, action);
  on("zoom-in", "click", () => timeline.zoom(0.6));
  on("zoom-out", "click", () => timeline.zoom(1 / 0.6));
  on("zoom-all", "click", () => timeline.showAll());
  on("true-time", "change", (event) => timeline.compress(!event.target.checked));
  on("zoom-fault", "click", showFault);
  on("search", "input", (event) => search(event.target.value));
  on("search", "keydown", (event) => { if (event.key === "Enter") timeline.step(1); });
  on("key-filter", "input", (event) => writePartitions(event.target.value));
  on("key-select", "change", (event) => select(data.partitions[Number(event.target.value)]));
  document.addEventListener("keydown", (event) => {
    if (event.target.matches("input[type=search], select") || event.ctrlKey || event.metaKey || event.altKey) {
      if (event.key === "Escape") event.target.blur();
      return;
    }
    const actions = {
      "+": () => timeline.zoom(0.6), "=": () => timeline.zoom(0.6), "-": () => timeline.zoom(1 / 0.6),
      ArrowLeft: () => timeline.pan(-0.2), ArrowRight: () => timeline.pan(0.2),
      f: () => timeline.showAll(), "0": showFault,
      n: () => timeline.step(1), p: () => timeline.step(-1), Escape: () => timeline.pick(null),
      "/": () => document.getElementById("search").focus(),
    };
    if (actions[event.key]) {
      event.preventDefault();
      actions[event.key]();
    }
  });
  let pending = null;
  window.addEventListener("resize", () => {
    cancelAnimationFrame(pending);
    pending = requestAnimationFrame(() => { timeline.draw(); plots.draw(); });
  });
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => { timeline.draw(); plots.draw(); });
}

writeHead();
document.getElementById("key-select").append(
  ...data.partitions.map((partition, index) =>
    element("option", { value: String(index), textContent: (partition.key || "(the whole history)") + ": " + partition.conclusion })));
listen();
writePartitions("");
plots.draw();
if (data.partitions.length) select(data.partitions[0]);
followLink();
window.addEventListener("hashchange", followLink);
document.body.dataset.ready = "true";
