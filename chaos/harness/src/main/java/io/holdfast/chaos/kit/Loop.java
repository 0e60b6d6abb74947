package io.holdfast.chaos.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.chaos.kit.Driver.Option;
import io.holdfast.chaos.kit.Driver.Unavailable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads requests on one thread, which never blocks, and gives each acquire another. */
final class Loop {
  private static final int POLL_MILLIS_MIN = 20;
  private static final int POLL_MILLIS_MAX = 60;

  /** A lease counts from the start of its try, so a longer wait would leave nothing to rely on. */
  private static final int WAITS_PER_TTL = 2;

  private interface Task {
    void run() throws Exception;
  }

  private record Acquire(
      long id, Client client, Json request, Worker worker, Cancellation cancellation) {}

  /** Whoever removes it from the map tells its worker. */
  private record Lease(Client client, Hold hold, AutoCloseable unlock, Worker worker) {}

  private final String name;
  private final Driver.Library library;
  private final List<Option> options;
  private final PrintStream out;
  private final Map<String, Client> clients = new HashMap<>();
  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final Map<Long, Cancellation> cancellations = new ConcurrentHashMap<>();
  private final Set<Class<?>> logged = ConcurrentHashMap.newKeySet();

  Loop(String name, Driver.Library library, List<Option> options, PrintStream out) {
    this.options = options;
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
      case "hello" -> respond(id, Map.of("name", name, "features", features()));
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
          start(new Acquire(id, client, request, workerFor(client, request), new Cancellation()));
        }
      }
      case "cancel" -> {
        if (options.contains(Option.CANCEL)) {
          cancellations.getOrDefault(request.number("call"), new Cancellation()).cancel();
          respond(id, Map.of());
        } else {
          fail(id, "unsupported", true, "cancel");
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
          lease.worker().execute(() -> guard(id, () -> release(id, lease)));
        }
      }
      case "close" -> close(id, request.text("client"));
      default -> fail(id, "unsupported", true, request.text("op"));
    }
  }

  private List<String> features() {
    List<String> features = new ArrayList<>();
    if (options.contains(Option.WAIT)) {
      features.add("wait");
    }
    if (options.contains(Option.CANCEL)) {
      features.add("cancel");
    }
    if (!options.contains(Option.NO_MANY_LOCKS)) {
      features.add(options.contains(Option.MANY_LOCKS) ? "manyLocks" : "sharedThread");
    }
    return features;
  }

  private Worker workerFor(Client client, Json request) {
    if (!request.has("thread")) {
      return new Worker(this::log);
    }
    if (client.shared == null || !request.text("thread").equals(client.sharedName)) {
      client.shared = new Worker(this::log);
      client.sharedName = request.text("thread");
    }
    return client.shared;
  }

  private void start(Acquire call) {
    if (call.request().has("cancelled") && call.request().text("cancelled").equals("true")) {
      call.cancellation().cancel();
    }
    cancellations.put(call.id(), call.cancellation());
    call.worker()
        .execute(
            () -> {
              guard(call.id(), () -> acquire(call));
              cancellations.remove(call.id());
            });
  }

  private void acquire(Acquire call) throws Exception {
    long id = call.id();
    Client client = call.client();
    long waitMillis = call.request().number("waitMillis");
    long beganNanos = System.nanoTime();
    LongSupplier leftMillis =
        () ->
            waitMillis < 0
                ? Long.MAX_VALUE
                : Math.max(0, waitMillis - NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    Driver.Locks locks;
    try {
      locks = client.connect(library);
    } catch (Exception e) {
      log(e);
      throw new Unavailable(e);
    }
    while (locks != null && !client.closed) {
      long sliceMillis = options.contains(Option.WAIT) ? client.ttlMillis() / WAITS_PER_TTL : 0;
      Hold hold = new Hold(client.ttlMillis(), Math.min(sliceMillis, leftMillis.getAsLong()));
      AutoCloseable unlock = null;
      Exception failure = null;
      call.cancellation().beginTry();
      try {
        unlock = locks.tryLock(call.request().text("lock"), hold);
      } catch (Exception e) {
        failure = e;
      }
      if (call.cancellation().endTry()) {
        undo(unlock, failure);
        respond(id, Map.of("result", "cancelled"));
        return;
      }
      if (unlock != null) {
        keep(id, new Lease(client, hold, unlock, call.worker()));
        return;
      }
      boolean isOver = leftMillis.getAsLong() == 0;
      if (failure != null && (isOver || !(failure instanceof Unavailable))) {
        throw failure;
      }
      if (isOver) {
        respond(id, Map.of("result", "busy"));
        return;
      }
      Thread.sleep(ThreadLocalRandom.current().nextInt(POLL_MILLIS_MIN, POLL_MILLIS_MAX));
    }
    fail(id, "closed", false, "the client was closed");
  }

  /** Ends a cancelled try. If its unlock fails, the acquire had an effect all the same. */
  private void undo(@Nullable AutoCloseable unlock, @Nullable Exception failure) {
    if (failure != null) {
      log(failure);
    }
    try {
      if (unlock != null) {
        unlock.close();
      }
    } catch (Exception e) {
      log(e);
    }
  }

  /** Reports the grant. The worker renews the hold until it is released or its client is closed. */
  private void keep(long id, Lease lease) {
    Hold hold = lease.hold();
    Map<String, Object> grant =
        new HashMap<>(Map.of("result", "granted", "remainingMillis", hold.validMillis()));
    grant.put("renews", hold.renews());
    if (hold.token != null) {
      grant.put("token", hold.token);
    }
    leases.put(id, lease);
    if (lease.client().closed) {
      leases.remove(id);
      fail(id, "closed", false, "the client was closed");
      return;
    }
    lease.worker().keep(hold);
    respond(id, grant);
    var unused = hold.lost.thenRun(() -> reportLoss(id));
  }

  private synchronized void reportLoss(long id) {
    if (leases.containsKey(id)) {
      send(Map.of("event", "lost", "lease", id, "reason", "revoked"));
    }
  }

  private void release(long id, Lease lease) throws Exception {
    lease.worker().drop(lease.hold());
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
                lease.worker().execute(() -> lease.worker().drop(lease.hold()));
              }
            });
    spawn(
        id,
        () -> {
          client.closeResources();
          respond(id, Map.of());
        });
  }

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
