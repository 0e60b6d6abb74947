package io.holdfast.experiments;

import java.util.concurrent.CompletableFuture;

/** Work that is started and stopped. It stops only when it is asked to. */
final class TaskThread implements OrderConsumer {
  private final boolean worksInStart;
  private volatile boolean running;
  private volatile Runnable resign = () -> {};
  private volatile CompletableFuture<?> ended = CompletableFuture.allOf();

  TaskThread(String electionCase) {
    worksInStart = electionCase.equals("throws");
  }

  @Override
  public void start(long token, Runnable onFailure) {
    if (worksInStart) {
      Tasks.runUntilDone(token);
    }
    resign = onFailure;
    running = true;
    ended = CompletableFuture.runAsync(() -> work(token), Protocol.NEW_THREADS);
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
