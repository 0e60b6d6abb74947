package io.holdfast.server.metrics;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.JobPeriod;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.server.security.Principals;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JobNamesTest {
  @Test
  void aScraperGetsTheNamesThatItMayReadAndTheNumberOfTheRest(@TempDir Path folder)
      throws Exception {
    Path principals =
        Files.writeString(
            folder.resolve("principals.json"),
            """
            {"principals": [
              {"name": "host", "tokenSha256": ["%s"],
               "permissions": [{"prefix": "", "allow": ["acquire"]}]},
              {"name": "billing", "tokenSha256": ["%s"],
               "permissions": [{"prefix": "billing/", "allow": ["read"]}]}]}
            """
                .formatted(Principals.hash("host"), Principals.hash("billing")));
    try (EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .directory(folder.resolve("data"))
            .set("auth.enabled", "true")
            .set("auth.principals-file", principals.toString())
            .clientOptions(client -> client.bearerToken("host"))
            .start()) {
      peer.awaitReady();
      JobPeriod today = JobPeriod.every(Duration.ofDays(1), ZoneOffset.UTC);
      for (String job : List.of("billing/\"report\"", "payroll/report")) {
        peer.client().lock(job).oncePer(today).acquire(Duration.ZERO).lease().close();
      }

      await("both jobs are failing").until(() -> scrape(peer, "host").contains(failing("", 2)));
      assertThat(scrape(peer, "billing"))
          .contains(failing("billing/\\\"report\\\"", 1), failing("", 1))
          .doesNotContain("payroll/");
      assertThat(scrape(peer, "host")).doesNotContain("billing/", "payroll/");
    }
  }

  private static String failing(String lock, int jobs) {
    return "{lock=\"" + lock + "\",peer=\"peer-1\",state=\"failing\"} " + jobs + ".0";
  }

  private static String scrape(EmbeddedPeer peer, String token) throws IOException {
    URLConnection page =
        URI.create("http://" + peer.clientAddress() + "/metrics").toURL().openConnection();
    page.setRequestProperty("authorization", "Bearer " + token);
    try (InputStream body = page.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
