package io.holdfast.chaos.sim.plan;

import io.holdfast.client.JobPeriod;
import io.holdfast.raft.sim.SeededRandom;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A schedule around a change of daylight saving. It lists its periods date by date, by the rules of
 * periods.md and without the service's calendars. Instants are milliseconds since the epoch.
 */
public final class JobCalendar {
  /** Their clocks change at 02:00 and 03:00, at 02:00, and at midnight. */
  private static final List<String> ZONES =
      List.of("Europe/Berlin", "America/New_York", "America/Santiago");

  /** Later than the beginning of every run. */
  private static final Instant EARLIEST = Instant.parse("2028-01-01T00:00:00Z");

  private static final int PERIODS_BEFORE_CHANGE_MAX = 8;

  /** How early a start may be, for periods of ten minutes or more. */
  private static final long EARLY_MILLIS_MAX = 30_000;

  private enum Kind {
    QUARTER_HOURLY(Duration.ofMinutes(15)),
    HOURLY(Duration.ofHours(1)),
    DAILY(Duration.ofDays(1)),
    /** {@code every} without an offset, which does not say when the job is due. */
    ONCE_A_DAY(Duration.ofDays(1)),
    WEEKDAYS(Duration.ofDays(3)),
    SUNDAYS(Duration.ofDays(7)),
    MONTHLY(Duration.ofDays(31));

    private final Duration longest;

    Kind(Duration longest) {
      this.longest = longest;
    }

    private boolean followsElapsedTime() {
      return this == QUARTER_HOURLY || this == HOURLY;
    }

    private boolean firesOn(LocalDate date) {
      DayOfWeek day = date.getDayOfWeek();
      return switch (this) {
        case QUARTER_HOURLY, HOURLY, DAILY, ONCE_A_DAY -> true;
        case WEEKDAYS -> day != DayOfWeek.SATURDAY && day != DayOfWeek.SUNDAY;
        case SUNDAYS -> day == DayOfWeek.SUNDAY;
        case MONTHLY -> date.getDayOfMonth() == 1;
      };
    }
  }

  private final Kind kind;
  private final ZoneId zone;

  /** The first firing of a day. */
  private final LocalTime time;

  private final NavigableSet<Long> firings = new TreeSet<>();
  private final long firstMillis;
  private LocalDate nextDate;

  JobCalendar(RandomGenerator random) {
    kind = random.nextInt(4) == 0 ? Kind.DAILY : SeededRandom.oneOf(random, Kind.values());
    zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
    Instant from = EARLIEST.plus(Duration.ofDays(random.nextInt(365)));
    ZoneOffsetTransition transition = zone.getRules().nextTransition(from);
    // Before, at the beginning, in the middle or at the end of the skipped or repeated hour.
    LocalTime drawn =
        (transition.isGap() ? transition.getDateTimeBefore() : transition.getDateTimeAfter())
            .plusMinutes(SeededRandom.oneOf(random, -30, 0, 30, 30, 60))
            .toLocalTime();
    time =
        switch (kind) {
          case QUARTER_HOURLY -> LocalTime.of(0, 5);
          case HOURLY -> drawn.withHour(0);
          case ONCE_A_DAY -> LocalTime.MIDNIGHT;
          case DAILY, WEEKDAYS, SUNDAYS, MONTHLY -> drawn;
        };
    Instant change = transition.getInstant();
    Instant listedFrom = change.minus(kind.longest.multipliedBy(PERIODS_BEFORE_CHANGE_MAX + 3));
    nextDate = LocalDate.ofInstant(listedFrom, zone);
    long first = change.toEpochMilli();
    for (int left = 1 + random.nextInt(PERIODS_BEFORE_CHANGE_MAX); left > 0; left--) {
      first = beginning(first - 1);
    }
    firstMillis = first;
  }

  /** The period with which a run begins, a few before the clocks change. */
  public long firstMillis() {
    return firstMillis;
  }

  /** When the period begins in which this instant lies. */
  public long beginning(long millis) {
    listBeyond(millis);
    return Objects.requireNonNull(firings.floor(millis));
  }

  /** When the first period after this instant begins. */
  public long next(long millis) {
    listBeyond(millis);
    return Objects.requireNonNull(firings.higher(millis));
  }

  /** The period of a job that is started at this instant. */
  public long periodOf(long startMillis) {
    return beginning(startMillis + EARLY_MILLIS_MAX);
  }

  private void listBeyond(long millis) {
    while (firings.isEmpty() || firings.last() <= millis) {
      if (kind.firesOn(nextDate)) {
        list(nextDate);
      }
      nextDate = nextDate.plusDays(1);
    }
  }

  private void list(LocalDate date) {
    ZoneRules rules = zone.getRules();
    Duration step = kind.followsElapsedTime() ? kind.longest : Duration.ofDays(1);
    for (LocalDateTime at = date.atTime(time); at.toLocalDate().equals(date); at = at.plus(step)) {
      List<ZoneOffset> offsets = rules.getValidOffsets(at);
      if (kind.followsElapsedTime()) {
        for (ZoneOffset offset : offsets) {
          firings.add(at.toInstant(offset).toEpochMilli());
        }
      } else if (offsets.isEmpty()) {
        firings.add(rules.getTransition(at).getInstant().toEpochMilli());
      } else {
        firings.add(at.toInstant(offsets.get(0)).toEpochMilli());
      }
    }
  }

  /** Whether the service knows when the job is due, without a grace of the job's own. */
  public boolean isDueKnown() {
    return kind != Kind.ONCE_A_DAY;
  }

  /** The ways in which hosts name these periods: by {@code cron}, by {@code every}, or both. */
  public List<JobPeriod> names() {
    if (kind == Kind.ONCE_A_DAY) {
      return List.of(JobPeriod.every(kind.longest, zone));
    }
    String daily = time.getMinute() + " " + time.getHour();
    String cron =
        switch (kind) {
          case QUARTER_HOURLY -> "5-59/15 * * * *";
          case HOURLY -> time.getMinute() + " * * * *";
          case DAILY, ONCE_A_DAY -> daily + " * * *";
          case WEEKDAYS -> daily + " * * 1-5";
          case SUNDAYS -> daily + " * * sun";
          case MONTHLY -> daily + " 1 * *";
        };
    List<JobPeriod> names = new ArrayList<>(List.of(JobPeriod.cron(cron, zone)));
    Duration offset = Duration.ofNanos(time.toNanoOfDay()).plusDays(kind == Kind.SUNDAYS ? 6 : 0);
    if (kind != Kind.WEEKDAYS && kind != Kind.MONTHLY && !offset.isZero()) {
      names.add(JobPeriod.every(kind.longest, zone).offset(offset));
    }
    return names;
  }

  @Override
  public String toString() {
    return names() + " from " + Instant.ofEpochMilli(firstMillis);
  }
}
