package io.holdfast.chaos.sim;

import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.Nemesis;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.core.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Records the faults of a simulation and every change of a peer's state, for its report. It
 * schedules no event and draws no random number, so it does not affect the run.
 */
public final class SimObserver {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Properties of the network, the disks or the clocks; they have no entry in the schedule. */
  private static final Set<Fault> CONTINUOUS =
      Set.of(
          Fault.LOSS,
          Fault.DUPLICATE,
          Fault.REORDER,
          Fault.CLOCK_RATE,
          Fault.SLOW_DISK,
          Fault.TIGHT_DISK,
          Fault.LONG_TURNS,
          Fault.FULL_SEGMENT);

  private final Map<Integer, State> states = new HashMap<>();
  private final StringBuilder samples = new StringBuilder();
  private final List<LeaderChange> leaders = new ArrayList<>();
  private final List<Injected> faults = new ArrayList<>();

  /** An observer for one run. */
  public SimObserver() {}

  /** A fault that began before the run ended. */
  public record Injected(
      String name, long startMillis, long stopMillis, long seed, String description) {}

  private record State(String condition, String role, long term) {
    static final State DOWN = new State("DOWN", "", 0);
    static final State PAUSED = new State("PAUSED", "", 0);

    static State of(ServicePeer peer) {
      if (!peer.isUp()) {
        return DOWN;
      }
      return peer.isPaused()
          ? PAUSED
          : new State("RUNNING", name(peer.core().role()), peer.core().currentTerm());
    }

    private static String name(Role role) {
      return switch (role) {
        case LEADER -> "leader";
        case FOLLOWER -> "follower";
        case PRE_CANDIDATE, CANDIDATE -> "candidate";
      };
    }
  }

  void sample(long nowNanos, List<ServicePeer> peers) {
    long millis = nowNanos / NANOS_PER_MILLI;
    peers.forEach(peer -> note(millis, peer.id().value(), State.of(peer)));
    if (states.size() > peers.size()) {
      for (int known : List.copyOf(states.keySet())) {
        if (peers.stream().noneMatch(peer -> peer.id().value() == known)) {
          note(millis, known, new State("REMOVED", "", 0));
          states.remove(known);
        }
      }
    }
  }

  private void note(long millis, int peer, State state) {
    if (state.equals(states.put(peer, state))) {
      return;
    }
    samples.append(
        String.format(
            Locale.ROOT,
            "{\"atMillis\":%d,\"peer\":%d,\"condition\":\"%s\",\"role\":\"%s\",\"term\":%d}\n",
            millis,
            peer,
            state.condition(),
            state.role(),
            state.term()));
    long latest = leaders.isEmpty() ? -1 : leaders.get(leaders.size() - 1).term();
    if (state.role().equals("leader") && state.term() > latest) {
      leaders.add(new LeaderChange(millis, peer, state.term()));
    }
  }

  void ended(Plan plan, List<Nemesis.Action> schedule, long endNanos) {
    long end = Math.min(plan.faultMillis(), endNanos / NANOS_PER_MILLI);
    plan.faults().stream()
        .filter(CONTINUOUS::contains)
        .sorted()
        .forEach(it -> faults.add(new Injected(it.title(), 0, end, 0, "active throughout")));
    for (Nemesis.Action action : schedule) {
      if (action.atMillis() <= end) {
        faults.add(
            new Injected(
                action.fault().title(),
                action.atMillis(),
                Math.min(end, action.atMillis() + action.lastsMillis()),
                action.draw(),
                "#" + action.number() + " of the schedule"));
      }
    }
    faults.sort(Comparator.comparingLong(Injected::startMillis));
  }

  /** The faults in order of their start, with their scheduled durations. */
  public List<Injected> faults() {
    return List.copyOf(faults);
  }

  /** The leader of each term that had one. */
  public List<LeaderChange> leaders() {
    return List.copyOf(leaders);
  }

  /** The changes of state, in the format of {@code samples.jsonl}. */
  public String samples() {
    return samples.toString();
  }
}
