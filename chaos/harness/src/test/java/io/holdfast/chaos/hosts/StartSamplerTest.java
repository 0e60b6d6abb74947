package io.holdfast.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.hosts.Inventory.Service;
import io.holdfast.chaos.hosts.ServerLife.Ended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts real servers. Each short-lived process waits until the sampler has recorded it, and
 * {@code find} prints only a process that listens, so no ordinary look sees the others.
 */
@Tag("slow")
class StartSamplerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RUN = "python3 -SE server.py";
  private static final String SERVER =
      """
      import glob, os, socket, subprocess, sys, time

      def once(name):
          return os.path.exists(name) and not os.remove(name)

      def until(text):
          end = time.time() + 30
          while not any(text in open(f).read() for f in glob.glob(os.environ['TMPDIR'] + '/*.start')):
              assert time.time() < end
              time.sleep(0.01)

      def recorded():
          until(' %d (python' % os.getpid())

      if once('abort') or 'OTHER' in os.environ:
          recorded()
          os._exit(1)
      if once('daemon'):
          recorded()
          if os.fork(): os._exit(0)
          os.setsid()
          if os.fork(): os._exit(0)
      if once('fork'):
          recorded()
          if os.fork(): os._exit(0)
      if once('respawn'):
          recorded()
          subprocess.Popen(open('/proc/self/cmdline').read().split('\\0')[:-1])
          os._exit(0)
      if once('worker'):
          if not os.fork():
              time.sleep(0.1)
              os._exit(0)
          os.wait()
      if once('helper'):
          open('abort', 'w').close()
          subprocess.call(open('/proc/self/cmdline').read().split('\\0')[:-1])
      server = socket.create_server(('127.0.0.1', int(open('port').read())))
      open('new', 'w').write(str(os.getpid()))
      os.rename('new', 'pid')
      time.sleep(120)
      """;

  @TempDir private Path folder;
  private final List<Ended> exits = new ArrayList<>();
  private int port;

  @BeforeEach
  void writeServer() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "Linux");
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Files.writeString(folder.resolve("port"), Integer.toString(port));
    Files.writeString(folder.resolve("server.py"), SERVER);
  }

  @AfterEach
  void endServer() throws Exception {
    shell("$PWD").run("the end", "kill $(cat pid) || :");
  }

  private Shell shell(String temporary) {
    return new Shell("the host", "TMPDIR=" + temporary + " sh", folder, PATIENCE);
  }

  private boolean listens() {
    return Files.exists(folder.resolve("pid"));
  }

  private ServerSockets sockets() {
    return new ServerSockets(1, List.of(port), new ConcurrentHashMap<>());
  }

  private void start(HostService service) throws Exception {
    service.start();
    service.sawReady();
    service.look();
  }

  /** Kills a server, and starts it with a command and with a file that selects its behavior. */
  private void restart(String command, String behavior) throws Exception {
    Path script = Files.writeString(folder.resolve("start"), "exec " + RUN);
    Service commands = new Service("cat pid", "exec sh start", "rm pid");
    HostService service =
        new HostService(
            shell("$PWD"), commands, new Guards(60), this::listens, sockets(), new AtomicBoolean());
    start(service);
    service.follow(List.of(port), exits::add);
    service.kill();
    Files.writeString(script, command.replace("RUN", RUN));
    Files.createFile(folder.resolve(behavior));
    start(service);
    assertThat(service.missedStart()).isEqualTo(List.of("daemon", "fork").contains(behavior));
    assertThat(folder).isDirectoryNotContaining("glob:**.start");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RUN; RUN; :",
        "INVOCATION_ID=1 setsid RUN & p=$!; wait; until grep -q \"gone $p \" *.start; do sleep 0.02; done; INVOCATION_ID=2 setsid RUN & wait"
      })
  void serverThatASupervisorReplacesBeforeItListensHasExited(String supervisor) throws Exception {
    restart(supervisor, "abort");

    assertThat(exits).singleElement().extracting(Ended::how).asString().contains("as it started");
  }

  @ParameterizedTest
  @CsvSource({
    "RUN; :, daemon",
    "RUN &, fork",
    "(sleep 0.1; exec RUN) &, respawn",
    "RUN; :, worker",
    "RUN; :, helper",
    "RUN --check; RUN; :, abort",
    "OTHER=peer RUN; RUN; :, nothing",
    "mkdir peer; cp server.py abort peer; rm abort; env -C peer RUN; RUN; :, abort"
  })
  void otherProcessesThatEndDuringAStartAreNoExits(String command, String behavior)
      throws Exception {
    restart(command, behavior);

    assertThat(exits).isEmpty();
  }

  @Test
  void wrapperThatRunsTwiceAndThenBecomesTheServerIsNoExit() throws Exception {
    String recorded = "until grep -q \"^launch .* $$ (sh)\" *.start; do sleep 0.02; done";

    restart("sh <<'A'\n%1$s\nA\nsh <<'B'\n%1$s\nexec RUN\nB\n:".formatted(recorded), "nothing");

    assertThat(exits).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "32700, 32700, true",
    "32700, 32699, false",
    "32700, 310, true",
    "305, 310, true",
    "305, 32750, false"
  })
  void idsAfterAWrapComeLast(int firstAfterTheEnd, int next, boolean wasGone) {
    String record = "wrapped since 32600\ngone 32650 before " + firstAfterTheEnd + " began\n";

    assertThat(StartSampler.wasGoneBefore(record, 32_650, next)).isEqualTo(wasGone);
  }

  @Test
  void samplerWithoutSortLeavesNoRecord() throws Exception {
    Path sort = Files.writeString(folder.resolve("sort"), "#!/bin/sh\ntouch tried\nexit 2\n");
    assertThat(sort.toFile().setExecutable(true)).isTrue();
    String script =
        "PATH=$PWD:$PATH\n%s\nwhile [ -e *.start ]; do sleep 0.02; done\n%s"
            .formatted(
                StartSampler.begin("new", "old"), StartSampler.read("new", List.of(port), ""));

    String output = shell("$PWD").run("the start", script);

    assertThat(output).doesNotContain("recording");
    assertThat(StartSampler.isComplete(output)).isFalse();
    assertThat(folder.resolve("tried")).exists();
  }

  @Test
  void samplerThatCannotWriteDoesNotStopTheStart() throws Exception {
    String script = StartSampler.begin("new", "old") + "\necho started";

    assertThat(shell("/proc").run("the start", script)).isEqualTo("started\n");
  }

  @Test
  void serverThatTheHarnessKillsAsItStartsIsNoExit() throws Exception {
    // The supervisor outlives the kills, as runit does.
    String loop = "while [ -e port ]; do if rm up; then %s; fi; sleep 0.05; done".formatted(RUN);
    shell("$PWD").run("a supervisor", Scripts.command("(" + loop + ") & echo $! >supervisor"));
    Service commands = new Service("cat pid", "touch up", "rm pid");
    HostService service =
        new HostService(
            shell("$PWD"), commands, new Guards(60), this::listens, sockets(), new AtomicBoolean());
    try {
      start(service);
      service.follow(List.of(port), exits::add);
      service.kill();
      service.start();
      service.kill();
      start(service);
      assertThat(service.missedStart()).isTrue();
    } finally {
      shell("$PWD").run("the end", "kill $(cat supervisor)");
    }

    assertThat(exits).isEmpty();
    assertThat(folder).isDirectoryNotContaining("glob:**.start");
  }
}
