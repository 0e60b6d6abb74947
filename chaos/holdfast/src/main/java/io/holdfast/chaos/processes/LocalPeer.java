package io.holdfast.chaos.processes;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Exit;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.cluster.RunningJava;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One life of a peer process: from its start to its end. Used by one thread at a time. */
final class LocalPeer extends ChildProcess {
  /** A peer that has just started on a busy machine may need this long. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(60);

  private static final long LOOK_MILLIS = 500;
  private static final String NO_CUT = "cut ;";

  private final PeerPlan plan;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  /** Commands without an answer yet; answers come in the order of the commands. */
  private int unanswered;

  /** The cut that the peer has confirmed last. */
  private String confirmedCut = NO_CUT;

  private final int place;
  private final Consumer<Exit> exits;

  /** Whether the harness ends the process, or its end has been reported. */
  private boolean accounted;

  private LocalPeer(int place, PeerPlan plan, ProcessBuilder command, Consumer<Exit> exits)
      throws IOException {
    super("peer " + plan.id(), command, plan.logFile(), Logged.ERRORS);
    this.plan = plan;
    this.place = place;
    this.exits = exits;
    Thread reader = new Thread(this::readAnswers, "answers-of-peer-" + plan.id());
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * @param exits is notified if the process ends without {@link #expectEnd}
   */
  static LocalPeer start(
      int place,
      PeerPlan plan,
      Optional<Path> planted,
      Map<String, String> environment,
      Consumer<Exit> exits)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    command.addAll(ProcessCluster.JVM_OPTIONS);
    String real = System.getProperty("java.class.path");
    signedJars(real).ifPresent(jars -> command.add("-Xbootclasspath/a:" + jars));
    command.addAll(
        planted
            .map(first -> List.of("-cp", first + File.pathSeparator + real))
            .orElseGet(RunningJava::classOptions));
    command.add(PeerMain.class.getName());
    command.add(plan.configurationFile().toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return new LocalPeer(place, plan, builder, exits);
  }

  /**
   * Checking this library's signature takes a third of a peer's start. On the boot class path,
   * where the launcher puts it too, it is not checked.
   */
  private static Optional<String> signedJars(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .filter(jar -> new File(jar).getName().startsWith("eclipse-collections-"))
        .reduce((first, next) -> first + File.pathSeparator + next);
  }

  private void readAnswers() {
    try (BufferedReader in = output()) {
      String line = in.readLine();
      while (line != null) {
        answers.add(line);
        line = in.readLine();
      }
    } catch (IOException gone) {
      // The process has ended. This wakes the threads that wait for an answer.
    }
    reportEnd();
  }

  /** The harness is about to end the process. */
  synchronized void expectEnd() {
    if (!isAlive()) {
      reportEnd();
    }
    accounted = true;
  }

  /** For a process that has ended, or has closed its output. */
  private void reportEnd() {
    int code;
    try {
      code = awaitEnd();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    synchronized (this) {
      if (!accounted) {
        accounted = true;
        long nowNanos = System.nanoTime();
        exits.accept(new Exit(place, nowNanos, nowNanos, "it exited with code " + code, log()));
      }
    }
  }

  private String log() {
    try {
      return String.join("\n", logLines(plan.logFile()));
    } catch (IOException e) {
      return "the log was not collected: " + e.getMessage();
    }
  }

  /** The state that the kernel reports, not the last command. */
  Condition condition() {
    if (!isAlive()) {
      reportEnd();
      return Condition.DOWN;
    }
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid()), "stat"));
      char state = stat.charAt(stat.lastIndexOf(')') + 2);
      return state == 'T' || state == 't' ? Condition.PAUSED : Condition.RUNNING;
    } catch (IOException gone) {
      return isAlive() ? Condition.RUNNING : Condition.DOWN;
    }
  }

  /** Cuts messages from some peers and messages to some peers. Replaces earlier cuts. */
  void cut(Set<Integer> inbound, Set<Integer> outbound) throws IOException, InterruptedException {
    String cut = "cut " + numbers(inbound) + ";" + numbers(outbound);
    if (cut.equals(confirmedCut)) {
      return;
    }
    confirmedCut = "";
    command(cut);
    confirmedCut = cut;
  }

  /** Has {@link PeerMain} carry out a command that has no result. */
  void command(String command) throws IOException, InterruptedException {
    String answer = ask(command);
    if (!answer.equals("ok")) {
      throw new IOException(
          "peer %s answered '%s' with '%s'".formatted(plan.id(), command, answer));
    }
  }

  long lost() throws IOException, InterruptedException {
    return Long.parseLong(ask("lost"));
  }

  private String ask(String command) throws IOException, InterruptedException {
    input().write(command + "\n");
    input().flush();
    unanswered++;
    long endNanos = System.nanoTime() + ANSWER_MAX.toNanos();
    while (isAlive() && System.nanoTime() - endNanos < 0) {
      String answer = answers.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
      if (answer != null && --unanswered == 0) {
        return answer;
      }
    }
    String why =
        isAlive()
            ? " did not answer '" + command + "' within " + ANSWER_MAX.toSeconds() + " s"
            : " ended before it answered '" + command + "'";
    throw new IOException("peer " + plan.id() + why + logTail());
  }

  private static String numbers(Set<Integer> peers) {
    return peers.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
  }
}
