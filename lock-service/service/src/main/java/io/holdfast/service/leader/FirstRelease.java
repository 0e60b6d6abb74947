package io.holdfast.service.leader;

import io.holdfast.api.Feature;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.service.call.Call;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * What a leader does so that requests mean the same to the first release: to its peers, which may
 * lead next while the feature level is 0, and to the answers that it stored.
 */
final class FirstRelease {
  private final LockStateMachine machine;

  /** Proposed at level 0 and not applied yet, oldest first. */
  private final Deque<Command> inFlight = new ArrayDeque<>();

  FirstRelease(LockStateMachine machine) {
    this.machine = machine;
  }

  /** The stored answer to a request that the log would not recognise as a retry. */
  Optional<CommandResult> doneBefore(Call call, Command meant) {
    if (meant instanceof Command.ForceRelease force) {
      return machine
          .olderPeers()
          .forcedBefore(formerNonce(call))
          .filter(answer -> answer.lock().equals(force.lock()))
          .map(CommandResult.Repeated::new);
    }
    return machine.olderPeers().doneBefore(meant);
  }

  /** The command in the form that the log needs now. */
  Command worded(Call call, Command meant) {
    if (meant instanceof Command.ForceRelease force) {
      Command.ForceRelease former = new Command.ForceRelease(formerNonce(call), force.lock());
      boolean isFree =
          !Feature.SEPARATE_HOLDS.isIn(machine.level())
              && !isUsed(force.nonce())
              && !isUsed(former.nonce());
      // The first attempt may follow the entry that raises the level, and not be applied yet.
      return isFree || inFlight.contains(former) ? former : force;
    }
    return machine.olderPeers().worded(meant, inFlight);
  }

  /** The first release remembers a forced release under the request id alone. */
  private static String formerNonce(Call call) {
    return call.request().requestId() instanceof RequestId.Key key ? key.key() : "";
  }

  private boolean isUsed(String nonce) {
    return machine.olderPeers().forcedBefore(nonce).isPresent()
        || inFlight.stream()
            .anyMatch(
                it -> it instanceof Command.ForceRelease force && force.nonce().equals(nonce));
  }

  void proposed(Command command) {
    if (!Feature.SEPARATE_HOLDS.isIn(machine.level())) {
      inFlight.add(command);
    }
  }

  /** The proposal is applied or has failed. A new term starts with all earlier entries applied. */
  void settled(Command command) {
    inFlight.remove(command);
  }
}
