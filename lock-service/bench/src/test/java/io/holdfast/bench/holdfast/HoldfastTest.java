package io.holdfast.bench.holdfast;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Setup;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(OS.LINUX) // The proxy needs a second loopback address.
class HoldfastTest {
  private static final String FORWARDED = "holdfast_peer_forwarded_total";

  /** Too few for a client to move to the leader by itself. */
  private static final int PAIRS = 6;

  @Test
  void inZonesEvenTheFirstRequestsGoToTheLeader(@TempDir Path directory) throws Exception {
    ClassPathLauncher.install(directory);

    try (Holdfast system =
        new Holdfast.Factory().start(directory, Setup.DEFAULT.with(Setup.Trait.IN_ZONES))) {
      long term;
      double forwarded;
      do {
        term = system.term();
        long beganNanos = System.nanoTime();
        double before = forwarded(system);
        runNewClients(system);
        forwarded = forwarded(system) - before;
        // Each of the two followers forwards one read a second for its own readiness.
        forwarded -= 2 * TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
      } while (system.term() != term);

      assertThat(forwarded).as("fewer than one client has sent").isLessThan(2 * PAIRS);
    } finally {
      ClassPathLauncher.remove();
    }
  }

  private static void runNewClients(LockSystem system) throws Exception {
    try (LockSystem.Clients clients = system.open(LockSystem.CONNECTIONS_MAX)) {
      for (int pair = 0; pair < PAIRS * LockSystem.CONNECTIONS_MAX; pair++) {
        LockClient client = clients.client(pair / PAIRS, "lock");
        client.acquire();
        client.release();
      }
    }
  }

  private static double forwarded(Holdfast system) throws IOException {
    double sum = 0;
    for (String address : system.clientAddresses()) {
      try (InputStream page = URI.create("http://" + address + "/metrics").toURL().openStream()) {
        List<String> samples =
            new String(page.readAllBytes(), UTF_8)
                .lines()
                .filter(line -> line.startsWith(FORWARDED))
                .toList();
        assertThat(samples).hasSize(1);
        sum += Double.parseDouble(samples.get(0).replaceFirst(".* ", ""));
      }
    }
    return sum;
  }
}
