package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.Measured;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The part {@code libraries}: the client of each language in a closed loop, beside its rivals. */
final class Libraries {
  private static final String TITLE = "Client libraries";
  private static final List<Integer> CALLERS = List.of(1, 64);

  /** The one that sees Debian's packages. */
  private static final String PYTHON = "/usr/bin/python3";

  private static final String BUILD_NODE =
      "cd \"$0\" && source .ci/tools && build_node_client \"$1\" >&2 && command -v node";

  /**
   * A program that takes the further arguments HOST:PORT, CALLERS, WARM_UP_SECONDS and SECONDS. It
   * prints its pairs per second, its microseconds of CPU time per pair, and what it runs on.
   */
  private record Program(String language, Contender system, List<String> command) {}

  private final Turns turns;
  private final Plan.Timing timing;
  private final List<Program> programs = new ArrayList<>();

  /** Builds the programs. */
  Libraries(Turns turns, Plan.Timing timing) throws IOException {
    this.turns = turns;
    this.timing = timing;
    Path checkout = turns.programs().ours().checkout();
    Path clients = checkout.resolve("lock-service/clients");
    String go = turns.directory().resolve("pairs-go").toAbsolutePath().toString();
    Child.output(List.of("go", "build", "-C", clients + "/go", "-o", go, "./internal/pairs"));
    programs.add(new Program("Go", Contender.HOLDFAST, List.of(go)));
    String copy = turns.directory().resolve("pairs-node").toAbsolutePath().toString();
    String node = Child.output(List.of("bash", "-c", BUILD_NODE, checkout.toString(), copy));
    programs.add(new Program("Node", Contender.HOLDFAST, List.of(node, copy + "/tools/pairs.mts")));
    addPython(clients, "threads", Contender.HOLDFAST, Contender.REDIS_MEMORY, Contender.ETCD);
    addPython(clients, "tasks", Contender.HOLDFAST, Contender.REDIS_MEMORY);
  }

  private void addPython(Path clients, String style, Contender... systems) {
    for (Contender system : systems) {
      List<String> command =
          List.of(PYTHON, clients + "/python/tools/pairs.py", system.id(), style);
      programs.add(new Program("Python with " + style, system, command));
    }
  }

  /** Measures those systems that are running. */
  void run() {
    for (int round = 1; round <= timing.rounds(); round++) {
      for (int callers : CALLERS) {
        measureJava(Contender.HOLDFAST, callers);
        measureJava(Contender.REDIS_MEMORY, callers);
        programs.forEach(program -> measure(program, callers));
      }
    }
  }

  private void measureJava(Contender system, int callers) {
    Load load = new Load.Pairs(callers, callers);
    turns.attempt(
        system,
        worker -> {
          Measured measured =
              Turns.faultless(worker.load(load, timing.warmUpSeconds(), timing.seconds(), 0));
          turns.sample(
              row("Java", callers, system, worker.version()),
              figures(measured.perSecond(), measured.driverCpuMicros()));
        });
  }

  private void measure(Program program, int callers) {
    turns.attempt(
        program.system(),
        worker -> {
          List<String> command = new ArrayList<>(program.command());
          command.add(worker.ask(it -> it.system().access()).leader());
          command.addAll(List.of("" + callers, "" + timing.warmUpSeconds(), "" + timing.seconds()));
          String[] words = Child.output(command).split(" ", 3);
          String name = program.system().title() + ", " + words[2];
          turns.sample(
              row(program.language(), callers, program.system(), name),
              figures(Double.parseDouble(words[0]), Double.parseDouble(words[1])));
        });
  }

  private static Samples.Row row(String language, int callers, Contender system, String name) {
    String load = language + ", " + callers + (callers == 1 ? " caller" : " callers");
    return new Samples.Row(TITLE, load, name, system.equals(Contender.HOLDFAST));
  }

  private static List<Figure> figures(double perSecond, double cpuMicros) {
    return List.of(
        Figure.of("pairs/s", Math.rint(perSecond)),
        Figure.of("client CPU us/pair", Math.rint(cpuMicros)));
  }
}
