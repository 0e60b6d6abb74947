// One lock: who holds it, who waits, why it does not get on, and how to free it.
import { may } from "./access.js";
import { blockers, why } from "./blockers.js";
import { askToEnd, askToFree } from "./free.js";
import { follow } from "./live.js";
import { andOthers, curl, heldFor, isCut, link, liveness, sessionLink, state, table, terminal, waitedFor, who } from "./parts.js";
import { past } from "./past.js";
import { lockPath, read } from "./peer.js";
import { h } from "./view.js";
import { count, forAtLeast, name, shell, some, span } from "./words.js";

const HOLDERS_SHOWN = 10;
const EXPLAINED_MILLIS = 4_000;
const QUEUE = [
  { title: "Position", kind: "number" },
  { title: "Client", kind: "main" },
  { title: "Waiting (at least)", kind: "duration" },
  { title: "Session" },
];
const FURTHER_HOLDERS = [{ title: "Client", kind: "main" }, { title: "Held (at least)", kind: "duration" }, { title: "Session" }];

function headline(known) {
  const queue = known.waiting === 0 ? "No waiters."
    : `${some(known.waiting, "waiter")}${forAtLeast(known.waiters[0].waitedMillis, known.waiting === 1 ? "," : ", the first")}.`;
  if (known.holders.length === 0) {
    return known.token === 0 && known.waiting === 0 ? "Free. The cluster remembers no grant of this name." : ["Free. ", queue];
  }
  const active = known.holders.filter((holder) => !holder.kept);
  if (active.length > 0) {
    return [active.every((holder) => holder.cached) ? "Cached by " : "Held by ", who(active[0]), forAtLeast(active[0].heldMillis),
      active.length > 1 ? `, and by ${isCut(known) ? "at least " : ""}${some(active.length - 1, "other")}. ` : ". ", queue];
  }
  const revoked = known.holders.filter((holder) => holder.revoked);
  // Not a number unless the peer knows every one.
  const left = Math.max(...known.holders.map((holder) => holder.keptMillisLeft));
  return revoked.length > 0
    ? ["Revoked from ", who(revoked[0]), andOthers(revoked), ", whose work may still run. ", left > 0 ? `Free in at most ${span(left)}. ` : "", queue]
    : ["Released by ", who(known.holders[0]), andOthers(known.holders), ` and kept locked for ${left > 0 ? `another ${span(left)}` : "the time that it requested"}. `, queue];
}

/** Differs between two reads of a lock if a hold has begun or ended. */
const holds = (known) => `${known.token}: ${known.holders.map((holder) => `${holder.token} ${holder.kept}`)}`;

export function open(app, lock, query) {
  const history = past(app, lock, query);
  const shown = follow(app, load, ["lock", lock]);

  async function load(former) {
    const known = await read(lockPath(lock));
    if (former !== null && holds(known) !== holds(former)) {
      history.refresh();
    }
    return { ...known, explained: await explain(known, former?.explained) };
  }

  /** Costs a few requests, so a lock is not explained again at each change of its queue. */
  async function explain(known, former) {
    const holders = may("admin", "") && !known.old ? known.holders.slice(0, HOLDERS_SHOWN) : [];
    const key = holders.map((holder) => `${holder.token} ${holder.kept}`).join();
    return key === former?.key && Date.now() - former.at < EXPLAINED_MILLIS ? former
      : { key, at: Date.now(), trees: await blockers(lock, holders) };
  }

  function holderCard(known, holder, place) {
    const session = known.explained.trees[place]?.session;
    const fact = (title, ...content) => h("div", { key: title }, h("dt", null, title), h("dd", null, content));
    return h("section", { class: "card holder", key: `holder ${holder.token}` },
      h("h2", null, holder.revoked ? "Revoked from " : holder.kept ? "Kept after release by " : holder.cached ? "Cached by " : "Holder: ", who(holder)),
      holder.cached ? h("p", { class: "quiet" }, known.waiting > 0 ? "Recalled: the client releases it when its current use ends."
        : "The client keeps this lock between uses and releases it on request. It may not be in use.") : null,
      h("dl", null,
        fact("Held (at least)", heldFor(holder)),
        fact("Session", sessionLink(holder.session), session?.principal ? [", principal ", name(session.principal)] : null),
        session === undefined ? null : fact("Liveness", liveness(session)),
        fact("Owner", name(holder.owner)),
        fact("Fencing token", String(holder.token)),
        holder.mode === "exclusive" ? null
          : fact("Mode", holder.mode === "shared" ? "shared" : `${some(holder.permits, "permit")} of ${count(known.limit ?? holder.permits)}`)),
      h("div", { class: "actions" }, known.holders.length === 1 ? force(known) : null, end(holder, session)));
  }

  function force(known) {
    if (!may("admin", lock)) {
      return h("div", null, h("p", { class: "quiet" }, "Force-releasing this lock requires the admin permission, which your principal lacks."));
    }
    return h("div", null, h("button", { class: "danger", onclick: () => askToFree(app, known, shown.refresh) }, "Force release..."),
      h("p", { class: "quiet" }, known.holders.length > 1 ? "Revokes this lock from all holders on this page." : "Revokes only this lock. The holder keeps its other locks."));
  }

  function end(holder, session) {
    return !may("admin", "") || holder.kept ? null : h("div", null,
      h("button", { onclick: () => askToEnd(app, holder.session, session, shown.refresh) }, `End session ${holder.session}...`),
      h("p", { class: "quiet" }, "Use this if the client is dead. ",
        session === undefined ? "" : session.holding > 1 ? `Also releases ${some(session.holding - 1, "other lock")}.` : "It holds no other locks."));
  }

  function holders(known) {
    const further = known.holders.slice(HOLDERS_SHOWN);
    return [
      known.holders.length > 1 ? h("div", { class: "card", key: "force" }, force(known)) : null,
      known.holders.slice(0, HOLDERS_SHOWN).map((holder, place) => holderCard(known, holder, place)),
      further.length === 0 ? null : h("section", { class: "card flush", key: "further" },
        h("h2", null, `${isCut(known) ? "At least " : ""}${some(further.length, "more holder")}`),
        table("More holders", FURTHER_HOLDERS, further.map((holder) => ({
          key: holder.token,
          cells: [h("span", null, who(holder), holder.revoked ? ", revoked" : holder.kept ? ", kept" : ""), heldFor(holder), sessionLink(holder.session)],
        })))),
    ];
  }

  const command = (words) => `holdfast ${words} ${lock.startsWith("-") ? "-- " : ""}${shell(lock)}`;

  function value(known) {
    return known.value === undefined ? null : h("section", { class: "card", key: "value" },
      h("h2", null, "Published value"), h("pre", { tabindex: 0 }, h("code", null, known.value)));
  }

  function queue(known) {
    return known.waiting === 0 ? null : h("section", { class: "card flush", key: "queue" },
      h("h2", null, `Queue: ${some(known.waiting, "waiter")}`),
      table("Queue", QUEUE, known.waiters.map((waiter, place) => ({
        key: `${waiter.session} ${waiter.index}`,
        cells: [place + 1, h("span", null, who(waiter)), waitedFor(waiter), sessionLink(waiter.session)],
      }))),
      known.waiting > known.waiters.length ? h("p", { class: "quiet" }, `Showing the first ${count(known.waiters.length)}.`) : null);
  }

  return {
    title: lock,
    view: () => [
      h("p", { class: "crumb" }, h("a", { href: link("locks") }, "Locks")),
      h("h1", { class: "lock-name" }, name(lock)),
      state(shown),
      shown.data === null ? (shown.problem === null ? h("p", { class: "waiting" }, "Loading...") : null) : [
        h("p", { class: "headline" }, headline(shown.data)),
        why(lock, shown.data.explained.trees),
        h("div", { class: "columns", key: "columns" },
          h("div", null, holders(shown.data), value(shown.data)), h("div", null, queue(shown.data))),
        history.view(shown.data),
      ],
      terminal(command("locks"), command(`history${history.options()}`), curl(lockPath(lock)), command("force-release")),
    ],
    close: () => { history.stop(); shown.stop(); },
  };
}
