package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.judge.Trials.Trial;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.RunRecord.Violation;
import io.holdfast.chaos.report.Untested;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.pages.Html;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the table of promises by faults. A cell is broken if a violation of the promise involves
 * a time at which such a fault was active, and otherwise held if a {@linkplain Trials trial} across
 * one of these faults passed, to which the service {@linkplain Reactions had to react}. It is not
 * held if calls during such a fault {@linkplain UncheckedCalls went unchecked}.
 */
final class Promises {
  private final RunRecord run;
  private final Set<Capability> capabilities;
  private final Trials trials;
  private final Reactions reactions;
  private final UncheckedCalls unchecked;
  private final boolean isExcused;
  private final Pages pages;
  private final List<Breach> breaches = new ArrayList<>();

  private record Breach(Set<Promise> promises, Finding finding, String title, String file) {}

  Promises(Check.StoredRun stored, RunRecord run, boolean isExcused, Pages pages) {
    this.pages = pages;
    this.run = run;
    this.isExcused = isExcused;
    this.unchecked = stored.judge().unchecked();
    this.reactions =
        new Reactions(
            stored.history().marks(),
            run.faults(),
            run.outcome().leaderChanges(),
            run.setup().detection());
    this.capabilities = stored.subject().capabilities();
    this.trials = new Trials(stored.history(), run, stored.judge()::passed);
    for (Judged judged : run.judged()) {
      if (judged.mustHold() && judged.verdict() == Conclusion.INVALID) {
        addBreaches(judged);
      }
    }
    for (Finding finding : run.findings()) {
      breaches.add(
          new Breach(
              Set.of(Promise.brokenIn(finding.check())),
              finding,
              finding.text().lines().findFirst().orElse(""),
              "report.html"));
    }
    breaches.sort(Comparator.comparingLong(it -> it.finding().atMillis()));
  }

  private void addBreaches(Judged judged) {
    String file = Objects.requireNonNullElse(judged.page(), judged.history());
    for (Violation it : judged.violations()) {
      Set<Promise> broken = Promise.brokenBy(judged.rule(), it.title(), capabilities);
      Promise.ofMode(it.key())
          .filter(mode -> broken.contains(Promise.EXCLUSION))
          .ifPresent(broken::add);
      // The checker names one anomaly of a grant, which may be its token.
      if (trials.wasTaken(it.key())) {
        Stream.of(Promise.EXCLUSION, Promise.LEASES)
            .filter(promise -> promise.isMadeBy(capabilities))
            .forEach(broken::add);
      }
      breaches.add(new Breach(broken, it.finding(), it.title() + " on " + it.key(), file));
    }
    if (judged.violations().isEmpty()) {
      Finding untimed =
          new Finding(
              judged.workload(),
              -1,
              -1,
              null,
              judged.workload() + " fails the check " + judged.rule());
      for (Finding it : judged.findings().isEmpty() ? List.of(untimed) : judged.findings()) {
        breaches.add(new Breach(Set.of(Promise.brokenIn(judged.workload())), it, it.text(), file));
      }
    }
  }

  /** By promise, then by fault. */
  List<Cell> cells() {
    Set<String> faults = new LinkedHashSet<>(List.of(Cell.NO_FAULT));
    faults.addAll(run.settings().faults());
    run.faults().forEach(it -> faults.add(it.nemesis()));
    run.settings().unsupported().forEach(it -> faults.add(it.name()));
    boolean hasPeriods =
        run.judged().stream().anyMatch(it -> it.rule().equals(Promise.ONCE_PER_PERIOD));
    List<Cell> cells = new ArrayList<>();
    for (Promise promise : Promise.values()) {
      if (promise.isMadeBy(capabilities)
          || (promise == Promise.PERIODS && hasPeriods)
          || breaches.stream().anyMatch(it -> it.promises().contains(promise))) {
        faults.forEach(
            fault ->
                cells.add(
                    broken(promise, fault)
                        .orElseGet(() -> checked(promise, tried(promise, fault)))));
      }
    }
    return cells;
  }

  private Optional<Cell> broken(Promise promise, String fault) {
    return breaches.stream()
        .filter(it -> it.promises().contains(promise) && faultsOf(it.finding()).contains(fault))
        .findFirst()
        .map(it -> cell(promise.title(), fault, it));
  }

  private Cell cell(String promise, String fault, Breach breach) {
    if (isExcused) {
      String why = "the machine was suspended before a violation";
      return new Cell(promise, fault, Cell.NOT_TESTED, why, null, longestMillis(fault));
    }
    String why = breach.title() + when(breach.finding(), fault);
    String link = pages.linkTo(run, breach.finding()).orElse(breach.file());
    return new Cell(promise, fault, Cell.BROKEN, why, link, longestMillis(fault));
  }

  private List<String> faultsOf(Finding finding) {
    List<String> active = run.faultsDuring(finding).stream().map(Fault::nemesis).toList();
    return active.isEmpty() ? List.of(Cell.NO_FAULT) : active;
  }

  /** A violation without an active fault may still follow from an earlier one. */
  private String when(Finding finding, String fault) {
    if (finding.atMillis() < 0) {
      return " (its time is unknown)";
    }
    String earlier =
        run.faults().stream()
            .filter(it -> fault.equals(Cell.NO_FAULT) && it.stopMillis() <= finding.atMillis())
            .max(Comparator.comparingLong(Fault::stopMillis))
            .map(
                it ->
                    ", %s after the end of %s"
                        .formatted(
                            Html.seconds(finding.atMillis() - it.stopMillis()), it.nemesis()))
            .orElse("");
    return " (at " + Html.time(finding.atMillis()) + earlier + ")";
  }

  /** A run of an earlier version keeps the cells that its record shows as held. */
  private Cell checked(Promise promise, Cell cell) {
    boolean wasHeld =
        run.promises().stream()
            .anyMatch(
                it ->
                    it.promise().equals(cell.promise())
                        && it.fault().equals(cell.fault())
                        && it.result().equals(Cell.HELD));
    if (wasHeld || !cell.result().equals(Cell.HELD)) {
      return cell;
    }
    return unchecked
        .why(promise, time -> meets(time, cell.fault()))
        .or(() -> promise == Promise.LEASES ? afterStuckLock(cell.fault()) : Optional.empty())
        .map(why -> cellOf(promise, cell.fault(), Trial.none(why), longestMillis(cell.fault())))
        .orElse(cell);
  }

  private Optional<String> afterStuckLock(String fault) {
    return breaches.stream()
        .map(Breach::finding)
        .filter(it -> it.check().equals(StuckLocks.NAME))
        .filter(it -> meets(new Span(it.atMillis(), Long.MAX_VALUE), fault))
        .findFirst()
        .map(it -> "a lock was stuck by then, so the run did not wait to see whether others were");
  }

  /** Whether some of this time belongs to the row of the fault. */
  private boolean meets(Span time, String name) {
    return name.equals(Cell.NO_FAULT)
        ? run.faults().stream()
            .noneMatch(
                it -> it.startMillis() <= time.fromMillis() && time.toMillis() <= it.stopMillis())
        : run.faults().stream()
            .anyMatch(
                it ->
                    it.nemesis().equals(name)
                        && time.overlaps(new Span(it.startMillis(), it.stopMillis())));
  }

  private Cell tried(Promise promise, String name) {
    if (name.equals(Cell.NO_FAULT)) {
      return cellOf(promise, name, trials.of(promise, null), null);
    }
    List<String> lacks = new ArrayList<>();
    for (Fault fault : counted(name)) {
      // Without other traffic, only reads are tried.
      if (!Counting.isScenes(fault) || promise == Promise.READS) {
        Trial trial = trials.of(promise, fault);
        if (trial.evidence() != null) {
          trial = reactions.unnoticedWhy(fault).map(Trial::none).orElse(trial);
        }
        if (trial.evidence() != null) {
          return cellOf(promise, name, trial, reactions.lengthMillis(fault));
        }
        lacks.add(trial.why());
      }
    }
    Untested.FAULT.why(name, run.notTested()).ifPresent(lacks::add);
    String why = lacks.isEmpty() ? "no such fault counted" : lacks.get(0);
    return cellOf(promise, name, Trial.none(why), longestMillis(name));
  }

  private static Cell cellOf(Promise promise, String fault, Trial trial, @Nullable Long millis) {
    String result = trial.evidence() == null ? Cell.NOT_TESTED : Cell.HELD;
    return new Cell(
        promise.title(), fault, result, trial.why(), trial.evidence(), millis, trial.lock());
  }

  /** The faults of a kind that count, the longest first. */
  private List<Fault> counted(String name) {
    return run.faults().stream()
        .filter(it -> it.nemesis().equals(name) && it.error() == null && it.counts())
        .sorted(Comparator.comparingLong(reactions::lengthMillis).reversed())
        .toList();
  }

  private @Nullable Long longestMillis(String name) {
    return run.faults().stream()
        .filter(it -> it.nemesis().equals(name))
        .map(reactions::lengthMillis)
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /**
   * What the run did not test, with each kind of fault that counted but may have gone unnoticed.
   */
  List<Fact> notTested() {
    List<Fact> untested = new ArrayList<>(run.notTested());
    for (String name : run.settings().faults()) {
      List<Fault> faults = counted(name).stream().filter(it -> !Counting.isScenes(it)).toList();
      List<String> whys =
          faults.stream().flatMap(it -> reactions.unnoticedWhy(it).stream()).toList();
      if (!whys.isEmpty()
          && whys.size() == faults.size()
          && breaches.stream().noneMatch(it -> faultsOf(it.finding()).contains(name))) {
        untested.add(Untested.FAULT.of(name, whys.get(0)));
      }
    }
    return untested;
  }
}
