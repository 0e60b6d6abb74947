import { Acquisition, type Answer, type Take } from "./acquisition.js";
import { performance } from "./builtins.js";
import { timedOut } from "./call.js";
import { messageOf, OutcomeUnknownError, SessionEnded, UnavailableError } from "./errors.js";
import { type Latch, waitFor } from "./latch.js";
import type { Sessions } from "./sessions.js";
import type { Terms } from "./terms.js";
import { backoff } from "./time.js";

/** Acquires in as many sessions as it takes, until the wait ends, the caller aborts or the client closes. */
export function acquire<L>(sessions: Sessions, terms: Terms, take: Take<L>): Promise<Answer<L>> {
  const { timeoutMillis } = sessions.context;
  // The service gets time to respond after a wait, and to elect a leader during a try.
  const limitMillis = Math.max(terms.waitMillis + timeoutMillis / 10, timeoutMillis / 3);
  return sessions.call(terms.signal, limitMillis, (stop) => retry(sessions, terms, take, stop));
}

async function retry<L>(
  sessions: Sessions,
  terms: Terms,
  take: Take<L>,
  stop: Latch,
): Promise<Answer<L>> {
  const { host, peers } = sessions.context;
  // Whether an earlier request of this call may have had the lock.
  let uncertain = false;
  for (let failures = 0, round = 0; ; round++) {
    // Each round can open a session, which the service must write to its log.
    if (round > 1) await waitFor(backoff(20, round - 2, 320), stop);
    try {
      const session = sessions.live() ?? (await sessions.next(stop));
      const answer = await new Acquisition(session, terms).run(stop, take);
      if (answer) return answer;
      uncertain = true;
    } catch (error) {
      const isUnavailable = error instanceof UnavailableError;
      uncertain ||= !isUnavailable;
      if (error instanceof SessionEnded) continue;
      const standsBy = terms.job?.standsBy === true && !peers.addresses.areDistrusted;
      const mayPass = isUnavailable
        ? standsBy || peers.areOverloaded
        : standsBy && error instanceof OutcomeUnknownError;
      const pause = Math.min(backoff(200, failures, 5000), terms.waitEnd - performance.now());
      if (!mayPass || pause <= 0 || stop.isSet())
        throw isUnavailable && uncertain ? timedOut(peers, true) : error;
      if (failures++ === 0)
        host.warn(`'${terms.label}' waits for the service: ${messageOf(error)}`);
      await waitFor(pause, stop);
    }
  }
}
