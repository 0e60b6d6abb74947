package io.holdfast.chaos.judge;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.judge.Vacancy.Request;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.history.History;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the locks that were refused long after their last lease ended, while the service granted
 * others.
 *
 * <p>Correct services restart every lease when they restart or change their leader, so under
 * frequent faults a lock may stay taken for the whole run. A lock is therefore stuck only if it is
 * past its {@linkplain Leases#deadline deadline}, and has also outlasted {@linkplain CalmTimes calm
 * times} that were longer than the service needs to free a lock. What they had to spare must add up
 * to more than an election that nobody observed can explain. {@code OverdueLocks} provides them.
 *
 * <p>Within the deadline, a service may be later than it says. So the time that it needs is
 * measured on the locks of crashed clients, and is the whole deadline in a run without them.
 *
 * <p>One call may be slow for reasons of its own. So a request must also have been refused after
 * the lock was due, or a second client must have waited. {@code SecondClient} provides that one.
 */
final class StuckLocks {
  /** The name of this check in reports. */
  static final String NAME = "lease-expiry";

  private static final String RULE = "a lock is freed after its lease";
  private static final long MARK_LEAD_MILLIS = 50;

  /** The workload that lets a client crash after the faults, when nothing restarts its lease. */
  private static final String CRASHES = "session-expiry";

  private static final long SLACK_MILLIS = 1_000;
  private static final int FINDINGS_MAX = 12;

  private final History history;
  private final List<Fault> faults;
  private final Duration ttl;
  private final Expiry expiry;

  /** The vacancies of one workload's locks, and the leases that it was granted. */
  private record Locks(List<Vacancy> vacancies, Leases leases) {}

  /** A lock that seems stuck. It is a violation if more than one slow call shows it. */
  private record Suspicion(Finding finding, boolean isProved) {}

  /**
   * @param ttl the ordinary one
   */
  StuckLocks(History history, List<Fault> faults, Duration ttl, Expiry expiry) {
    this.history = history;
    this.faults = faults;
    this.ttl = ttl;
    this.expiry = expiry;
  }

  /** A simulation has its own invariants. An older run gains a verdict only if it is invalid. */
  static Check.Result check(Check.StoredRun stored) throws IOException {
    RunRecord run = stored.record();
    if (run.simulated() || !stored.subject().capabilities().contains(Capability.LEASES)) {
      return Check.Result.of(List.of());
    }
    Duration ttl = Duration.ofMillis(run.settings().sessionTtlMillis());
    var locks = new StuckLocks(stored.history(), run.faults(), ttl, stored.subject().expiry());
    return Check.Result.of(
        locks.verdict(run, stored.subject().workloadsOf(run)).stream()
            .filter(it -> run.setup().leaseChecks() || !it.findings().isEmpty())
            .toList());
  }

  /** Empty if it covers no workload, or if the run's own findings name all the stuck locks. */
  Optional<Judged> verdict(RunRecord run, List<Workload> workloads) {
    List<Span> calm = CalmTimes.of(run, history);
    List<Locks> all =
        workloads.stream().filter(Workload::recordsEveryHold).map(this::locksOf).toList();
    List<Suspicion> suspicions = suspicions(run, all, calm);
    List<Finding> stuck =
        suspicions.stream()
            .filter(Suspicion::isProved)
            .map(Suspicion::finding)
            .filter(it -> run.findings().stream().noneMatch(known -> isSame(known, it)))
            .sorted(Comparator.comparingLong(Finding::atMillis))
            .limit(FINDINGS_MAX)
            .toList();
    boolean isNamed = run.findings().stream().anyMatch(it -> it.check().equals(NAME));
    if (all.isEmpty() || (stuck.isEmpty() && isNamed)) {
      return Optional.empty();
    }
    Optional<Judged> undecided = stuck.isEmpty() ? undecided(run, all) : Optional.empty();
    if (undecided.isPresent()) {
      return undecided;
    }
    Stream<String> found =
        stuck.isEmpty() ? Stream.of(summary(calm)) : stuck.stream().map(Finding::text);
    Stream<String> slow =
        suspicions.stream()
            .filter(it -> !it.isProved())
            .limit(FINDINGS_MAX)
            .map(it -> it.finding().text());
    List<String> sentences = Stream.concat(found, slow).toList();
    return Optional.of(
        Check.verdict(NAME, RULE, history.size(), "history.jsonl", stuck, sentences));
  }

  /** A lock that seems stuck only among slow grants is neither shown to be stuck nor to be free. */
  private Optional<Judged> undecided(RunRecord run, List<Locks> all) {
    return suspicions(run, all, CalmTimes.withSlowGrants(run, history)).stream()
        .filter(Suspicion::isProved)
        .findFirst()
        .map(
            it ->
                ("%s. Those grants took over %s, so the service may only have been overloaded;"
                        + " repeat the run with a lower --rate")
                    .formatted(it.finding().text(), Html.seconds(CalmTimes.GAP_MILLIS_MAX)))
        .map(why -> Check.unknown(NAME, RULE, why));
  }

  private static String summary(List<Span> calm) {
    return "no lock was stuck in %s of calm periods, the longest of which lasted %s"
        .formatted(
            Html.seconds(total(calm)),
            Html.seconds(calm.stream().mapToLong(Span::millis).max().orElse(0)));
  }

  /** Both kinds of findings date a lock in the same way. */
  private static boolean isSame(Finding one, Finding other) {
    return one.check().equals(other.check())
        && one.fromMillis() == other.fromMillis()
        && one.atMillis() == other.atMillis();
  }

  /** Dates the news that a lock could not be acquired at the end; empty if it never had a lease. */
  Optional<Finding> dated(String lock, String text) {
    int keyId = history.keys().indexOf(lock);
    if (keyId < 0) {
      return Optional.empty();
    }
    Leases leases = new Leases(ttl, expiry);
    List<Vacancy> vacancies = Vacancy.all(history, keyId, leases);
    Span lease = vacancies.get(vacancies.size() - 1).lease(ttl.toMillis());
    return lease.toMillis() == 0
        ? Optional.empty()
        : Optional.of(finding(lock, lease, leases, text));
  }

  private Locks locksOf(Workload workload) {
    Leases leases = new Leases(ttl, expiry);
    return new Locks(
        IntStream.range(0, history.keys().size())
            .filter(keyId -> history.keys().get(keyId).startsWith(workload.prefix()))
            .mapToObj(keyId -> Vacancy.all(history, keyId, leases))
            .flatMap(List::stream)
            .toList(),
        leases);
  }

  private List<Suspicion> suspicions(RunRecord run, List<Locks> all, List<Span> calm) {
    OptionalLong lateness =
        run.settings().workloads().contains(CRASHES)
            ? all.stream()
                .flatMap(it -> latenessesMillis(it, calm, run.outcome()))
                .mapToLong(it -> it)
                .max()
            : OptionalLong.empty();
    return all.stream().flatMap(it -> suspicions(it, calm, lateness).stream()).toList();
  }

  private List<Suspicion> suspicions(Locks locks, List<Span> calm, OptionalLong latenessMillis) {
    Leases leases = locks.leases();
    long granted = leases.granted(ttl).toMillis();
    long freed = leases.freedAfter(ttl).toMillis();
    long deadline = leases.deadline().toMillis();
    long due = Math.max(freed, granted + latenessMillis.orElse(0)) + SLACK_MILLIS;
    long needed = latenessMillis.isPresent() ? due : deadline;
    List<Suspicion> suspicions = new ArrayList<>();
    for (Vacancy vacancy : locks.vacancies()) {
      List<Span> late = blocked(vacancy, calm, needed);
      if (total(late) > freed + CalmTimes.GAP_MILLIS_MAX + SLACK_MILLIS) {
        Span lease = vacancy.lease(ttl.toMillis());
        // The deadline counts from the beginning of a lease.
        if (vacancy.isTakenBeyond(lease.toMillis(), deadline - granted, calm)) {
          List<Request> inVain = vacancy.inVain(blocked(vacancy, calm, due), calm);
          long until = late.get(late.size() - 1).toMillis();
          suspicions.add(suspicion(vacancy, lease, leases, inVain, until));
        }
      }
    }
    return suspicions;
  }

  private static List<Span> blocked(Vacancy vacancy, List<Span> calm, long graceMillis) {
    return calm.stream().flatMap(it -> vacancy.blockedIn(it, graceMillis).stream()).toList();
  }

  /**
   * @param inVain the requests that did not get the lock when it was due
   * @param untilMillis the last calm time at which one was in flight
   */
  private Suspicion suspicion(
      Vacancy vacancy, Span lease, Leases leases, List<Request> inVain, long untilMillis) {
    String lock = vacancy.lock();
    long clients = inVain.stream().map(Request::process).distinct().count();
    boolean isRefused = inVain.stream().anyMatch(Request::refused);
    if (!isRefused && clients < 2) {
      String slow =
          ("one client still waited for lock %s at %s, when it should have been free. That is no"
                  + " violation, because no request was refused and no other client waited")
              .formatted(lock, Html.time(untilMillis));
      return new Suspicion(finding(lock, lease, leases, slow), false);
    }
    String what =
        isRefused ? "the lock was still refused" : clients + " clients still waited for it";
    String when =
        vacancy.isFirst() && lease.toMillis() == 0
            ? "lock %s had never been granted, but %s at %s"
                .formatted(lock, what, Html.time(untilMillis))
            : "the last lease of lock %s ended at %s, but %s %s later"
                .formatted(
                    lock,
                    Html.time(lease.toMillis()),
                    what,
                    Html.seconds(untilMillis - lease.toMillis()));
    String text = when + ", while no fault was active and the service granted other locks";
    return new Suspicion(finding(lock, lease, leases, text), true);
  }

  /** For each lease that expired undisturbed, by how much its lock outlasted it. */
  private static Stream<Long> latenessesMillis(
      Locks locks, List<Span> calm, RunRecord.Outcome outcome) {
    // Few locks are granted at the end of a run, so that time is not known as calm.
    Span healed = new Span(outcome.healMillis(), outcome.endMillis());
    List<Long> latenesses = new ArrayList<>();
    for (Vacancy vacancy : locks.vacancies()) {
      Vacancy.Hold last = vacancy.last();
      for (Span time : healed.contains(last.acquire().toMillis()) ? List.of(healed) : calm) {
        if (!last.released() && time.contains(vacancy.next().toMillis())) {
          long millis = total(vacancy.blockedIn(time, 0));
          if (millis > 0 && millis <= locks.leases().deadline().toMillis()) {
            latenesses.add(millis - (last.endMillis() - last.renewedMillis()));
          }
        }
      }
    }
    return latenesses.stream();
  }

  private static long total(List<Span> spans) {
    return spans.stream().mapToLong(Span::millis).sum();
  }

  /**
   * A finding at the end of the lease. It reaches to the faults that the lease met, or else to the
   * first that began before the service had to free the lock, and to no later one.
   */
  private Finding finding(String lock, Span lease, Leases leases, String text) {
    long end = lease.toMillis();
    List<Fault> met =
        faults.stream()
            .filter(it -> it.startMillis() <= end && it.stopMillis() >= lease.fromMillis())
            .toList();
    long due = end + leases.freedAfter(ttl).minus(leases.granted(ttl)).toMillis() + SLACK_MILLIS;
    long from = met.stream().mapToLong(Fault::stopMillis).reduce(end, Math::min);
    long at =
        faults.stream()
            .mapToLong(Fault::startMillis)
            .filter(start -> met.isEmpty() && start > end && start <= due)
            .min()
            .orElse(end);
    return new Finding(NAME, from, at, null, text + abortedCall(lock, lease), lock);
  }

  /** The last call that a scene ended early during the lease, which is the likely cause. */
  private String abortedCall(String lock, Span lease) {
    // A call that is cancelled beforehand has its mark just before its invocation.
    Span during = new Span(lease.fromMillis() - MARK_LEAD_MILLIS, lease.toMillis());
    return history.marks().stream()
        .filter(it -> LockMark.ABORTED.is(it) && it.process().equals(lock))
        .filter(it -> during.contains(it.timeNanos() / 1_000_000))
        .reduce((earlier, later) -> later)
        .map(it -> "; before that, " + it.detail())
        .orElse("");
  }
}
