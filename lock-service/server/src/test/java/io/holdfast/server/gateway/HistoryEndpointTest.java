package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.Principals;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryEndpointTest {
  @TempDir private Path directory;

  @Test
  void aPrincipalReadsOnlyTheHistoriesOfItsPrefix() throws Exception {
    Path file = directory.resolve("principals.json");
    Files.writeString(
        file,
        """
        {"principals": [{"name": "shop", "tokenSha256": ["%s"],
          "permissions": [{"prefix": "orders/", "allow": ["read"]}]}]}
        """
            .formatted(Principals.hash("S3cr3t")));
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    settings.principals = Optional.of(new CurrentPrincipals(file));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      assertThat(harness.get("/v1/history/orders/42").statusCode()).isEqualTo(401);
      assertThat(asShop(harness, "/v1/history/deploy/prod").statusCode()).isEqualTo(403);
      assertThat(asShop(harness, "/v1/history/orders/42").body())
          .isEqualToIgnoringNewLines(
              """
              {"lock":"orders/42","index":9,"holds":[{"token":5,"session":3,"owner":"jo",
              "client":"web-1","mode":"shared","cached":true,"kept":true,"grantedIndex":4,
              "grantedAt":"1970-01-01T00:00:01Z","waitedMillis":20,"endedIndex":9,
              "endedAt":"1970-01-01T00:00:02Z","cause":"max-hold"}],"next":"9-0","missing":[
              {"reason":"not-recorded","from":"1970-01-01T00:00:00.100Z",
              "until":"1970-01-01T00:00:00.200Z","message":"Holds that ended from\s
              1970-01-01T00:00:00.100Z to 1970-01-01T00:00:00.200Z may be missing: this peer did\s
              not record them."}]}
              """);
    }
  }

  @Test
  void aBadQueryIsRefusedWithItsField() throws Exception {
    Map<String, String> fields =
        Map.of(
            "a//b", "lock",
            "a?since=yesterday", "since",
            "a?until=%2B1000000000-01-01T00:00:00Z", "until",
            "a?since=2030-01-02T00:00:00Z&until=2030-01-01T00:00:00Z", "since",
            "a?max=0", "max",
            "a?max=1001", "max",
            "a?cursor=", "cursor",
            "a?cursor=1-9999999999", "cursor");
    try (GatewayHarness harness = GatewayHarness.open()) {
      for (Map.Entry<String, String> bad : fields.entrySet()) {
        HttpResponse<String> response = harness.get("/v1/history/" + bad.getKey());
        assertThat(response.statusCode()).as(bad.getKey()).isEqualTo(400);
        assertThat(GatewayHarness.json(response).path("field").asText()).isEqualTo(bad.getValue());
      }
      assertThat(harness.get("/v1/history/a?since=2030-01-01T02:00:00+02:00").statusCode())
          .isEqualTo(200);
    }
  }

  private static HttpResponse<String> asShop(GatewayHarness harness, String path) throws Exception {
    return harness.send(harness.request(path).header("Authorization", "Bearer S3cr3t").build());
  }
}
