package io.holdfast.chaos.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients and peers of the present program and of the one before feature level 1. */
@Timeout(300)
@Tag("slow")
class FormerVersionTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private static Path root;
  private static Path former;

  @BeforeAll
  static void unpackTheFormerProgram() throws IOException {
    former = root.resolve("former-program.jar");
    try (InputStream packed =
            FormerVersionTest.class.getResourceAsStream("/former-program.jar.gz");
        InputStream archive = new GZIPInputStream(Objects.requireNonNull(packed))) {
      Files.copy(archive, former);
    }
  }

  private static ProcessCluster onePeer(String name, Optional<Path> program) throws Exception {
    ProcessCluster cluster = ProcessCluster.plan(1, root.resolve(name), List.of(), program);
    cluster.startAll(PATIENCE);
    return cluster;
  }

  @Test
  void presentClientWorksWithAFormerPeerAndIsToldWhatThatCannotDo() throws Exception {
    try (ProcessCluster cluster = onePeer("former-peer", Optional.of(former));
        HoldfastClient client = client(cluster);
        HoldfastClient other = client(cluster)) {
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

  private static HoldfastClient client(ProcessCluster cluster) {
    return HoldfastClient.builder()
        .endpoints(cluster.clientAddress(1))
        .listener(new ClientListener() {})
        .build();
  }

  @Test
  void formerClientWorksWithAPresentPeer() throws Exception {
    try (ProcessCluster cluster = onePeer("present-peer", Optional.empty());
        HoldfastClient present = client(cluster);
        URLClassLoader classes = formerClasses()) {
      Class<?> type = classes.loadClass(HoldfastClient.class.getName());
      try (AutoCloseable client =
          (AutoCloseable) invoke(type, null, "connect", cluster.clientAddress(1))) {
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

  /** The former client, and the libraries of the present one. */
  private static URLClassLoader formerClasses() throws IOException {
    List<URL> places = new ArrayList<>(List.of(former.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (entry.contains("jackson") || entry.contains("jspecify")) {
        places.add(Path.of(entry).toUri().toURL());
      }
    }
    return new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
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
