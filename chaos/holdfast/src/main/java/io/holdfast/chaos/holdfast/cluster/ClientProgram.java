package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A running client program that stands for another machine. */
public interface ClientProgram {
  /** Waits for its first line of output; empty if it ends without one. */
  String firstLine() throws IOException, InterruptedException;

  /** Ends it at once, and waits until it is gone. */
  void kill() throws IOException, InterruptedException;

  /** Its command, with the lowest priority: it must not take the measured clients' processor. */
  static List<String> command(
      String java, String classPath, Class<?> main, long seed, List<String> peers) {
    List<String> command = new ArrayList<>(List.of("nice", "-n", "19", java));
    command.addAll(RunningJava.withCollector(List.of("-XX:TieredStopAtLevel=1", "-Xmx256m")));
    command.addAll(List.of("-cp", classPath, main.getName(), Long.toString(seed)));
    command.addAll(peers);
    return command;
  }
}
