package io.holdfast.checker.leases;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.LockForm;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import org.jspecify.annotations.Nullable;

/** Follows the holds through the orders that a verdict found, and counts how their leases ended. */
final class Expiries {
  /** The holds that were released or renewed successfully, by the latest such request. */
  final Lateness confirmed;

  /** The holds that expired, by the first operation that found them ended. */
  final Lateness ended = new Lateness(false);

  private final History history;
  private final byte[] functions;
  private int grants;
  private int grantsAfterExpiry;
  private int expired;
  private @Nullable Hold hold;
  private boolean lastHoldExpired;

  private static final class Hold {
    private long process;
    private long token;
    private long ttlMillis = NONE;

    /** When its last grant or renewal returned, so that waiting for the lock does not count. */
    private long sinceNanos;

    /** The greatest age, in TTLs, at which it was released or renewed; negative if it was not. */
    private double confirmedAge = -1;
  }

  Expiries(History history, Verdict verdict, boolean tokenless) {
    // Without tokens, nothing else would reveal a double grant.
    confirmed = new Lateness(tokenless);
    this.history = history;
    functions = LockForm.functionCodes(history);
    for (PartitionVerdict partition : verdict.partitions()) {
      if (partition.evidence() instanceof Evidence.Witness witness) {
        for (int id : witness.order()) {
          follow(id);
        }
        close();
        lastHoldExpired = false;
      }
    }
  }

  int grants() {
    return grants;
  }

  int grantsAfterExpiry() {
    return grantsAfterExpiry;
  }

  /** How many leases expired, including those that no grant followed. */
  int expired() {
    return expired;
  }

  private void follow(int id) {
    byte function = functions[history.functionId(id)];
    boolean failed = history.outcome(id) == Outcome.FAIL;
    Hold held = hold;
    if (function == 'a' || function == 't') {
      if (!failed) {
        grant(id);
      }
    } else if (function == 'e' || (function == 'g' && history.outputToken(id) == 0)) {
      expire(id);
    } else if (function != 'g' && held != null && isOwn(held, id)) {
      if (failed) {
        expire(id);
      } else {
        confirm(held, id, function == 'r');
      }
    }
  }

  private boolean isOwn(Hold held, int id) {
    long token = history.inputToken(id);
    return held.process == history.process(id)
        && (token == NONE || held.token == NONE || token == held.token);
  }

  private void grant(int id) {
    boolean acknowledged = history.outcome(id) == Outcome.OK;
    long token = history.outputToken(id);
    Hold held = hold;
    if (held == null
        || token == NONE
        || token != held.token
        || held.process != history.process(id)) {
      expire(id);
      held = new Hold();
      held.process = history.process(id);
      held.token = token;
      hold = held;
      if (acknowledged) {
        grants++;
        grantsAfterExpiry += lastHoldExpired ? 1 : 0;
        lastHoldExpired = false;
      }
    }
    if (acknowledged) {
      renew(held, id);
    }
  }

  private void confirm(Hold held, int id, boolean releases) {
    if (held.ttlMillis > 0 && history.outcome(id) == Outcome.OK) {
      held.confirmedAge = Math.max(held.confirmedAge, age(held, history.invokedNanos(id)));
    }
    if (releases) {
      close();
    } else {
      renew(held, id);
    }
  }

  private void renew(Hold held, int id) {
    long ttl = history.outputTtlMillis(id);
    held.ttlMillis = ttl == NONE ? held.ttlMillis : ttl;
    held.sinceNanos = history.returnedNanos(id);
  }

  private void expire(int id) {
    Hold held = hold;
    if (held != null && held.ttlMillis != NONE) {
      expired++;
      lastHoldExpired = true;
      if (held.ttlMillis > 0) {
        boolean answered = history.outcome(id) != Outcome.UNKNOWN;
        ended.add(
            age(held, answered ? history.returnedNanos(id) : history.invokedNanos(id)),
            held.ttlMillis);
      }
    }
    close();
  }

  private void close() {
    if (hold != null && hold.confirmedAge >= 0) {
      confirmed.add(hold.confirmedAge, hold.ttlMillis);
    }
    hold = null;
  }

  private static double age(Hold held, long nanos) {
    return Math.max(0, nanos - held.sinceNanos) / (held.ttlMillis * 1e6);
  }
}
