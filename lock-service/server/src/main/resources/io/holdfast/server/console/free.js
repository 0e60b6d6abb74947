// The two things an operator can do to a stuck lock. Both say first what will happen, and to whom.
import { confirm } from "./dialog.js";
import { andOthers, isCut, who } from "./parts.js";
import { ask, lockPath, path, requestId } from "./peer.js";
import { forAtLeast, name, some, span } from "./words.js";

const NOW = "Do not wait. Only safe if the holder's work has stopped, or its resource checks the fencing token.";
const WAITS = "when the holder reports that its work has ended, or after the TTL of its session";
const CHANGED = "the holder has changed since this dialog was opened. Cancel and review the lock again";

const tokens = (known) => known.holders.map((holder) => holder.token).join();

/** When the next waiter gets its turn, by the response's `delayMillis`. */
function turn(delayMillis, now) {
  if (delayMillis === undefined && !now) {
    return "There was no delay, because a peer runs an older version. The holder may still be working.";
  }
  return delayMillis > 0 ? `The next waiter is granted in at most ${span(delayMillis)}.` : "The next waiter is granted at once.";
}

/**
 * Returns a function that revokes the holds that the operator has seen, and no others. Calling it again repeats the same
 * requests, so it learns the result of one whose response was lost. It returns the response for each holder that was still there.
 */
function revoker(known) {
  const id = requestId();
  const force = (reason, body) => ask("POST", path(`${lockPath(known.lock)}/force-release`, { reason }), body);

  /** A cluster with an older peer accepts no token, so the holders are compared before every attempt. */
  async function withoutToken(reason) {
    if (tokens(await ask("GET", lockPath(known.lock))) !== tokens(known)) {
      return [];
    }
    const answer = await force(reason, { requestId: id });
    return known.holders.map((holder) => ({ holder, answer }));
  }

  return async (reason, now) => {
    const revoked = [];
    for (const holder of known.holders) {
      try {
        revoked.push({ holder, answer: await force(reason, { requestId: `${id}-${holder.token}${now ? "n" : ""}`, token: holder.token, now }) });
      } catch (problem) {
        if (problem.code === "not-holder") {
          continue;
        } else if (["token", "now"].includes(problem.field)) {
          return withoutToken(reason);
        }
        problem.definite &&= revoked.length === 0;
        throw problem;
      }
    }
    return revoked;
  };
}

/** Takes the lock from its holders. */
export function askToFree(app, known, then) {
  const losing = known.holders.filter((each) => !each.revoked);
  const [next] = known.waiters;
  const mayWork = known.holders.some((each) => !each.kept || each.revoked);
  const revoke = revoker(known);
  confirm(app, {
    title: ["Force-release ", name(known.lock), "?"],
    consequences: [
      losing.length === 0 ? ["It is already revoked from ", who(known.holders[0]), andOthers(known.holders), "."]
        : [who(losing[0]), andOthers(losing), losing.length > 1 ? " lose the lock immediately."
          : ` loses the lock immediately${forAtLeast(losing[0].heldMillis, ", after holding it")}.`],
      isCut(known) ? `Only the first ${known.holders.length} holders are listed. Any others keep the lock.` : null,
      mayWork ? `The lock is free ${WAITS}.` : null,
      next === undefined ? "There are no waiters."
        : [who(next), ` is next in the queue${forAtLeast(next.waitedMillis, " and has waited")}.`],
    ],
    option: mayWork ? NOW : undefined,
    type: known.lock,
    button: "Force release",
    act: async ({ reason }, now) => {
      const revoked = await revoke(reason, now);
      then();
      if (revoked.length === 0) {
        throw new Error(CHANGED);
      }
      return [name(known.lock), " was revoked from ", who(revoked[0].holder), andOthers(revoked), ". ", turn(revoked.at(-1).answer.delayMillis, now || !mayWork)];
    },
  });
}

function losses({ holds, holding }) {
  const listed = holds.slice(0, 5).map((hold, at) => [at > 0 ? ", " : "", name(hold.lock)]);
  return holding === 0 ? "It holds no locks."
    : ["It loses ", some(holding, "lock"), ": ", listed, holding > 5 ? " and others" : "", `. They are free ${WAITS}.`];
}

/**
 * Ends a session with all it holds.
 *
 * @param known what the page has read of the session, if anything
 */
export function askToEnd(app, session, known, then) {
  const isIdle = known?.holding === 0;
  confirm(app, {
    title: `End session ${session}?`,
    consequences: [
      known === undefined ? `It loses all its locks and waits. The locks are free ${WAITS}.` : losses(known),
      known?.waiting > 0 ? `It stops waiting for ${some(known.waiting, "lock")}.` : null,
      "The client is notified and may open another session.",
    ],
    option: isIdle ? undefined : NOW,
    type: String(session),
    button: "End session",
    act: async ({ reason }, now) => {
      const { delayMillis } = await ask("DELETE", path(`v1/sessions/${session}`, { revoke: true, now, reason }));
      then();
      return [`Session ${session} has ended. ${isIdle && !delayMillis ? "" : turn(delayMillis, now)}`];
    },
  });
}
