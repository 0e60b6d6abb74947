package io.holdfast.bench.compare;

import io.holdfast.cli.text.InUnits;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code compare} that say how long each load runs. */
final class TimingOptions {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds for each system (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Measured time per system and round (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "Warm-up before each measurement (default: ${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--first-warm-up",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Minimum time of each warm-up load after a start (default: ${DEFAULT-VALUE}).")
  private int firstWarmUp;

  @Option(
      names = "--first-warm-up-max",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "End that warm-up even if the rate still rises (default: ${DEFAULT-VALUE}).")
  private int firstWarmUpMax;

  @Option(
      names = "--extra-seconds",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      description = {
        "Maximum extra time per measurement, to replace seconds that other processes disturbed",
        "(default: twice --seconds)."
      })
  private @Nullable Integer extraSeconds;

  Plan.Timing timing(OptionCheck check) {
    int extra = Objects.requireNonNullElse(extraSeconds, 2 * seconds);
    check.requireAtLeast(1, "--rounds", rounds);
    check.requireAtLeast(1, "--seconds", seconds);
    check.requireAtLeast(0, "--extra-seconds", extra);
    return new Plan.Timing(rounds, seconds, extra, warmUp, firstWarmUp, firstWarmUpMax);
  }
}
