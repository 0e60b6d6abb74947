package io.holdfast.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.log.LoggedLines;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Connects the Java client's TLS to a peer's, with the PEM files that all clients share. */
@Tag("slow")
class PemFilesTest {
  @TempDir private Path folder;
  @TempDir private Path peersFolder;

  private final SoftAssertions softly = new SoftAssertions();

  private record Case(String name, String inClient, String inPeer, String warning) {}

  private record Result(String outcome, List<String> messages) {}

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void theyMeanWhatTheyMeanToOpenSsl(TlsProvider provider) throws Exception {
    List<Case> cases = generate();
    assertThat(cases).isNotEmpty();
    install("plain");
    Path own = peersFolder.resolve("own.pem");
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                own,
                own,
                ClientCertificates.REQUIRED,
                Optional.of(peersFolder.resolve("ca.pem")),
                provider));
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      for (Case it : cases) {
        expect(
            "client: " + it.name(),
            inClient(it.name(), harness.gateway),
            it.inClient(),
            it.warning());
      }
      for (Case it : cases) {
        expect("peer: " + it.name(), inPeer(it.name(), harness.gateway), it.inPeer(), it.warning());
      }
      inPeer("trust-mail", harness.gateway);
      softly
          .assertThat(harness.gateway.certificateFlaw().orElse(""))
          .contains("every client certificate");
      inPeer("plain", harness.gateway);
      softly.assertThat(harness.gateway.certificateFlaw()).isEmpty();
    }
    softly.assertAll();
  }

  private void expect(String name, Result result, String outcome, String warning) {
    softly.assertThat(result.outcome()).as("%s %s", name, result).isEqualTo(outcome);
    softly
        .assertThat(result.messages())
        .as(name)
        .hasSize(warning.isEmpty() && !outcome.equals("unusable") ? 0 : 1)
        .allMatch(message -> message.contains(".pem") && message.contains(warning));
  }

  private Result inClient(String name, Gateway peer) {
    Path own = folder.resolve(name).resolve("own.pem");
    List<String> warnings = new ArrayList<>();
    try {
      SSLContext context =
          TlsFiles.open(own.resolveSibling("ca.pem"), new TlsFiles.Own(own, own), warnings::add)
              .get();
      return new Result(connects(context, peer) ? "accepted" : "refused", warnings);
    } catch (IOException e) {
      return new Result("unusable", List.of(e.getMessage()));
    }
  }

  private Result inPeer(String name, Gateway peer) throws IOException {
    install(name);
    List<String> errors = new ArrayList<>();
    Runnable reload =
        () -> {
          try {
            peer.reloadCertificates();
          } catch (GatewayException e) {
            errors.add(e.getMessage());
          }
        };
    List<String> warnings =
        LoggedLines.during("io.holdfast.gateway", reload).stream()
            .filter(line -> line.contains(".pem"))
            .toList();
    return errors.isEmpty()
        ? new Result(inClient("plain", peer).outcome(), warnings)
        : new Result("unusable", errors);
  }

  private static boolean connects(SSLContext context, Gateway peer) {
    try (Socket socket = context.getSocketFactory().createSocket("127.0.0.1", peer.port())) {
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write("GET /health/live HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes(12), UTF_8).equals("HTTP/1.0 200");
    } catch (IOException refused) {
      return false;
    }
  }

  private void install(String name) throws IOException {
    for (String file : List.of("ca.pem", "own.pem")) {
      Files.write(
          peersFolder.resolve(file), Files.readAllBytes(folder.resolve(name).resolve(file)));
    }
  }

  private List<Case> generate() throws IOException, InterruptedException {
    try {
      new ProcessBuilder("openssl", "version").start().waitFor();
    } catch (IOException missing) {
      abort("OpenSSL (apt install openssl)");
    }
    Process process =
        new ProcessBuilder("../clients/pem-files/generate", folder.toString(), "--check").start();
    String cases = new String(process.getInputStream().readAllBytes(), UTF_8);
    String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(errors).isZero();
    return cases
        .lines()
        .map(line -> line.split("\\|", -1))
        .map(it -> new Case(it[0], it[1], it[2], it[3]))
        .toList();
  }
}
