package io.holdfast.bench.compare;

import com.fasterxml.jackson.core.JsonFactory;
import io.holdfast.bench.holdfast.FirstGrant;
import io.holdfast.bench.worker.Access;
import io.holdfast.bench.worker.Figure;
import io.holdfast.cli.cluster.RunningJava;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The part {@code commands}: short processes, from their start to their exit. */
final class Commands {
  private static final String TITLE = "Commands, from start to exit";
  private static final int ROUNDS = 5;

  /**
   * Prints the seconds of wall, user and system time, then the peak kilobytes. Only the shell gives
   * milliseconds, and only GNU time the memory. An exit code up to $1 is a success if the output
   * names the last argument, as a verdict does; a JVM that cannot start exits with 1 too.
   */
  private static final String TIMED =
      """
      most=$1; shift; TIMEFORMAT='%3R %3U %3S'
      { time command time -q -f %M -o "$0.peak" "$@" >"$0" 2>&1; } 2>&1
      code=$?
      ((code == 0)) || { ((code <= most)) && grep -qF -- "${!#}" "$0"; } ||
        { echo "$*:" >&2; tail "$0" >&2; exit 1; }
      cat "$0.peak"
      """;

  /** What a system is asked to do. */
  private enum Task {
    LOCK("lock"),
    ONCE("once"),
    STATUS("status"),
    JAVA("a new Java client's first lock"),
    FIRST("a new installation's first lock"),
    CHECK("check");

    private final String title;

    Task(String title) {
      this.title = title;
    }
  }

  private final Turns turns;
  private final Plan plan;
  private final Map<Build, String> launchers = new HashMap<>();

  /** Installs each build. */
  Commands(Turns turns, Plan plan) throws IOException {
    this.turns = turns;
    this.plan = plan;
    for (Build build : turns.programs().builds()) {
      build.buildRelease();
      launchers.put(build, build.install(turns.directory()));
    }
  }

  /** The systems run only meanwhile. The first round fills the caches, and is not counted. */
  void run(List<Contender> systems, boolean tls) {
    List<Task> tasks = new ArrayList<>(List.of(Task.LOCK, Task.ONCE, Task.STATUS));
    if (!tls) {
      tasks.add(Task.JAVA);
      plan.histories().ifPresent(folder -> tasks.add(Task.CHECK));
    }
    systems.forEach(turns::launch);
    for (int round = 0; round <= ROUNDS; round++) {
      for (Task task : tasks) {
        measure(systems, task, round);
      }
    }
    for (int start = 1; !tls && start <= plan.trials().starts(); start++) {
      measure(systems, Task.FIRST, start);
    }
    turns.stop(systems);
  }

  private void measure(List<Contender> systems, Task task, int round) {
    for (Contender system : systems) {
      turns.attempt(
          system,
          worker -> {
            Access access = worker.ask(it -> it.system().access());
            boolean etcd = system.isOf(Contender.ETCD);
            List<String> command = etcd ? etcdctl(task) : holdfast(system, task, round);
            if (command.isEmpty()) {
              return;
            }
            List<Figure> figures = time(command, environment(access), task == Task.CHECK ? 1 : 0);
            if (round > 0) {
              String load = task.title + (access.caFile() == null ? "" : ", TLS");
              String name = etcd ? etcdctlVersion() : worker.version();
              turns.sample(
                  new Samples.Row(TITLE, load, name, system.isOf(Contender.HOLDFAST)), figures);
            }
          });
    }
  }

  /** Empty if etcd has nothing like it. Its nearest to {@code once} is a lock. */
  private static List<String> etcdctl(Task task) {
    return switch (task) {
      case LOCK, ONCE -> List.of("etcdctl", "lock", "compare/command", "true");
      case STATUS -> List.of("etcdctl", "endpoint", "status");
      case JAVA, FIRST, CHECK -> List.of();
    };
  }

  private static String etcdctlVersion() throws IOException {
    String lines = Child.output(List.of("etcdctl", "version"));
    return lines.lines().findFirst().orElseThrow().replace(" version:", "");
  }

  private List<String> holdfast(Contender system, Task task, int round) throws IOException {
    Build build = turns.programs().buildOf(system);
    String launcher =
        task == Task.FIRST
            ? build.install(turns.directory())
            : Objects.requireNonNull(launchers.get(build));
    return switch (task) {
      case LOCK, FIRST -> List.of(launcher, "lock", "compare/command", "--", "true");
      case ONCE -> List.of(launcher, "once", "compare/job/" + round, "--every", "1h", "--", "true");
      case STATUS -> List.of(launcher, "status");
      case JAVA -> firstGrant(build);
      case CHECK -> check(launcher);
    };
  }

  private static List<String> firstGrant(Build build) {
    String classPath =
        String.join(
            File.pathSeparator,
            build.clientJars(),
            Requirement.placeOf(JsonFactory.class),
            Requirement.placeOf(FirstGrant.class));
    return List.of(RunningJava.program(), "-cp", classPath, FirstGrant.class.getName());
  }

  private List<String> check(String launcher) throws IOException {
    try (Stream<Path> files = Files.list(plan.histories().orElseThrow())) {
      return Stream.concat(Stream.of(launcher, "check"), files.map(Path::toString).sorted())
          .toList();
    }
  }

  private static Map<String, String> environment(Access access) {
    String endpoints = String.join(",", access.addresses());
    String ca = access.caFile();
    return ca == null
        ? Map.of("HOLDFAST_ENDPOINTS", endpoints, "ETCDCTL_ENDPOINTS", endpoints)
        : Map.of(
            "HOLDFAST_ENDPOINTS", endpoints,
            "HOLDFAST_TLS_CA", ca,
            "ETCDCTL_ENDPOINTS", "https://" + endpoints.replace(",", ",https://"),
            "ETCDCTL_CACERT", ca);
  }

  private List<Figure> time(List<String> command, Map<String, String> environment, int exitMax)
      throws IOException {
    String log = turns.directory().resolve("command.log").toString();
    List<String> timed = new ArrayList<>(List.of("bash", "-c", TIMED, log, "" + exitMax));
    timed.addAll(command);
    double[] values =
        Stream.of(Child.output(timed, environment).replace(',', '.').split("\\s+", -1))
            .mapToDouble(Double::parseDouble)
            .toArray();
    return List.of(
        Figure.of("wall ms", Math.rint(values[0] * 1e3)),
        Figure.of("CPU ms", Math.rint((values[1] + values[2]) * 1e3)),
        Figure.of("peak MB", Math.rint(values[3] / 1024)));
  }
}
