package io.holdfast.chaos.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.chaos.kit.Driver.Unavailable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Reads requests on one thread, which never blocks, and gives each acquire another. */
final class Loop {
  private static final int POLL_MILLIS_MIN = 20;
  private static final int POLL_MILLIS_MAX = 60;
  private static final int RENEWALS_PER_TTL = 3;

  private interface Task {
    void run() throws Exception;
  }

  /**
   * @param ending the last task of the hold's thread, from whoever removes the lease from the map
   */
  private record Lease(
      Client client, Hold hold, AutoCloseable unlock, BlockingQueue<Runnable> ending) {}

  private final String name;
  private final Driver.Library library;
  private final PrintStream out;
  private final Map<String, Client> clients = new HashMap<>();
  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final Set<Class<?>> logged = ConcurrentHashMap.newKeySet();

  Loop(String name, Driver.Library library, PrintStream out) {
    this.name = name;
    this.library = library;
    this.out = out;
  }

  void serve(InputStream in) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Json request = new Json(line);
      long id = request.number("id");
      guard(id, () -> handle(id, request));
    }
  }

  private void handle(long id, Json request) {
    switch (request.text("op")) {
      case "hello" -> respond(id, Map.of("name", name, "features", List.of()));
      case "open" -> {
        int timeoutMillis = Math.toIntExact(request.number("requestTimeoutMillis"));
        clients.put(
            request.text("client"),
            new Client(request.texts("endpoints"), request.number("ttlMillis"), timeoutMillis));
        respond(id, Map.of());
      }
      case "acquire" -> {
        Client client = clients.get(request.text("client"));
        if (!request.text("mode").equals("exclusive")) {
          fail(id, "unsupported", true, "the mode " + request.text("mode"));
        } else if (client == null) {
          fail(id, "closed", false, "the client was closed");
        } else {
          spawn(id, () -> acquire(id, client, request.text("lock"), request.number("waitMillis")));
        }
      }
      case "remaining" -> {
        Lease lease = leases.get(request.number("lease"));
        respond(id, Map.of("remainingMillis", lease == null ? 0 : lease.hold().validMillis()));
      }
      case "release" -> {
        Lease lease = leases.remove(request.number("lease"));
        if (lease == null) {
          fail(id, "lease-lost", false, "there is no such lease");
        } else {
          lease.ending().add(() -> guard(id, () -> release(id, lease)));
        }
      }
      case "close" -> close(id, request.text("client"));
      default -> fail(id, "unsupported", true, request.text("op"));
    }
  }

  private void acquire(long id, Client client, String lock, long waitMillis) throws Exception {
    long beganNanos = System.nanoTime();
    Driver.Locks locks;
    try {
      locks = client.connect(library);
    } catch (Exception e) {
      log(e);
      throw new Unavailable(e);
    }
    while (locks != null && !client.closed) {
      Hold hold = new Hold(client.ttlMillis());
      Runnable refuse = () -> respond(id, Map.of("result", "busy"));
      try {
        AutoCloseable unlock = locks.tryLock(lock, hold);
        if (unlock != null) {
          keep(id, new Lease(client, hold, unlock, new ArrayBlockingQueue<>(1)));
          return;
        }
      } catch (Unavailable e) {
        refuse = () -> fail(id, "unavailable", true, String.valueOf(e.getMessage()));
      }
      if (waitMillis >= 0 && NANOSECONDS.toMillis(System.nanoTime() - beganNanos) >= waitMillis) {
        refuse.run();
        return;
      }
      Thread.sleep(ThreadLocalRandom.current().nextInt(POLL_MILLIS_MIN, POLL_MILLIS_MAX));
    }
    fail(id, "closed", false, "the client was closed");
  }

  /** Reports the grant, and renews the hold until it is released or its client is closed. */
  private void keep(long id, Lease lease) {
    Hold hold = lease.hold();
    Map<String, Object> grant =
        new HashMap<>(Map.of("result", "granted", "remainingMillis", hold.validMillis()));
    if (hold.token != null) {
      grant.put("token", hold.token);
    }
    leases.put(id, lease);
    if (lease.client().closed) {
      leases.remove(id);
      fail(id, "closed", false, "the client was closed");
      return;
    }
    respond(id, grant);
    var unused = hold.lost.thenRun(() -> reportLoss(id));
    Runnable ending = null;
    while (ending == null) {
      try {
        ending = lease.ending().poll(hold.ttlMillis / RENEWALS_PER_TTL + 1, MILLISECONDS);
        if (ending == null) {
          hold.renewOnce();
        }
      } catch (Exception | Error e) {
        log(e);
      }
    }
    ending.run();
  }

  private synchronized void reportLoss(long id) {
    if (leases.containsKey(id)) {
      send(Map.of("event", "lost", "lease", id, "reason", "revoked"));
    }
  }

  private void release(long id, Lease lease) throws Exception {
    lease.unlock().close();
    if (lease.hold().lost.isDone()) {
      fail(id, "lease-lost", false, "the lock was no longer held");
    } else {
      respond(id, Map.of());
    }
  }

  private void close(long id, String clientName) {
    Client client = clients.remove(clientName);
    if (client == null) {
      fail(id, "closed", false, "the client was closed");
      return;
    }
    client.closed = true;
    Map.copyOf(leases)
        .forEach(
            (key, lease) -> {
              if (lease.client().closed && leases.remove(key, lease)) {
                lease.ending().add(() -> {});
              }
            });
    spawn(
        id,
        () -> {
          client.closeResources();
          respond(id, Map.of());
        });
  }

  /** No pool: after a failed unlock, a reentrant lock would take the thread for its holder. */
  private void spawn(long id, Task task) {
    new Thread(() -> guard(id, task), "call-" + id).start();
  }

  private void guard(long id, Task task) {
    try {
      task.run();
    } catch (Unavailable e) {
      fail(id, "unavailable", true, String.valueOf(e.getMessage()));
    } catch (Exception | Error e) {
      log(e);
      fail(id, "outcome-unknown", false, e.toString());
    }
  }

  /** Once for each type, because faults cause thousands. */
  private void log(Throwable failure) {
    if (logged.add(failure.getClass())) {
      failure.printStackTrace();
    }
  }

  private void respond(long id, Map<String, ?> fields) {
    Map<String, Object> response = new HashMap<>(Map.of("id", id, "ok", true));
    response.putAll(fields);
    send(response);
  }

  private void fail(long id, String error, boolean definite, String message) {
    respond(id, Map.of("ok", false, "error", error, "definite", definite, "message", message));
  }

  private synchronized void send(Map<String, ?> message) {
    out.println(Json.write(message));
    out.flush();
  }
}
