package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.judge.HealthyLog.Lease;
import io.holdfast.chaos.judge.HealthyLog.PeerFault;
import io.holdfast.chaos.judge.HealthyLog.Terms;
import io.holdfast.chaos.judge.HealthyLog.Try;
import io.holdfast.chaos.nemesis.OnePeer;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Failover;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts what the {@code HealthyClients} lost under each fault of a single peer.
 *
 * <p>A loss belongs to such a fault if that alone was active during the TTL before it. It is a
 * violation unless one of the conditions of the system's promise is seen not to hold, and the
 * report then names that condition.
 */
final class Failovers {
  private static final String RULE = "no lost lease";
  private static final int PEERS_MIN = 3;

  /** A failover within the least TTL has no more time to spare than this. */
  private static final long STALLED_MILLIS_MAX = 500;

  private final RunRecord run;
  private final HealthyLog log;
  private final List<Sample> samples;
  private final Suspensions suspensions;
  private final List<Failover> counts = new ArrayList<>();
  private final List<Finding> violations = new ArrayList<>();
  private int promisedLeases;

  /**
   * @param votes false for a peer that is known to be no voter, or to take no part
   */
  private record Sample(long atMillis, int peer, boolean responds, boolean votes) {}

  private Failovers(RunRecord run, HealthyLog log, List<Sample> samples, Suspensions suspensions) {
    this.run = run;
    this.log = log;
    this.samples = samples;
    this.suspensions = suspensions;
    for (Fault fault : run.faults()) {
      log.faults().stream()
          .filter(
              it -> it.nemesis().equals(fault.nemesis()) && it.startMillis() == fault.startMillis())
          .findFirst()
          .ifPresent(it -> counts.add(count(fault, it)));
    }
  }

  /** There is a verdict only if a healthy client held a lease under the promise. */
  static Check.Result check(Check.StoredRun run) throws IOException {
    HealthyLog log = HealthyLog.read(run.folder()).orElse(null);
    if (log == null) {
      return new Check.Result(List.of(), List.of(), it -> it.withFailovers(List.of()));
    }
    Failovers all = new Failovers(run.record(), log, samples(run.folder()), run.suspensions());
    Judged verdict =
        Check.verdict(
            StoredNames.HEALTHY_CLIENTS, RULE, all.promisedLeases, HealthyLog.FILE, all.violations);
    List<Judged> verdicts = all.promisedLeases == 0 ? List.of() : List.of(verdict);
    return new Check.Result(verdicts, List.of(), it -> it.withFailovers(List.copyOf(all.counts)));
  }

  private static List<Sample> samples(RunFolder folder) throws IOException {
    List<JsonNode> lines = RunFolder.readLines(folder.samples());
    boolean hasRoles = lines.stream().anyMatch(it -> it.has("role"));
    List<Sample> samples = new ArrayList<>();
    for (JsonNode line : lines) {
      boolean votes =
          List.of("leader", "follower").contains(line.path("role").asText())
              && !line.hasNonNull("degraded");
      samples.add(
          new Sample(
              line.path("atMillis").asLong(),
              line.path("peer").asInt(),
              hasRoles ? line.has("role") : line.path("condition").asText().equals("RUNNING"),
              votes || !hasRoles));
    }
    return samples;
  }

  private Failover count(Fault fault, PeerFault single) {
    Span active = activeTime(fault);
    Optional<String> uncovered = uncoveredWhy(fault, single);
    Set<String> notes = new LinkedHashSet<>();
    // A lease that nobody renews ends by itself, whatever the fault does.
    boolean countsLeases = log.terms() != null || log.leases().stream().anyMatch(Lease::wasRenewed);
    uncovered.filter(why -> countsLeases).ifPresent(why -> notes.add("only counted: " + why));
    int held = 0;
    int lost = 0;
    int blamed = 0;
    for (Lease lease : log.leases()) {
      if (!countsLeases || !lease.held().overlaps(active)) {
        continue;
      }
      boolean isLost = lease.lost() && lease.unrenewed().overlaps(active);
      if (isLost && hasOtherFault(fault, lease.unrenewed())) {
        notes.add("leases that were lost during two faults are left out");
        continue;
      }
      held++;
      if (uncovered.isEmpty() && tooShortWhy(lease).isEmpty()) {
        promisedLeases++;
      }
      if (isLost) {
        lost++;
        Optional<String> excuse = uncovered.isEmpty() ? excuse(lease, single) : uncovered;
        if (excuse.isEmpty()) {
          blamed++;
          violations.add(violation(lease, fault));
        } else if (uncovered.isEmpty()) {
          notes.add("a lost lease is only counted: " + excuse.get());
        }
      }
    }
    if (lost > 0 && isAnyLostWithoutFault()) {
      notes.add("leases were also lost while no fault was active");
    }
    List<Try> tries =
        log.tries().stream()
            .filter(it -> it.time().overlaps(active) && !hasOtherFault(fault, it.time()))
            .toList();
    return new Failover(
        fault.nemesis(),
        fault.startMillis(),
        held,
        lost,
        blamed,
        tries.size(),
        (int) tries.stream().filter(it -> it.error() != null).count(),
        tries.stream().mapToLong(it -> it.time().millis()).max().orElse(-1),
        List.copyOf(notes));
  }

  private boolean hasOtherFault(Fault fault, Span time) {
    return run.faults().stream().anyMatch(it -> !it.equals(fault) && activeTime(it).overlaps(time));
  }

  /** Why the promise does not cover this fault; empty if it does. */
  private Optional<String> uncoveredWhy(Fault fault, PeerFault single) {
    Terms terms = log.terms();
    if (terms == null) {
      return Optional.of("the system does not promise to keep leases when a peer fails");
    } else if (terms.voidWhy() != null) {
      return Optional.of(terms.voidWhy());
    } else if (run.settings().peers() < PEERS_MIN) {
      return Optional.of("the promise needs at least " + PEERS_MIN + " peers");
    } else if (!terms.faults().contains(fault.nemesis())) {
      return Optional.of("the promise does not cover " + fault.nemesis());
    } else if (fault.error() != null) {
      return Optional.of("the fault failed");
    } else if (!single.allReady() || !allVoteAt(fault.startMillis())) {
      return Optional.of("a peer was not ready, or no voter, when the fault began");
    }
    return Optional.empty();
  }

  private boolean allVoteAt(long millis) {
    Map<Integer, Boolean> latest = new HashMap<>();
    samples.stream()
        .filter(it -> it.atMillis() <= millis)
        .forEach(it -> latest.put(it.peer(), it.votes()));
    return !latest.containsValue(false);
  }

  private Optional<String> tooShortWhy(Lease lease) {
    return Optional.ofNullable(log.terms())
        .filter(terms -> lease.ttlMillis() < terms.leastTtlMillis())
        .map(
            terms ->
                "its TTL of %s is below the promise's least TTL of %s"
                    .formatted(
                        Html.seconds(lease.ttlMillis()), Html.seconds(terms.leastTtlMillis())));
  }

  /** Why the promise does not cover this loss under a fault that it covers. */
  private Optional<String> excuse(Lease lease, PeerFault single) {
    Span unrenewed = lease.unrenewed();
    if (tooShortWhy(lease).isPresent()) {
      return tooShortWhy(lease);
    } else if (single.peer() != OnePeer.EACH_IN_TURN && failedPeers(single, unrenewed) > 1) {
      return Optional.of("a second peer did not respond within its TTL");
    } else if (suspensions.isAnyDuring(unrenewed)
        || log.stalls().stream().mapToLong(it -> it.millisWithin(unrenewed)).sum()
            >= STALLED_MILLIS_MAX) {
      return Optional.of("the harness's own machine stalled within its TTL");
    }
    return Optional.empty();
  }

  private int failedPeers(PeerFault single, Span time) {
    Set<Integer> failed = new HashSet<>();
    failed.add(single.peer());
    samples.stream()
        .filter(it -> !it.responds() && time.contains(it.atMillis()))
        .forEach(it -> failed.add(it.peer()));
    return failed.size();
  }

  private boolean isAnyLostWithoutFault() {
    return log.leases().stream()
        .filter(Lease::lost)
        .anyMatch(
            lease ->
                run.faults().stream().noneMatch(it -> activeTime(it).overlaps(lease.unrenewed())));
  }

  private static Span activeTime(Fault fault) {
    return new Span(fault.startMillis(), fault.stopMillis());
  }

  private static Finding violation(Lease lease, Fault fault) {
    long lostMillis = lease.held().toMillis();
    return new Finding(
        StoredNames.HEALTHY_CLIENTS + ": " + RULE,
        Math.min(lostMillis, fault.startMillis()),
        lostMillis,
        null,
        "At %s a healthy client lost its lease of %s, with a TTL of %s, although only one peer had failed: %s."
            .formatted(
                Html.time(lostMillis),
                lease.lock(),
                Html.seconds(lease.ttlMillis()),
                fault.description()));
  }
}
