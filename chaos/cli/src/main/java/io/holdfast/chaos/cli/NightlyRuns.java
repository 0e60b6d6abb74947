package io.holdfast.chaos.cli;

import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.FailedRun;
import io.holdfast.chaos.report.Night.Attempt;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the runs of a night. Each leaves a folder with its log, and its record or the cause. */
record NightlyRuns(NightlyCommand.Runner runner, Path out, String system, long nightSeed) {
  /**
   * How a run ended.
   *
   * @param lacksImage whether it could not start because an image is not available
   */
  record Result(Attempt attempt, boolean lacksImage) {}

  /** The file by which a run reports that its failure is that of an image. */
  static Path noImageMarker(Path failureFile) {
    return Path.of(failureFile + ".image");
  }

  /** Depends on no other run, so that a night with fewer groups repeats the same runs. */
  private int seedOf(String group, int round) {
    long mixed =
        new SplittableRandom(nightSeed).nextLong()
            ^ ((long) group.hashCode() << Integer.SIZE)
            ^ round;
    return new SplittableRandom(mixed).nextInt(Integer.MAX_VALUE);
  }

  /**
   * Executes one run.
   *
   * @param options of {@code chaos run}, apart from directory and seed
   */
  Result attempt(String group, int round, List<String> options)
      throws IOException, InterruptedException {
    String seed = Integer.toString(seedOf(group, round));
    List<Path> earlier = foldersOf(seed);
    Instant startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    long start = System.nanoTime();
    Path log = out.resolve("running-" + seed + ".log");
    Path failure = out.resolve("running-" + seed + ".failure");
    List<String> arguments = new ArrayList<>(List.of("--out", out.toString(), "--seed", seed));
    arguments.addAll(List.of(RunCommand.FAILURE_FILE, failure.toString()));
    arguments.add(RunSettings.SKIP_UNSUPPORTED);
    arguments.addAll(options);
    String cause;
    Files.writeString(log, "");
    try {
      int exit = runner.run(arguments, log);
      cause =
          Files.exists(failure)
              ? Files.readString(failure).strip()
              : "the run exited with code " + exit + " and left no record";
    } catch (IOException e) {
      cause = String.valueOf(e.getMessage());
    }
    Files.deleteIfExists(failure);
    boolean lacksImage = Files.deleteIfExists(noImageMarker(failure));
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);

    String stamp = RunCommand.STAMP.format(startedAt.atZone(ZoneOffset.UTC));
    // An earlier night with this seed has left folders with the same ending.
    Path path =
        foldersOf(seed).stream()
            .filter(it -> !earlier.contains(it))
            .max(Path::compareTo)
            .orElse(out.resolve(String.join("-", stamp, system, group, seed)));
    RunFolder folder = new RunFolder(Files.createDirectories(path));
    Files.move(log, folder.log(), StandardCopyOption.REPLACE_EXISTING);
    if (Files.exists(folder.record())) {
      try {
        String report = relative(folder.report());
        return new Result(Attempt.of(group, round, millis, folder.read(), report), false);
      } catch (IOException e) {
        cause += "; its record cannot be read: " + e.getMessage();
      }
    }
    String command =
        Stream.concat(options.stream().map(ShellQuotes::word), Stream.of("--seed", seed))
            .collect(Collectors.joining(" ", RunningJava.launcher() + " chaos run ", ""));
    FailedRun failed =
        new FailedRun(startedAt.toString(), system, group, command, cause, relative(folder.log()));
    failed.write(path);
    return new Result(Attempt.of(round, millis, failed), lacksImage);
  }

  private List<Path> foldersOf(String seed) throws IOException {
    try (Stream<Path> folders = Files.list(out)) {
      return folders.filter(it -> it.toString().endsWith("-" + seed)).toList();
    }
  }

  private String relative(Path file) {
    return out.relativize(file).toString();
  }
}
