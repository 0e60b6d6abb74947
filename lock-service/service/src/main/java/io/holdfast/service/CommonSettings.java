package io.holdfast.service;

import io.holdfast.api.Feature;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandCodec;
import io.holdfast.locks.Limit;
import java.util.ArrayList;
import java.util.List;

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
    long sessions = context.machine().limits().get(Limit.SESSIONS);
    proposer.propose(
        new Command.Configure(List.of(new Command.Setting(Limit.SESSIONS, sessions))),
        failure -> {});
  }

  /** If this proposal is lost, the next leader repeats it. */
  private void putLimitsInForce() {
    List<Command.Setting> changed = new ArrayList<>();
    context
        .settings()
        .limits()
        .forEach(
            (limit, value) -> {
              Command.Setting setting = new Command.Setting(limit, value);
              boolean isKnown =
                  CommandCodec.levelOf(new Command.Configure(List.of(setting)))
                      <= context.machine().level();
              if (isKnown && context.machine().limits().get(limit) != value) {
                changed.add(setting);
              }
            });
    if (!changed.isEmpty()) {
      proposer.propose(new Command.Configure(changed), failure -> {});
    }
  }
}
