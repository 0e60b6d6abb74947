package io.holdfast.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/**
 * Learns when the coroutine of a suspend function or a flow has ended. A cancelled coroutine runs
 * on to its next suspension and through its finally blocks, which the publisher that Spring makes
 * of it does not show. Needs Kotlin's coroutines.
 */
final class CoroutineWatch extends AbstractCoroutineContextElement
    implements ThreadContextElement<Unit> {
  private final AtomicBoolean seen = new AtomicBoolean();
  private final Activity activity;

  CoroutineWatch(Activity activity) {
    // A key of its own, so that the watch of another guard stays in the context.
    super(new CoroutineContext.Key<CoroutineWatch>() {});
    this.activity = activity;
  }

  /** Spring starts the coroutine in the context of the last argument. */
  static void install(@Nullable Object[] arguments, Activity activity) {
    if (arguments[arguments.length - 1] instanceof Continuation<?> caller) {
      CoroutineContext context = caller.getContext().plus(new CoroutineWatch(activity));
      arguments[arguments.length - 1] =
          new Continuation<Object>() {
            @Override
            public CoroutineContext getContext() {
              return context;
            }

            @Override
            public void resumeWith(Object result) {
              caller.resumeWith(result);
            }
          };
    }
  }

  /**
   * The first coroutine that runs in this context is the function's; its children end before it.
   */
  @Override
  public Unit updateThreadContext(CoroutineContext context) {
    Job job = context.get(Job.Key);
    if (job != null && seen.compareAndSet(false, true) && activity.enter()) {
      job.invokeOnCompletion(
          cause -> {
            activity.leave();
            return Unit.INSTANCE;
          });
    }
    return Unit.INSTANCE;
  }

  @Override
  public void restoreThreadContext(CoroutineContext context, Unit former) {}
}
