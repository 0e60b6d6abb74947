package io.holdfast.checker.leases;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Counts the holds to which something happened long after the supposed end of their leases. */
final class Lateness {
  /** A service may expire leases lazily, and a client may renew them without a record. */
  private static final int LATE_TTLS = 10;

  /** Up to this, a TTL is more usual in seconds than in milliseconds, so less evidence will do. */
  private static final long SHORT_TTL_MILLIS_MAX = 60;

  static final int LATE_SHORT_TTLS = 2;

  /** The age of a lease in TTLs, and that TTL. */
  record Sample(double age, long ttlMillis) {}

  private final List<Sample> late = new ArrayList<>();
  private final boolean strict;
  private int all;

  /** If strict, every TTL has the limit of a short one. */
  Lateness(boolean strict) {
    this.strict = strict;
  }

  void add(double age, long ttlMillis) {
    all++;
    if (age > (strict || ttlMillis <= SHORT_TTL_MILLIS_MAX ? LATE_SHORT_TTLS : LATE_TTLS)) {
      late.add(new Sample(age, ttlMillis));
    }
  }

  boolean areMostLate() {
    return late.size() > all / 2;
  }

  /** The median of the late ones, of which there must be one. */
  Sample median() {
    late.sort(Comparator.comparingDouble(Sample::age));
    return late.get(late.size() / 2);
  }

  /** The figures, after these words for what was counted and what happened to it. */
  String text(String what) {
    Sample median = median();
    return late.size()
        + " of "
        + all
        + " "
        + what
        + " long after their supposed end, typically "
        + Math.round(median.age() * median.ttlMillis())
        + " ms into a lease of "
        + median.ttlMillis()
        + " ms";
  }
}
