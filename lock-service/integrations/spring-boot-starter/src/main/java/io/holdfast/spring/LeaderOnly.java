package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The method runs only while this instance leads an election; otherwise a call is skipped, as with
 * {@link WhenBusy#SKIP}. A call waits while the election is undecided. Made for {@code @Scheduled}
 * methods. The next leader is not elected before a running call has ended, unless the lease is
 * lost.
 *
 * <p>Tokens, loss of the lease and proxies are as for {@link HoldfastLock}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {
  /** The name of the election, which is that of a lock; may contain placeholders. */
  String value();

  /** Whether the thread is interrupted if leadership is lost while the method runs. */
  boolean interruptOnLoss() default false;

  /**
   * Whether the guard ends when the method returns, although the result is or contains a future or
   * other later work. That work is then not guarded. Not for publishers and suspend functions.
   */
  boolean releaseOnReturn() default false;
}
