package io.holdfast.chaos.cli;

import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workloads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a night can do to a system, as far as that is known before it starts. What only a run can
 * find out, such as the kernel's features, that run reports as not tested.
 */
final class Offer {
  static final String UPGRADE = "upgrade";

  private final SystemUnderTest system;

  /** On existing machines, workloads with clients of their own would bypass the lock prefix. */
  private final boolean hasOwnClients;

  private final boolean canSecure;
  private final Optional<String> securedUnavailableWhy;
  private final List<String> faults = new ArrayList<>();
  private final Map<String, String> withheld = new LinkedHashMap<>();

  /**
   * @param named the only faults that may be made; empty for all that apply
   * @param hasFormer whether there is a former version to upgrade from
   */
  Offer(SystemUnderTest system, Testbed testbed, List<String> named, boolean hasFormer) {
    this.system = system;
    this.hasOwnClients = !(testbed instanceof HostTestbed);
    this.canSecure = secures(testbed);
    this.securedUnavailableWhy = testbed.securedUnavailableWhy();
    for (Nemesis nemesis : testbed.nemeses()) {
      add(nemesis.name(), named, named.isEmpty() ? nemesis.onlyByNameWhy() : Optional.empty());
    }
    ClientFault.all().forEach(fault -> add(fault.faultName(), named, Optional.empty()));
    if (Testbeds.of(system).stream().anyMatch(Offer::upgrades)) {
      String why =
          "needs --upgrade-from with an archive of a former version, from .ci/former-program";
      add(UPGRADE, named, hasFormer ? Optional.empty() : Optional.of(why));
    }
    for (Testbed other : Testbeds.of(system)) {
      other.nemeses().stream()
          .filter(it -> !faults.contains(it.name()))
          .forEach(it -> withheld.putIfAbsent(it.name(), "needs --on " + other.name()));
    }
  }

  /** A testbed reads the archive only when it starts peers. */
  private static boolean upgrades(Testbed testbed) {
    try {
      return testbed.upgradingFrom(Path.of("former.jar")).nemeses().stream()
          .anyMatch(it -> it.name().equals(UPGRADE));
    } catch (UnsupportedOperationException cannot) {
      return false;
    }
  }

  private static boolean secures(Testbed testbed) {
    try {
      var unused = testbed.secured();
      return true;
    } catch (UnsupportedOperationException cannot) {
      return false;
    }
  }

  private void add(String fault, List<String> named, Optional<String> whyNot) {
    if (!named.isEmpty() && !named.contains(fault)) {
      withheld.put(fault, "not named in --faults");
    } else {
      whyNot
          .or(() -> lack(fault))
          .ifPresentOrElse(why -> withheld.put(fault, why), () -> faults.add(fault));
    }
  }

  private Optional<String> lack(String fault) {
    int peers = system.peers().orElse(Integer.MAX_VALUE);
    return switch (fault) {
      case "partition", "oneway", "client-split" -> unless(peers > 1, "needs at least 2 peers");
      case "mid-election" ->
          unless(peers >= 3 && system.reportsRoles(), "needs 3 peers and the probe 'leader'");
      case "client-kill" ->
          unless(
              system.driver().capabilities().contains(Capability.LEASES),
              "needs the promise 'leases'");
      default -> Optional.empty();
    };
  }

  private static Optional<String> unless(boolean isMet, String need) {
    return isMet ? Optional.empty() : Optional.of(need);
  }

  String systemName() {
    return system.name();
  }

  /** Whether a group's {@code KEY=VALUE} for {@code --peer-set} means anything to the system. */
  boolean takesSetting(String setting) {
    return system.takesNightlySetting(setting.split("=", 2)[0]);
  }

  /** Whether the system has a secured configuration. */
  boolean canSecure() {
    return canSecure;
  }

  /** Why this machine cannot run that configuration. */
  Optional<String> securedUnavailableWhy() {
    return securedUnavailableWhy;
  }

  List<String> faults() {
    return List.copyOf(faults);
  }

  /** Why a fault that the system knows is not offered; empty for all others. */
  Optional<String> withheldWhy(String fault) {
    return Optional.ofNullable(withheld.get(fault));
  }

  /** Why the system cannot run with this option of a group; empty if it can. */
  Optional<String> refusal(String option, String value) {
    return switch (option) {
      case "--peers" ->
          unless(system.peers().isEmpty(), "the number of peers of " + system.name() + " is fixed");
      case "--on" -> unless(Testbeds.named(system, value).isPresent(), "needs --on " + value);
      case "--workload" ->
          List.of(value.split(",")).stream()
              .filter(name -> !hasWorkload(name))
              .findFirst()
              .map(name -> system.name() + " does not have the workload " + name);
      default -> Optional.empty();
    };
  }

  boolean hasWorkload(String name) {
    return Workloads.with(hasOwnClients ? system.workloads() : List.of())
        .named(name)
        .filter(it -> system.driver().capabilities().containsAll(it.needs()))
        .isPresent();
  }
}
