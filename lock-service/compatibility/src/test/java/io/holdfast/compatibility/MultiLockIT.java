package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Programs beside a waiting multi-lock, with the client of a release: they end alike on that
 * release's peer and on today's.
 */
@Tag("slow")
class MultiLockIT {
  private static final String PAUSE = "lock.overtake-pause-millis = ";

  @TempDir private Path folder;

  /** The rows with a pause are those of "Settings for older programs" in docs/upgrading.md. */
  @ParameterizedTest
  @CsvSource({
    "55f86a66, , the multi-lock, worker worker-in-session worker-tries",
    "55f86a66, -1, the multi-lock, worker-gives-up",
    "7c7defb0, , the request, nested-thread nested-in-session nested-equal-limits"
        + " nested-in-two-clients",
    "7c7defb0, 0, the request, nested-own-timeout"
  })
  void programsOfAReleaseKeepTheirOrderOfGrants(
      String release, Long pauseMillis, String first, String scenarios) throws Exception {
    ReleaseBuild old = new ReleaseBuild(new Release(release));
    Path program = Files.createDirectory(folder.resolve("program"));
    old.compileProgram("BesideMultiLock", program);
    String[] settings = pauseMillis == null ? new String[0] : new String[] {PAUSE + pauseMillis};
    try (URLClassLoader loader = old.loader(program)) {
      try (Peer peer = start("old", old.classPath())) {
        assertThat(run(loader, peer, scenarios)).as("on the release").containsOnly(first);
      }
      try (Peer peer = start("new", Peer.OWN_CLASS_PATH, settings)) {
        assertThat(run(loader, peer, scenarios)).as(scenarios).containsOnly(first);
      }
    }
  }

  @Test
  void nestedCommandsOfTheReleasePassBeforeTheirTimeLimit() throws Exception {
    String classPath = new ReleaseBuild(new Release("7c7defb0")).classPath();
    try (Peer peer = start("new", Peer.OWN_CLASS_PATH)) {
      assertNests(peer, classPath, "lock b --wait 10s -- true");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "lock b --wait 1m -- true",
    "lock between --ttl 5m -- \"$0\" lock b --wait 1m -- true",
    "acquire b --wait 1m --session $HOLDFAST_SESSION"
  })
  void todaysCommandsDeclareTheirNesting(String inner) throws Exception {
    try (Peer peer = start("new", Peer.OWN_CLASS_PATH, PAUSE + -1)) {
      assertNests(peer, Peer.OWN_CLASS_PATH, inner);
    }
  }

  /** Runs the inner command under the lock a, once a multi-lock waits for a and b. */
  private void assertNests(Peer peer, String classPath, String inner) throws Exception {
    Path holdfast =
        Files.writeString(
            folder.resolve("holdfast"),
            "#!/bin/sh\nexec '%s' -XX:TieredStopAtLevel=1 io.holdfast.cli.Main \"$@\"\n"
                .formatted(RunningJava.program()));
    assertThat(holdfast.toFile().setExecutable(true)).isTrue();
    Path log = folder.resolve("job.log");
    String script = "read go && \"$0\" " + inner;
    ProcessBuilder command =
        new ProcessBuilder(
                "" + holdfast, "lock", "a", "--ttl", "5m", "--", "sh", "-c", script, "" + holdfast)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command.environment().put("CLASSPATH", classPath);
    command.environment().put("HOLDFAST_ENDPOINTS", peer.address());
    Process job = command.start();
    try {
      peer.await("a is held", () -> !peer.get("/v1/locks/a").json().path("holders").isEmpty());
      String both = "{'session':%d,'requestId':'both','locks':['a','b'],'waitMillis':-1}";
      assertThat(peer.post("/v1/acquire-all", both.formatted(peer.openSession())).status())
          .isEqualTo(202);
      job.getOutputStream().write('\n');
      job.getOutputStream().close();
      assertThat(job.waitFor()).as(() -> read(log)).isZero();
    } finally {
      job.destroy();
    }
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private Peer start(String name, String classPath, String... settings) throws Exception {
    Path home = Files.createDirectory(folder.resolve(name));
    Peer peer = new Peer(Peer.configure(name, home, 1, settings).get(0), classPath);
    peer.awaitReady();
    return peer;
  }

  private static List<Object> run(ClassLoader loader, Peer peer, String scenarios)
      throws Exception {
    List<Callable<Object>> programs = new ArrayList<>();
    for (String scenario : scenarios.split(" ", -1)) {
      Callable<?> program =
          (Callable<?>)
              loader
                  .loadClass("BesideMultiLock")
                  .getConstructor(String.class, String.class)
                  .newInstance(peer.address(), scenario);
      programs.add(program::call);
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Object> results = new ArrayList<>();
      for (Future<Object> result : threads.invokeAll(programs)) {
        results.add(result.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }
}
