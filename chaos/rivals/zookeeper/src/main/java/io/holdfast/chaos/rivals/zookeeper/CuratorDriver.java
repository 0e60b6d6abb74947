package io.holdfast.chaos.rivals.zookeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.chaos.driver.BlockingLockDriver;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * One client of Curator's {@link InterProcessMutex}. The fencing token is the zxid at which the
 * holder's node was created.
 */
public final class CuratorDriver implements BlockingLockDriver {
  private final CuratorSession session;
  private final boolean ownsSession;
  private final Map<String, InterProcessMutex> mutexes = new HashMap<>();

  /** Of the node that this client created last. */
  private final Stat created = new Stat();

  private String createdPath = "";

  private CuratorDriver(CuratorSession session, boolean ownsSession) {
    this.session = session;
    this.ownsSession = ownsSession;
  }

  /**
   * A driver in a session that drivers may share and that the caller closes. It sends no requests
   * of its own, so a hold is certain only briefly after an acquire.
   */
  public static CuratorDriver in(CuratorSession session) {
    return new CuratorDriver(session, false);
  }

  /** Makes drivers with a session of their own. */
  public static final class Fenced implements BlockingLockDriver.Factory {
    @Override
    public Set<Capability> capabilities() {
      return Set.of(Capability.TOKENS, Capability.LEASES, Capability.CLIENT_FAULTS);
    }

    @Override
    public boolean staysAtOnePeer() {
      return true;
    }

    @Override
    public BlockingLockDriver connect(List<String> endpoints, ClientOptions options)
        throws InterruptedException {
      CuratorSession session = CuratorSession.open(endpoints, options);
      session.keepConfirming();
      return new CuratorDriver(session, true);
    }
  }

  @Override
  public Optional<Hold> acquire(LockRequest request) throws Exception {
    InterProcessMutex mutex =
        mutexes.computeIfAbsent(
            request.lock(),
            lock -> new InterProcessMutex(session.curator(), "/" + lock, new NodeCreator()));
    if (!mutex.acquire(request.timeout().toNanos(), NANOSECONDS)) {
      // An empty result would claim that the lock had a holder, but the node in front may belong to
      // a waiter that gives up.
      throw new OutcomeException(true, "NotInTime", "another node was first in the queue");
    }
    Node node =
        new Node(
            mutex,
            session,
            created.getEphemeralOwner(),
            created.getCzxid(),
            ownsSession ? createdPath : null);
    if (ownsSession && node.remainingNanos() == 0 && session.isConnected(node.sessionId())) {
      session.confirm().get();
    }
    if (ownsSession ? node.remainingNanos() == 0 : !session.isConnected(node.sessionId())) {
      mutex.release();
      throw new OutcomeException(false, "Suspended", "the session is uncertain after the acquire");
    }
    return Optional.of(node);
  }

  /** Creates the node as Curator does, and keeps the metadata that the response contains. */
  private final class NodeCreator extends StandardLockInternalsDriver {
    @Override
    public String createsTheLock(CuratorFramework client, String path, byte @Nullable [] data)
        throws Exception {
      created.setCzxid(0);
      long sentNanos = System.nanoTime();
      String node =
          client
              .create()
              .storingStatIn(created)
              .creatingParentContainersIfNeeded()
              .withProtection()
              .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
              .forPath(path);
      if (created.getCzxid() == 0) {
        // The response was lost, and Curator found the node again by its name. If this read fails,
        // the mutex does not know the node yet and cannot delete it.
        try {
          client.getData().storingStatIn(created).forPath(node);
        } catch (Exception e) {
          client.delete().guaranteed().inBackground().forPath(node);
          throw e;
        }
      }
      session.answered(created.getEphemeralOwner(), sentNanos);
      createdPath = node;
      return node;
    }
  }

  /** A hold. With the path of its node, a release first asks whether that still exists. */
  private record Node(
      InterProcessMutex mutex,
      CuratorSession session,
      long sessionId,
      long token,
      @Nullable String path)
      implements Hold {
    @Override
    public long remainingNanos() {
      return session.certainNanos(sessionId);
    }

    @Override
    public boolean renews() {
      return true;
    }

    /** Curator's release succeeds even if the node is gone. */
    @Override
    public void release() throws Exception {
      try {
        if (path != null
            && (remainingNanos() == 0 || session.curator().checkExists().forPath(path) == null)) {
          throw new OutcomeException(false, "LeaseLost", "the hold was lost before the release");
        }
      } finally {
        mutex.release();
      }
    }
  }

  @Override
  public void pause(Duration time) {
    session.silence(time);
  }

  @Override
  public void crash() {
    session.silenceUntilExpired();
    new Thread(this::close, "curator-crash").start();
  }

  @Override
  public void close() {
    if (ownsSession) {
      session.close();
    }
  }
}
