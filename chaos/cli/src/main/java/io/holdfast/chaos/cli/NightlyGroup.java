package io.holdfast.chaos.cli;

import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One kind of run in a night.
 *
 * @param options of {@code chaos run} that differ from the defaults of a night: name, value, ...
 */
record NightlyGroup(String name, List<String> faults, List<String> options) {
  private static final List<String> DEFAULTS =
      List.of("--workload all --time-limit 240s --every 15s --rate 20 --clients 3".split(" "));

  private static final String UPGRADE = "upgrade";
  private static final String FAILS_ON_PURPOSE = "it loses updates on purpose, to test the checks";

  /** What no group runs, with the reason. */
  static final List<Fact> UNTESTED =
      List.of(
          new Fact("workload unguarded-set", FAILS_ON_PURPOSE),
          new Fact("workload unguarded-counter", FAILS_ON_PURPOSE));

  private static final List<NightlyGroup> NAMED =
      List.of(
          of("crash", "kill kill-majority kill-all pause pause-all hammer rolling-restart", ""),
          of(
              "network",
              "partition oneway loss reset slow-network poweroff delay reorder duplicate corrupt",
              ""),
          of(
              "disk",
              "powercut powercut-majority powercut-all disk-full disk-full-briefly disk-no-inodes"
                  + " disk-readonly disk-error disk-hang disk-stutter",
              ""),
          of(
              "machine",
              "clock clock-rate clock-strobe slow-cpu pause poweroff powercut neighbour",
              ""),
          of(
              "members",
              "member-remove member-replace member-demote transfer rolling-restart kill pause"
                  + " partition",
              ""),
          of("five", "kill partition oneway pause powercut loss poweroff", "--peers 5"),
          of("recovery", "lost-disk restore", "--every 30s"),
          of(
              "healing",
              "damage damage-while-down damage-majority damage-all member-move",
              "--every 30s --peer-set data.heal=true --peer-set data.scrub-interval-millis=5000"),
          of(
              "overlap",
              "kill pause partition oneway loss powercut disk-hang member-replace member-demote lost-disk mid-election",
              "--overlap 3 --every 20s"),
          of(
              "aimed",
              "mid-election mid-snapshot mid-membership",
              "--every 30s --peer-set snapshot.log-entries=2000 --peer-set snapshot.entries-kept=200"),
          // Alone, because it compares latencies, and at a rate that gives a p99 in two minutes.
          of("neighbour", "neighbour", "--workload availability --rate 50"),
          of(
              "split-vote",
              "split-vote",
              "--every 60s --peer-set raft.election-timeout-min-millis=10000"
                  + " --peer-set raft.election-timeout-max-millis=12000"),
          of(
              "clients",
              "client-kill client-pause client-partition kill partition",
              "--client-processes 3 --overlap 2"),
          // Its faults outlast the time for which availability allows no grant.
          of(
              "cached",
              "kill kill-all pause partition",
              "--workload cached-locks,availability --every 30s --rate 50 --clients 5"),
          of("load", "kill pause partition", "--workload many-locks --rate 1000 --clients 16"),
          // A cluster is upgraded once.
          of(UPGRADE, UPGRADE, "--on processes --every 24h"));

  /** The faults of a testbed, and those of the client processes. */
  static List<String> faultsOf(Testbed testbed) {
    return Stream.concat(
            testbed.nemeses().stream().map(Nemesis::name),
            ClientFault.all().stream().map(ClientFault::faultName))
        .toList();
  }

  private static NightlyGroup of(String name, String faults, String options) {
    return new NightlyGroup(
        name,
        List.of(faults.split(" ")),
        options.isEmpty() ? List.of() : List.of(options.split(" ")));
  }

  /**
   * All groups, each with those of its faults that are available, which may be none. The group
   * {@code other} has the faults that no named group has, so that a new fault is never left out.
   */
  static List<NightlyGroup> all(List<String> available) {
    List<NightlyGroup> groups = new ArrayList<>();
    List<String> others = new ArrayList<>(available);
    for (NightlyGroup group : NAMED) {
      List<String> faults = group.faults.stream().filter(available::contains).toList();
      groups.add(new NightlyGroup(group.name, faults, group.options));
      others.removeAll(faults);
    }
    if (!others.isEmpty()) {
      groups.add(new NightlyGroup("other", others, List.of()));
    }
    return groups;
  }

  /** This group if a former version is at hand, which only the group {@code upgrade} needs. */
  NightlyGroup upgradingFrom(Path former) {
    List<String> all =
        Stream.concat(options.stream(), Stream.of("--upgrade-from", former.toString())).toList();
    return name.equals(UPGRADE) ? new NightlyGroup(name, List.of(UPGRADE), all) : this;
  }

  /** What it leaves out, with the reason: itself, or the faults that are not available. */
  Stream<Fact> untested() {
    return faults.isEmpty()
        ? Stream.of(new Fact("group " + name, needs()))
        : NAMED.stream()
            .filter(whole -> whole.name.equals(name))
            .flatMap(whole -> whole.faults.stream())
            .filter(fault -> !faults.contains(fault))
            .map(fault -> new Fact("fault " + fault, needs()));
  }

  /** What it lacks if faults are missing. */
  String needs() {
    return name.equals(UPGRADE)
        ? "needs --upgrade-from with an archive of a former version, from .ci/former-program"
        : "needs --on containers";
  }

  /**
   * The arguments of {@code chaos run}.
   *
   * @param on where the peers run, unless the group determines that
   * @param overrides the user's options, which replace those of the same name but {@code
   *     --peer-set}
   */
  List<String> arguments(String on, List<String> overrides) {
    Map<String, List<String>> merged = byName(DEFAULTS);
    merged.put("--on", List.of(on));
    merged.put("--label", List.of(name));
    merged.put("--faults", List.of(String.join(",", faults)));
    merged.putAll(byName(options));
    overrides.stream()
        .map(word -> word.split("=", 2)[0])
        .filter(option -> !option.equals("--peer-set"))
        .forEach(merged::remove);
    List<String> arguments = new ArrayList<>();
    merged.forEach((option, values) -> values.forEach(it -> arguments.addAll(List.of(option, it))));
    arguments.addAll(overrides);
    return arguments;
  }

  private static Map<String, List<String>> byName(List<String> pairs) {
    Map<String, List<String>> byName = new LinkedHashMap<>();
    for (int at = 0; at < pairs.size(); at += 2) {
      byName.computeIfAbsent(pairs.get(at), name -> new ArrayList<>()).add(pairs.get(at + 1));
    }
    return byName;
  }
}
