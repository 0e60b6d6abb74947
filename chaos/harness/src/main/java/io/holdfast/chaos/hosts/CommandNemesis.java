package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.hosts.Guards.Guard;
import io.holdfast.chaos.hosts.Inventory.Commands;
import io.holdfast.chaos.hosts.Inventory.OwnFault;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Targets;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/** A descriptor's own fault. It runs alone, because the harness cannot know what it changes. */
record CommandNemesis(OwnFault fault) implements Nemesis {
  @Override
  public String name() {
    return fault.name();
  }

  @Override
  public String description() {
    return "Runs the descriptor's commands on " + (fault.onHost() ? "a host." : "this machine.");
  }

  @Override
  public boolean mayEndServers() {
    return fault.endsServers().orElse(true);
  }

  @Override
  public boolean declaresExits() {
    return fault.endsServers().isPresent();
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    HostCluster hosts = (HostCluster) cluster;
    int peer = Targets.shuffled(cluster.peers(), choices).get(0);
    if (fault.hitsOnePeer()) {
      Targets.endanger(choices, List.of(peer));
    }
    Commands commands = fault.commands().get(peer - 1);
    Shell shell = hosts.shell(peer, fault.onHost());
    Guard guard =
        hosts.guards().begin(shell, Guards.newId(), "the fault " + name(), Scripts.own(commands));
    return new Made(
        "began " + name() + (fault.hitsOnePeer() ? " on peer " + peer : ""),
        () -> verify(shell, commands.verify()),
        guard::end);
  }

  private String verify(Shell shell, String command) throws NemesisException, InterruptedException {
    try {
      String output = shell.run("its command 'verify'", Scripts.command(command));
      return "its command 'verify' passed" + Shell.excerpt(output);
    } catch (IOException e) {
      throw new NemesisException(name() + ": " + e.getMessage());
    }
  }
}
