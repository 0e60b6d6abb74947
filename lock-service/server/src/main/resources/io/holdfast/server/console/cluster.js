// The peers: who leads, who is behind, what is wrong and what to do about it.
import { may } from "./access.js";
import { follow } from "./live.js";
import { addMember, memberActions } from "./members.js";
import { curl, notice, state, table, terminal } from "./parts.js";
import { ask, meet } from "./peer.js";
import { h } from "./view.js";
import { count, name, some, span } from "./words.js";

const SILENT_MILLIS = 2_000;
const BEHIND_ENTRIES = 10_000;

const COLUMNS = [
  { title: "Peer", kind: "main" },
  { title: "Role" },
  { title: "State" },
  { title: "Lag (entries)", kind: "number" },
  { title: "Round trip from here", kind: "number" },
  { title: "Client address" },
  { title: "Build" },
  { title: "Supported level", kind: "number" },
];
const ACTIONS = { title: "Actions" };

/** The cluster as this peer sees it and, for administrators, the members as the leader sees them. */
export async function look() {
  const cluster = await ask("GET", "v1/cluster");
  meet(cluster);
  let members = null;
  if (cluster.leader !== undefined && may("admin", "")) {
    try {
      members = await ask("GET", "v1/members");
    } catch {
      // Without the leader's view the page says less, and says so.
    }
  }
  return { cluster, members };
}

/** The same with the last hour. */
async function lookBack() {
  const [seen, recent] = await Promise.all([look(), ask("GET", "v1/recent")]);
  return { ...seen, minutes: recent.minutes };
}

/**
 * The peers, each `up`, `down` or neither. Only the leader hears from all, and a new one counts silence from its election.
 * So a peer is up only if it has responded to this page, leads, or has told the leader how much of the log it has.
 */
function rows({ cluster, members }) {
  const byLeader = members !== null || cluster.leader?.peer === cluster.peer;
  const peers = members === null ? cluster.peers.map((row) => ({ ...row, leader: row.role === "leader" }))
    : members.members.map((row) => ({ ...cluster.peers.find((each) => each.peer === row.peer), ...row }));
  return peers.map((row) => {
    const down = byLeader && !row.leader && (row.silentMillis < 0 || row.silentMillis > SILENT_MILLIS);
    const hasLag = byLeader && !down && row.matchIndex > 0;
    const isSelf = row.peer === cluster.peer;
    const degraded = isSelf && cluster.degraded !== undefined;
    return { ...row, down, hasLag, degraded, up: !down && !degraded && (hasLag || row.leader || isSelf) };
  });
}

/** The worst trouble. Without any, the cluster is good only if every peer is known to be up. */
export function verdict(seen) {
  return troubles(seen)[0]
    ?? (rows(seen).every((row) => row.up) ? { kind: "good", title: "All peers healthy" } : { kind: "", title: "Cluster has a leader" });
}

/** What is wrong, worst first, each with the next step. */
function troubles(seen) {
  const { cluster } = seen;
  const peers = rows(seen);
  const voters = peers.filter((row) => row.role !== "learner");
  const majority = Math.floor(voters.length / 2) + 1;
  const found = [];
  if (cluster.leader === undefined) {
    found.push({
      kind: "bad",
      title: "No leader.",
      text: `${cluster.peer} knows no leader, so no lock can be acquired or released through it. ${majority} of the ${voters.length} peers must be up and able to reach each other. Start any that are down; if they are running, check their logs and the network between them.`,
    });
  }
  if (cluster.degraded !== undefined) {
    found.push({ kind: "bad", title: `${cluster.peer} is degraded: ${cluster.degraded}`, text: "See its log for details. The other peers continue as long as they form a majority." });
  }
  const down = peers.filter((row) => row.down);
  if (down.length > 0) {
    const spare = voters.filter((row) => row.up).length - majority;
    const outlook = spare < 0 ? "Fewer than a majority are known to be up."
      : `The cluster is available. ${spare > 0 ? `It can tolerate the loss of ${some(spare, "more peer")}.` : "One more failure will make it unavailable."}`;
    found.push({
      kind: "warn",
      title: `${down.map((row) => row.peer).join(" and ")} ${down.length === 1 ? "is" : "are"} not responding to the leader.`,
      text: `${outlook} Restart the peer, with an empty data directory if its disk is lost. If its machine is gone, remove it and add a new peer.`,
    });
  }
  for (const row of peers.filter((each) => each.linkFailure !== undefined)) {
    found.push({ kind: "warn", title: `${cluster.peer} cannot reach ${row.peer}.`, text: row.linkFailure });
  }
  for (const row of peers.filter((each) => each.hasLag && each.lag > BEHIND_ENTRIES)) {
    found.push({ kind: "warn", title: `${row.peer} is ${count(row.lag)} entries behind.`, text: "It is catching up. If the lag does not decrease, check its disk and network." });
  }
  for (const row of peers.filter((each) => each.role === "learner" && each.hasLag && each.lag <= BEHIND_ENTRIES)) {
    found.push({ kind: "warn", title: `${row.peer} is still a learner.`, text: `It has caught up. Promote it with: holdfast member promote ${row.peer}` });
  }
  const highest = Math.max(...peers.map((row) => row.supportedLevel ?? 0));
  const obstacles = peers.filter((row) => row.down || row.supportedLevel !== highest);
  if (cluster.leader !== undefined && cluster.enabledLevel < highest && obstacles.length > 0) {
    found.push({
      kind: "warn",
      title: `Feature level ${highest} is held back by ${obstacles.map((row) => row.peer).join(" and ")}.`,
      text: `Level ${cluster.enabledLevel} stays in force until every member is running and upgraded. Finish the upgrade, or roll it back.`,
    });
  }
  return found;
}

function buildOf({ version, commit }) {
  return version === undefined ? h("span", { class: "quiet" }, "unknown")
    : h("span", { title: commit }, `${version} ${commit?.replace(/^([0-9a-f]{8})[0-9a-f]+/, "$1") ?? "(commit unknown)"}`);
}

function stateOf(row) {
  if (row.down) {
    return h("span", { class: "sign bad" }, row.silentMillis < 0 ? "never reached" : `unresponsive for ${span(row.silentMillis)}`);
  }
  if (row.degraded) {
    return h("span", { class: "sign bad" }, "degraded");
  }
  return row.up ? h("span", { class: "sign good" }, "up") : h("span", { class: "sign" }, "unknown");
}

const SERIES = [
  { title: "Grants per minute", of: (minute) => minute.grants, text: count },
  { title: "Queued requests per minute", of: (minute) => minute.waits, text: count },
  { title: "Write latency p50", of: (minute) => minute.medianMicros ?? 0, text: millis },
  { title: "Write latency p99", of: (minute) => minute.slowMicros ?? 0, text: millis },
  { title: "Expired sessions per minute", of: (minute) => minute.sessionsExpired, text: count },
];

function millis(micros) {
  return micros === 0 ? "no data" : `${micros < 10_000 ? (micros / 1_000).toFixed(1) : count(Math.round(micros / 1_000))} ms`;
}

/** A bar for each minute of the last hour. A minute before the peer started has none. */
function plot(minutes, { title, of, text }) {
  const values = minutes.map(of);
  const most = Math.max(...values);
  const last = text(values.at(-1));
  return h("figure", { key: title }, h("figcaption", null, h("span", null, title), h("strong", null, last), most === 0 ? null : h("span", { class: "quiet" }, `peak ${text(most)}`)),
    h("div", { class: "bars", role: "img", "aria-label": `${title}: ${last} in the last minute, peak ${text(most)} in ${some(minutes.length, "minute")}` },
      values.reverse().map((value) => h("i", { style: { "--part": `${most === 0 ? 0 : (100 * value) / most}%` } }))));
}

export function open(app) {
  const shown = follow(app, lookBack);

  function peers(seen) {
    return h("div", { class: "card flush", key: "peers" },
      table("Peers", seen.members === null ? COLUMNS : [...COLUMNS, ACTIONS], rows(seen).map((row) => ({
        key: row.peer,
        cells: [
          h("div", { class: "inline" }, name(row.peer), row.peer === seen.cluster.peer ? h("span", { class: "quiet" }, "serves this page") : null),
          row.leader ? h("strong", null, "leader") : row.role, stateOf(row), row.hasLag ? count(row.lag) : "",
          row.roundTripMicros === undefined ? "" : millis(row.roundTripMicros), row.clientAddress ?? "",
          buildOf(row), row.supportedLevel === undefined ? h("span", { class: "quiet" }, "unknown") : String(row.supportedLevel),
          ...seen.members === null ? [] : [memberActions(app, row, shown.refresh)],
        ],
      }))));
  }

  function view(seen) {
    const found = troubles(seen);
    return [
      found.length === 0 && !shown.outdated ? h("p", { class: "headline" }, `The leader is ${seen.cluster.leader.peer}. `,
        verdict(seen).kind === "good" ? "All peers are healthy." : "Only the leader can tell whether the others respond.")
        : found.map((each) => notice(each.kind, each.title, h("p", null, each.text))),
      peers(seen),
      seen.members === null ? null : h("p", null, h("button", { onclick: () => addMember(app, shown.refresh) }, "Add a peer...")),
      h("section", { class: "card", key: "recent" }, h("h2", null, "Last hour, per minute"),
        seen.minutes.length === 0 ? h("p", { class: "quiet" }, "No data yet: this peer started less than a minute ago.")
          : h("div", { class: "plots" }, SERIES.map((series) => plot(seen.minutes, series)))),
      h("p", { class: "quiet" }, seen.cluster.locks === undefined ? "" : `${some(seen.cluster.locks, "lock")}. `,
        `Term ${count(seen.cluster.term)}, commit index ${count(seen.cluster.commitIndex)}.`,
        seen.cluster.enabledLevel === undefined ? "" : ` Feature level ${seen.cluster.enabledLevel} is in force.`),
    ];
  }

  return {
    title: "Cluster",
    view: () => [
      h("h1", null, "Cluster", shown.data?.cluster.name === undefined ? null : [" ", name(shown.data.cluster.name)]),
      state(shown),
      shown.data === null ? null : view(shown.data),
      terminal("holdfast status", "holdfast member list", curl("v1/cluster")),
    ],
    close: shown.stop,
  };
}
