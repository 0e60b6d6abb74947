package io.holdfast.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.fixtures.Identity;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewaySettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Neither TLS nor the version of HTTP decides whether a request is served. */
@Tag("slow")
class HttpVersionsTest {
  @TempDir private Path folder;

  private final GatewayHarness.Settings settings = new GatewayHarness.Settings();

  @Test
  void withoutTls() throws Exception {
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      String site = "http://localhost:" + harness.gateway.port();
      assertResponses(site, "--http1.0", "1");
      assertResponses(site, "--http1.1", "1.1");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void withTlsBeforeAndAfterAReload(TlsProvider provider) throws Exception {
    Identity own = Identity.create(folder, "server");
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                own.certificateFile(),
                own.keyFile(),
                ClientCertificates.NONE,
                Optional.empty(),
                provider));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      String site = "https://localhost:" + harness.gateway.port();
      for (int reloads = 0; reloads < 2; reloads++) {
        assertResponses(site, "--cacert server.pem --http1.0 --no-alpn", "1");
        assertResponses(site, "--cacert server.pem --http1.0", "1");
        assertResponses(site, "--cacert server.pem --http1.1", "1.1");
        assertResponses(site, "--cacert server.pem --http2", "2");
        harness.gateway.reloadCertificates();
      }
    }
  }

  private void assertResponses(String site, String options, String version) throws IOException {
    String acquire = "/v1/locks/a/acquire -H content-type:application/json -d {\"session\":7}";
    String longUri = "/health/live?" + "x".repeat(settings.uriBytes - 100);
    Map<String, Integer> statuses = new LinkedHashMap<>();
    statuses.put("/health/live -H Host:", 200);
    statuses.put(longUri + " -H long:" + "x".repeat(settings.headerBytes - 500), 200);
    statuses.put(acquire + " -H Origin:" + site, 200);
    statuses.put(acquire + " -H Origin:https://proxy.example -H Host:proxy.example", 200);
    statuses.put(acquire + " -H Origin:https://other.example", 403);
    statuses.put(acquire + " -H Origin:null", 403);
    statuses.put(acquire + " -H Origin:null -H Host:", 403);
    for (Map.Entry<String, Integer> request : statuses.entrySet()) {
      assertThat(curl(options + " " + site + request.getKey()))
          .as("%s %.150s", options, request.getKey())
          .isEqualTo(version + ":" + request.getValue());
    }
  }

  private String curl(String arguments) throws IOException {
    String command = "curl -sS -o /dev/null -w %{http_version}:%{http_code} " + arguments;
    Process curl;
    try {
      curl =
          new ProcessBuilder(command.split(" "))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException missing) {
      curl = abort("curl (apt install curl)");
    }
    return new String(curl.getInputStream().readAllBytes(), UTF_8);
  }
}
