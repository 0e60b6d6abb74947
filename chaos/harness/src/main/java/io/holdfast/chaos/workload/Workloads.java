package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.workload.ExclusiveWorkload.Manner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The workloads by their names. */
public final class Workloads {
  private static final List<Workload> ALL =
      List.of(
          new ExclusiveWorkload(
              "fenced-lock",
              "Clients compete for a few locks: each has at most one holder.",
              new Manner(0.1, 0, 0, 0)),
          new ExclusiveWorkload(
              "leases",
              "Long holds, clients paused beyond their TTL, and client crashes: no lease "
                  + "expires while its client considers it valid.",
              new Manner(0.1, 0.05, 0.05, 0.03)),
          new ExclusiveWorkload(
              "lock-reads",
              "Clients read a lock's holder through every peer while others acquire and "
                  + "release it: no read is stale.",
              new Manner(0.6, 0, 0, 0)),
          new SharedWorkload(
              "shared-exclusive",
              "Shared and exclusive holds of the same locks: a writer never overlaps another "
                  + "holder.",
              0),
          new SharedWorkload(
              "semaphore",
              "Clients acquire one or two of three permits: at most three are held at once.",
              3),
          new FifoWorkload(),
          new ExpiryWorkload(),
          new RaceWorkload(),
          new FormerHolderWorkload(),
          new LongHoldWorkload(),
          new AvailabilityWorkload(),
          new ManyLocksWorkload(),
          new GuardedWorkload(
              "guarded-set",
              "An external set, updated under a lock by clients that are paused beyond their "
                  + "TTL. The store checks the fencing token: no update is lost.",
              false,
              true),
          new GuardedWorkload(
              "guarded-counter",
              "Like guarded-set, with a counter: no update is lost.",
              true,
              true),
          new GuardedWorkload(
              "unguarded-set",
              "Like guarded-set, without the token check. It loses updates, which shows that "
                  + "the harness detects them.",
              false,
              false),
          new GuardedWorkload(
              "unguarded-counter",
              "Like guarded-counter, without the token check. It loses updates.",
              true,
              false));

  private final Map<String, Workload> byName = new LinkedHashMap<>();

  private Workloads(List<Workload> own) {
    own.forEach(workload -> byName.put(workload.name(), workload));
    ALL.forEach(workload -> byName.putIfAbsent(workload.name(), workload));
  }

  /** A system's own workloads, followed by those that need only a lock driver. */
  public static Workloads with(List<Workload> own) {
    return new Workloads(own);
  }

  /** All of them. */
  public List<Workload> all() {
    return List.copyOf(byName.values());
  }

  /** Those that a driver supports and that must be valid under every fault, at any speed. */
  public List<Workload> thatMustHold(Set<Capability> capabilities) {
    return all().stream()
        .filter(workload -> workload.mustHold() && !workload.dependsOnSpeed())
        .filter(workload -> capabilities.containsAll(workload.needs()))
        .toList();
  }

  /** The one of this name. */
  public Optional<Workload> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * Looks workloads up for a run; the single name {@code all} selects {@link #thatMustHold}.
   *
   * @throws IllegalArgumentException if a name is unknown or the driver lacks a capability
   */
  public List<Workload> select(List<String> names, Set<Capability> capabilities) {
    if (names.equals(List.of("all"))) {
      return thatMustHold(capabilities);
    }
    List<Workload> selected = new ArrayList<>();
    for (String name : names) {
      Workload workload = byName.get(name);
      if (workload == null) {
        throw new IllegalArgumentException(
            name + " is unknown; expected all or some of " + String.join(", ", byName.keySet()));
      }
      Set<Capability> missing = new TreeSet<>(workload.needs());
      missing.removeAll(capabilities);
      if (!missing.isEmpty()) {
        throw new IllegalArgumentException(
            name + " needs capabilities that the driver lacks: " + missing);
      }
      selected.add(workload);
    }
    return selected;
  }
}
