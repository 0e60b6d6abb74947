package io.holdfast.spring;

import io.holdfast.api.Limits;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LockSet;
import java.lang.System.Logger.Level;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Gets the leases for methods with {@link HoldfastLock}. */
final class LockGuard implements Guard<HoldfastLock> {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");
  private static final Duration KEEP_MAX = Duration.ofMillis(Limits.KEEP_MILLIS_MAX);
  private static final Duration HOLD_MAX = Duration.ofMillis(Limits.HOLD_MILLIS_MAX);

  /** Spring's own retry advice. It is outside the guard, so each attempt needs the lock. */
  private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";

  /**
   * What all methods of an application have in common.
   *
   * @param asynchronous the holds of calls whose work is tied to no thread
   */
  record Instance(
      Supplier<HoldfastClient> client,
      Set<Hold> asynchronous,
      FailedHolds failures,
      HoldfastSkips skips,
      Standbys standbys,
      UpdateTraps traps) {}

  private final Instance instance;
  private final UnaryOperator<String> placeholders;
  private final ScheduledJobs jobs;
  private final Set<Method> warned = ConcurrentHashMap.newKeySet();

  LockGuard(
      Supplier<HoldfastClient> client,
      UnaryOperator<String> placeholders,
      HoldfastSkips skips,
      ScheduledJobs jobs,
      Standbys standbys,
      UpdateTraps traps) {
    this.instance =
        new Instance(
            client, ConcurrentHashMap.newKeySet(), new FailedHolds(), skips, standbys, traps);
    this.placeholders = placeholders;
    this.jobs = jobs;
  }

  @Override
  public Plan prepare(Method method, HoldfastLock wish) {
    instance.traps.refuseDefaultOpenInView(method);
    boolean skip = wish.whenBusy() == WhenBusy.SKIP;
    if (skip || wish.oncePerPeriod()) {
      GuardedMethod.requireSkippable(method);
    }
    Duration waitFor = duration(wish.waitFor());
    Duration keepFor = duration(wish.keepFor());
    if (waitFor.isNegative()) {
      throw new IllegalArgumentException(
          "@HoldfastLock on %s: waitFor must be 0s or more; it is %s".formatted(method, waitFor));
    }
    if (keepFor.isNegative() || keepFor.compareTo(KEEP_MAX) > 0) {
      throw new IllegalArgumentException(
          "@HoldfastLock on %s: keepFor must be from 0s to 1d; it is %s"
              .formatted(method, keepFor));
    }
    prepareSchedule(method, wish, keepFor);
    String name = placeholders.apply(wish.value());
    LockPlan plan =
        new LockPlan(
            instance,
            method,
            new LockName(name, method),
            waitFor,
            skip,
            keepFor,
            wish.keepAfterFailure()
                && !isRetryable(method)
                && !isRetryable(method.getDeclaringClass()),
            maxHold(method, wish),
            wish.interruptOnLoss(),
            wish.releaseOnReturn(),
            wish.oncePerPeriod(),
            PeriodOptions.of(method, wish, placeholders));
    if (wish.oncePerPeriod()) {
      jobs.add(method, name, plan);
    }
    return plan;
  }

  private void prepareSchedule(Method method, HoldfastLock wish, Duration keepFor) {
    if (wish.oncePerPeriod()) {
      if (!keepFor.isZero()) {
        throw JobSchedule.refusal(
            method, "a kept lock could block the next period. Remove keepFor");
      }
    } else if (!keepFor.isZero() && !JobSchedule.annotations(method).isEmpty()) {
      warnOnce(
          method,
          "keepFor does not make a @Scheduled job run once, because a tick that comes after"
              + " keepFor runs it again. Replace it with oncePerPeriod = true and a cron expression");
    }
  }

  /** A method of a prototype bean is prepared again for each instance. */
  private void warnOnce(Method method, String warning) {
    if (warned.add(method)) {
      LOG.log(Level.WARNING, "@HoldfastLock on " + method + ": " + warning);
    }
  }

  private static boolean isRetryable(AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(RETRYABLE);
  }

  private Optional<Duration> maxHold(Method method, HoldfastLock wish) {
    String text = placeholders.apply(wish.maxHold());
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Duration time = DurationFormatterUtils.detectAndParse(text);
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(HOLD_MAX) > 0) {
      throw new IllegalArgumentException(
          "@HoldfastLock on %s: maxHold must be from 1ms to 365d, or empty for no limit; it is '%s'"
              .formatted(method, text));
    }
    return Optional.of(time);
  }

  private Duration duration(String text) {
    return DurationFormatterUtils.detectAndParse(placeholders.apply(text));
  }

  record LockPlan(
      Instance instance,
      Method method,
      LockName name,
      Duration waitFor,
      boolean skip,
      Duration keepFor,
      boolean keepAfterFailure,
      Optional<Duration> maxHold,
      boolean interruptOnLoss,
      boolean releaseOnReturn,
      boolean oncePerPeriod,
      PeriodOptions periodOptions)
      implements Plan {
    @Override
    public Optional<Hold> admit(@Nullable Object[] arguments, Enclosing enclosing)
        throws InterruptedException {
      return request(arguments, enclosing).admit();
    }

    @Override
    public CompletableFuture<Optional<Hold>> admitAsync(
        @Nullable Object[] arguments, Enclosing enclosing) {
      return request(arguments, enclosing).admitAsync();
    }

    private Request request(@Nullable Object[] arguments, Enclosing enclosing) {
      List<String> names = name.of(arguments);
      return enclosing.period().isPresent() && !PeriodClaim.isNested(names, enclosing)
          ? new PeriodClaim(this, names, enclosing.period().get())
          : new Claim(this, names, enclosing);
    }

    @Override
    public Optional<Duration> waitForEarlierAttempt() {
      return Optional.of(waitFor);
    }

    @Override
    public boolean isStopping() {
      return instance.standbys.isStopping();
    }

    DistributedLock lock(String lockName) {
      DistributedLock lock = instance.client.get().lock(lockName);
      return maxHold.map(lock::maxHold).orElse(lock);
    }

    LockSet locks(String[] names) {
      LockSet locks = instance.client.get().locks(names);
      return maxHold.map(locks::maxHold).orElse(locks);
    }
  }
}
