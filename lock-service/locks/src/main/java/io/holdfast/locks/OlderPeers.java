package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a leader's proposals while a peer of an older release may apply them. That peer would
 * otherwise reach another state from the same log. Nothing here changes the state.
 */
public final class OlderPeers {
  private final ApplyStep step;

  OlderPeers(ApplyStep step) {
    this.step = step;
  }

  /** {@link #worded(Command, Collection)} for a caller that has no proposal in flight. */
  public Command worded(Command command) {
    return worded(command, List.of());
  }

  /**
   * The command in the form that the log needs now. It differs while a peer of an older version may
   * read the log: one of the first release treats two acquires of one owner as one.
   *
   * @param inFlight the acquires that are proposed and not applied yet, as they were proposed
   */
  public Command worded(Command command, Collection<Command> inFlight) {
    if (command instanceof Command.OpenSession open
        && !Feature.ADDRESSES.isIn(step.state().level())) {
      return new Command.OpenSession(
          open.nonce(), open.ttlMillis(), open.metadata(), open.principal());
    }
    return step.state().rules.identifiesByOwner() ? withOwners(command, inFlight) : command;
  }

  /** Whether {@link #worded} depends on a hold that does not exist here, or not yet. */
  public boolean missesHoldOf(Command command) {
    return step.state().rules.identifiesByOwner() && namesUnknownHold(command);
  }

  /**
   * The answer to a request that ran before, for cases in which the form of {@link #worded} would
   * not be recognised.
   */
  public Optional<CommandResult> doneBefore(Command command) {
    return step.state().rules.identifiesByOwner()
        ? Optional.ofNullable(storedAnswer(command))
        : Optional.empty();
  }

  /** The answer to the forced release with this nonce, as long as it is remembered. */
  public Optional<CommandResult.ForceReleased> forcedBefore(String nonce) {
    return step.state().adminAnswers.get(nonce) instanceof CommandResult.ForceReleased answer
        ? Optional.of(answer)
        : Optional.empty();
  }

  /**
   * Rewrites the command so that the rules of {@link FormerOwners} give the result of today: an
   * acquire gets the owner of {@link OwnerChoice}; a release names the owner of its hold.
   */
  private Command withOwners(Command command, Collection<Command> inFlight) {
    OwnerChoice owners = new OwnerChoice(step.state(), inFlight);
    if (command instanceof Command.Acquire acquire) {
      Command.Acquire plain =
          new Command.Acquire(
              acquire.request(),
              acquire.lock(),
              acquire.owner(),
              acquire.mode(),
              acquire.waitMillis());
      return owners.choose(plain, plain.former(), acquire.owner().equals(acquire.actor()));
    } else if (command instanceof Command.AcquireAll acquire) {
      Command.AcquireAll plain =
          new Command.AcquireAll(
              acquire.request(), acquire.owner(), acquire.items(), acquire.waitMillis());
      return owners.choose(plain, plain.former(), acquire.owner().equals(acquire.actor()));
    } else if (command instanceof Command.Release release) {
      String owner = ownerOf(release.lock(), release.token(), release.owner());
      return new Command.Release(release.request(), release.lock(), owner, release.token());
    } else if (command instanceof Command.Publish publish) {
      String owner = ownerOf(publish.lock(), publish.token(), publish.owner());
      return new Command.Publish(
          publish.request(), publish.lock(), owner, publish.token(), publish.value());
    }
    return command;
  }

  /**
   * The answer to a release or publication that ran before. Its hold may have ended, and with it
   * the owner by which the log would recognise the request.
   */
  private @Nullable CommandResult storedAnswer(Command command) {
    if (command instanceof Command.Release release) {
      return doneBefore(
          release.request(), new CommandResult.Released(release.lock(), release.token()));
    }
    return command instanceof Command.Publish publish
        ? doneBefore(
            publish.request(), new CommandResult.Published(publish.lock(), publish.token()))
        : null;
  }

  private @Nullable CommandResult doneBefore(Request request, CommandResult done) {
    SessionRecord session = step.state().sessions.get(request.session());
    Answers.Answer answer = session == null ? null : session.answers.get(request.id());
    return answer != null && answer.result().equals(done) ? new CommandResult.Repeated(done) : null;
  }

  private boolean namesUnknownHold(Command command) {
    return command instanceof Command.Release release
        ? holdOf(release.lock(), release.token()) == null
        : command instanceof Command.Publish publish
            && holdOf(publish.lock(), publish.token()) == null;
  }

  private @Nullable Hold holdOf(LockName name, FencingToken token) {
    LockRecord lock = step.state().locks.get(name);
    return lock == null ? null : lock.holdOf(token);
  }

  private String ownerOf(LockName name, FencingToken token, String otherwise) {
    Hold hold = holdOf(name, token);
    return hold == null ? otherwise : hold.owner;
  }
}
