package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.cli.cluster.RunningJava;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A client that takes as much as it can get, while the others work. It would have a machine of its
 * own, so it runs as a process that gives way to those that are measured.
 */
record NeighbourNemesis(String name, String description) implements Nemesis {
  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices) throws IOException {
    List<String> command = new ArrayList<>(List.of("nice", "-n", "19"));
    command.add(RunningJava.program());
    command.addAll(RunningJava.withCollector(List.of("-XX:TieredStopAtLevel=1", "-Xmx256m")));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.addAll(List.of(Neighbour.class.getName(), Long.toString(choices.nextLong())));
    command.addAll(cluster.clientAddresses());
    Process neighbour =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return new Made(
        "a greedy client flooded every peer",
        true,
        () -> seenAnswered(neighbour),
        () -> neighbour.destroyForcibly().waitFor());
  }

  private static String seenAnswered(Process neighbour) throws NemesisException, IOException {
    try (BufferedReader told = neighbour.inputReader(StandardCharsets.US_ASCII)) {
      String answers = told.readLine();
      if (answers == null || answers.equals("0")) {
        throw new NemesisException("neighbour: no peer has answered any of its requests");
      }
      return "the peers answered its requests";
    }
  }
}
