package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.console.ConsoleFiles;
import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.Principals;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the port gives to a browser, and what it refuses to one. */
class ConsoleTest {
  @TempDir private Path directory;

  private static HttpResponse<String> change(
      GatewayHarness harness, String method, String path, String... headers) throws Exception {
    return harness.send(
        harness
            .request(path)
            .headers(headers)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build());
  }

  @Test
  void thePageNeedsNoCredentialsAndWhatItAsksForDoes() throws Exception {
    Path file = directory.resolve("principals.json");
    Files.writeString(
        file,
        """
        {"principals": [{"name": "ops", "tokenSha256": ["%s"],
          "permissions": [{"prefix": "orders/", "allow": ["read", "admin"]}]}]}
        """
            .formatted(Principals.hash("S3cr3t")));
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    settings.principals = Optional.of(new CurrentPrincipals(file));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      HttpResponse<String> page = harness.get("/console");
      assertThat(page.statusCode()).isEqualTo(200);
      ConsoleFiles.headers(List.of("http://127.0.0.1:7071"))
          .forEach((name, value) -> assertThat(page.headers().firstValue(name)).contains(value));
      assertThat(page.headers().firstValue("cache-control")).contains("no-store");
      assertThat(harness.get("/console/main.js").statusCode()).isEqualTo(200);
      assertThat(harness.get("/console/..%2Fgateway%2Fhttp%2Fopenapi.json").statusCode())
          .isEqualTo(404);
      assertThat(harness.get("/").headers().firstValue("location")).contains("console");

      assertThat(harness.get("/v1/whoami").statusCode()).isEqualTo(401);
      assertThat(harness.get("/v1/locks").statusCode()).isEqualTo(401);
      HttpResponse<String> me =
          change(harness, "GET", "/v1/whoami", "Authorization", "Bearer S3cr3t");
      assertThat(me.body())
          .isEqualTo(
              "{\"principal\":\"ops\",\"permissions\":"
                  + "[{\"prefix\":\"orders/\",\"allow\":[\"read\",\"admin\"]}]}");
    }
  }

  @Test
  void theConsoleOfAnotherPeerGoesOnHere() throws Exception {
    String[] peer = {"Origin", "http://127.0.0.1:7071"};
    try (GatewayHarness harness = GatewayHarness.open()) {
      String free = "/v1/locks/orders/42/force-release";
      assertThat(change(harness, "OPTIONS", free, peer).headers().map())
          .containsEntry("access-control-allow-origin", List.of(peer[1]))
          .containsEntry("access-control-allow-headers", List.of("authorization, content-type"));
      assertThat(harness.peer.wasAskedNothing()).isTrue();
      assertThat(change(harness, "POST", free, peer).statusCode()).isEqualTo(200);
      String[] foreign = {"Origin", "http://127.0.0.1:7072"};
      assertThat(change(harness, "OPTIONS", free, foreign).statusCode()).isEqualTo(405);
      assertThat(change(harness, "GET", "/v1/locks", foreign).headers().map())
          .doesNotContainKey("access-control-allow-origin");
    }
  }

  /** A page can send such requests without asking the peer first. */
  @Test
  void aPageOfAnotherSiteChangesNothingThroughItsVisitor() throws Exception {
    String free = "/v1/locks/orders/42/force-release";
    try (GatewayHarness harness = GatewayHarness.open()) {
      String own = "http://127.0.0.1:" + harness.gateway.port();
      for (String foreign : new String[] {"https://example.org", "null", "http://127.0.0.1:1"}) {
        assertThat(change(harness, "POST", free, "Origin", foreign).statusCode()).isEqualTo(403);
        assertThat(change(harness, "DELETE", "/v1/sessions/7", "Origin", foreign).statusCode())
            .isEqualTo(403);
      }
      assertThat(harness.peer.wasAskedNothing()).isTrue();
      assertThat(change(harness, "POST", free, "Origin", own).statusCode()).isEqualTo(200);
      // A proxy may have changed the host, but the browser knows its page.
      String[] behindProxy = {"Origin", "https://locks.example", "Sec-Fetch-Site", "same-origin"};
      assertThat(change(harness, "POST", free, behindProxy).statusCode()).isEqualTo(200);
    }
  }
}
