package io.holdfast.bench.worker;

import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.ChildProcess.Logged;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** The processes of a system's members. Safe for use by several threads. */
public final class Members implements AutoCloseable {
  /** The address of every member. */
  public static final String HOST = "127.0.0.1";

  /** The same for every member that is a JVM, except those of Holdfast's launcher. */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx512m");

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
  private static final int CONNECT_TIMEOUT_MILLIS = 20;

  private final Path directory;
  private final SortedMap<Integer, ChildProcess> processes = new TreeMap<>();

  /**
   * @param directory for each member's own folder and its log
   */
  public Members(Path directory) {
    this.directory = directory;
  }

  /** A member's own folder. */
  public Path folder(int member) throws IOException {
    return Files.createDirectories(directory.resolve("member-" + (member + 1)));
  }

  /** The command for a member with this process's own libraries. */
  public static List<String> java(List<String> moreOptions, String mainClass, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    command.addAll(JVM_OPTIONS);
    command.addAll(moreOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Starts a member; what it prints goes to the log in its folder. */
  public synchronized void start(int member, List<String> command) throws IOException {
    Path log = folder(member).resolve("member.log");
    ChildProcess process =
        new ChildProcess("member " + (member + 1), new ProcessBuilder(command), log, Logged.ALL);
    processes.put(member, process);
  }

  /** Ends a member at once (SIGKILL), and waits until it is gone. */
  public void kill(int member) throws InterruptedException {
    process(member).kill();
  }

  /** Stops a member gracefully (SIGTERM), and waits until it is gone. */
  public void stop(int member) throws InterruptedException {
    stopGracefully(process(member));
  }

  /** Sends SIGTERM and waits. Throws if the process had to be killed. */
  public static void stopGracefully(ChildProcess member) throws InterruptedException {
    if (!member.stop(STOP_TIMEOUT)) {
      throw new IllegalStateException(
          "a member did not stop within " + STOP_TIMEOUT.toSeconds() + " s" + member.logTail());
    }
  }

  private synchronized ChildProcess process(int member) {
    ChildProcess process = processes.get(member);
    if (process == null) {
      throw new IllegalArgumentException("member " + member + " was never started");
    }
    return process;
  }

  /** The members that live, ascending. */
  public synchronized List<Integer> alive() {
    return processes.keySet().stream().filter(member -> process(member).isAlive()).toList();
  }

  /** Of the members that live. */
  public synchronized List<Long> pids() {
    return processes.values().stream()
        .filter(ChildProcess::isAlive)
        .map(ChildProcess::pid)
        .toList();
  }

  /** Ends all members, waits, and kills those that do not end in time. */
  @Override
  public synchronized void close() {
    ChildProcess.stopAll(processes.values());
  }

  /** Where a member listens. */
  public static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Reserves ports for members. */
  public static List<Integer> freePorts(int count) throws IOException {
    return Ports.reserve(count);
  }

  /** Waits until a probe returns true instead of false or an exception. */
  public static void await(String what, Callable<Boolean> probe) throws InterruptedException {
    try {
      Poll.until(START_TIMEOUT, probe);
    } catch (TimeoutException late) {
      throw new IllegalStateException(late.getMessage() + " waiting for " + what, late.getCause());
    }
  }

  /** Waits until a process listens there. */
  public static void awaitPort(int port) throws InterruptedException {
    await(
        "a listener on port " + port,
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(address(port), CONNECT_TIMEOUT_MILLIS);
            return true;
          }
        });
  }
}
