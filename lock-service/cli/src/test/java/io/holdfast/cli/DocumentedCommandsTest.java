package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** People paste the commands of the README, each person in another shell. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class DocumentedCommandsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static String address;

  @BeforeAll
  static void startOnePeer() throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("documented", folder, 1);
    cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(PATIENCE);
    address = plan.clientAddresses().get(0);
  }

  @AfterAll
  static void stopIt() {
    cluster.close();
  }

  @Test
  void twoPeopleWhoPasteTheCommandsNeverHoldTheLockTogether() throws Exception {
    List<String> commands = CurlCommand.allIn(Files.readString(Path.of("..", "..", "README.md")));
    assertThat(commands).as("open, acquire, keep alive, release").hasSize(4);
    Person alice = new Person();
    Person bob = new Person();

    alice.paste(commands.get(0));
    bob.paste(commands.get(0));
    assertThat(bob.session).isNotEqualTo(alice.session);

    assertThat(alice.paste(commands.get(1)).path("result").asText()).isEqualTo("granted");
    assertThat(bob.paste(commands.get(1)).path("result").asText()).isEqualTo("busy");

    assertThat(alice.paste(commands.get(2)).path("result").asText()).isEqualTo("keptAlive");
    assertThat(alice.paste(commands.get(3)).path("result").asText()).isEqualTo("released");
    assertThat(bob.paste(commands.get(1)).path("result").asText()).isEqualTo("granted");
    assertThat(bob.token).isEqualTo(alice.token + 1);
    assertThat(bob.paste(commands.get(3)).path("result").asText()).isEqualTo("released");
  }

  /** Puts what the service answered into the places that the page names. */
  private static final class Person {
    private long session;
    private long token;

    JsonNode paste(String command) throws IOException, InterruptedException {
      String filled =
          command.replace("SESSION", Long.toString(session)).replace("TOKEN", Long.toString(token));
      HttpResponse<String> answer =
          HTTP.send(CurlCommand.parse(filled).to(address), HttpResponse.BodyHandlers.ofString());
      JsonNode json = JSON.readTree(answer.body());
      session = json.path("session").asLong(session);
      token = json.path("token").asLong(token);
      return json;
    }
  }
}
