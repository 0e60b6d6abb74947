package io.holdfast.chaos.rivals.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.lock.LockResponse;
import io.holdfast.chaos.driver.BlockingLockDriver;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One client of etcd's lock service (v3lock), through jetcd.
 *
 * <p>The key of a lock is named after the lease. A call that failed can still create or delete that
 * key later, so the driver never uses a lease again after a failure or a timeout.
 */
public final class EtcdDriver implements BlockingLockDriver {
  /** The lock service cannot try without waiting, so even a try needs time for its round trip. */
  private static final Duration WAIT_MIN = Duration.ofMillis(250);

  private final Client client;
  private final EtcdLease.Terms terms;
  private final boolean fenced;
  private volatile @Nullable EtcdLease lease;

  private EtcdDriver(Client client, EtcdLease.Terms terms, boolean fenced) {
    this.client = client;
    this.terms = terms;
    this.fenced = fenced;
  }

  /**
   * A driver that sends one request for each acquire and does not confirm the grant. Its token is
   * the revision of the response. The caller closes the connection, which drivers may share.
   */
  public static EtcdDriver plain(Client connection, Duration ttl) {
    return new EtcdDriver(connection, new EtcdLease.Terms(ttl, ttl, ttl), false);
  }

  /**
   * Makes drivers with a connection of their own. They read the key of each grant back, which
   * confirms that it exists, and use its create revision as the fencing token.
   */
  public static final class Fenced implements BlockingLockDriver.Factory {
    /** jetcd balances round-robin, so the next attempt goes to another member. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    @Override
    public Set<Capability> capabilities() {
      return Set.of(Capability.TOKENS, Capability.LEASES, Capability.CLIENT_FAULTS);
    }

    @Override
    public boolean staysAtOnePeer() {
      return true;
    }

    @Override
    public BlockingLockDriver connect(List<String> endpoints, ClientOptions options) {
      Client client =
          Client.builder()
              .endpoints(endpoints.stream().map(it -> "http://" + it).toArray(String[]::new))
              .retryMaxAttempts(0) // A retry inside jetcd would use the lease again.
              .build();
      return new EtcdDriver(
          client,
          new EtcdLease.Terms(options.sessionTtl(), ATTEMPT_TIMEOUT, options.requestTimeout()),
          true);
    }
  }

  @Override
  public Optional<Hold> acquire(LockRequest request) throws InterruptedException {
    EtcdLease own = lease();
    Duration wait = request.timeout().compareTo(WAIT_MIN) < 0 ? WAIT_MIN : request.timeout();
    boolean held = false;
    try {
      LockResponse granted =
          client
              .getLockClient()
              .lock(ByteSequence.from(request.lock(), UTF_8), own.id())
              .get(wait.toNanos(), NANOSECONDS);
      long token = fenced ? confirm(own, granted.getKey()) : granted.getHeader().getRevision();
      held = true;
      return Optional.of(new Key(own, granted.getKey(), token));
    } catch (TimeoutException e) {
      // An empty result would claim that the lock had a holder, which a timeout does not show.
      throw new OutcomeException(true, "NotInTime", "no grant within " + wait.toMillis() + " ms");
    } catch (ExecutionException e) {
      throw EtcdLease.unknown(e);
    } finally {
      if (!held) {
        own.abandon();
      }
    }
  }

  private EtcdLease lease() throws InterruptedException {
    EtcdLease current = lease;
    if (current == null || current.remainingNanos() == 0) {
      if (current != null) {
        current.abandon();
      }
      current = EtcdLease.grant(client, terms);
      lease = current;
    }
    return current;
  }

  private long confirm(EtcdLease own, ByteSequence key) throws InterruptedException {
    List<KeyValue> found = terms.retry(() -> client.getKVClient().get(key)).getKvs();
    if (found.isEmpty() || own.remainingNanos() == 0) {
      throw new OutcomeException(false, "LeaseLost", "the lease ran out during the acquire");
    }
    return found.get(0).getCreateRevision();
  }

  private final class Key implements Hold {
    private final EtcdLease own;
    private final ByteSequence key;
    private final long token;

    Key(EtcdLease own, ByteSequence key, long token) {
      this.own = own;
      this.key = key;
      this.token = token;
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public long remainingNanos() {
      return own.remainingNanos();
    }

    @Override
    public boolean renews() {
      return true;
    }

    /** The lock service's unlock deletes the key too, but does not report whether it existed. */
    @Override
    public void release() throws InterruptedException {
      long nanos = terms.attemptTimeout().toNanos();
      try {
        if (!fenced) {
          client.getLockClient().unlock(key).get(nanos, NANOSECONDS);
        } else if (client.getKVClient().delete(key).get(nanos, NANOSECONDS).getDeleted() == 0) {
          own.abandon();
          throw new OutcomeException(false, "LeaseLost", "the key was gone before the release");
        }
      } catch (ExecutionException | TimeoutException e) {
        own.abandon();
        throw EtcdLease.unknown(e);
      }
    }
  }

  @Override
  public void pause(Duration time) {
    EtcdLease current = lease;
    if (current != null) {
      current.suspendRenewal(time);
    }
  }

  @Override
  public void crash() {
    new Thread(this::close, "etcd-crash").start();
  }

  /** Leaves the lease to expire. */
  @Override
  public void close() {
    EtcdLease current = lease;
    lease = null;
    if (current != null) {
      current.stopRenewal();
    }
    if (fenced) {
      client.close();
    }
  }
}
