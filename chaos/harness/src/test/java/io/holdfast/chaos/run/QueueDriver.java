package io.holdfast.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.kit.Client;
import io.holdfast.chaos.kit.Driver;
import io.holdfast.chaos.kit.Driver.Option;
import io.holdfast.chaos.kit.Hold;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A lock library over a {@link QueueServer}, with the bug that its argument names. */
final class QueueDriver implements AutoCloseable {
  private static final ThreadLocal<AtomicInteger> HOLDS =
      ThreadLocal.withInitial(AtomicInteger::new);

  private final Socket server;
  private final BufferedReader responses;
  private final String arguments;

  private QueueDriver(Client client, String name) throws IOException {
    server = new Socket(client.host(), client.port());
    responses = new BufferedReader(new InputStreamReader(server.getInputStream(), UTF_8));
    arguments = " " + name + " " + UUID.randomUUID() + " " + client.ttlMillis() + "\n";
  }

  public static void main(String[] args) throws IOException {
    String bug = args[0];
    Option[] options =
        switch (bug) {
          case "none", "forgets" -> new Option[] {Option.WAIT, Option.CANCEL};
          case "wait" -> new Option[] {Option.WAIT, Option.NO_MANY_LOCKS};
          case "cancel" -> new Option[] {Option.CANCEL, Option.NO_MANY_LOCKS};
          case "manyLocks" -> new Option[0];
          default -> new Option[] {Option.NO_MANY_LOCKS};
        };
    Driver.serve("queue", client -> (name, hold) -> tryLock(bug, client, name, hold), options);
  }

  private static @Nullable AutoCloseable tryLock(String bug, Client client, String name, Hold hold)
      throws Exception {
    QueueDriver entry = new QueueDriver(client, name);
    AutoCloseable unlock = null;
    try {
      unlock = entry.take(bug, hold);
      return unlock;
    } catch (IOException e) {
      if (bug.equals("resend")) {
        try (QueueDriver again = new QueueDriver(client, name)) {
          again.call("join");
          again.call("persist");
        }
      }
      throw e;
    } finally {
      if (unlock == null) {
        entry.close();
      }
    }
  }

  private @Nullable AutoCloseable take(String bug, Hold hold) throws Exception {
    long deadline = System.nanoTime() + hold.waitMillis() * 1_000_000;
    String first = call(bug.equals("lateTtl") ? "persist" : "join");
    String ahead = bug.equals("lateTtl") ? call("join") : first;
    while (!ahead.equals("none") && !(bug.equals("wait") && !ahead.equals(first))) {
      if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
        call("leave");
        return null;
      }
      LockSupport.parkNanos(50_000_000);
      ahead = call("look");
    }
    if (bug.equals("cancel") && Thread.interrupted()) {
      call("persist");
      throw new InterruptedException();
    }
    boolean isSixtieth = HOLDS.get().incrementAndGet() == 60;
    if (isSixtieth && bug.equals("forgets")) {
      return server; // Only its TTL frees the lock.
    }
    boolean leaks = isSixtieth && bug.equals("manyLocks");
    return () -> {
      try (server) {
        call(leaks ? "persist" : "leave");
      }
    };
  }

  private String call(String command) throws IOException {
    server.getOutputStream().write((command + arguments).getBytes(UTF_8));
    String response = responses.readLine();
    if (response == null) {
      throw new IOException("the connection was closed");
    }
    return response;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
