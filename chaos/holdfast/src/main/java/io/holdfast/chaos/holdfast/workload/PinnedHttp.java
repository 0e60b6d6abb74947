package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.cli.http.ClientAccess;
import java.net.http.HttpClient;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The surroundings of {@link HttpLocks} that stay at one real peer. */
final class PinnedHttp implements HttpLocks.Surroundings {
  /** Each has threads that end only when it is collected, and a run opens hundreds of clients. */
  private static final Map<ClientAccess, HttpClient> SHARED =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A peer refuses a few times during an election, and then keeps the request for the winner. */
  private static final long FIRST_RETRY_NANOS = 500_000;

  private final Executor loop;

  private PinnedHttp(Executor loop) {
    this.loop = loop;
  }

  static LockDriver open(String endpoint, ClientOptions options, Executor loop) {
    PinnedHttp surroundings = new PinnedHttp(loop);
    return new HttpLocks(surroundings, surroundings.callerOf(endpoint), options, FIRST_RETRY_NANOS);
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, loop).execute(task);
  }

  @Override
  public long randomLong() {
    return ThreadLocalRandom.current().nextLong();
  }

  @Override
  public HttpCaller callerOf(String endpoint) {
    HttpClient http = SHARED.computeIfAbsent(Keychain.of(endpoint), RealHttpCaller::newClient);
    return new RealHttpCaller(http, List.of(endpoint), loop);
  }
}
