package io.holdfast.bench.worker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records what a few clients of one lock asked and were told, in the format of the checker
 * (docs/checker.md). Each event is stamped outside the call: before the request leaves, and after
 * its answer is there.
 */
public final class Recording {
  private static final int CLIENTS = 3;
  private static final int ROUNDS = 4;
  private static final long HOLD_MILLIS = 2;

  private final List<String> events = new ArrayList<>();
  private final long began = System.nanoTime();
  private @Nullable Exception failure;

  private Recording() {}

  /** Lets the clients compete, and writes the history of it. */
  public static void write(LockSystem system, String lock, Path file) throws Exception {
    Recording recording = new Recording();
    List<Thread> threads = new ArrayList<>();
    try (LockSystem.Clients clients = system.open(CLIENTS)) {
      for (int process = 0; process < CLIENTS; process++) {
        int number = process;
        LockClient client = clients.client(number, lock);
        threads.add(new Thread(() -> recording.compete(number, client), "client-" + number));
      }
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
    }
    recording.save(file);
  }

  private synchronized void save(Path file) throws IOException {
    if (failure != null) {
      throw new IOException("a client failed", failure);
    }
    Files.write(file, events, StandardCharsets.UTF_8);
  }

  private void compete(int process, LockClient client) {
    try {
      for (int round = 0; round < ROUNDS; round++) {
        int times = client.isReentrant() && round % 2 == 1 ? 2 : 1;
        for (int i = 0; i < times; i++) {
          add(process, "invoke", "acquire", 0);
          client.acquire();
          add(process, "ok", "acquire", client.token());
        }
        TimeUnit.MILLISECONDS.sleep(HOLD_MILLIS);
        for (int i = 0; i < times; i++) {
          add(process, "invoke", "release", client.token());
          client.release();
          add(process, "ok", "release", 0);
        }
      }
    } catch (Exception e) {
      fail(e);
    }
  }

  private synchronized void fail(Exception e) {
    failure = e;
  }

  private synchronized void add(int process, String type, String function, long token) {
    events.add(
        "{\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s,\"time\":%d}"
            .formatted(
                process,
                type,
                function,
                token == 0 ? "null" : "{\"token\":" + token + "}",
                System.nanoTime() - began));
  }
}
