package io.holdfast.chaos.descriptor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.system.SystemUnderTest.Peer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SystemFileTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LEAST =
      """
      {"name": "toy", "image": "toy:1", "peers": 2, "command": [], "port": 7000,
       "driver": "cat", "promises": []}""";

  @TempDir private Path folder;

  private SystemFile read(String content) throws IOException {
    return SystemFile.read(Files.writeString(folder.resolve("toy.json"), content));
  }

  private SystemFile with(String fields) throws IOException {
    ObjectNode all = (ObjectNode) JSON.readTree(LEAST);
    all.setAll((ObjectNode) JSON.readTree("{" + fields + "}"));
    return read(all.toString());
  }

  @Test
  void serverMayExitNeverAlwaysOrUnderTheNamedFaults() throws IOException {
    SystemFile underPause = with("\"mayExit\": [\"pause\"]");

    assertThat(with("").mayExit(List.of("pause"))).isFalse();
    assertThat(with("\"mayExit\": true").mayExit(List.of())).isTrue();
    assertThat(underPause.mayExit(List.of("kill", "pause"))).isTrue();
    assertThat(underPause.mayExit(List.of("kill"))).isFalse();
    for (var fault : new ContainerTestbed(underPause).nemeses()) {
      assertThat(with("\"mayExit\": [\"" + fault.name() + "\"]").mayExit(List.of(fault.name())))
          .isTrue();
    }
  }

  @Test
  void serviceWithAFixedLeaderGetsNoFaultThatAwaitsAnElection() throws IOException {
    assertThat(new ContainerTestbed(with("")).nemeses())
        .anyMatch(it -> it.name().equals("mid-election"));
    assertThat(new ContainerTestbed(with("\"elections\": false")).nemeses())
        .noneMatch(it -> it.name().equals("mid-election"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "image", "peers", "command", "port", "driver", "promises"})
  void missingFieldIsNamed(String field) throws IOException {
    String rest = ((ObjectNode) JSON.readTree(LEAST)).without(field).toString();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(rest))
        .withMessageContaining("'" + field + "' is missing");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "ports": [1]                        | 'ports' is unknown; expected one of name,
          "name": "My Lock"                   | 'name' is "My Lock"
          "image": "Toy:"                     | 'image' is "Toy:"
          "image": {"package": []}            | 'image.package' is unknown
          "image": {"packages": ["a b"]}      | 'image.packages[0]' is "a b"
          "peers": 10                         | 'peers' is 10; expected a whole number from 1 to 9
          "elections": "no"                   | 'elections' is "no"; expected true or false
          "mayExit": "pause"                  | 'mayExit' is "pause"; expected true or false, or an array
          "mayExit": [1]                      | 'mayExit[0]' is 1; expected a string
          "mayExit": ["paus"]                 | 'mayExit[0]' is "paus"; expected one of the faults
          "port": 7000.5                      | 'port' is 7000.5; expected a whole number
          "port": 70000000000                 | 'port' is 70000000000
          "port": ""                          | 'port' is ""
          "elections": 1                      | 'elections' is 1; expected true or false
          "command": ["toy", null]            | 'command[1]' is null
          "settings": {"a": null}             | 'settings.a' is null
          "settings": {"a": true}             | 'settings.a' is true; expected a string
          "ready": null                       | 'ready' is null
          "ready": {"http": null}             | 'ready.http' is null
          "settings": null                    | 'settings' is null
          "image": ["redis"]                  | 'image' is ["redis"]; expected a string, or an object
          "settings": []                      | 'settings' is []; expected an object
          "failsOverAfter": 60                | 'failsOverAfter' is 60; expected an object
          "port": "7000"                      | 'port' is "7000"
          "command": "toy"                    | 'command' is "toy"; expected an array
          "command": ["toy", 1]               | 'command[1]' is 1; expected a string
          "command": ["{{host3}}"]            | 'command[0]' has the unknown placeholder {{host3}}
          "environment": {"A": "{{a}}"}       | 'environment.A' has the unknown placeholder
          "settings": {"host": "a"}           | 'settings.host' has the name of a built-in
          "files": {"/toy": "absent"}         | absent, which cannot be read
          "files": {"/data/toy": "."}         | 'files./data/toy' must be named by an absolute path
          "ready": "PING"                     | 'ready' is "PING"; expected an object
          "ready": {"expects": "a"}           | 'ready.expects' is unknown
          "ready": {"expect": "+PONG"}        | 'ready.expect' is not a regular expression
          "ready": {"http": "health"}         | 'ready.http' is "health"
          "ready": {"http": "/%"}             | 'ready.http' is "/%"
          "ready": {"http": "/", "run": "a"}  | 'ready' may have only one of
          "ready": {"run": "{{node}}"}        | 'ready.run' has the unknown placeholder
          "ready": {"expect": "n{{node}}"}    | 'ready.expect' has the unknown placeholder {{node}}
          "version": 1.5                      | 'version' is 1.5; expected a string, or an object
          "version": {"send": "a"}            | 'version.expect' is missing
          "leader": {"send": "a"}             | 'leader.expect' is missing
          "driver": ["cat"]                   | 'driver' is ["cat"]; expected a string
          "promises": ["token"]               | 'promises[0]' is "token"; expected one of tokens,
          "freesAfter": {"ttl": 2}            | 'freesAfter.ttl' is unknown
          "promises": ["leases"], "freesAfter": {"ttls": 0} | 'freesAfter.ttls' is 0; expected a whole number from 1
          "promises": ["shared"]              | 'promises' has shared, which cannot be tested without tokens
          """)
  void wrongFieldIsNamed(String field, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(field))
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\n\"port\": 1,}", "{\"port\": 1,\n\"port\": 2}", "{}\n{}"})
  void brokenJsonIsLocated(String content) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(content))
        .withMessageContaining("invalid JSON at line 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkNamesTheEncoding(String encoding) throws IOException {
    String text = Character.toString(0xFEFF) + LEAST.replace("[], \"port", "[\"é\"], \"port");
    Path file = Files.writeString(folder.resolve("toy.json"), text, Charset.forName(encoding));

    assertThat(SystemFile.read(file).command(new Peer(1, List.of("a", "b"), Map.of())))
        .containsExactly("é");
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1, é, not UTF-8", "UTF-16LE, cat, UTF-16 without a byte order mark"})
  void anotherEncodingIsRefused(String encoding, String driver, String cause) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("toy.json"), LEAST.replace("cat", driver), Charset.forName(encoding));

    assertThatIOException().isThrownBy(() -> SystemFile.read(file)).withMessageContaining(cause);
  }

  @Test
  void exampleOfConsulSaysHowLateItFreesALock() throws IOException {
    SystemFile consul = SystemFile.read(Path.of("../../docs/examples/consul/consul.json"));

    assertThat(consul.expiry()).isEqualTo(new Expiry(2, Duration.ofSeconds(15)));
  }

  @Test
  void placeholdersTakeAddressesAndSettings() throws IOException {
    SystemFile system =
        with(
            """
            "command": ["{{peer}}@{{host}}:{{port}}", "{{host1}},{{host2}}", "{{sync}}"],
            "environment": {"LOG": "{{log}}"}, "settings": {"sync": "on", "log": "$all {{ a b }}"}""");
    Peer second = new Peer(2, List.of("a", "b"), Map.of("sync", "off"));

    assertThat(system.command(second)).containsExactly("2@b:7000", "a,b", "off");
    assertThat(system.environment(second)).isEqualTo(Map.of("LOG", "$all {{ a b }}"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> system.checkSettings(Map.of("fsync", "off")))
        .withMessageContaining("fsync is not in the field 'settings'");
  }

  @Test
  void promisesBecomeCapabilities() throws IOException {
    assertThat(with("\"promises\": [\"leases\", \"semaphores\"]").driver().capabilities())
        .containsExactlyInAnyOrder(
            Capability.LEASES, Capability.SEMAPHORES, Capability.CLIENT_FAULTS);
  }

  @Test
  void pathsAndCommandsAreRelativeToTheFile() throws Exception {
    Path beside = Files.writeString(folder.resolve("beside"), "somewhere:1");
    SystemFile system =
        with(
            """
            "files": {"/toy": "beside"}, "driver": "cat beside",
            "leader": {"run": "grep -x {{host}}:{{port}} beside"}""");

    assertThat(system.files()).isEqualTo(Map.of("/toy", beside));
    assertThat(new ProcessBuilder(system.driverCommand()).start().getInputStream())
        .hasContent("somewhere:1");
    assertThat(roleOnceKnown(system, "somewhere:1")).isEqualTo("leader");
    assertThat(roleOnceKnown(system, "somewhere:2")).isEqualTo("follower");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"send": "ROLE\\n\\n", "expect": "mas+ter"} | role:master                    | leader
          {"send": "ROLE\\n\\n", "expect": "mas+ter"} | role:replica                   | follower
          {"http": "/role"}                           | HTTP/1.0 200 OK~~              | leader
          {"http": "/role"}                           | HTTP/1.0 503 No~~              | follower
          {"http": "/role", "expect": "master"}       | HTTP/1.0 200 OK~~role:master   | leader
          {"http": "/role", "expect": "master"}       | HTTP/1.0 200 OK~~role:replica  | follower
          """)
  void leaderIsFoundByItsResponse(String probe, String response, String role) throws IOException {
    try (ServerSocket server = serving(response.replace("~", "\r\n"))) {
      assertThat(roleOnceKnown(with("\"leader\": " + probe), endpoint(server))).isEqualTo(role);
    }
  }

  @Test
  void probeKnowsWhichPeerItAsks() throws IOException {
    SystemFile system =
        with(
            """
            "leader": {"http": "/n{{peer}}", "expect": "leader=n{{peer}}@{{host}}$"},
            "ready": {"run": "test {{peer}} = 2"}""");

    try (ServerSocket server = serving("HTTP/1.0 200 OK\r\n\r\nleader=n1@127.0.0.1")) {
      assertThat(roleOnceKnown(system, endpoint(server))).isEqualTo("leader");
      assertThat(system.status(2, endpoint(server)).filter(PeerStatus::leads)).isEmpty();
    }
    try (ServerSocket server = serving("HTTP/1.0 200 OK\r\n\r\nleader=n1@127x0x0x1")) {
      assertThat(roleOnceKnown(system, endpoint(server))).isEqualTo("follower");
    }
    assertThat(system.isReady(2, "127.0.0.1:0")).isTrue();
    assertThat(system.isReady(1, "127.0.0.1:0")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "peers": 2                                                      | unknown
          "version": "1.2 beta"                                           | 1.2 beta
          "version": {"run": "echo; echo toy 1.2"}                        | toy 1.2
          "version": {"run": "echo toy 1.2", "expect": "[0-9.]+"}         | 1.2
          "version": {"run": "echo 64 bit v1.2", "expect": "v([0-9.]+)"}  | 1.2
          "version": {"run": "echo refused; false"}                       | unknown
          """)
  void versionIsGivenOrAsked(String field, String version) throws IOException {
    assertThat(with(field).version("127.0.0.1:0")).contains(version);
  }

  @Test
  void clockFaultsAreWithstoodOnlyIfPromised() throws IOException {
    assertThat(with("\"promises\": [\"leases\"]").withstandsClockFaults()).isFalse();
    assertThat(with("\"promises\": [\"leases\", \"clocks\"]").withstandsClockFaults()).isTrue();
  }

  @Test
  void peerThatClosesWithoutAResponseIsNotReadyAndHasNoRole() throws IOException {
    SystemFile system =
        with(
            """
            "ready": {"send": "PING\\n\\n"}, "leader": {"send": "ROLE\\n\\n", "expect": "a"}""");
    try (ServerSocket server = serving("")) {
      assertThat(system.isReady(endpoint(server))).isFalse();
      assertThat(system.status(1, endpoint(server))).isEmpty();
    }
  }

  @Test
  void commandThatFailsToAskForTheRoleGivesNone() throws IOException {
    SystemFile asks = with("\"leader\": {\"run\": \"echo refused; false\", \"expect\": \"a\"}");

    assertThat(asks.status(1, "127.0.0.1:0")).isEmpty();
    assertThat(roleOnceKnown(with("\"leader\": {\"run\": \"false\"}"), "127.0.0.1:0"))
        .isEqualTo("follower");
  }

  @Test
  void probeOfAnotherPortNeedsThePeersOwnAddress() throws IOException {
    try (ServerSocket server = serving("")) {
      SystemFile system = with("\"ready\": {\"port\": " + server.getLocalPort() + "}");

      assertThat(system.isReady("127.0.0.1:0")).isTrue();
      assertThat(system.needsOtherPorts()).isTrue();
      assertThat(with("\"ready\": {\"port\": 7000}").needsOtherPorts()).isFalse();
    }
  }

  /** A probe times out on a loaded machine, so this asks again. */
  private static String roleOnceKnown(SystemFile system, String endpoint) {
    Optional<PeerStatus> status = Optional.empty();
    for (int tries = 0; tries < 60 && status.isEmpty(); tries++) {
      status = system.status(1, endpoint);
    }
    return status.orElseThrow().role();
  }

  private static String endpoint(ServerSocket server) {
    return "127.0.0.1:" + server.getLocalPort();
  }

  /** Answers each request after its empty line, and closes the connection. */
  private static ServerSocket serving(String response) throws IOException {
    ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                  var request =
                      new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
                  if (request.lines().anyMatch(String::isEmpty)) {
                    client.getOutputStream().write(response.getBytes(UTF_8));
                  }
                } catch (IOException | UncheckedIOException closed) {
                  // The probe gave up, or the test is over.
                }
              }
            })
        .start();
    return server;
  }
}
