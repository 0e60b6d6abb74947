package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.nemesis.Targets.Kind;
import java.util.List;

/** Faults for every kind of cluster, made through its interface. */
public final class CommonNemeses {
  private CommonNemeses() {}

  /** All of them. */
  public static List<Nemesis> all() {

    return List.of(
        new ProcessNemesis(
            "kill",
            "Kills one peer, the leader, a minority or, in the shape all-peers, every peer with"
                + " SIGKILL, and restarts them.",
            ProcessNemesis.KILL,
            List.of(Kind.ONE, Kind.LEADER, Kind.LEADER, Kind.MINORITY)),
        new ProcessNemesis(
            "kill-majority",
            "Kills a majority with SIGKILL and restarts it: every acknowledged change must be on"
                + " disk.",
            ProcessNemesis.KILL,
            List.of(Kind.MAJORITY)),
        new ProcessNemesis(
            "kill-all",
            "Kills all peers at once with SIGKILL and restarts them.",
            ProcessNemesis.KILL,
            List.of(Kind.ALL)),
        new ProcessNemesis(
            "pause",
            "Pauses one peer, the leader, a minority or, in the shape all-peers, every peer with"
                + " SIGSTOP: a resumed leader must not act on its old term.",
            ProcessNemesis.PAUSE,
            List.of(Kind.ONE, Kind.LEADER, Kind.LEADER, Kind.MINORITY)),
        new ProcessNemesis(
            "pause-all",
            "Pauses all peers with SIGSTOP: no session may expire because its client could "
                + "not renew it.",
            ProcessNemesis.PAUSE,
            List.of(Kind.ALL)),
        new HammerNemesis(
            "hammer",
            "Pauses the leader or one peer with SIGSTOP for 0.7 s of every second, close to"
                + " the election timeout."),
        new PartitionNemesis(
            "partition",
            "Cuts links in both directions: one peer or the leader isolated, two halves, a "
                + "bridge, or a ring of majorities.",
            true),
        new PartitionNemesis(
            "oneway", "Cuts links in one direction: a peer can only receive, or only send.", false),
        new RollingRestart(
            "rolling-restart",
            "Restarts each peer in turn with SIGTERM, and waits until it is ready."));
  }

  /** The same for machines that belong to the user, which are all killed only on request. */
  public static List<Nemesis> onUsersMachines() {
    return all().stream()
        .map(it -> it instanceof ProcessNemesis process ? process.onUsersMachines() : it)
        .toList();
  }

  /** The faults that wait for a moment in the protocol. */
  public static List<Nemesis> aimed() {
    return List.of(new ElectionNemesis());
  }
}
