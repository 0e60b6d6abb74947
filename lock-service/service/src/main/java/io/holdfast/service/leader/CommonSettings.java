package io.holdfast.service.leader;

import io.holdfast.api.Feature;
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

  void lead(int levelOfAll) {
    if (context.isAsRestored() && !Feature.ANY_ANSWER_INDEX.isIn(context.machine().level())) {
      proposeNoChange();
    }
    putLimitsInForce();
    activate(levelOfAll);
  }

  void rest() {
    activating = false;
  }

  /** If this proposal is lost, the next measurement repeats it. */
  void activate(int levelOfAll) {
    int level = Math.min(levelOfAll, CommandCodec.LEVEL_MAX);
    if (level > context.machine().level() && !activating) {
      activating = true;
      proposer.propose(
          new Command.Activate(level),
          failure -> {
            activating = false;
            if (failure.isEmpty() && context.isReady()) {
              putLimitsInForce();
            }
          });
    }
  }

  /**
   * This leader's answers carry the index of its snapshot, which need not be a command. An older
   * follower would count as behind the leader until it has applied a later command.
   */
  private void proposeNoChange() {
    long sessions = context.machine().capacity().limits().get(Limit.SESSIONS);
    proposer.propose(
        new Command.Configure(List.of(new Command.Setting(Limit.SESSIONS, sessions))),
        failure -> {});
  }

  /** If this proposal is lost, the next leader repeats it. */
  private void putLimitsInForce() {
    List<Command.Setting> changed = new ArrayList<>();
    wantedLimits()
        .forEach(
            (limit, value) -> {
              Command.Setting setting = new Command.Setting(limit, value);
              boolean isKnown =
                  CommandCodec.levelOf(new Command.Configure(List.of(setting)))
                      <= context.machine().level();
              if (isKnown && context.machine().capacity().limits().get(limit) != value) {
                changed.add(setting);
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
