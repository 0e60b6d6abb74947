package io.holdfast.server.gateway.connection;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Runs the cryptography of TLS handshakes, which on an event loop would delay the established
 * connections. Client addresses take turns, and the oldest connection of an address goes first, so
 * that a handshake ends before the next begins. A connection has one task at a time, so the limit
 * of connections bounds the queue. Any thread.
 */
public final class Handshakes implements AutoCloseable {
  private record Task(long connection, BooleanSupplier isOpen, Runnable work) {}

  private final ExecutorService threads;
  private final AtomicLong connections = new AtomicLong();

  /** By client address; the first is next. Guarded by this. */
  private final Map<String, Queue<Task>> waiting = new LinkedHashMap<>();

  private final AtomicInteger waitingCount = new AtomicInteger();

  /** Starts no thread before the first handshake. */
  public Handshakes(int threadCount) {
    threads =
        Executors.newFixedThreadPool(
            threadCount,
            work -> {
              Thread thread = new Thread(work, "holdfast-handshakes");
              thread.setDaemon(true);
              return thread;
            });
  }

  /** The executor of a new connection. Once that has closed, its tasks are dropped. */
  public Executor of(String client, BooleanSupplier isOpen) {
    long connection = connections.incrementAndGet();
    return work -> {
      add(client, new Task(connection, isOpen, work));
      threads.execute(this::runNext);
    };
  }

  /** Tasks that no thread has begun. */
  int waiting() {
    return waitingCount.get();
  }

  private synchronized void add(String client, Task task) {
    waitingCount.incrementAndGet();
    waiting
        .computeIfAbsent(
            client, unused -> new PriorityQueue<>(Comparator.comparingLong(Task::connection)))
        .add(task);
  }

  private void runNext() {
    Task task = takeNext();
    if (task.isOpen().getAsBoolean()) {
      task.work().run();
    }
  }

  private synchronized Task takeNext() {
    Map.Entry<String, Queue<Task>> first = waiting.entrySet().iterator().next();
    String client = first.getKey();
    Queue<Task> tasks = first.getValue();
    Task task = tasks.remove();
    waitingCount.decrementAndGet();
    waiting.remove(client);
    if (!tasks.isEmpty()) {
      waiting.put(client, tasks);
    }
    return task;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
