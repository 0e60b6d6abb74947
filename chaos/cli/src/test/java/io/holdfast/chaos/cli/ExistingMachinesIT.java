package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example's descriptor and driver over real SSH, with the harness as a process. */
@Tag("slow")
@Tag("nightly")
class ExistingMachinesIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path EXAMPLE = Path.of("../../docs/examples/etcd-hosts");
  private static final String SSH = "ssh -F ssh_config {{name}} sudo -n sh";
  private static final String ETCD =
      "etcd --name={{peer}} --data-dir=/data/etcd --listen-client-urls=http://{{host}}:2379"
          + " --advertise-client-urls=http://{{host}}:2379 --listen-peer-urls=http://{{host}}:2380"
          + " --initial-advertise-peer-urls=http://{{host}}:2380 --initial-cluster="
          + "1=http://{{host1}}:2380,2=http://{{host2}}:2380,3=http://{{host3}}:2380 >>/tmp/log 2>&1";

  /** A rule of the machine's owner. */
  private static final String OWN_RULE = "-A INPUT -p tcp -m tcp --dport 9 -j DROP";

  private static final String STATE =
      "iptables -S | grep -v ^-P; ps -C etcd -o state= || :; ls -d /tmp/holdfast-chaos* 2>/dev/null || :";

  @TempDir private Path work;
  private SshHosts hosts;
  private ObjectNode descriptor;
  private final List<Process> harnesses = new ArrayList<>();

  @BeforeEach
  void startHosts() throws Exception {
    hosts = new SshHosts(work);
    assumeTrue(OtherSystemsIT.succeeds("docker info"), "Docker (docker/start-docker.sh)");
    assumeTrue(OtherSystemsIT.succeeds("ssh -V"), "ssh (apt install openssh-client)");
    assumeTrue(OtherSystemsIT.succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
    hosts.start();
    hosts.onAll("iptables " + OWN_RULE);
    Files.copy(EXAMPLE.resolve("driver.py"), work.resolve("driver.py"));
    descriptor = (ObjectNode) JSON.readTree(EXAMPLE.resolve("etcd.json").toFile());
    descriptor.put("shell", SSH).put("start", ETCD).put("stop", "pkill -x etcd");
    descriptor.put("logs", "cat /tmp/log");
    ArrayNode list = descriptor.putArray("hosts");
    for (int peer : SshHosts.PEERS) {
      list.addObject().put("name", hosts.name(peer)).put("address", hosts.address(peer));
    }
  }

  @AfterEach
  void removeHosts() throws Exception {
    harnesses.forEach(Process::destroyForcibly);
    hosts.remove();
    if (Files.exists(work.resolve("output"))) {
      System.out.println(Files.readString(work.resolve("output")));
    }
  }

  /** As the machines' owner does, before the run. */
  private void startEtcd() throws Exception {
    for (int peer : SshHosts.PEERS) {
      String command = ETCD.replace("{{peer}}", "" + peer).replace("{{host}}", hosts.address(peer));
      for (int other : SshHosts.PEERS) {
        command = command.replace("{{host" + other + "}}", hosts.address(other));
      }
      hosts.on(peer, command + " &");
    }
  }

  private Process launch(String... options) throws IOException {
    Path file = Files.writeString(work.resolve("hosts.json"), descriptor.toString());
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ChaosMain.class.getName(), "chaos", "run", "--system=" + file));
    command.addAll(List.of("--out=" + work.resolve("runs"), "--rate=15", "--client-processes=1"));
    command.addAll(List.of(options));
    Process harness =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("output").toFile())
            .start();
    harnesses.add(harness);
    return harness;
  }

  private RunRecord run(int exit, String... options) throws Exception {
    assertThat(launch(options).waitFor())
        .as(Files.readString(work.resolve("output")))
        .isEqualTo(exit);
    return RunFolder.below(work.resolve("runs")).get(0).read();
  }

  private static boolean isUntouched(String state) {
    return state.matches(OWN_RULE + "\n[SRD]");
  }

  @Test
  void etcdIsValidUnderKillsPausesAndPartitions() throws Exception {
    startEtcd();

    RunRecord record =
        run(RunExit.VALID, "--faults=kill,pause,partition", "--time-limit=35s", "--shapes=spaced");

    assertThat(record.faults())
        .map(RunRecord.Fault::nemesis)
        .containsOnly("kill", "pause", "partition");
    assertThat(RunFolder.below(work.resolve("runs")).get(0).peers().resolve("peer-3/peer.log"))
        .content()
        .contains("elected leader");
    assertThat(hosts.onAll(STATE)).allMatch(ExistingMachinesIT::isUntouched);
  }

  @Test
  void etcdThatForgetsItsDataIsInvalid() throws Exception {
    descriptor.put("start", "rm -rf /data/etcd; " + ETCD);
    startEtcd();

    RunRecord record = run(RunExit.INVALID, "--faults=kill-all", "--time-limit=15s");

    assertThat(record.judged()).anyMatch(judged -> !judged.violations().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {SSH, "docker exec -i {{name}} sh"})
  void hostsHealAfterTheHarnessIsKilledDuringAPartitionAPauseAndAKill(String shell)
      throws Exception {
    descriptor.put("shell", shell);
    startEtcd();
    Path schedule =
        Files.writeString(
            work.resolve("schedule.json"),
            """
            {"faults": [
              {"nemesis": "partition", "atMillis": 0, "lastsMillis": 600000, "seed": 1, "lane": 0},
              {"nemesis": "pause", "atMillis": 0, "lastsMillis": 600000, "seed": 2, "lane": 1},
              {"nemesis": "kill", "atMillis": 0, "lastsMillis": 600000, "seed": 3, "lane": 2}]}""");
    Process harness = launch("--schedule=" + schedule);
    awaitHosts(
        "the faults",
        states ->
            states.stream().anyMatch(it -> it.contains("-A INPUT -j HOLDFAST-CHAOS-"))
                && states.stream().anyMatch(it -> it.lines().anyMatch("T"::equals))
                && states.stream()
                    .anyMatch(it -> it.lines().noneMatch(line -> line.length() == 1)));

    harness.destroyForcibly().waitFor();

    awaitHosts("healing", states -> states.stream().allMatch(ExistingMachinesIT::isUntouched));
  }

  private void awaitHosts(String what, Predicate<List<String>> condition) throws Exception {
    long start = System.nanoTime();
    Optional<List<String>> seen =
        Readiness.catchMoment(
            Duration.ofMinutes(3),
            () -> {
              Thread.sleep(1_000);
              return Optional.of(hosts.onAll(STATE)).filter(condition);
            });
    assertThat(seen).as("%s; the hosts show %s", what, hosts.onAll(STATE)).isPresent();
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    System.out.printf("%s after %d s: %s%n", what, seconds, seen.get());
  }

  @Test
  void holdfastNeedsNoDriverAndIsValid() throws Exception {
    descriptor.remove(List.of("name", "driver", "promises", "ready", "leader", "port"));
    descriptor.put("system", "holdfast").put("find", "pgrep -x java").put("stop", "pkill -x java");
    descriptor.put("timeoutSeconds", 180).putArray("peerPorts").add(7800);
    descriptor.put(
        "start",
        "java -Xmx192m -XX:TieredStopAtLevel=1 -cp '/opt/holdfast/classes:/opt/holdfast/lib/*' "
            + "io.holdfast.cli.Main server"
            + " --set cluster.id=hosts --set peer.id={{peer}} --set data.dir=/data/peer"
            + " --set cluster.auto-init=true --set auth.enabled=false"
            + " --set peer.trust-network=true --set client.bind-host={{host}} --set cluster.peers="
            + "1={{host1}}:7800:7070,2={{host2}}:7800:7070,3={{host3}}:7800:7070 >>/tmp/log 2>&1");

    RunRecord record =
        run(
            RunExit.VALID,
            "--faults=kill,pause,partition",
            "--workload=fenced-lock",
            "--time-limit=35s",
            "--shapes=spaced");

    assertThat(record.faults())
        .map(RunRecord.Fault::nemesis)
        .containsOnly("kill", "pause", "partition");
    assertThat(work.resolve("output")).content().contains("the states of all 3 peers are equal");
    assertThat(record.outcome().leaderChanges()).isNotEmpty();
    assertThat(hosts.onAll("ps -C java -o state= || :"))
        .as("down, as before the run")
        .containsOnly("");
  }
}
