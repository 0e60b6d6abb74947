package io.holdfast.spring;

import io.holdfast.api.JobOptions;
import io.holdfast.client.JobPeriod;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;

/**
 * The periods of a method with {@link HoldfastLock#oncePerPeriod}: one begins at each tick of any
 * of its {@code @Scheduled} annotations. Safe for use by many threads.
 */
final class JobSchedule {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final Method method;
  private final List<CronSchedule> crons = new ArrayList<>();
  private final Set<CronSchedule> followed = ConcurrentHashMap.newKeySet();

  /**
   * @param values resolves placeholders and expressions, as Spring does for {@code @Scheduled}
   * @throws IllegalStateException if the instances have no ticks in common
   */
  JobSchedule(Method method, UnaryOperator<String> values) {
    this.method = method;
    Set<Scheduled> annotations = annotations(method);
    if (annotations.isEmpty()) {
      throw refusal(
          method,
          "it has no @Scheduled, so no call would have a period. Put @Scheduled(cron = ...) on this"
              + " method, or name the period yourself with HoldfastClient.lock(name).oncePer(...)");
    }
    for (Scheduled scheduled : annotations) {
      String cron = values.apply(scheduled.cron());
      if (cron.isBlank()) {
        throw refusal(
            method,
            kind(scheduled)
                + " counts from the start of each instance, so the instances have no period in"
                + " common. Use a cron expression, such as cron = \"0 */5 * * * *\" for every five"
                + " minutes, or replace @HoldfastLock with @LeaderOnly");
      }
      if (!cron.equals(Scheduled.CRON_DISABLED)) {
        try {
          crons.add(new CronSchedule(cron, values.apply(scheduled.zone())));
        } catch (IllegalArgumentException invalid) {
          throw refusal(method, "its @Scheduled is invalid: " + invalid.getMessage());
        }
      }
    }
    for (CronSchedule cron : crons) {
      if (cron.lacksZone()) {
        throw refusal(
            method,
            ("'%s' depends on the time zone, so instances in different zones would each run it. Add"
                    + " the zone to @Scheduled; this machine's is zone = \"%s\"")
                .formatted(cron, ZoneId.systemDefault()));
      }
    }
  }

  static Set<Scheduled> annotations(Method method) {
    return AnnotatedElementUtils.getMergedRepeatableAnnotations(
        method, Scheduled.class, Schedules.class);
  }

  static IllegalStateException refusal(Method method, String why) {
    return new IllegalStateException(
        "@HoldfastLock on " + method + " cannot run once per period: " + why);
  }

  private static String kind(Scheduled scheduled) {
    if (scheduled.fixedRate() >= 0 || !scheduled.fixedRateString().isBlank()) {
      return "fixedRate";
    }
    return scheduled.fixedDelay() >= 0 || !scheduled.fixedDelayString().isBlank()
        ? "fixedDelay"
        : "initialDelay";
  }

  /** The expressions with their zones, as resolved. */
  String describe() {
    return crons.stream().map(CronSchedule::describe).collect(Collectors.joining("; "));
  }

  /** For the job's record. Valid expressions and zones are ASCII. */
  private String describe(ZoneId ofScheduler) {
    String text =
        crons.stream()
            .map(cron -> cron.describe(ofScheduler))
            .collect(Collectors.joining("; "))
            .replaceAll("[^!-~]+", " ");
    int max = JobOptions.SCHEDULE_BYTES_MAX;
    return text.length() <= max ? text : text.substring(0, max - 3) + "...";
  }

  Method method() {
    return method;
  }

  /**
   * The annotations that a task of the scheduler may stand for. Spring hides the method of a task,
   * but its description ends with the method's name.
   */
  List<CronSchedule> cronsOf(String task, Trigger trigger) {
    return task.endsWith("." + method.getName())
        ? crons.stream().filter(cron -> cron.trigger().equals(trigger)).toList()
        : List.of();
  }

  /** Notes that the ticks of an annotation are stamped from now on. */
  void follow(CronSchedule cron, Clock clock) {
    if (!followed.add(cron)) {
      return;
    }
    String job =
        "%s.%s runs once per period at '%s' in the zone %s"
            .formatted(
                method.getDeclaringClass().getName(),
                method.getName(),
                cron,
                cron.zone(clock.getZone()));
    LOG.log(Level.INFO, job);
    cron.firstSkipped(clock.instant(), clock.getZone())
        .ifPresent(
            time ->
                LOG.log(
                    Level.WARNING,
                    ("%s, where daylight saving skips %s, so Spring will not start that run. Choose"
                            + " another hour, or zone = \"UTC\"")
                        .formatted(job, time)));
  }

  boolean isDisabled() {
    return crons.isEmpty();
  }

  boolean isFollowed() {
    return followed.size() == crons.size();
  }

  boolean owns(Tick tick) {
    return !cronsOf(tick.task(), tick.trigger()).isEmpty();
  }

  /** The period of a tick; empty if it is the tick of another task. */
  Optional<JobPeriod> periodOf(Tick tick) {
    return cronsOf(tick.task(), tick.trigger()).stream()
        .findFirst()
        .map(cron -> period(cron, tick.scheduled(), tick.zone()));
  }

  /** A tick that daylight saving repeats belongs to the last period that began before it. */
  private JobPeriod period(CronSchedule cron, Instant scheduled, ZoneId zone) {
    Instant begin = cron.firstOccurrence(scheduled, zone);
    Optional<Instant> next = next(begin, zone);
    while (next.isPresent() && !next.get().isAfter(scheduled)) {
      begin = next.get();
      next = next(begin, zone);
    }
    JobPeriod period = JobPeriod.beginningAt(begin).describedAs(describe(zone));
    return next.map(period::next).orElse(period);
  }

  private Optional<Instant> next(Instant after, ZoneId zone) {
    return crons.stream()
        .flatMap(cron -> cron.next(after, zone).stream())
        .min(Comparator.naturalOrder());
  }
}
