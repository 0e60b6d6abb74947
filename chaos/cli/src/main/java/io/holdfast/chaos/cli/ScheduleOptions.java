package io.holdfast.chaos.cli;

import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.plan.Shrinker;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.Conductor;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.run.TrialProgress;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.cli.text.Durations;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of {@code chaos run} that shape, overlap, replay and shrink faults. */
final class ScheduleOptions {
  /** Clients go on for this long after the last replayed fault. */
  private static final long TAIL_MILLIS = 5_000;

  private static final long REPLAY_MILLIS_MIN = 10_000;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec spec;

  @Option(
      names = "--overlap",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Keep up to N faults active, from independent schedules. Default: ${DEFAULT-VALUE}")
  private int overlap;

  @Option(
      names = "--shapes",
      paramLabel = "S[,S]",
      split = ",",
      description =
          "Shapes of the faults: spaced, brief, long, same-peer, new-leader, all-peers, or all. Default: all that fit into the run; with --overlap, spaced")
  private List<String> shapes = List.of();

  @Option(
      names = "--scenes",
      paramLabel = "TIME",
      description =
          "The part of the time limit, up to half, in which the leader is deposed repeatedly without other traffic; 0s for none. Default: a sixth, at most 20s; none on hosts or without the default shapes")
  private @Nullable String scenes;

  @Option(
      names = "--schedule",
      paramLabel = "FILE",
      description = "Replay the faults of a run's schedule.json instead of generating them.")
  private @Nullable Path file;

  @Option(
      names = "--shrink",
      paramLabel = "TRIES",
      arity = "0..1",
      fallbackValue = "2",
      description =
          "If the run is invalid, repeat it with fewer faults, each plan up to TRIES times (${FALLBACK-VALUE} if omitted).")
  private @Nullable Integer tries;

  private Schedule schedule = Schedule.DEFAULT;

  /** Checks the options, and reads the schedule. */
  void load(boolean simulated) {
    if (simulated && (overlap != 1 || file != null || tries != null)) {
      throw wrong(
          "--overlap, --schedule and --shrink need real peers; a simulation overlaps its faults by itself, and 'holdfast simulate' shrinks them");
    }
    if (simulated && !shapes.isEmpty()) {
      throw wrong("--shapes needs real peers; in a simulation the seed shapes the faults");
    }
    if (file != null && !shapes.isEmpty()) {
      throw wrong("--schedule determines the shapes; remove --shapes");
    }
    if (scenes != null && (simulated || file != null)) {
      throw wrong("--scenes needs real peers and no --schedule, which determines the scenes");
    }
    if (tries != null && tries < 1) {
      throw wrong("--shrink must be at least 1; it is " + tries);
    }
    if (file != null && isGiven("--overlap")) {
      throw wrong("--schedule determines the overlap; remove --overlap");
    }
    try {
      schedule =
          file == null
              ? new Schedule.Drawn(overlap, Shape.named(shapes), scenesTime())
              : new Schedule.Replayed(FaultPlan.read(file, this::warn));
    } catch (IllegalArgumentException e) {
      throw wrong("--" + e.getMessage());
    } catch (FileSystemException e) {
      throw wrong("--schedule " + file + ": it cannot be read: " + e);
    } catch (IOException e) {
      throw wrong("--schedule " + file + ": " + e.getMessage());
    }
  }

  private void warn(String warning) {
    spec.commandLine().getErr().println("warning: --schedule " + file + ": " + warning);
  }

  private Optional<Duration> scenesTime() {
    try {
      return Optional.ofNullable(scenes).map(Durations::parse);
    } catch (CommandLine.TypeConversionException e) {
      throw wrong("--scenes: " + e.getMessage());
    }
  }

  Schedule schedule() {
    return schedule;
  }

  /** The faults of the run: those of the schedule, if there is one. */
  List<String> faults(List<String> given) {
    if (!(schedule instanceof Schedule.Replayed replayed)) {
      return given;
    }
    List<String> planned = replayed.plan().nemeses();
    return planned.isEmpty() ? List.of("none") : planned;
  }

  /** The time limit of the run: by default, a replay lasts as long as its schedule. */
  String timeLimit(String given) {
    return schedule instanceof Schedule.Replayed replayed && !isGiven("--time-limit")
        ? duration(replayed.plan()).toMillis() + "ms"
        : given;
  }

  /** These options, for the command that repeats the run. */
  String arguments() {
    if (file != null) {
      return " --schedule " + file;
    }
    return (overlap == 1 ? "" : " --overlap " + overlap)
        + (shapes.isEmpty() ? "" : " --shapes " + String.join(",", shapes))
        + (scenes == null ? "" : " --scenes " + ShellQuotes.word(scenes));
  }

  /** Shrinks an invalid run, if that was asked for. The further runs are kept in its folder. */
  void shrink(Testbed testbed, RunSettings settings, RunRecord record, Progress progress)
      throws IOException {
    if (tries == null || record.verdict() != Conclusion.INVALID) {
      return;
    }
    if (Conductor.brokeDownWhy(record).isPresent()) {
      progress.say("not shrinking: " + Conductor.brokeDownWhy(record).get());
      return;
    }
    FaultPlan failing = FaultPlan.read(new RunFolder(settings.folder()).schedule());
    AtomicInteger runs = new AtomicInteger();
    Shrinker.Result result =
        Shrinker.shrink(
            failing,
            tries,
            plan -> {
              Path folder =
                  settings.folder().resolve("shrink").resolve("run-" + runs.incrementAndGet());
              RunSettings again =
                  settings.replaying(
                      plan.nemeses(),
                      duration(plan),
                      folder,
                      replay(settings, new RunFolder(folder).schedule()));
              Progress shown = new TrialProgress(progress, runs.get(), System::nanoTime);
              RunRecord run =
                  new Conductor(testbed, again, new Schedule.Replayed(plan), shown).run();
              if (Conductor.brokeDownWhy(run).isPresent()) {
                throw new IOException(Conductor.brokeDownWhy(run).get() + "; see " + folder);
              }
              progress.say(
                  "shrinking: run %d with %d faults is %s"
                      .formatted(runs.get(), plan.faults().size(), run.conclusion()));
              return Shrinker.failsAlike(record, run);
            });
    if (result.stoppedWhy().isPresent()) {
      progress.say("shrinking stops: " + result.stoppedWhy().get());
      progress.say("the first run's report is " + new RunFolder(settings.folder()).report());
    }
    FaultPlan smallest = result.smallest();
    Path shrunk = settings.folder().resolve("schedule-shrunk.json");
    RunFolder.writeJson(shrunk, smallest);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "shrunk from %d to %d faults %s in %d runs; replay it with:%n  %s%n",
        failing.faults().size(),
        smallest.faults().size(),
        smallest.nemeses(),
        runs.get(),
        replay(settings, shrunk));
    out.flush();
  }

  private String replay(RunSettings settings, Path plan) {
    return settings.command().replace(arguments(), "").replaceAll(" --(faults|time-limit) \\S+", "")
        + " --schedule "
        + plan;
  }

  private static Duration duration(FaultPlan plan) {
    return Duration.ofMillis(Math.max(REPLAY_MILLIS_MIN, plan.endMillis() + TAIL_MILLIS));
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private CommandLine.ParameterException wrong(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }
}
