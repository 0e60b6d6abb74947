package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.history.Recorder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The input of a workload.
 *
 * @param prefix every lock name and history key of the workload begins with it
 * @param problems takes errors that are no operations
 * @param leases from which its pauses and deadlines derive
 */
public record WorkloadContext(
    Environment environment,
    Recorder recorder,
    Load load,
    String prefix,
    Problems problems,
    Leases leases) {
  /** The context for a service that frees a lock when its TTL has passed. */
  public WorkloadContext(
      Environment environment, Recorder recorder, Load load, String prefix, Problems problems) {
    this(
        environment,
        recorder,
        load,
        prefix,
        problems,
        new Leases(load.sessionTtl(), Expiry.PROMPT));
  }

  /** Tells of an error that is no operation. */
  public void problem(String workload, String sentence) {
    problems.add(new Problems.Problem(workload, environment.nowNanos(), sentence));
  }

  /** The options of a client of this workload. */
  public ClientOptions options(String name, Duration sessionTtl) {
    return new ClientOptions(prefix + name, sessionTtl, load.requestTimeout());
  }

  /** A client whose lost sessions are marked in the history. */
  public LockDriver newDriver(String name, Duration sessionTtl) {
    LockDriver driver = environment.newDriver(options(name, sessionTtl));
    driver.onSessionLost(() -> recorder.mark(prefix + name, Undisturbed.SESSION_LOST, null));
    return driver;
  }

  /** The source of the peer that answers a call which is about to be made. */
  public Supplier<Optional<Object>> peerOf(Answers answers, Answers.Call call, String lock) {
    // Discards a late answer to an earlier call.
    Optional<String> unused = answers.take(call, lock);
    return () -> answers.take(call, lock).map(this::peerAt);
  }

  private Object peerAt(String endpoint) {
    int index = environment.endpoints().indexOf(endpoint);
    return index < 0 ? endpoint : index + 1;
  }

  public boolean has(Capability capability) {
    return environment.capabilities().contains(capability);
  }

  /** Whether holds end with their connections. */
  public boolean tiesToConnections() {
    return Capability.tiesToConnections(environment.capabilities());
  }

  /** Whether the service has reads that identify the holder, which takes a token. */
  public boolean canRead() {
    return has(Capability.READS) && has(Capability.TOKENS);
  }

  /**
   * The load.
   *
   * @param clients clients with connections of their own, 1 or more
   * @param rate operations a second that are begun at most, by all clients together
   * @param sessionTtl TTL of the sessions
   * @param requestTimeout how long the clients try a request
   */
  public record Load(int clients, double rate, Duration sessionTtl, Duration requestTimeout) {
    /** 5 clients, 50 operations a second, sessions of 3 s, requests of 4 s. */
    public static final Load DEFAULT =
        new Load(5, 50, Duration.ofSeconds(3), Duration.ofSeconds(4));
  }
}
