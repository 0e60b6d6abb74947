package io.holdfast.bench.worker;

import io.holdfast.cli.load.Loop;
import java.io.Serializable;
import org.HdrHistogram.Histogram;

/**
 * The measurements of a slice of load. Slices can be added.
 *
 * @param operations pairs of acquire and release, or acquires that were due
 * @param latencyMicros of one operation, in microseconds
 * @param serverCpuSeconds of all members together
 * @param driverCpuSeconds of the process that made the load
 * @param otherCpuSeconds of everything else on the machine, the kernel's own threads included
 * @param overlaps grants of a lock that another client held
 * @param firstError empty if there was none
 */
public record Measured(
    double seconds,
    long operations,
    Histogram latencyMicros,
    double serverCpuSeconds,
    double driverCpuSeconds,
    double otherCpuSeconds,
    long errors,
    String firstError,
    long overlaps)
    implements Serializable {
  static final int SIGNIFICANT_DIGITS = 3;

  /** Nothing measured yet. */
  public static Measured nothing() {
    return new Measured(0, 0, new Histogram(SIGNIFICANT_DIGITS), 0, 0, 0, 0, "", 0);
  }

  /** Only the errors of a loop, to be added to what was measured. */
  static Measured errorsOf(Loop loop) {
    long errors = loop.errors();
    String first = loop.firstError().map(Throwable::toString).orElse("");
    return new Measured(0, 0, new Histogram(SIGNIFICANT_DIGITS), 0, 0, 0, errors, first, 0);
  }

  /** The same with so many overlapping grants. */
  Measured withOverlaps(long count) {
    return new Measured(
        seconds,
        operations,
        latencyMicros,
        serverCpuSeconds,
        driverCpuSeconds,
        otherCpuSeconds,
        errors,
        firstError,
        count);
  }

  public double perSecond() {
    return operations / seconds;
  }

  public double percentileMillis(double percentile) {
    return latencyMicros.getValueAtPercentile(percentile) / 1e3;
  }

  public double serverCpuMicros() {
    return serverCpuSeconds * 1e6 / operations;
  }

  public double driverCpuMicros() {
    return driverCpuSeconds * 1e6 / operations;
  }

  /** Cores that other processes kept busy meanwhile. */
  public double otherCores() {
    return otherCpuSeconds / seconds;
  }

  /** Both slices as one. */
  public Measured plus(Measured other) {
    Histogram both = latencyMicros.copy();
    both.add(other.latencyMicros);
    return new Measured(
        seconds + other.seconds,
        operations + other.operations,
        both,
        serverCpuSeconds + other.serverCpuSeconds,
        driverCpuSeconds + other.driverCpuSeconds,
        otherCpuSeconds + other.otherCpuSeconds,
        errors + other.errors,
        firstError.isEmpty() ? other.firstError : firstError,
        overlaps + other.overlaps);
  }
}
