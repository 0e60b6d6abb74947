package io.holdfast.spring;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Lease;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * The method runs under a lock. The lock is acquired before transactions begin and released after
 * they end. A thread that holds the lock already goes on with it. A future holds it until it
 * completes; a publisher or a suspend function from subscription to its end.
 *
 * <p>The method finds its fencing token by {@link CurrentLease#get}. If it has a parameter of type
 * {@link Lease}, callers pass null there and the method gets the lease. A controller or message
 * listener cannot have that parameter, because its framework would try to bind it.
 *
 * <p>If the lease is lost while the method runs, its work may overlap with that of another holder.
 * Then the caller gets a {@link io.holdfast.client.LeaseLostException} when the method returns.
 *
 * <p>Works through Spring's proxies: not for calls within one object. Private, static, final and
 * lifecycle methods fail startup.
 *
 * <h2>Rare cases</h2>
 *
 * <ul>
 *   <li>Reentrant calls do not exclude each other, so two that return futures can overlap. Chain
 *       them.
 *   <li>A blocking method has no Reactor context. If it is called from a guarded publisher ({@code
 *       Mono.fromCallable}) or from the work of a guarded future, it waits for its caller's lock
 *       until {@link #waitFor} expires. Call an unannotated method instead.
 *   <li>After a cancellation, the lock waits for code that the publisher is running on the
 *       subscribing thread or has handed to Reactor's schedulers. It cannot see other threads.
 *   <li>The work has ended when the method's own future or publisher says so. A {@code timeout}
 *       inside the method, or an error beside a {@code flatMap} sibling, ends it early.
 *   <li>For return types such as {@code Object} or {@code List<?>}, futures in the runtime value
 *       keep the lock, also inside futures, arrays, JDK collections and {@code Optional}. The call
 *       waits for them unless it returns a {@code CompletionStage}.
 *   <li>The caller's transaction is not detected across a {@code Flow.Publisher}, which carries no
 *       Reactor context.
 *   <li>After a cancellation, the lock does not wait for the commit of a reactive transaction that
 *       began in a nested call.
 *   <li>With {@link WhenBusy#SKIP}, if a request is granted after its session was lost, all
 *       instances skip the job for up to one session TTL, as after a crash of the holder.
 * </ul>
 *
 * <p>With other advice, and in transactions:
 *
 * <ul>
 *   <li>The method, and all advice under the lock, find the {@code CurrentLease} on whichever
 *       thread they are called. If other advice of the same method is ordered before security, the
 *       lock encloses both, and a warning at startup says so.
 *   <li>Retries other than Spring's {@code Retryable} share one lease. After a time limit or a
 *       cancellation has abandoned an attempt, the next one waits up to {@code waitFor} for it to
 *       end, and then fails with {@code IllegalStateException}.
 *   <li>An aspect that itself proceeds on several threads at once runs the method in parallel,
 *       under the one lease. Subscriptions to a reactive method's publisher take turns like
 *       retries, so give them a sufficient {@code waitFor}. They run on Reactor's {@code
 *       boundedElastic} scheduler, and every type of Spring's {@code ReactiveAdapterRegistry} is
 *       guarded like {@code Mono} and {@code Flux}.
 *   <li>Advice may answer the caller before the method has begun, as a time limit does while the
 *       call is queued in a bulkhead. If the lock has been released by then, the method does not
 *       run, and the skip is logged as a warning.
 *   <li>Later calls in a transaction that holds a lock re-enter it. Make them sequentially, because
 *       an overlapping call waits until it times out.
 *   <li>Reactive transactions keep the lock too, if the guarded method itself is transactional.
 *   <li>When a lock is lost, the method's own transaction, its caller's, and any that begin inside
 *       the method on its thread are rolled back, provided that their transaction manager is a
 *       bean.
 * </ul>
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Reflective(LockNameHints.class)
public @interface HoldfastLock {
  /**
   * The lock's name, for instance {@code "orders/{id}"}. Braces contain an expression (SpEL) over
   * the method's parameters, as in {@code "accounts/{order.customer.id}"}. Its value must not be
   * null. Placeholders as <code>${app.region}</code> are replaced as well. {@code
   * "accounts/{*ids}"} takes one lock for each element of a collection or array, all or nothing.
   * Names are made by {@link io.holdfast.client.LockNames}.
   *
   * <p>A value is rendered with {@code toString()}, a {@code byte[]} as hex, and other arrays as
   * {@code [a, b]}. Identity strings such as {@code Order@1b6d3586} are rejected.
   */
  String value();

  /**
   * How long to wait for the lock, for instance {@code "500ms"}, {@code "5s"} or {@code "PT5S"};
   * {@code "0s"} does not wait.
   */
  String waitFor() default "10s";

  /** What happens if the lock is not granted in time. A tick with a period is always skipped. */
  WhenBusy whenBusy() default WhenBusy.THROW;

  /**
   * Whether each tick of the method's {@code @Scheduled(cron = ...)} succeeds at most once, on all
   * instances together. The period is the tick's scheduled time, however late it runs. A success is
   * recorded when the method's work and its transaction have succeeded.
   *
   * <p>While another instance runs the period, a tick stands by for {@link #waitFor} and takes over
   * if that run fails. The method finds {@link Lease#period} and {@link Lease#attempt} by {@link
   * CurrentLease#get}, and may call {@link Lease#giveBack}. A direct call takes the lock without a
   * period.
   *
   * <p>When the application begins to stop, ticks withdraw and start no work. A run that ends with
   * its thread's interrupt flag set has failed.
   *
   * <p>Startup fails without a cron expression, without a {@code zone} if the expression restricts
   * hours or days, if another job has the same lock, and with {@code fixedRate}, {@code
   * fixedDelay}, {@link #keepFor} or {@link #releaseOnReturn}.
   */
  boolean oncePerPeriod() default false;

  /**
   * With {@link #oncePerPeriod}, after how many attempts a period is done even without a success. A
   * limit of 1 means at most once; 0 means no limit.
   */
  int maxAttempts() default 0;

  /**
   * With {@link #oncePerPeriod}, whether {@link #waitFor} covers an absent service as well as a
   * busy lock. The tick then retries for the same period, also after a lost session, and warns
   * once. An error that no retry can cure, such as a refused token, still fails at once. Set {@code
   * waitFor} too, to longer than a run or an outage may last.
   */
  boolean standBy() default false;

  /**
   * With {@link #oncePerPeriod}, how long after a failed attempt the next one may begin on any
   * instance, from {@code "0s"} to one day. A standby's {@link #waitFor} must cover it.
   */
  String retryDelay() default "0s";

  /**
   * With {@link #oncePerPeriod}, how long after a tick the job is reported as late if it has
   * neither succeeded nor is running. From {@code "1ms"} to 366 days; empty for the service's
   * default of five minutes.
   */
  String lateAfter() default "";

  /**
   * How long the lock stays taken after the method has returned, from {@code "0s"} to one day. That
   * limits how often it runs. For a scheduled job, use {@link #oncePerPeriod}.
   */
  String keepFor() default "0s";

  /**
   * Whether {@link #keepFor} also applies if the call throws, is cancelled, or is rolled back by
   * its caller's transaction. With false, the lock is kept only after a success, so a retry on any
   * instance runs. A method that succeeds after advice such as a time limit has given up on it
   * counts as a success. A method with Spring's {@code @Retryable} always behaves as if this were
   * false.
   */
  boolean keepAfterFailure() default true;

  /**
   * The maximum hold time, from {@code "1ms"} to 365 days; empty for no limit. The service then
   * ends the hold even if the method hangs, and the lease is lost. It does not limit {@link
   * #keepFor}, or a lock that the caller holds already.
   */
  String maxHold() default "";

  /** Whether the thread is interrupted if the lease is lost while the method runs. */
  boolean interruptOnLoss() default false;

  /**
   * Whether the guard ends when the method returns, although the result is or contains a future or
   * other later work. That work is then not guarded. Not for publishers and suspend functions.
   */
  boolean releaseOnReturn() default false;
}
