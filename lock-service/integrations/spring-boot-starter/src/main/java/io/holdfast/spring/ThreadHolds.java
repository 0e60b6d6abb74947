package io.holdfast.spring;

import io.holdfast.client.CurrentLease;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** The holds of the guarded methods that the calling thread is in. */
final class ThreadHolds {
  private static final ThreadLocal<Deque<Hold>> HOLDS = ThreadLocal.withInitial(ArrayDeque::new);

  private ThreadHolds() {}

  /** Goes on with the hold and its leases on the calling thread. */
  static @Nullable Object proceed(Hold hold, MethodInvocation invocation) throws Throwable {
    List<CurrentLease.Scope> scopes = hold.leases().stream().map(CurrentLease::enter).toList();
    HOLDS.get().push(hold);
    try {
      return invocation.proceed();
    } finally {
      HOLDS.get().pop();
      scopes.forEach(CurrentLease.Scope::close);
    }
  }

  static boolean contains(Hold hold) {
    return HOLDS.get().contains(hold);
  }

  static void requireNoLoss() {
    HOLDS.get().forEach(Hold::requireNoLoss);
  }
}
