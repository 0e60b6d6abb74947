package io.holdfast.chaos.cli;

import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** A defect of chaos/defects/server.py, and how a run must show it. */
enum Defect {
  NEVER_EXPIRES("crash", Needs.RESTART, Shows.STUCK),
  FORGETS_HOLDS("crash", Needs.RESTART, Shows.TWO_HOLDERS),
  FORGETS_TOKENS("crash", Needs.RESTART, Shows.OLD_TOKEN),
  FORGETS_IDLE_TOKENS("crash", Needs.NOTHING, "races/idle.*(" + Shows.OLD_TOKEN + ")"),
  LATE_FSYNC("disk", "powercut.*|disk-error|disk-readonly", Shows.LOST_WRITE),
  IGNORES_WRITE_ERRORS("disk", "disk-(full.*|error|readonly)", Shows.LOST_WRITE),
  EXPIRES_EARLY("crash", Needs.NOTHING, Shows.TWO_HOLDERS),
  IGNORES_RENEWALS("crash", Needs.NOTHING, Shows.TWO_HOLDERS),
  FREES_ON_DISCONNECT("crash", Needs.NOTHING, "session-expiry/.*" + Shows.TWO_HOLDERS),
  WALL_CLOCK_EXPIRY("machine", "clock.*", Shows.TWO_HOLDERS),
  WALL_CLOCK_TOKENS("machine", "clock.*", Shows.OLD_TOKEN),
  SPLIT_BRAIN("network", Needs.SILENCE, Shows.LOST_WRITE),
  CHECK_THEN_SET("crash", Needs.NOTHING, "races/.*" + Shows.TWO_HOLDERS),
  FORMER_HOLDER_RELEASES("crash", Needs.NOTHING, "former-holders/paused.*" + Shows.TWO_HOLDERS),
  REVIVES_ON_RENEWAL("crash", Needs.NOTHING, "former-holders/paused.*(" + Shows.REVIVAL + ")"),
  REVIVES_ON_RESTART("crash", Needs.RESTART, "former-holders/crashed.*stale read"),
  STALE_READS("crash", Needs.NOTHING, "stale read"),
  READER_RELEASES_ALL("crash", Needs.NOTHING, "long-holds/shared.*" + Shows.TWO_HOLDERS),
  COUNTS_HOLDERS("crash", Needs.NOTHING, "long-holds/semaphore.*" + Shows.TWO_HOLDERS),
  NEWEST_WAITER_FIRST("crash", Needs.NOTHING, "first come, first served");

  private static final class Needs {
    static final String NOTHING = "";
    static final String RESTART = "kill.*|rolling-restart|power.*|disk-.*|mid-election";
    static final String SILENCE = "partition|oneway|loss|slow-.*|poweroff|pause.*|delay|corrupt";
  }

  private static final class Shows {
    static final String STUCK = "lease-expiry";
    static final String TWO_HOLDERS = "(grant before expiry|double grant)";
    static final String OLD_TOKEN = "token regression|token reuse";
    static final String REVIVAL = "renewal after the end|" + TWO_HOLDERS;
    static final String LOST_WRITE = OLD_TOKEN + "|" + TWO_HOLDERS;
  }

  private final String firstGroup;
  private final String faults;
  private final Pattern symptom;

  /**
   * @param firstGroup with which its night begins, to save time
   * @param faults a pattern for the faults without which the defect is harmless
   * @param symptom a pattern for the lock and the violation
   */
  Defect(String firstGroup, String faults, String symptom) {
    this.firstGroup = firstGroup;
    this.faults = faults;
    this.symptom = Pattern.compile(symptom);
  }

  /** The value of the server's setting. */
  String setting() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean needsFault() {
    return !faults.equals(Needs.NOTHING);
  }

  String firstGroup() {
    return firstGroup;
  }

  /**
   * The finding by which a run is invalid for this defect's own reason: it has the symptom, and
   * nothing was found before a fault that the defect needs.
   */
  Optional<Finding> shownBy(RunRecord run) {
    List<Finding> findings =
        Stream.concat(
                run.judged().stream().flatMap(it -> it.findings().stream()),
                run.findings().stream())
            .sorted(Comparator.comparingLong(Finding::atMillis))
            .toList();
    double firstMillis = firstCompleteMillis(run);
    boolean hasCause =
        !needsFault()
            || run.faults().stream()
                .anyMatch(it -> it.nemesis().matches(faults) && it.startMillis() <= firstMillis);
    return findings.stream()
        .filter(it -> hasCause && symptom.matcher(it.check() + ": " + it.text()).find())
        .findFirst();
  }

  /**
   * A counterexample may accuse an early operation, so the time of its latest one counts. A stuck
   * lock is dated at the end of its lease, which may precede the restart that revived it by up to
   * the deadline of a lease.
   */
  private static double firstCompleteMillis(RunRecord run) {
    DoubleStream violations =
        run.judged().stream()
            .flatMap(it -> it.violations().stream())
            .mapToDouble(
                violation ->
                    violation.operations().stream()
                        .mapToDouble(it -> Math.max(it.invokedMillis(), it.returnedMillis()))
                        .max()
                        .orElseThrow());
    DoubleStream others =
        run.findings().stream()
            .mapToDouble(it -> it.atMillis() + (it.check().equals(Shows.STUCK) ? 21_000 : 0));
    return DoubleStream.concat(violations, others).min().orElse((double) run.outcome().endMillis());
  }
}
