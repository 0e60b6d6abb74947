package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and peers of the present program and of the release before feature level 1. */
@Tag("slow")
class FormerVersionTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Release FORMER = new Release("c5b9ff6");

  @TempDir private Path folder;

  private Peer onePeer(String classPath) throws IOException {
    PeerPlan plan = Peer.configure("former", folder, 1).get(0);
    return new Peer(plan, classPath);
  }

  @Test
  void presentClientWorksWithAFormerPeerAndIsToldWhatThatCannotDo() throws Exception {
    try (Peer peer = onePeer(new ReleaseBuild(FORMER).classPath());
        HoldfastClient client = client(peer);
        HoldfastClient other = client(peer)) {
      Lease lease = client.lock("a").owner("billing").acquire(PATIENCE);
      assertThat(other.lock("a").tryAcquire()).isEmpty();
      assertThat(client.lock("a").owner("billing").tryAcquire())
          .as("a name is no key, whatever the peer thinks")
          .isEmpty();
      lease.release();
      assertThat(other.lock("a").acquire(PATIENCE).token()).isEqualTo(lease.token() + 1);
      try (LeaseGroup group = client.acquireAll("b", "c")) {
        assertThat(group.leases()).hasSize(2);
      }

      assertThatThrownBy(() -> client.lock("d").maxHold(PATIENCE).acquire(PATIENCE))
          .isInstanceOf(InvalidRequestException.class)
          .hasMessageContaining("holdMillis");
      Lease kept = client.lock("e").acquire(PATIENCE);
      assertThatThrownBy(() -> kept.release(PATIENCE))
          .isInstanceOf(InvalidRequestException.class)
          .hasMessageContaining("keepMillis");
      assertThat(kept.isValid()).as("nothing was done").isTrue();
    }
  }

  private static HoldfastClient client(Peer peer) throws Exception {
    peer.awaitReady();
    return HoldfastClient.builder()
        .endpoints(peer.address())
        .listener(new ClientListener() {})
        .build();
  }

  @Test
  void formerClientWorksWithAPresentPeer() throws Exception {
    try (URLClassLoader classes = new ReleaseBuild(FORMER).loader(folder);
        Peer peer = onePeer(Peer.OWN_CLASS_PATH);
        HoldfastClient present = client(peer)) {
      Class<?> type = classes.loadClass(HoldfastClient.class.getName());
      try (AutoCloseable client = (AutoCloseable) invoke(type, null, "connect", peer.address())) {
        Object lease = call(call(client, "lock", "a"), "acquire", PATIENCE);
        assertThat(call(lease, "isValid")).isEqualTo(true);
        assertThat(present.lock("a").tryAcquire()).isEmpty();
        call(lease, "release");
        Lease next = present.lock("a").acquire(PATIENCE);
        assertThat(next.token()).isEqualTo((long) call(lease, "token") + 1);
        assertThat(call(call(client, "lock", "a"), "tryAcquire")).isEqualTo(Optional.empty());
        assertThat(call(call(client, "reads"), "cluster")).asString().contains("peer-1");
        assertThat(call(call(client, "reads"), "lock", "a")).asString().contains("a");
      }
    }
  }

  private static Object call(Object target, String name, Object... arguments) throws Exception {
    return invoke(target.getClass(), target, name, arguments);
  }

  /**
   * @param target null for a static method
   */
  private static Object invoke(
      Class<?> type, @Nullable Object target, String name, Object... arguments) throws Exception {
    for (Method method : type.getMethods()) {
      Class<?>[] wanted = method.getParameterTypes();
      if (method.getName().equals(name)
          && wanted.length == arguments.length
          && IntStream.range(0, wanted.length).allMatch(i -> wanted[i].isInstance(arguments[i]))) {
        try {
          return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
          throw new AssertionError(name + " failed", thrown.getCause());
        }
      }
    }
    throw new AssertionError(type + " has no method " + name);
  }
}
