package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The callback of {@link Election#stand}: a start without a stop. */
record StandCallback(Calls calls, Consumer<Leadership> elected, Leadership leadership)
    implements TermWork {
  @Override
  public void schedule(Runnable start) {
    calls.callbacks().complete(start);
  }

  @Override
  public void start() {
    elected.accept(leadership);
  }

  @Override
  public CompletionStage<?> stop(LossReason reason) {
    return CompletableFuture.allOf();
  }
}
