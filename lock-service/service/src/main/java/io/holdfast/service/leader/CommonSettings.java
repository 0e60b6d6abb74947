package io.holdfast.service.leader;

import io.holdfast.api.Limits;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What must be the same on all members: the feature level, and the limits of the leader's
 * configuration. The leader puts both in force through the log.
 */
final class CommonSettings {
  private final PeerContext context;
  private final LeaderDeadlines.Proposer proposer;
  private boolean activating;

  CommonSettings(PeerContext context, LeaderDeadlines.Proposer proposer) {
    this.context = context;
    this.proposer = proposer;
  }

  /**
   * Raises the level to the highest that every member supports, and at least to the minimum. That
   * one needs only a majority, because a peer below it cannot take part. If this proposal is lost,
   * the next call repeats it.
   */
  void activate(int levelOfAll) {
    int level = Math.max(Limits.FEATURE_LEVEL_MIN, Math.min(levelOfAll, CommandCodec.LEVEL_MAX));
    if (level > context.machine().level() && !activating) {
      activating = true;
      proposer.propose(new Command.Activate(level), failure -> activating = false);
    }
  }

  /** If this proposal is lost, the next leader repeats it. */
  void putLimitsInForce() {
    List<Command.Setting> changed = new ArrayList<>();
    wantedLimits()
        .forEach(
            (limit, value) -> {
              if (context.machine().capacity().limits().get(limit) != value) {
                changed.add(new Command.Setting(limit, value));
              }
            });
    if (!changed.isEmpty()) {
      proposer.propose(new Command.Configure(changed), failure -> {});
    }
  }

  /**
   * The configured limits, with the minimum TTL capped at the maximum, which may be the cluster's
   * own. The state machine would otherwise reject the other changes along with it.
   */
  private Map<Limit, Long> wantedLimits() {
    Map<Limit, Long> wanted = new TreeMap<>(context.settings().limits());
    long inherited = context.machine().capacity().limits().get(Limit.TTL_CEILING_MILLIS);
    long ceiling = wanted.getOrDefault(Limit.TTL_CEILING_MILLIS, inherited);
    wanted.computeIfPresent(Limit.TTL_FLOOR_MILLIS, (limit, floor) -> Math.min(floor, ceiling));
    return wanted;
  }
}
