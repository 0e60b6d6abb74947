package io.holdfast.client.internal.session;

import io.holdfast.api.Attempt;
import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import io.holdfast.client.internal.work.Workers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What stands behind an application's lease: a hold of its own, or one use of a cached hold. {@link
 * LeaseCore} documents the methods, and which of them any thread may call.
 */
public interface Holding {
  String lock();

  String owner();

  LockMode mode();

  long token();

  SessionCore session();

  default @Nullable Attempt attempt() {
    return null;
  }

  boolean isValid();

  boolean stands();

  long remainingNanos();

  boolean isHeld();

  @Nullable Loss loss();

  void onAtRisk(Runnable listener);

  void onLost(Consumer<Loss> listener);

  void onEnd(Runnable watcher);

  void usedBy(Object handle);

  @Nullable ScopedWork beginWork(Workers workers);

  void share(Completion<Holding> completion);

  void release(long keepForMillis, Completion<Reply> completion);

  void releasedAgain();

  void leaveLost();

  void endAfter(long millis, Completion<Holding> completion);

  void publish(String value, Completion<Reply> completion);
}
