package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.Outlasting;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Detection;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.checker.history.Mark;
import io.holdfast.pages.Html;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rule that a partition or pause tests a replicated service only if the service had to
 * react: another peer took over during it, or it outlasted the time for a failover. That time is
 * the one that the system states, or else the longest that the run observed.
 */
final class Reactions {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final List<Mark> marks;
  private final List<Fault> faults;
  private final List<LeaderChange> leaders;
  private final @Nullable Detection detection;
  private final Optional<Long> failoverMillis;

  /**
   * @param marks of the history; only scenes need them
   */
  Reactions(
      List<Mark> marks,
      List<Fault> faults,
      List<LeaderChange> leaders,
      @Nullable Detection detection) {
    this.marks = marks;
    this.faults = faults;
    this.leaders = leaders;
    this.detection = detection;
    this.failoverMillis =
        Optional.ofNullable(detection)
            .map(Detection::failsOverAfterMillis)
            .or(
                () ->
                    faults.stream()
                        .filter(Reactions::isSilent)
                        .flatMap(this::failoversMillis)
                        .max(Comparator.naturalOrder()));
  }

  /** Why the service may not have noticed this fault; empty if the fault tests it. */
  Optional<String> unnoticedWhy(Fault fault) {
    if (detection == null || detection.independent() || !isSilent(fault) || causedFailover(fault)) {
      return Optional.empty();
    }
    if (failoverMillis.isEmpty()) {
      return Optional.of(
          "no failover was observed, so the service may not have noticed it; state the service's timeout as 'failsOverAfter', or that it never fails over as \"elections\": false");
    }
    if (lengthMillis(fault) >= Outlasting.leastMillis(failoverMillis.get())) {
      return Optional.empty();
    }
    String advice =
        detection.failsOverAfterMillis() == null
            ? "state that time as 'failsOverAfter'"
            : "that needs a fault with the shape 'long'";
    return Optional.of(
        "it was not a quarter longer than the %s that the service takes to fail over; %s"
            .formatted(Html.seconds(failoverMillis.get()), advice));
  }

  boolean causedFailover(Fault fault) {
    return failoversMillis(fault).findAny().isPresent();
  }

  /** For how long it was in place without a break. */
  long lengthMillis(Fault fault) {
    return Optional.ofNullable(fault.exposure())
        .map(RunRecord.Exposure::inPlaceMillis)
        .orElseGet(() -> injections(fault).stream().mapToLong(Span::millis).max().orElse(0));
  }

  private static boolean isSilent(Fault fault) {
    return Outlasting.KINDS.contains(fault.nemesis());
  }

  /** The record has a series of scenes as one fault. */
  private List<Span> injections(Fault fault) {
    if (!Counting.isScenes(fault)) {
      return List.of(span(fault));
    }
    List<Span> spans = new ArrayList<>();
    long from = -1;
    for (Mark mark : marks) {
      long millis = mark.timeNanos() / NANOS_PER_MILLI;
      if (mark.function().equals(fault.nemesis() + "-start")) {
        from = millis;
      } else if (mark.function().equals(fault.nemesis() + "-stop") && span(fault).contains(from)) {
        spans.add(new Span(from, millis));
      }
    }
    return spans;
  }

  /** How long each failover took that only a timeout can have caused. */
  private Stream<Long> failoversMillis(Fault fault) {
    // The second fault of such a pair may meet the election that the first has caused.
    if (Shape.SAME_PEER.title().equals(fault.shape())
        || StoredNames.OTHER_PEER.equals(fault.shape())) {
      return Stream.empty();
    }
    return injections(fault).stream()
        .flatMap(it -> untilSuccessor(it).stream())
        .filter(time -> faults.stream().noneMatch(it -> !isSilent(it) && span(it).overlaps(time)))
        .map(Span::millis);
  }

  private Optional<Span> untilSuccessor(Span injection) {
    return IntStream.range(1, leaders.size())
        .filter(at -> leaders.get(at).peer() != leaders.get(at - 1).peer())
        .mapToObj(at -> leaders.get(at).atMillis())
        .filter(injection::contains)
        .findFirst()
        .map(millis -> new Span(injection.fromMillis(), millis));
  }

  private static Span span(Fault fault) {
    return new Span(fault.startMillis(), fault.stopMillis());
  }
}
