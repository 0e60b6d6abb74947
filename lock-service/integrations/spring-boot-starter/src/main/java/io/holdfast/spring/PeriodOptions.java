package io.holdfast.spring;

import io.holdfast.api.JobOptions;
import io.holdfast.api.Limits;
import io.holdfast.client.PeriodLock;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * The attributes of {@link HoldfastLock} that apply only to periods. Zero stands for the default.
 */
record PeriodOptions(int maxAttempts, boolean standBy, Duration retryDelay, Duration lateAfter) {
  /**
   * @throws IllegalArgumentException if an attribute is invalid, or is set without periods
   */
  static PeriodOptions of(Method method, HoldfastLock lock, UnaryOperator<String> placeholders) {
    String where = "@HoldfastLock on " + method + ": ";
    if (lock.maxAttempts() < 0 || (lock.maxAttempts() > 0 && !lock.oncePerPeriod())) {
      throw new IllegalArgumentException(
          where
              + "maxAttempts must be positive and needs oncePerPeriod = true; it is "
              + lock.maxAttempts());
    }
    Duration retryDelay =
        time(
            where + "retryDelay", placeholders.apply(lock.retryDelay()), 0, Limits.KEEP_MILLIS_MAX);
    Duration lateAfter =
        time(
            where + "lateAfter",
            placeholders.apply(lock.lateAfter()),
            1,
            JobOptions.LATE_AFTER_MILLIS_MAX);
    if (!lock.oncePerPeriod() && (lock.standBy() || !retryDelay.isZero() || !lateAfter.isZero())) {
      throw new IllegalArgumentException(
          where + "standBy, retryDelay and lateAfter need oncePerPeriod = true");
    }
    return new PeriodOptions(lock.maxAttempts(), lock.standBy(), retryDelay, lateAfter);
  }

  private static Duration time(String attribute, String text, long millisMin, long millisMax) {
    if (text.isEmpty()) {
      return Duration.ZERO;
    }
    Duration max = Duration.ofMillis(millisMax);
    String problem =
        "%s must be a time from %dms to %dd, such as 10m; it is '%s'"
            .formatted(attribute, millisMin, max.toDays(), text);
    Duration time;
    try {
      time = DurationFormatterUtils.detectAndParse(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(problem, invalid);
    }
    if (time.compareTo(Duration.ofMillis(millisMin)) < 0 || time.compareTo(max) > 0) {
      throw new IllegalArgumentException(problem);
    }
    return time;
  }

  PeriodLock applyTo(PeriodLock plain) {
    PeriodLock lock = standBy ? plain.standBy() : plain;
    lock = maxAttempts == 0 ? lock : lock.maxAttempts(maxAttempts);
    lock = retryDelay.isZero() ? lock : lock.retryDelay(retryDelay);
    return lateAfter.isZero() ? lock : lock.lateAfter(lateAfter);
  }
}
