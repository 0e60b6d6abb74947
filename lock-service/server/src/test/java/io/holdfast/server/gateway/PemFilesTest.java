package io.holdfast.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private record Case(String name, String outcome, String error) {}

  private record Result(String outcome, String error) {}

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void theyMeanWhatTheyMeanToOpenSslOrAreRefusedWithTheCause(TlsProvider provider)
      throws Exception {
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
        expect("client", it, inClient(it.name(), harness.gateway));
      }
      for (Case it : cases) {
        expect("peer", it, inPeer(it.name(), harness.gateway));
      }
    }
    softly.assertAll();
  }

  private void expect(String side, Case expected, Result result) {
    String name = side + ": " + expected.name();
    if (expected.error().isEmpty()) {
      softly.assertThat(result).as(name).isEqualTo(new Result(expected.outcome(), ""));
    } else {
      softly.assertThat(result.error()).as(name).contains(".pem", expected.error());
    }
  }

  private Result inClient(String name, Gateway peer) {
    Path own = folder.resolve(name).resolve("own.pem");
    try {
      SSLContext context =
          TlsFiles.context(own.resolveSibling("ca.pem"), new TlsFiles.Own(own, own));
      return new Result(connects(context, peer) ? "accepted" : "refused", "");
    } catch (IOException e) {
      return new Result("unusable", e.getMessage());
    }
  }

  private Result inPeer(String name, Gateway peer) throws IOException {
    install(name);
    try {
      peer.reloadCertificates();
    } catch (GatewayException e) {
      return new Result("unusable", e.getMessage());
    }
    return inClient("plain", peer);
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
        .map(it -> new Case(it[0], it[1], it[2]))
        .toList();
  }
}
