package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.nemesis.Nemesis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClientFaultTest {
  /** Logs each request, and refuses every lock. */
  private static final String DRIVER =
      """
      while read -r line; do
        echo "$line" >&2
        id=${line#*\\"id\\":}
        echo "{\\"id\\":${id%%[,\\}]*},\\"ok\\":true,\\"name\\":\\"sh\\",\\"features\\":[],\\"result\\":\\"busy\\"}"
      done""";

  /** Nothing connects to it. */
  private static final List<String> PEERS = List.of("127.0.0.1:0");

  @TempDir private Path folder;

  @Test
  void faultHitsTheProcessOfTheHoldersAndOfNoRivalAndTheProcessesTakeTurns() throws Exception {
    ClientProcesses.Access access = new ClientProcesses.Access(Dialect.OPAQUE, Map.of(), "");
    try (ClientProcesses clients =
        ClientProcesses.start(List.of("sh", "-c", DRIVER), 3, Set.of(Capability.LEASES), access)) {
      for (int number = 0; number < 3; number++) {
        use(clients.open(PEERS, options("workload"), Runnable::run));
      }
      Nemesis partition = ClientFault.PARTITION.on(clients::targets, access, true);
      List<String> hit = new ArrayList<>();
      for (int hold = 0; hold < 3; hold++) {
        clients.moveHolders();
        for (int number = 0; number < 3; number++) {
          use(clients.openHolder(PEERS, options("holder" + hold), Runnable::run));
          use(clients.openRival(PEERS, options("rival" + hold), Runnable::run));
        }

        Nemesis.Injection cut = partition.inject(null, new Random(1));
        cut.heal();

        hit.add(cut.description().replaceAll("\\D", ""));
        clients.collect(folder);
        for (String process : List.of("1", "2", "3")) {
          String log = Files.readString(folder.resolve("client-" + process + ".log"));
          assertThat(log.contains("holder" + hold)).isEqualTo(process.equals(hit.get(hold)));
          assertThat(log.contains("holder" + hold) && log.contains("rival" + hold)).isFalse();
        }
      }
      assertThat(hit).containsExactlyInAnyOrder("1", "2", "3");
    }
  }

  private static ClientOptions options(String name) {
    return new ClientOptions(name, Duration.ofSeconds(3), Duration.ofSeconds(4));
  }

  private static void use(LockDriver client) {
    assertThat(client.acquire(LockRequest.exclusive("a", "o", Duration.ZERO)).join()).isEmpty();
  }
}
