package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Listeners;
import io.holdfast.chaos.cluster.PacketFilter;
import io.holdfast.chaos.hosts.Inventory.Commands;
import io.holdfast.chaos.hosts.Inventory.Host;
import io.holdfast.chaos.hosts.Inventory.OwnFault;
import io.holdfast.chaos.hosts.Inventory.Service;
import io.holdfast.chaos.system.SystemUnderTest;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The scripts that a {@link HostCluster} can run for some faults, each once with its shells. */
final class DryRun {
  private static final String ID = "ID";
  private static final String PROCESSES = "PID:START-TIME";

  private final Inventory inventory;
  private final List<String> faults;

  /** By purpose, by script: the commands that receive it. */
  private final Map<String, Map<String, Set<String>>> steps = new LinkedHashMap<>();

  DryRun(SystemUnderTest system, Inventory inventory, List<String> faults) {
    this.inventory = inventory;
    this.faults = faults;
    List<Integer> peers = IntStream.rangeClosed(1, inventory.hosts().size()).boxed().toList();
    for (int peer : peers) {
      Host host = inventory.host(peer);
      String shell = host.shell().orElse(Shell.LOCAL);
      if (host.shell().isPresent()) {
        add("check the shell", shell, ":");
        if (!faults.isEmpty()) {
          add("check the watchdog", shell, Scripts.NOTHING);
        }
      }
      host.service()
          .ifPresent(
              service ->
                  addService(
                      shell,
                      service,
                      HostCluster.ports(system, host),
                      HostCluster.allPorts(system, inventory, peer)));
      if (Need.FIREWALL.isIn(faults)) {
        PacketFilter filter = HostLinks.filter(inventory, ID);
        List<String> rules = HostLinks.rules(inventory, filter, peer, peers);
        add("check the firewall", shell, Scripts.rehearseCut(filter, rules));
        add("partition, with the rules for some of the peers", shell, Scripts.cut(filter, rules));
        add("count dropped packets", shell, Scripts.dropped(filter));
      }
      addOwnFaults(shell, peer);
      host.logs()
          .ifPresent(
              it ->
                  add(
                      "collect the log",
                      it.onHost() ? shell : Shell.LOCAL,
                      Scripts.logs(it.command())));
    }
  }

  private void addService(
      String shell, Service service, List<Integer> ports, List<Integer> allPorts) {
    add("find the server", shell, Scripts.find(service));
    add("find the server among several processes", shell, Scripts.identify(ports, PROCESSES));
    add("start the server if it is down", shell, Scripts.start(service));
    add("stop the server if it was down before the run", shell, Scripts.command(service.stop()));
    if (Need.processes(faults)) {
      add("check the permission to signal", shell, Scripts.maySignal(PROCESSES));
      add(
          "see whether the server, or its parent, listens",
          shell,
          Listeners.held(allPorts, PROCESSES));
      add("record new processes, before each start", shell, StartSampler.begin(ID, ID));
      add("read that record", shell, StartSampler.read(ID, ports, PROCESSES));
      add("remove that record", shell, StartSampler.end(ID));
    }
    if (Need.KILL.isIn(faults)) {
      add("kill", shell, Scripts.kill(service, PROCESSES));
      add(
          "first kill of a server that is not seen to listen",
          shell,
          Scripts.killAlone(service, PROCESSES));
    }
    if (Need.PAUSE.isIn(faults)) {
      add("pause", shell, Scripts.pause(PROCESSES));
      add("see whether the server talks to other peers", shell, Listeners.localPorts(PROCESSES));
    }
    if (Need.STOP.isIn(faults)) {
      add("rolling-restart", shell, Scripts.stop(service));
    }
  }

  private void addOwnFaults(String hostShell, int peer) {
    for (OwnFault fault : inventory.faults()) {
      if (faults.contains(fault.name())) {
        String shell = fault.onHost() ? hostShell : Shell.LOCAL;
        Commands commands = fault.commands().get(peer - 1);
        add(fault.name(), shell, Scripts.own(commands));
        add(fault.name() + ": verify", shell, Scripts.command(commands.verify()));
      }
    }
  }

  private void add(String purpose, String shell, Scripts.Fault fault) {
    add("renew a fault's watchdog", shell, Scripts.renew(ID));
    add(purpose + ": begin", shell, Scripts.begin(ID, fault, Guards.LEASE_SECONDS));
    add(purpose + ": end", shell, Scripts.end(ID, fault));
  }

  private void add(String purpose, String shell, String script) {
    steps
        .computeIfAbsent(purpose, any -> new LinkedHashMap<>())
        .computeIfAbsent(script, any -> new LinkedHashSet<>())
        .add(shell);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append("# Each script is the standard input of the commands above it, under 'set -e'.\n");
    text.append(
        "# %s is random; %s are the processes that 'find' shows.\n".formatted(ID, PROCESSES));
    if (Need.processes(faults) || Need.FIREWALL.isIn(faults)) {
      text.append(
          "# A pause or partition may hit all hosts at once, unless --shapes leaves out all-peers.\n");
      text.append(
          "# A kill does so only with the fault kill-all, or if --shapes names all-peers.\n");
      text.append("# Only --scenes adds a series of short partitions and pauses at the end.\n");
      if (faults.containsAll(List.of("pause", "partition"))) {
        text.append(
            "# The leader may be paused inside a partition, unless you pass --scenes 0s.\n");
      }
    }
    steps.forEach(
        (purpose, scripts) ->
            scripts.forEach(
                (script, shells) -> {
                  text.append("\n# ").append(purpose).append('\n');
                  shells.forEach(shell -> text.append("$ ").append(shell).append('\n'));
                  text.append(script.indent(4));
                }));
    return text.toString();
  }
}
