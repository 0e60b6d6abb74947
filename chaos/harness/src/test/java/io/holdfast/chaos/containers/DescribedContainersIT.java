package io.holdfast.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Readiness;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which faults the real servers of a descriptor can get. */
@Tag("nightly")
@Tag("slow")
class DescribedContainersIT {
  /** Responds with its user and both clocks, after each kind of timed wait. */
  private static final String SERVER =
      """
      import http.server, os, pwd, select, threading, time

      if os.path.exists("/tmp/abort"):
          os.remove("/tmp/abort")
          time.sleep(3)  # Replays its log.
          print("ABORT", flush=True)
          os._exit(7)

      class Handler(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              if self.path == "/exit":
                  print("ABORT", flush=True)
                  os._exit(7)
              before = time.monotonic()
              time.sleep(0.02)
              threading.Event().wait(0.02)
              select.select([], [], [], 0.02)
              assert time.monotonic() - before >= 0.05
              self.send_response(200)
              self.end_headers()
              time.sleep(0 if self.path == "/" else 2)  # The library caches the offset.
              user = pwd.getpwuid(os.getuid()).pw_name
              self.wfile.write(f"{user} {time.time()} {time.monotonic()}".encode())

      http.server.ThreadingHTTPServer(("", 7000), Handler).serve_forever()
      """;

  @TempDir private Path folder;
  private ContainerTestbed testbed;
  private ClusterUnderTest cluster;

  @AfterEach
  void closeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void clockFaultMovesOnlyTheWallClockOfTheServerItself() throws Exception {
    start(1, "python3", "exec python3 /server.py");
    Nemesis clock = prepared("clock");
    assertThat(clock.unsupportedWhy(cluster)).isEmpty();
    assertThat(clock.onlyByNameWhy().orElseThrow()).contains("does not promise 'clocks'");
    String[] before = ask();

    Nemesis.Injection injection = clock.inject(cluster, new Random(4));
    assertThat(injection.verify()).isNotBlank();
    String[] during = ask();
    injection.heal();

    double seconds = Double.parseDouble(injection.description().replaceAll(".* by | s$", ""));
    double elapsed = Double.parseDouble(during[2]) - Double.parseDouble(before[2]);
    double moved = Double.parseDouble(during[1]) - Double.parseDouble(before[1]) - elapsed;
    assertThat(moved).isBetween(seconds - 5, seconds + 5);
    assertThat(before[0]).isEqualTo("peer");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          python3     ; exec env -i python3 /server.py                    ; python3 did not load it
          python3     ; ! printenv LD_PRELOAD && exec python3 /server.py  ; exited before it was ready
          nats-server ; exec /usr/sbin/nats-server -m 7000                ; without the C library
          """)
  void serverWhoseClockCannotBeMovedRunsWithoutClockFaults(
      String debian, String command, String why) throws Exception {
    start(1, debian, command);

    assertThat(prepared("clock").unsupportedWhy(cluster).orElse("")).contains(why);

    assertThat(((ContainerCluster) cluster).containers(1).inPeer(0, "env"))
        .doesNotContain("LD_PRELOAD");
    cluster.startAll(Duration.ofMinutes(2));
  }

  @Test
  void linksAreCutOnlyOnceThePeersHaveTalked() throws Exception {
    start(2, "python3", "exec python3 /server.py");
    Nemesis partition = prepared("partition");
    assertThat(partition.unsupportedWhy(cluster).orElse("")).contains("never sent each other");

    ContainerCluster containers = (ContainerCluster) cluster;
    String other = containers.containers(2).plan().address();
    containers.containers(1).inNetwork("bash -c ': </dev/tcp/" + other + "/7000'");

    assertThat(partition.unsupportedWhy(cluster)).isEmpty();
  }

  @Test
  void serverThatOutlastsSigtermIsKilledAndRestarted() throws Exception {
    // A container's first process ignores a signal for which it has no handler.
    start(1, "python3", "exec python3 /server.py");

    Nemesis.Injection restart = prepared("rolling-restart").inject(cluster, new Random(1));

    assertThat(restart.verify()).contains("became ready");
    assertThat(cluster.facts())
        .contains(
            new ClusterUnderTest.Fact("Killed because SIGTERM did not stop them", "peers [1]"));
  }

  /** Under the loop, only the process that listens shows the exit. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          exec python3 /server.py              | its container exited with code 7
          while :; do python3 /server.py; done | in its container is gone
          """)
  void serverThatExitsIsReportedAndOneThatIsKilledIsNot(String command, String how)
      throws Exception {
    start(1, "python3", command);
    BlockingQueue<Exit> exits = new LinkedBlockingQueue<>();
    assertThat(cluster.followExits(exits::add)).isEmpty();
    cluster.pause(1);
    cluster.lookForExits();
    cluster.resume(1);
    cluster.kill(1);
    cluster.startAll(Duration.ofMinutes(2));
    cluster.lookForExits();
    assertThat(exits).isEmpty();
    URL crash = URI.create("http://" + cluster.clientAddress(1) + "/exit").toURL();

    // The first exit may come before the harness has found the listener.
    Optional<Exit> exit =
        Readiness.catchMoment(
            Duration.ofMinutes(2),
            () -> {
              if (cluster.isReady(1)) {
                assertThatIOException().isThrownBy(crash::openStream);
              }
              cluster.lookForExits();
              return Optional.ofNullable(exits.poll(5, TimeUnit.SECONDS));
            });

    assertThat(exit.orElseThrow().how()).contains(how);
    assertThat(exit.orElseThrow().log()).contains("ABORT");
  }

  @Test
  void serverThatASupervisorReplacesBeforeItListensHasExited() throws Exception {
    start(
        1,
        "python3",
        "python3 -c 'import time; time.sleep(1)'; while :; do python3 /server.py; done");
    PeerContainers peer = ((ContainerCluster) cluster).containers(1);
    BlockingQueue<Exit> exits = new LinkedBlockingQueue<>();
    assertThat(cluster.followExits(exits::add)).isEmpty();
    assertThat(Readiness.catchMoment(Duration.ofMinutes(1), cluster::unseenExits)).isPresent();
    cluster.kill(1);
    cluster.startAll(Duration.ofMinutes(2));
    assertThat(Readiness.catchMoment(Duration.ofMinutes(1), () -> withoutRecord(peer))).isPresent();
    assertThat(exits).isEmpty();
    String user = peer.inPeer(0, "id", "-u", "peer");
    peer.inPeer(Integer.parseInt(user), "touch", "/tmp/abort");

    cluster.kill(1);
    cluster.startAll(Duration.ofMinutes(2));

    Exit exit = Optional.ofNullable(exits.poll(1, TimeUnit.MINUTES)).orElseThrow();
    assertThat(exit.how()).contains("(python3) ended as it started");
    assertThat(exit.log()).contains("ABORT");
    assertThat(withoutRecord(peer)).isPresent();
    assertThat(exits).isEmpty();
  }

  /** The temporary files, once the harness has read and removed the record of the start. */
  private static Optional<String> withoutRecord(PeerContainers peer)
      throws IOException, InterruptedException {
    return Optional.of(peer.inPeer(0, "ls", "/tmp")).filter(it -> !it.contains(".start"));
  }

  private void start(int peers, String debian, String command) throws Exception {
    Files.writeString(folder.resolve("server.py"), SERVER);
    String descriptor =
        """
        {"name": "toy", "image": {"packages": ["%s"]}, "files": {"/server.py": "server.py"},
         "peers": %d, "command": ["sh", "-c", "%s"], "port": 7000, "ready": {"http": "/"},
         "driver": "cat", "promises": []}"""
            .formatted(debian, peers, command);
    Path file = Files.writeString(folder.resolve("toy.json"), descriptor);
    testbed = new ContainerTestbed(SystemFile.read(file));
    cluster = testbed.create(peers, folder, List.of());
    cluster.startAll(Duration.ofMinutes(2));
  }

  private Nemesis prepared(String name) throws IOException, InterruptedException {
    Nemesis fault =
        testbed.nemeses().stream().filter(it -> it.name().equals(name)).findAny().orElseThrow();
    fault.prepare(cluster);
    return fault;
  }

  private String[] ask() throws IOException {
    try (var response =
        URI.create("http://" + cluster.clientAddress(1) + "/late").toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8).split(" ");
    }
  }
}
