package io.holdfast.elections;

import java.util.concurrent.CompletableFuture;

/** Work that is started and stopped. It stops only when it is asked to. */
final class TaskThread implements OrderConsumer {
  private volatile boolean running;
  private volatile Runnable resign = () -> {};
  private volatile CompletableFuture<?> ended = CompletableFuture.allOf();

  @Override
  public void start(long token, Runnable onFailure) {
    if (Tasks.CASE.equals("throws")) {
      Tasks.runUntilDone(token);
    }
    resign = onFailure;
    running = true;
    ended = CompletableFuture.runAsync(() -> work(token), task -> new Thread(task).start());
  }

  private void work(long token) {
    while (running) {
      if (!Tasks.run(token)) {
        resign();
        return;
      }
    }
  }

  void resign() {
    resign.run();
  }

  @Override
  public void stop() {
    running = false;
    ended.join();
  }
}
