package io.holdfast.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.chaos.cluster.Links.Link;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The hosts are directories, the server is {@code sleep}, and {@code iptables} is a script that
 * records its arguments. ExistingMachinesIT uses real ones.
 */
@Tag("slow")
class HostClusterTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String DESCRIPTOR =
      """
      {"name": "toy", "port": 1, "peerPorts": [2], "driver": "cat", "promises": [],
       "hosts": [{"name": "it's 1", "address": "127.0.0.1"}, {"name": "it's 2", "address": "127.0.0.2"}],
       "shell": "test ! -e offline && cd {{name}} && echo Welcome && tee -a ../scripts | TMPDIR=$PWD PATH=$PWD/..:$PATH sh",
       "start": "sleep 300 & echo $! >pid; echo started >>log",
       "stop": "kill $(cat pid); rm pid",
       "find": "cat pid",
       "logs": "cat log",
       "ready": {"run": "grep -q ') [RSD] ' /proc/$(cat it*{{peer}}/pid)/stat"},
       "faults": {"mark": {"on": "host", "begin": "touch mark", "verify": "ls mark", "end": "rm -f mark"}}}""";

  /** A parent, a server that listens, and the server's worker, which shares its socket. */
  private static final String LISTENER =
      """
      import os, signal, socket, sys, pathlib
      def write(name, value):
          pathlib.Path("new").write_text(str(value))
          os.rename("new", name)
      write("parent", os.getpid())
      if os.fork() == 0:
          listener = socket.create_server(("127.0.0.1", 0))
          write("server", os.getpid())
          if os.fork() == 0:
              write("worker", os.getpid())
              write("port", listener.getsockname()[1])
      signal.alarm(300)
      signal.pause()""";

  @TempDir private Path folder;
  private Path first;
  private final ObjectNode descriptor = (ObjectNode) JSON.readTree(DESCRIPTOR);

  HostClusterTest() throws IOException {}

  @BeforeEach
  void makeHosts() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "Linux");
    first = Files.createDirectory(folder.resolve("it's 1"));
    Files.createDirectory(folder.resolve("it's 2"));
    firewall("echo \"$@\" >>rules");
  }

  @AfterEach
  void endServers() throws IOException {
    for (String name : List.of("1/pid", "2/pid", "1/parent", "1/server", "1/worker", "1/web")) {
      Path file = folder.resolve("it's " + name);
      if (Files.exists(file)) {
        ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
            .ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  private void firewall(String script) throws IOException {
    Path file = Files.writeString(folder.resolve("iptables"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private HostTestbed testbed(String... faults) throws IOException {
    Path file = Files.writeString(folder.resolve("toy.json"), descriptor.toString());
    return ((HostTestbed) SystemFile.read(file).testbeds().get(0)).making(List.of(faults));
  }

  private ClusterUnderTest cluster(String... faults) throws IOException {
    return testbed(faults).create(2, folder, List.of());
  }

  private Shell shell() {
    return new Shell("the host", "test ! -e offline && TMPDIR=$PWD sh", first, PATIENCE);
  }

  private void startServers() throws IOException, InterruptedException {
    for (String host : List.of("it's 1", "it's 2")) {
      new Shell(host, "sh", folder.resolve(host), PATIENCE)
          .run("start", Scripts.command(descriptor.get("start").asText()));
    }
  }

  private String state() throws IOException {
    String pid = Files.readString(first.resolve("pid")).strip();
    return Files.readString(Path.of("/proc", pid, "stat")).split(" ", -1)[2];
  }

  private Nemesis.Injection mark(ClusterUnderTest cluster) throws Exception {
    List<Nemesis> all = testbed().nemeses();
    return all.get(all.size() - 1).inject(cluster, new Random(1));
  }

  private List<Path> files(String prefix) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(it -> it.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  @Test
  void everyFaultWorksAndRunsOnlyWhatTheDryRunPrinted() throws Exception {
    String[] faults = {"kill", "pause", "rolling-restart", "partition", "mark"};
    List<String> printed = testbed(faults).dryRun().lines().map(String::strip).toList();
    assertThat(folder.resolve("scripts")).doesNotExist();
    startServers();

    try (ClusterUnderTest cluster = cluster(faults)) {
      follow(cluster);
      cluster.pause(1);
      assertThat(state()).isEqualTo("T");
      assertThat(cluster.condition(1)).isEqualTo(Condition.PAUSED);
      cluster.resume(1);
      cluster.kill(1);
      assertThat(cluster.condition(1)).isEqualTo(Condition.DOWN);
      cluster.start(1);
      assertThat(cluster.isReady(1)).isTrue();
      cluster.stop(1);
      cluster.start(1);
      cluster.start(1);
      cluster.links().cut(Set.of(new Link(2, 1)));
      assertThat(cluster.links().lost(1)).isZero();
      cluster.links().heal();
      Nemesis.Injection mark = mark(cluster);
      assertThat(mark.verify()).endsWith("passed: mark");
      mark.heal();
      cluster.collect(folder.resolve("peers"));
    }

    assertThat(folder.resolve("peers/peer-1/peer.log")).hasContent("started\n".repeat(3));
    assertThat(files("holdfast-chaos")).isEmpty();
    assertThat(files("mark")).isEmpty();
    assertThat(printed)
        .containsAll(
            Files.readString(folder.resolve("scripts"))
                .replaceAll(
                    "\\{\necho \\S+\n\\(\nset -e\n|\n\\)\necho \"\\S+ \\$\\?\"\nexit\n.*", "")
                .replaceAll("(?<=(chaos-|CHAOS-|END_))\\p{XDigit}{8}", "ID")
                .replaceAll("\\d+:\\d+", "PID:START-TIME")
                .lines()
                .map(String::strip)
                .toList());
  }

  @Test
  void closingUndoesActiveFaultsAndLeavesServersAsTheyWere() throws Exception {
    try (ClusterUnderTest cluster = cluster("kill")) {
      cluster.startAll(PATIENCE);
      assertThat(files("pid")).hasSize(2);
    }
    assertThat(files("pid")).isEmpty();

    startServers();
    try (ClusterUnderTest cluster = cluster("kill", "pause", "mark")) {
      cluster.startAll(PATIENCE);
      cluster.pause(1);
      cluster.kill(2);
      mark(cluster);
    }
    assertThat(state()).isNotEqualTo("T");
    assertThat(files("pid")).hasSize(2);
    assertThat(files("mark")).isEmpty();
  }

  @Test
  void faultLastsWhileItIsRenewedAndThenEndsByItselfWhichIsReported() throws Exception {
    Guards guards = new Guards(3);
    Scripts.Fault fault = new Scripts.Fault("touch mark", ":", "rm -f mark");
    Guards.Guard guard = guards.begin(shell(), Guards.newId(), "the mark", fault);
    // A lease that nobody renews shows that more than one lease has passed.
    shell().run("a timer", Scripts.begin("timer", new Scripts.Fault(":", ":", "touch later"), 4));
    await(() -> Files.exists(first.resolve("later")));
    assertThat(first.resolve("mark")).exists();

    Files.createFile(first.resolve("offline"));
    await(() -> !Files.exists(first.resolve("mark")));
    Files.delete(first.resolve("offline"));

    assertThatIOException().isThrownBy(guard::end).withMessageContaining("the mark ended early");
  }

  @Test
  void watchdogUndoesAFaultWhoseEndFailed() throws Exception {
    String failsOnce = "if [ -e tried ]; then rm mark; else touch tried; false; fi";
    Scripts.Fault fault = new Scripts.Fault("touch mark", ":", failsOnce);
    Guards.Guard guard = new Guards(3).begin(shell(), Guards.newId(), "the mark", fault);

    assertThatIOException().isThrownBy(guard::end).withMessageContaining("exited with 1");

    await(() -> !Files.exists(first.resolve("mark")));
  }

  @Test
  void faultThatIsMadeAfterItsWatchdogActedIsUndoneEvenIfMakingItFails() {
    String late = "until [ -e undone ]; do sleep 1; done; touch mark; false";
    Scripts.Fault fault = new Scripts.Fault(late, ":", "rm -f mark; touch undone");

    assertThatIOException()
        .isThrownBy(() -> shell().run("the mark", Scripts.begin("late", fault, 1)))
        .withMessageContaining("exited with 1");

    assertThat(first.resolve("mark")).doesNotExist();
  }

  @Test
  void partitionOfTheSshPortIsRefusedEvenIfSudoDropsTheVariable() throws Exception {
    startServers();
    String sudo = "SSH_CONNECTION='127.0.0.1 9 127.0.0.1 2' sh -c 'env -u SSH_CONNECTION sh; :'";
    descriptor.put("shell", descriptor.get("shell").asText().replaceAll("sh$", sudo));

    assertRefused("partition", "the field 'peerPorts' has 2, the SSH port of it's 1");
  }

  private static void await(BooleanSupplier condition) throws Exception {
    assertThat(
            Readiness.catchMoment(
                PATIENCE, () -> Optional.of(true).filter(it -> condition.getAsBoolean())))
        .isPresent();
  }

  @Test
  void pauseOrKillThatSomethingElseUndidIsReported() throws Exception {
    startServers();
    try (ClusterUnderTest cluster = cluster("kill", "pause")) {
      cluster.startAll(PATIENCE);
      cluster.pause(1);
      shell().run("continue", "kill -s CONT $(cat pid)");
      assertThatIOException()
          .isThrownBy(() -> cluster.resume(1))
          .withMessageContaining("ended early");

      cluster.kill(1);
      shell().run("restart", Scripts.command("sleep 300 & echo $! >pid"));
      assertThatIOException()
          .isThrownBy(() -> cluster.start(1))
          .withMessageContaining("ended early");
    }
    assertThat(first.resolve("log")).hasContent("started");
  }

  private List<Exit> follow(ClusterUnderTest cluster) throws Exception {
    List<Exit> exits = new CopyOnWriteArrayList<>();
    cluster.startAll(PATIENCE);
    assertThat(cluster.followExits(exits::add)).isEmpty();
    return exits;
  }

  private void crash() throws Exception {
    String until = "until ! grep -qs ') [^Z] ' /proc/$(cat pid)/stat; do sleep 0.01; done";
    shell().run("a crash", "echo ABORT >>log; kill -s KILL $(cat pid); " + until);
  }

  @Test
  void serverThatIsReplacedBetweenTwoLooksHasExitedEvenInARunWithoutFaults() throws Exception {
    try (ClusterUnderTest cluster = cluster()) {
      List<Exit> exits = follow(cluster);

      crash();
      shell().run("a supervisor", Scripts.command("sleep 300 & echo $! >pid"));
      cluster.lookForExits();
      cluster.lookForExits();

      assertThat(exits).map(Exit::peer, Exit::log).containsExactly(tuple(1, "started\nABORT"));
    }
  }

  @Test
  void faultsAreNoExitsButHideNone() throws Exception {
    try (ClusterUnderTest cluster = cluster("kill", "pause", "rolling-restart")) {
      List<Exit> exits = follow(cluster);
      cluster.kill(1);
      cluster.start(1);
      cluster.pause(1);
      cluster.resume(1);
      cluster.stop(1);
      cluster.start(1);
      assertThat(cluster.isReady(1)).isTrue();
      cluster.lookForExits();
      assertThat(exits).isEmpty();

      crash();
      shell().run("a supervisor", Scripts.command("sleep 300 & echo $! >pid"));
      cluster.kill(1);

      assertThat(exits).hasSize(1);
    }
  }

  @Test
  void serverThatFailsToStartHasExitedIfTheCommandIsKnownToWork() throws Exception {
    startServers();
    descriptor.put("start", "test ! -e broken || exit 3; " + descriptor.get("start").asText());
    try (ClusterUnderTest cluster = cluster("kill")) {
      List<Exit> exits = follow(cluster);
      cluster.kill(1);
      Files.createFile(first.resolve("broken"));
      assertThatIOException().isThrownBy(() -> cluster.start(1));
      assertThat(exits).isEmpty();
      cluster.kill(2);
      cluster.start(2);

      assertThatIOException().isThrownBy(() -> cluster.start(1));

      assertThat(exits).singleElement().extracting(Exit::how).asString().contains("exited with 3");
      Files.delete(first.resolve("broken"));
    }
  }

  @Test
  void ownFaultOnAHostMayEndOnlyTheServerOfThatHost() throws Exception {
    List<Nemesis> all = testbed().nemeses();
    try (ClusterUnderTest cluster = cluster("mark");
        Reservations.Reservation choices =
            new Reservations(cluster.peers(), false).reserve(Scope.CLUSTER, 1, () -> {})) {
      all.get(all.size() - 1).inject(cluster, choices);

      int hit = Files.exists(first.resolve("mark")) ? 1 : 2;
      assertThat(cluster.peers()).filteredOn(choices::mayHit).containsExactly(hit);
    }
  }

  @Test
  void wrongFindDoesNotStopARunThatNeedsNone() throws Exception {
    startServers();
    descriptor.put("find", "true");
    try (ClusterUnderTest cluster = cluster()) {
      cluster.startAll(PATIENCE);

      assertThat(cluster.followExits(exit -> {})).get().asString().contains("no running process");
      assertThat(cluster.condition(1)).isEqualTo(Condition.RUNNING);
    }
  }

  @Test
  void reusedProcessIdGetsNoSignal() throws Exception {
    startServers();

    shell()
        .run("pause", Scripts.pause(Files.readString(first.resolve("pid")).strip() + ":1").make());

    assertThat(state()).isNotEqualTo("T");
  }

  @Test
  void ownFaultEndsAfterAFailedBeginAndIsNotVerifiedUnlessVerifyPasses() throws Exception {
    ObjectNode mark = (ObjectNode) descriptor.get("faults").get("mark");
    try (ClusterUnderTest cluster = cluster("mark")) {
      mark.put("verify", "echo not yet; false");
      assertThatExceptionOfType(NemesisException.class)
          .isThrownBy(mark(cluster)::verify)
          .withMessageContaining("'verify' exited with 1: not yet");
    }
    try (ClusterUnderTest cluster = cluster("mark")) {
      mark.put("begin", "touch mark; exit 7");
      assertThatIOException()
          .isThrownBy(() -> mark(cluster))
          .withMessageContaining("exited with 7");
      assertThat(files("mark")).isEmpty();
    }
  }

  /** Describes one host with that listener, and a probe that passes whatever happens to it. */
  private void startListener(String find) throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v python3").start().waitFor() == 0,
        "Python 3.10+ (apt install python3)");
    startServers();
    Files.writeString(first.resolve("listener.py"), LISTENER);
    shell().run("the listener", Scripts.command("python3 listener.py &"));
    await(() -> Files.exists(first.resolve("port")));
    descriptor.put("port", Integer.parseInt(Files.readString(first.resolve("port"))));
    descriptor.put("find", find).put("stop", "touch stopped").put("timeoutSeconds", 30);
    descriptor.putObject("ready").put("run", "true");
    descriptor.withArray("hosts").remove(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat server", "cat parent"})
  void processThatListensOrHasSuchADescendantIsTheServerAlthoughTheProbeMissesAPause(String find)
      throws Exception {
    startListener(find);
    descriptor.put("start", "kill $(cat parent); rm port; python3 listener.py &");
    descriptor.putObject("ready").put("run", "grep -q ') [RSDT] ' /proc/$(cat it*1/server)/stat");
    try (ClusterUnderTest cluster = testbed("pause", "kill").create(1, folder, List.of())) {
      cluster.startAll(PATIENCE);

      cluster.pause(1);
      assertThat(cluster.condition(1)).isEqualTo(Condition.PAUSED);
      cluster.resume(1);
      cluster.kill(1);
      assertThat(cluster.condition(1)).isEqualTo(Condition.DOWN);
      cluster.start(1);
      await(() -> Files.exists(first.resolve("port")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat pid", "cat worker"})
  void pauseOfAnotherProcessOrOfOneWorkerFails(String find) throws Exception {
    startListener(find);
    try (ClusterUnderTest cluster = testbed("pause").create(1, folder, List.of())) {
      cluster.startAll(PATIENCE);

      assertThatIOException()
          .isThrownBy(() -> cluster.pause(1))
          .withMessageContainingAll("the command 'find'", "stayed ready after the pause");
      assertThat(cluster.condition(1)).isEqualTo(Condition.RUNNING);
    }
  }

  @Test
  void killOfAnotherProcessFailsAlthoughTheStopCommandWouldEndTheServer() throws Exception {
    startListener("cat pid");
    descriptor.putObject("ready").put("run", "test ! -e \"it's 1/stopped\"");
    try (ClusterUnderTest cluster = testbed("kill").create(1, folder, List.of())) {
      cluster.startAll(PATIENCE);

      assertThatIOException()
          .isThrownBy(() -> cluster.kill(1))
          .withMessageContaining("stayed ready after the kill");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "pause", "rolling-restart"})
  void faultOfAListenerFailsIfTheEndpointLeadsToAnotherInstance(String fault) throws Exception {
    startListener("cat server");
    descriptor.put("stop", "kill $(cat server) $(cat worker)").put("start", "true");
    descriptor.putObject("ready").put("http", "/");
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    other.start();
    ((ObjectNode) descriptor.get("hosts").get(0))
        .put("endpoint", "127.0.0.1:" + other.getAddress().getPort());
    try (ClusterUnderTest cluster = testbed(fault).create(1, folder, List.of())) {
      cluster.startAll(PATIENCE);

      assertThatIOException()
          .isThrownBy(
              () -> {
                switch (fault) {
                  case "kill" -> cluster.kill(1);
                  case "pause" -> cluster.pause(1);
                  default -> cluster.stop(1);
                }
              })
          .withMessageContainingAll("stayed ready after", "lead to the same server");
    } finally {
      other.stop(0);
    }
  }

  @Test
  void pauseOfAListenerThatSilencesTheProbeCounts() throws Exception {
    startListener("cat web");
    Files.writeString(
        first.resolve("web.py"),
        """
        import http.server as h, os, pathlib, signal
        server = h.HTTPServer(("127.0.0.1", 0), h.SimpleHTTPRequestHandler)
        pathlib.Path("web").write_text(str(os.getpid()))
        pathlib.Path("new").write_text(str(server.server_port))
        os.rename("new", "web-port")
        signal.alarm(300)
        server.serve_forever()""");
    shell().run("the web server", Scripts.command("python3 web.py &"));
    await(() -> Files.exists(first.resolve("web-port")));
    descriptor.put("port", Integer.parseInt(Files.readString(first.resolve("web-port"))));
    descriptor.putObject("ready").put("http", "/");
    try (ClusterUnderTest cluster = testbed("pause").create(1, folder, List.of())) {
      cluster.startAll(PATIENCE);

      cluster.pause(1);

      assertThat(cluster.condition(1)).isEqualTo(Condition.PAUSED);
    }
  }

  @Test
  void serverOfAnotherPeerIsRefused() throws Exception {
    startListener("cat ../*1/server; : {{peer}}");
    descriptor.withArray("hosts").addObject().put("name", "it's 2").put("address", "127.0.0.2");

    assertRefused("pause", "for the peers 1 and 2");
  }

  private void assertRefused(String fault, String message) throws IOException {
    try (ClusterUnderTest cluster = cluster(fault)) {
      assertThatIOException()
          .isThrownBy(() -> cluster.startAll(PATIENCE))
          .withMessageContaining(message);
    }
  }

  @Test
  void hostThatCannotMakeANamedFaultIsReportedBeforeTheRun() throws Exception {
    startServers();
    firewall("echo 'you must be root' >&2; exit 4");
    assertRefused("partition", "need root and iptables, exited with 4: you must be root");

    descriptor.put("find", "true");
    assertRefused("pause", "on it's 1, the command 'find' (true) matches no running process");
    descriptor.put("find", "no-such-program");
    assertRefused("pause", "no-such-program: ");
    descriptor.put("find", "echo $$");
    assertRefused("pause", "which is the shell");
    descriptor.put("find", "cat ../*/pid");
    assertRefused("pause", "several unrelated processes");

    descriptor.put("shell", "sh </dev/null; : {{peer}}");
    assertRefused("pause", "must start sh and pass on standard input");
    descriptor.put("shell", "sleep 30{{peer}}").put("timeoutSeconds", 1);
    assertRefused("pause", "did not end within 1 s");
    assertThat(state()).isNotEqualTo("T");
  }
}
