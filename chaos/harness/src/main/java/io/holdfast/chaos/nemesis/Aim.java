package io.holdfast.chaos.nemesis;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The peers that the schedule has chosen for a fault.
 *
 * @param peers one or all
 * @param leader the leader when they were chosen, or 0 if none was known
 */
public record Aim(List<Integer> peers, int leader) {
  /** The aim of the fault with these choices; empty if it chooses its peers itself. */
  static Optional<Aim> of(RandomGenerator choices) {
    return choices instanceof Reservations.Reservation reservation
        ? reservation.aim()
        : Optional.empty();
  }

  boolean isAll() {
    return peers.size() > 1;
  }
}
