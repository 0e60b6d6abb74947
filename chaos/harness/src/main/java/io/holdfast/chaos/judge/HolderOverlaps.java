package io.holdfast.chaos.judge;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.judge.ConnectedHolds.Hold;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.pages.Html;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Says whether the exclusive holders of locks that are tied to connections noticed their losses,
 * and for how long they overlapped with their successors.
 */
final class HolderOverlaps {
  private static final String RULE = "losses noticed";
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int FINDINGS_MAX = 5;

  /** From the successor's grant until the holder stopped relying on the lock. */
  private record Overlap(Hold holder, Hold successor) {
    long fromNanos() {
      return successor.grant().returnedNanos();
    }

    long millis() {
      return (holder.end().invokedNanos() - fromNanos()) / NANOS_PER_MILLI;
    }

    boolean isViolation() {
      return fromNanos() < holder.freeNanos() && fromNanos() <= successor.freeNanos();
    }
  }

  private final History history;
  private final List<Hold> holds;
  private final List<Overlap> overlaps = new ArrayList<>();

  private HolderOverlaps(Check.StoredRun run) {
    history = run.history();
    holds =
        new ConnectedHolds(history, run.record().faults())
            .all().stream().filter(it -> it.grant().input() == null).toList();
    Map<Integer, Hold> latest = new HashMap<>();
    for (Hold hold : holds) {
      Hold before = latest.put(history.keyId(hold.grant().id()), hold);
      if (before != null && hold.grant().returnedNanos() < before.end().invokedNanos()) {
        overlaps.add(new Overlap(before, hold));
      }
    }
    // A death is recorded a moment after it has happened.
    overlaps.removeIf(it -> endsBy(it.holder(), Caller.CLIENT_DIED) && !it.isViolation());
    overlaps.sort(Comparator.comparingLong(Overlap::millis).reversed());
  }

  static Check.Result check(Check.StoredRun run) {
    return Check.Result.of(
        Capability.tiesToConnections(run.subject().capabilities())
            ? List.of(new HolderOverlaps(run).verdict())
            : List.of());
  }

  private Judged verdict() {
    List<Finding> wrong =
        overlaps.stream()
            .filter(Overlap::isViolation)
            .limit(FINDINGS_MAX)
            .map(this::finding)
            .toList();
    List<String> sentences = new ArrayList<>(wrong.stream().map(Finding::text).toList());
    sentences.add(summary());
    return Check.verdict(
        StoredNames.LOST_CONNECTIONS, RULE, holds.size(), "history.jsonl", wrong, sentences);
  }

  private String summary() {
    return "Lost holds: %d noticed by the client, %d unnoticed, %d by the client's death. %s"
        .formatted(
            holds.stream().filter(it -> endsBy(it, Caller.CONNECTION_LOST)).count(),
            overlaps.stream().filter(it -> !endsBy(it.holder(), Caller.CONNECTION_LOST)).count(),
            holds.stream().filter(it -> endsBy(it, Caller.CLIENT_DIED)).count(),
            overlaps.isEmpty()
                ? "No holders overlapped."
                : "Holders overlapped for up to " + Html.seconds(overlaps.get(0).millis()) + ".");
  }

  private Finding finding(Overlap overlap) {
    Operation grant = overlap.holder().grant();
    long atMillis = overlap.fromNanos() / NANOS_PER_MILLI;
    String end =
        endsBy(overlap.holder(), Caller.CONNECTION_LOST)
            ? "noticed its loss only then"
            : "never noticed its loss, and relied on the lock until the harness ended its hold";
    return new Finding(
        StoredNames.LOST_CONNECTIONS + ": " + RULE,
        grant.returnedNanos() / NANOS_PER_MILLI,
        atMillis,
        null,
        "Holders of %s overlapped for %s from the grant to process %d at %s. Process %d %s."
            .formatted(
                grant.key(),
                Html.seconds(overlap.millis()),
                overlap.successor().grant().process(),
                Html.time(atMillis),
                grant.process(),
                end));
  }

  private boolean endsBy(Hold hold, String error) {
    return error.equals(history.error(hold.end().id()));
  }
}
