package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import java.util.ArrayList;
import java.util.List;

/** The faults for Holdfast on every testbed: the common ones, and those that use its API. */
public final class HoldfastNemeses {
  private HoldfastNemeses() {}

  /** All of them. The order is part of what a seed determines. */
  public static List<Nemesis> all() {
    List<Nemesis> all = new ArrayList<>(CommonNemeses.all());
    all.add(
        all.size() - 1,
        new NeighbourNemesis(
            "neighbour",
            "A misbehaving client floods every peer, hoards sessions and waits, opens idle "
                + "connections and sends garbage: other clients must be unaffected."));
    all.addAll(MembershipNemesis.all());
    all.addAll(StoreNemesis.all());
    all.addAll(CommonNemeses.aimed());
    all.add(new SnapshotNemesis());
    all.add(new JointConsensusNemesis());
    all.addAll(DamageNemesis.all());
    all.add(new MoveNemesis());
    return List.copyOf(all);
  }
}
