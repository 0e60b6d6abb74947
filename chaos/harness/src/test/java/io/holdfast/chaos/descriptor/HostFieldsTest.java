package io.holdfast.chaos.descriptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Nemesis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostFieldsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String WHOLE =
      """
      {"name": "toy", "hosts": ["a.invalid", {"name": "root@b", "address": "b.invalid"}],
       "shell": "ssh {{name}} sh", "find": "pgrep toy", "start": "toy", "stop": "stop-toy",
       "port": 7000, "peerPorts": [7001], "driver": "cat", "promises": []}""";

  @TempDir private Path folder;

  /** The descriptor with these fields; null removes one. */
  private SystemFile with(String fields) throws IOException {
    ObjectNode all = (ObjectNode) JSON.readTree(WHOLE);
    for (Map.Entry<String, JsonNode> it : JSON.readTree("{" + fields + "}").properties()) {
      var unused =
          it.getValue().isNull() ? all.remove(it.getKey()) : all.set(it.getKey(), it.getValue());
    }
    return SystemFile.read(Files.writeString(folder.resolve("toy.json"), all.toString()));
  }

  private HostTestbed testbed(String fields) throws IOException {
    return (HostTestbed) with(fields).testbeds().get(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "hosts": []                           | 'hosts' has 0 hosts; expected 1 to 9
          "hosts": null                         | 'hosts' is missing; 'shell' needs it
          "hosts": ["root@a"]                   | 'hosts[0]' is "root@a"; expected an IP address
          "hosts": ["a:22"]                     | 'hosts[0]' is "a:22"
          "hosts": ["a", "a"]                   | 'hosts[1]' has the endpoint a:7000 of an earlier
          "hosts": ["a", "::1"]                 | 'hosts[1]' mixes IPv6
          "hosts": [{"name": "a"}]              | 'hosts[0].address' is missing
          "hosts": [{"adress": "a"}]            | 'hosts[0].adress' is unknown
          "hosts": [{"address": "a", "name": "-F"}]       | 'hosts[0].name' is "-F"
          "hosts": [{"address": "a", "endpoint": "a:70000"}] | 'hosts[0].endpoint' is "a:70000"
          "image": "toy:1"                      | 'image' cannot be combined with 'hosts'
          "system": "toy"                       | 'name' cannot be combined with 'system'
          "port": null                          | 'port' is missing
          "shell": null                         | 'shell' is missing; 'find' needs it
          "shell": ["ssh"]                      | 'shell' is ["ssh"]; expected a string
          "shell": "ssh a sh"                   | 'shell' is the same for hosts[0] and hosts[1]
          "hosts": ["a", "b", {"name": "b", "address": "c"}]     | 'shell' is the same for hosts[1] and hosts[2]
          "hosts": ["a", {"address": "a", "endpoint": "a:7002"}] | 'find' is the same for hosts[0] and hosts[1]
          "shell": "ssh {{ name }} sh"          | 'shell' has the unknown placeholder {{ name }}
          "stop": null                          | 'stop' is missing; 'find' needs it
          "start": "toy {{host3}}"              | 'start' has the unknown placeholder {{host3}}
          "logs": {"remote": "a"}               | 'logs.remote' is unknown
          "peerPorts": 7001                     | 'peerPorts' is 7001; expected an array
          "peerPorts": [0]                      | 'peerPorts[0]' is 0
          "peerPorts": [22]                     | 'peerPorts' has 22
          "timeoutSeconds": 0                   | 'timeoutSeconds' is 0
          "settings": {"name": "a"}             | 'settings.name' has the name of a built-in
          "faults": {"kill": {}}                | 'faults.kill' has a name that is reserved
          "faults": {"A,b": {}}                 | 'faults.A,b' must have a lower-case name
          "faults": {"f": {"begin": "a"}}       | 'faults.f.on' is missing
          "faults": {"f": {"on": "host", "begin": "a", "end": "b"}} | 'faults.f.verify' is missing
          """)
  void wrongFieldIsNamed(String field, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(field))
        .withMessageContaining(message);
  }

  @Test
  void faultsAreOfferedOnlyWithTheirFieldsAndNeverAsAll() throws IOException {
    HostTestbed withoutPorts = testbed("\"peerPorts\": null");

    assertThat(withoutPorts.nemeses())
        .extracting(Nemesis::name)
        .contains("kill", "pause")
        .doesNotContain("partition");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> withoutPorts.making(List.of("partition")))
        .withMessageContaining("partition needs the field 'peerPorts'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> withoutPorts.making(List.of("all")))
        .withMessageContaining("name the faults");
  }

  @Test
  void partitionDropsOnlyThePeersPortsInAChainOfItsOwn() throws IOException {
    String scripts = testbed("").making(List.of("partition")).dryRun();

    assertThat(scripts).contains("$ ssh a.invalid sh", "$ ssh root@b sh").doesNotContain("kill -s");
    assertThat(scripts.lines().map(String::strip).filter(line -> line.contains("DROP")))
        .isNotEmpty()
        .allMatch(
            rule ->
                rule.matches(
                    "iptables -w -A HOLDFAST-CHAOS-ID -s [ab].invalid -p (tcp|udp) --[sd]port 7001 -j DROP"));
  }

  @Test
  void killsHitAllHostsOnlyOnRequest() throws IOException {
    assertThat(testbed("").nemeses())
        .filteredOn(Nemesis::hitsAllOnlyOnRequest)
        .map(Nemesis::name)
        .containsExactly("kill", "kill-majority", "kill-all");
  }

  @Test
  void ownFaultMayEndServersUnlessItSaysOtherwise() throws IOException {
    String fault = "{\"on\": \"host\", \"begin\": \"a\", \"verify\": \"b\", \"end\": \"c\"";
    String faults = "\"faults\": {\"any\": %1$s}, \"delay\": %1$s, \"endsServers\": false}}";

    assertThat(testbed(faults.formatted(fault)).nemeses())
        .filteredOn(Nemesis::mayEndServers)
        .map(Nemesis::name)
        .containsExactly("any");
    assertThat(testbed(faults.formatted(fault)).nemeses())
        .filteredOn(it -> !it.declaresExits())
        .map(Nemesis::name)
        .containsExactly("any");
  }
}
