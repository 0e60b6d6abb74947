package io.holdfast.chaos.cli;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.holdfast.containers.ContainerSettings;
import io.holdfast.chaos.report.Untested;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One kind of run in a night. A group applies to a system that offers one of the faults that the
 * group is about, and accepts its options. It then runs with all of its faults that are offered.
 *
 * @param faults none if the group does not apply
 * @param options of {@code chaos run} that differ from the defaults of a night: name, value, ...
 * @param untested what it leaves out, with the reason: itself, or some of its faults
 */
record NightlyGroup(String name, List<String> faults, List<String> options, List<Fact> untested) {
  /** The group that must enforce that one failed peer costs no lease. */
  static final String FAILOVER = "failover";

  private static final List<String> DEFAULTS =
      List.of("--workload all --time-limit 240s --every 15s --rate 20 --clients 3".split(" "));

  private static final String PEER_SET = "--peer-set";
  private static final String FAILS_ON_PURPOSE = "it loses updates on purpose, to test the checks";

  /** The groups that are secured if the system can be. Others have most of their faults without. */
  private static final List<String> SECURED = List.of("crash", "network", "members", FAILOVER);

  /** A user's options for every run that may need a plain cluster. */
  private static final List<String> MAY_NEED_PLAIN =
      words("--on --faults --schedule --client-processes --driver --endpoints --upgrade-from");

  /** The workloads that no group runs. */
  private static final List<String> UNGUARDED = List.of("unguarded-set", "unguarded-counter");

  private static final List<Template> NAMED =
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
          of("machine", "clock clock-rate clock-strobe slow-cpu neighbour", "")
              .mixedWith("pause poweroff powercut"),
          of("members", "member-remove member-replace member-demote transfer", "")
              .mixedWith("rolling-restart kill pause partition"),
          of("five", "kill partition oneway pause powercut loss poweroff", "--peers 5"),
          of("recovery", "lost-disk restore stale-names", "--every 30s"),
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
                  "client-kill client-pause client-partition client-split",
                  "--client-processes 3 --overlap 2")
              .mixedWith("kill partition"),
          // Its faults outlast the time for which availability allows no grant.
          of(
              "cached",
              "kill kill-all pause partition",
              "--workload cached-locks,availability --every 30s --rate 50 --clients 5"),
          of("load", "kill pause partition", "--workload many-locks --rate 1000 --clients 16"),
          // One fault at a time and a light load, as the promise requires.
          of(
              FAILOVER,
              "kill pause partition oneway poweroff powercut disk-hang rolling-restart",
              "--workload fenced-lock --shapes spaced"
                  + ContainerSettings.shippedDefaults().stream()
                      .map(setting -> " " + PEER_SET + " " + setting)
                      .collect(Collectors.joining())),
          // A cluster is upgraded once.
          of(Offer.UPGRADE, Offer.UPGRADE, "--on processes --every 24h"));

  /**
   * A group before it is fitted to a system.
   *
   * @param subject the faults that it is about
   * @param mixed further faults, which other groups have too
   */
  private record Template(
      String name, List<String> subject, List<String> mixed, List<String> options) {
    Template mixedWith(String faults) {
      return new Template(name, subject, words(faults), options);
    }

    NightlyGroup fittedTo(Offer offer) {
      if (subject.stream().noneMatch(offer.faults()::contains)) {
        return leftOut(
            subject.stream()
                .flatMap(fault -> offer.withheldWhy(fault).stream())
                .findFirst()
                .orElse(offer.systemName() + " has none of its faults"));
      }
      List<String> kept = new ArrayList<>();
      for (int at = 0; at < options.size(); at += 2) {
        Optional<String> refusal = offer.refusal(options.get(at), options.get(at + 1));
        if (refusal.isPresent()) {
          return leftOut(refusal.get());
        }
        if (!options.get(at).equals(PEER_SET) || offer.takesSetting(options.get(at + 1))) {
          kept.addAll(options.subList(at, at + 2));
        } else if (name.equals(FAILOVER)) {
          return leftOut("it tests the default settings of Holdfast");
        }
      }
      List<Fact> untested = new ArrayList<>();
      if (SECURED.contains(name) && offer.canSecure()) {
        offer
            .securedUnavailableWhy()
            .ifPresentOrElse(
                why -> untested.add(new Fact("TLS and principals", why)),
                () -> kept.addAll(List.of(RunCommand.SECURED, "true")));
      }
      List<String> all = Stream.concat(subject.stream(), mixed.stream()).toList();
      for (String fault : all) {
        offer.withheldWhy(fault).ifPresent(why -> untested.add(Untested.FAULT.of(fault, why)));
      }
      return new NightlyGroup(
          name, all.stream().filter(offer.faults()::contains).toList(), kept, untested);
    }

    private NightlyGroup leftOut(String why) {
      return new NightlyGroup(name, List.of(), List.of(), List.of(new Fact("group " + name, why)));
    }
  }

  private static Template of(String name, String faults, String options) {
    return new Template(name, words(faults), List.of(), words(options));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  /**
   * All groups, including those that do not apply. The group {@code other} has the faults that no
   * named group runs, so that a new fault is never left out.
   */
  static List<NightlyGroup> all(Offer offer) {
    List<NightlyGroup> groups = new ArrayList<>();
    List<String> others = new ArrayList<>(offer.faults());
    for (Template template : NAMED) {
      NightlyGroup group = template.fittedTo(offer);
      groups.add(group);
      others.removeAll(group.faults);
    }
    if (!others.isEmpty()) {
      groups.add(new NightlyGroup("other", others, List.of(), List.of()));
    }
    return groups;
  }

  /** What no run of these groups can test, with the reason. */
  static List<Fact> untested(List<NightlyGroup> groups, Offer offer) {
    return Stream.concat(
            groups.stream().flatMap(group -> group.untested.stream()).distinct(),
            UNGUARDED.stream()
                .filter(offer::hasWorkload)
                .map(name -> Untested.WORKLOAD.of(name, FAILS_ON_PURPOSE)))
        .toList();
  }

  boolean applies() {
    return !faults.isEmpty();
  }

  /** The same with the former version, which only the group {@code upgrade} needs. */
  NightlyGroup upgradingFrom(Path former) {
    List<String> all =
        Stream.concat(options.stream(), Stream.of("--upgrade-from", former.toString())).toList();
    return name.equals(Offer.UPGRADE) ? new NightlyGroup(name, faults, all, untested) : this;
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
    List<String> given = overrides.stream().map(word -> word.split("=", 2)[0]).toList();
    given.stream().filter(option -> !option.equals(PEER_SET)).forEach(merged::remove);
    if (given.stream().anyMatch(MAY_NEED_PLAIN::contains)) {
      merged.remove(RunCommand.SECURED);
    }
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
