package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** What one play of a scenario works with: a lock of its own, clients under test, and a witness. */
final class Stage implements AutoCloseable {
  /** Outlasts every scenario, so that no lock becomes free by expiry. */
  static final Duration LONG_TTL = Duration.ofMinutes(2);

  /** For whatever a correct client does at once. */
  static final Duration DEADLINE = Duration.ofSeconds(40);

  private static final Duration SHORT_TTL = Duration.ofSeconds(3);
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Peers peers;
  private final String lock;
  private final int slowdown;
  private final List<Client> clients = new ArrayList<>();
  private final List<Subject> isolated = new ArrayList<>();
  private Subject subject;

  /** A condition whose test may block. */
  @FunctionalInterface
  interface Condition {
    boolean holds() throws InterruptedException;
  }

  /** Looks at the client and the service. */
  @FunctionalInterface
  interface Inspection {
    /** What is not yet as it must be; empty if all is. */
    Optional<String> complaint() throws InterruptedException;
  }

  /**
   * @param slowdown multiplies the times that a stalled machine could overrun
   */
  Stage(Peers peers, Subject subject, String lock, int slowdown) {
    this.slowdown = slowdown;
    this.peers = peers;
    this.subject = subject;
    this.lock = lock;
  }

  Peers peers() {
    return peers;
  }

  HoldfastClient witness() {
    return peers.witness();
  }

  String lock() {
    return lock;
  }

  Subject subject() {
    return subject;
  }

  /** The time, stretched for a machine that has stalled in an earlier play. */
  Duration slowed(Duration time) {
    return time.multipliedBy(slowdown);
  }

  /** For scenarios that wait for a TTL to pass. */
  Duration shortTtl() {
    return SHORT_TTL.multipliedBy(slowdown);
  }

  /** Changes an {@code open} for scenarios that wait for the request timeout to pass. */
  void shortTimeout(ObjectNode open) {
    open.put("requestTimeoutMillis", shortTimeout().toMillis());
  }

  Duration shortTimeout() {
    return slowed(SHORT_TIMEOUT);
  }

  /** Further clients live in a process that no other scenario shares. */
  Subject isolate() throws IOException, InterruptedException {
    subject = Subject.start(subject.command(), peers.driverLog());
    isolated.add(subject);
    return subject;
  }

  Client client() throws IOException, InterruptedException {
    return client(LONG_TTL);
  }

  Client client(Duration ttl) throws IOException, InterruptedException {
    return client(open -> open.put("ttlMillis", ttl.toMillis()));
  }

  /** A client behind a wire to the cluster, with changes to its {@code open}. */
  Client client(Consumer<ObjectNode> changes) throws IOException, InterruptedException {
    return client(peers.cluster().clientAddresses(), changes);
  }

  Client client(List<String> addresses, Consumer<ObjectNode> changes)
      throws IOException, InterruptedException {
    Wire wire = new Wire(addresses);
    Client client = new Client(subject, lock + "/client-" + clients.size(), lock, wire);
    clients.add(client);
    ObjectNode open =
        client
            .own("open")
            .put("ttlMillis", LONG_TTL.toMillis())
            .put("requestTimeoutMillis", slowdown * REQUEST_TIMEOUT.toMillis());
    wire.endpoints().forEach(open.putArray("endpoints")::add);
    changes.accept(open);
    client.send(open).answer();
    return client;
  }

  /** From now on, the policy sees what this client of the cluster sends. */
  <T extends Interceptor.Policy> T intercept(Client client, T policy) throws IOException {
    Interceptor.install(client.wire(), peers.cluster().clientAddresses(), policy);
    return policy;
  }

  /** Ends a session of the cluster, as an administrator does. */
  void endSession(long session) throws InterruptedException {
    Peers.http(peers.cluster().clientAddress(1))
        .call("DELETE", "/v1/sessions/" + session, null, Duration.ZERO);
  }

  /** The witness takes the lock, as soon as it is free. */
  Lease rival() throws InterruptedException {
    return witness()
        .lock(lock)
        .forAnotherThread()
        .tryAcquire(DEADLINE)
        .orElseThrow(() -> Violation.certain("the lock did not become free"));
  }

  /** The lock as the service sees it. */
  LockInfo state() throws InterruptedException {
    return witness().reads().lock(lock);
  }

  void awaitWaiters(int count) throws InterruptedException {
    awaitEffect(() -> state().waiting() == count, "the queue did not reach the length " + count);
  }

  /** Waits until the wire has dropped the answer, and returns a number in it. */
  long dropped(Wire.Dropped answer, String field) throws InterruptedException {
    awaitEffect(answer::happened, "the response to be dropped never arrived");
    return answer.field(field);
  }

  /** Waits for the effect of a pending call. If a call fails instead, that is reported. */
  private void awaitEffect(Condition effect, String otherwise) throws InterruptedException {
    await(
        () -> {
          if (effect.holds()) {
            return true;
          }
          for (Client client : clients) {
            client.requireNoFailure();
          }
          return false;
        },
        otherwise);
  }

  void awaitFree(String otherwise) throws InterruptedException {
    await(() -> state().holders().isEmpty(), otherwise);
  }

  static void await(Condition condition, String otherwise) throws InterruptedException {
    await(() -> condition.holds() ? Optional.empty() : Optional.of(otherwise));
  }

  static void await(Inspection inspection) throws InterruptedException {
    await(inspection, Violation::certain);
  }

  static void await(Inspection inspection, Function<String, Violation> overdue)
      throws InterruptedException {
    Optional<String> seen =
        Poll.firstOrLast(DEADLINE, POLL_INTERVAL, inspection::complaint, Optional::isEmpty);
    if (seen.isPresent()) {
      throw overdue.apply(seen.get());
    }
  }

  @Override
  public void close() {
    clients.forEach(Client::discard);
    isolated.forEach(own -> own.process().close());
  }
}
