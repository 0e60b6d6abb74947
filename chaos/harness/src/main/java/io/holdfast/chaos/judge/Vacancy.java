package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A time in which a history shows no holder of an exclusive lock: from the last record of one hold
 * to the next grant. All times are milliseconds on the run's clock.
 *
 * @param next the acquire that ends it; both its times are {@link #NEVER} if there is none
 * @param requests the acquires that were sent meanwhile
 * @param unknown all acquires of the lock that have an unknown outcome
 */
record Vacancy(String lock, Hold last, Span next, List<Request> requests, List<Span> unknown) {
  private static final long NEVER = Long.MAX_VALUE;

  /** A shorter vacancy, or a shorter wait for a grant, says nothing about expiry. */
  private static final long NOTABLE_MILLIS = 1_000;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * @param acquire the one that was granted
   * @param renewedMillis when the request was sent on which its last claim rests
   * @param seenMillis its last record
   * @param endMillis its release, or else the end of its last claim
   */
  record Hold(
      Span acquire, long renewedMillis, long seenMillis, long endMillis, boolean released) {}

  record Request(long process, Span time, boolean granted, boolean refused) {
    /** Whether it was refused, or had to wait for its grant. */
    boolean blocked() {
      return refused || (granted && time.millis() > NOTABLE_MILLIS);
    }
  }

  /** The vacancies of a lock in order. The last one has no end. Notes the leases that it reads. */
  static List<Vacancy> all(History history, int keyId, Leases leases) {
    // Stands for the time before the first grant.
    List<Hold> holds = new ArrayList<>(List.of(new Hold(new Span(0, 0), 0, 0, 0, true)));
    Map<Long, Integer> holdOfProcess = new HashMap<>();
    List<Request> requests = new ArrayList<>();
    List<Span> unknown = new ArrayList<>();
    for (int id : history.operationsOfKey(keyId)) {
      String function = history.functions().get(history.functionId(id));
      Outcome outcome = history.outcome(id);
      Span time = time(history, id);
      Integer own = holdOfProcess.get(history.process(id));
      if (Recorder.isGrant(function)) {
        requests.add(
            new Request(history.process(id), time, outcome == Outcome.OK, isRefused(history, id)));
        if (outcome == Outcome.UNKNOWN) {
          unknown.add(time);
        } else if (outcome == Outcome.OK) {
          holdOfProcess.put(history.process(id), holds.size());
          holds.add(claimed(time, time, history.outputTtlMillis(id), leases));
        }
      } else if (own != null && function.equals("keepAlive") && outcome == Outcome.OK) {
        holds.set(
            own, claimed(holds.get(own).acquire(), time, history.outputTtlMillis(id), leases));
      } else if (own != null && function.equals("release")) {
        holds.set(own, released(holds.get(own), time, outcome == Outcome.OK));
      }
    }
    holds.sort(Comparator.comparingLong(it -> it.acquire().toMillis()));
    return between(history.keys().get(keyId), holds, requests, unknown);
  }

  private static Span time(History history, int id) {
    return new Span(
        history.invokedNanos(id) / NANOS_PER_MILLI,
        history.returnedLine(id) > 0 ? history.returnedNanos(id) / NANOS_PER_MILLI : NEVER);
  }

  private static boolean isRefused(History history, int id) {
    return switch (history.outcome(id)) {
      case FAIL, NOT_DONE -> history.error(id) == null || "NotInTime".equals(history.error(id));
      case OK, UNKNOWN -> false;
    };
  }

  private static Hold claimed(Span acquire, Span time, long ttlMillis, Leases leases) {
    long claim = ttlMillis == LockValue.NONE ? 0 : Math.min(ttlMillis, Integer.MAX_VALUE);
    long end = Math.max(time.toMillis(), time.fromMillis() + claim);
    leases.note((end - time.toMillis()) * NANOS_PER_MILLI);
    return new Hold(acquire, time.fromMillis(), time.toMillis(), end, false);
  }

  /** Until a release fails, its client may go on renewing. */
  private static Hold released(Hold hold, Span time, boolean confirmed) {
    long seen = time.toMillis() == NEVER ? time.fromMillis() : time.toMillis();
    return confirmed
        ? new Hold(hold.acquire(), time.fromMillis(), seen, seen, true)
        : new Hold(
            hold.acquire(), hold.renewedMillis(), seen, Math.max(hold.endMillis(), seen), false);
  }

  private static List<Vacancy> between(
      String lock, List<Hold> holds, List<Request> requests, List<Span> unknown) {
    List<Vacancy> vacancies = new ArrayList<>();
    Hold last = holds.get(0);
    int first = 0;
    for (int at = 0; at < holds.size(); at++) {
      // A response may arrive after those of later grants.
      last = holds.get(at).seenMillis() >= last.seenMillis() ? holds.get(at) : last;
      Span next = at + 1 < holds.size() ? holds.get(at + 1).acquire() : new Span(NEVER, NEVER);
      long until = next.toMillis();
      if (until - last.seenMillis() > NOTABLE_MILLIS) {
        first = firstSentFrom(requests, first, last.seenMillis());
        int end = firstSentFrom(requests, first, until);
        vacancies.add(new Vacancy(lock, last, next, requests.subList(first, end), unknown));
      }
    }
    return vacancies;
  }

  private static int firstSentFrom(List<Request> requests, int start, long millis) {
    int at = start;
    while (at < requests.size() && requests.get(at).time().fromMillis() < millis) {
      at++;
    }
    return at;
  }

  /**
   * The parts of a calm time in which clients kept asking for the lock in vain, although no lease
   * of it can have begun or been renewed for a while. A request that was sent earlier shows
   * nothing, since it may have hung on a broken connection, and may even hold the lock until it
   * returns.
   *
   * @param graceMillis that while
   */
  List<Span> blockedIn(Span calm, long graceMillis) {
    if (next.fromMillis() < calm.fromMillis()) {
      return List.of();
    }
    List<Span> asked = askedIn(calm);
    if (asked.isEmpty()) {
      return asked;
    }
    long to = asked.get(asked.size() - 1).toMillis();
    long quiet =
        unknown.stream()
            .filter(it -> it.toMillis() <= to || it.fromMillis() < calm.fromMillis())
            .mapToLong(it -> Math.min(it.toMillis(), to))
            .reduce(Math.max(calm.fromMillis(), last.seenMillis()), Math::max);
    return asked.stream()
        .map(it -> new Span(Math.max(it.fromMillis(), quiet + graceMillis), it.toMillis()))
        .filter(it -> it.millis() > 0)
        .toList();
  }

  /** The requests that were sent in a calm time, and were in vain during one of these spans. */
  List<Request> inVain(List<Span> spans, List<Span> calmTimes) {
    return requests.stream()
        .filter(it -> calmTimes.stream().anyMatch(calm -> isAskedIn(it, calm)))
        .filter(it -> spans.stream().anyMatch(it.time()::overlaps))
        .toList();
  }

  /**
   * Whether the lock is shown as taken for longer than this limit after a lease's end. A refusal
   * shows all the time before it. Later waits show only their own length, since the client may just
   * be slow, and add only to calm time, since a fault may have restarted the lease.
   */
  boolean isTakenBeyond(long endMillis, long limitMillis, List<Span> calmTimes) {
    long refused = Math.max(endMillis, lastRefusal(calmTimes, limitMillis));
    long inCalm = 0;
    for (Span calm : calmTimes) {
      inCalm += millisWithin(calm, endMillis, refused);
      for (Span asked : askedIn(calm)) {
        inCalm += millisWithin(asked, refused, NEVER);
      }
    }
    return Math.max(refused - endMillis, inCalm) > limitMillis;
  }

  private static long millisWithin(Span span, long fromMillis, long toMillis) {
    return Math.max(
        0, Math.min(span.toMillis(), toMillis) - Math.max(span.fromMillis(), fromMillis));
  }

  /** A request that was sent before a calm time and has outlasted the limit may have hung. */
  private long lastRefusal(List<Span> calmTimes, long limitMillis) {
    long last = 0;
    for (Span calm : calmTimes) {
      for (Request request : requests) {
        Span time = request.time();
        boolean isAnsweredIn = calm.contains(time.toMillis()) && time.millis() <= limitMillis;
        if (request.refused() && (calm.contains(time.fromMillis()) || isAnsweredIn)) {
          last = Math.max(last, Math.min(time.toMillis(), calm.toMillis()));
        }
      }
    }
    return Math.min(last, next.toMillis());
  }

  /** Joins requests that follow each other closely, since a single try takes no time. */
  private List<Span> askedIn(Span calm) {
    List<Span> asked = new ArrayList<>();
    for (Request request : requests) {
      Span time = request.time();
      if (isAskedIn(request, calm)) {
        long to = Math.min(time.toMillis(), Math.min(calm.toMillis(), next.toMillis()));
        CalmTimes.append(asked, new Span(time.fromMillis(), to));
      }
    }
    return asked;
  }

  private static boolean isAskedIn(Request request, Span calm) {
    Span time = request.time();
    return calm.contains(time.fromMillis())
        && (request.blocked() || time.toMillis() > calm.toMillis());
  }

  /** Whether the lock was never granted before it. */
  boolean isFirst() {
    return last.seenMillis() == 0 && last.released();
  }

  /**
   * The lease that kept the lock, from its last request to its end. An acquire with an unknown
   * outcome may have got it, if nothing shows that the lock was still taken when it was sent.
   */
  Span lease(long leaseMillis) {
    Stream<Span> candidates = last.released() ? unknownAfterRelease() : firstAfterExpiry();
    return candidates
        .filter(it -> it.toMillis() != NEVER)
        .findFirst()
        .map(it -> new Span(it.fromMillis(), it.toMillis() + leaseMillis))
        .orElse(new Span(last.renewedMillis(), last.endMillis()));
  }

  private Stream<Span> unknownAfterRelease() {
    long refused =
        requests.stream()
            .filter(Request::blocked)
            .mapToLong(it -> it.time().toMillis())
            .min()
            .orElse(next.toMillis());
    return unknown.stream()
        .filter(it -> it.toMillis() >= last.seenMillis() && it.fromMillis() < refused);
  }

  private Stream<Span> firstAfterExpiry() {
    long expired = last.endMillis() + NOTABLE_MILLIS;
    return requests.stream()
        .map(Request::time)
        .filter(it -> it.toMillis() > expired)
        .limit(1)
        .filter(it -> it.fromMillis() > expired && unknown.contains(it));
  }
}
