package io.holdfast.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JVM reads the limit of its TLS keys once, so the peers run in another. */
@Tag("slow")
final class KeyUpdateTest {
  private static final int MESSAGES = 20_000;
  private static final int IN_FLIGHT = 200;

  @Test
  void aLinkLosesNothingInHundredsOfKeyUpdates(@TempDir Path folder) throws Exception {
    TestPeerTls.create(folder);
    Path limit = folder.resolve("limit");
    Files.writeString(limit, "jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^8");
    Process peers =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.security.properties=" + limit,
                "-cp",
                System.getProperty("java.class.path"),
                KeyUpdateTest.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(peers.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(peers.waitFor()).as(output).isZero();
  }

  public static void main(String[] arguments) throws InterruptedException {
    PeerTls tls = TestPeerTls.at(Path.of(arguments[0]), "peer");
    try (TestPeer one = TestPeer.start(1, 0, settings -> settings.withTls(tls));
        TestPeer two = TestPeer.start(2, 0, settings -> settings.withTls(tls))) {
      TestPeer.connect(one, two);
      for (long number = 0; number < MESSAGES; number++) {
        one.ping(two.id, number);
        if (number >= IN_FLIGHT) {
          assertThat(TestPeer.number(two.next().message())).isEqualTo(number - IN_FLIGHT);
        }
      }
      assertThat(one.transport.metrics().brokenConnections()).isZero();
    }
  }
}
