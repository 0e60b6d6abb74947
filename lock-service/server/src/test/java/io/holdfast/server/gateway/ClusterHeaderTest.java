package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import java.net.http.HttpResponse;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterHeaderTest {
  private final GatewayHarness harness;

  ClusterHeaderTest() throws Exception {
    harness = GatewayHarness.open();
    harness.peer.clusterIdentity = Optional.of("green");
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private HttpResponse<String> closeSession(long session, String cluster) throws Exception {
    return harness.send(
        harness
            .request("/v1/sessions/" + session)
            .header("Holdfast-Cluster", cluster)
            .DELETE()
            .build());
  }

  @Test
  void answersNameTheirCluster() throws Exception {
    assertThat(harness.get("/v1/locks/x").headers().firstValue("Holdfast-Cluster"))
        .contains("green");
  }

  @Test
  void requestForAnotherClusterNeverReachesThePeer() throws Exception {
    HttpResponse<String> refused = closeSession(5, "blue");
    assertThat(refused.statusCode()).isEqualTo(410);
    assertThat(GatewayHarness.json(refused).path("field").asText()).isEqualTo("Holdfast-Cluster");
    assertThat(refused.headers().firstValue("Holdfast-Cluster")).contains("green");

    assertThat(closeSession(6, "green").statusCode()).isEqualTo(200);
    assertThat(harness.peer.takeAsked().request()).isEqualTo(new Request.CloseSession(6));
  }

  @Test
  void peerThatDoesNotKnowItsClusterServesOnlyRequestsThatNameNone() throws Exception {
    harness.peer.clusterIdentity = Optional.empty();
    assertThat(closeSession(5, "green").statusCode()).isEqualTo(503);
    assertThat(harness.get("/v1/locks/x").statusCode()).isEqualTo(200);
  }
}
