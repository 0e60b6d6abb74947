package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.Arrays;

/**
 * A lock that does not know its holder: {@code acquire} and {@code tryAcquire} need it free, {@code
 * release} needs it held. A {@code tryAcquire} that failed found it held, a {@code release} that
 * failed found it free; an {@code acquire} that failed observed nothing. {@code expire} frees it as
 * {@code release} does.
 */
public final class Mutex extends BuiltIn<Boolean> {
  static final Form HOLDER =
      new Form(
          "{\"owner\": process}, or no value for any holder",
          it ->
              it == null
                  || (it instanceof LockValue lock
                      && (lock.owner() != NONE || lock.token() == NONE)));

  /** Makes the model. */
  public Mutex() {
    super("mutex", declare());
  }

  /** The operations of a lock without tokens, whose {@code expire} reads these fields. */
  static Vocabulary declare(String... ofExpire) {
    return new Vocabulary(
        operation("acquire", Returns.GRANT),
        operation("tryAcquire", Returns.GRANT).conditional(),
        operation("release", Returns.HOLD).conditional(),
        operation("expire", Returns.NOTHING).asking(ofExpire).taking(HOLDER));
  }

  @Override
  public Boolean initial() {
    return false;
  }

  @Override
  public Step<Boolean> step(Boolean held, Operation operation) {
    boolean failed = operation.outcome() == Outcome.FAIL;
    if (!LockHindsight.isGrant(operation)) {
      if (failed) {
        return held
            ? Step.refused(Violation.RELEASE_REFUSED, () -> "it was refused while the lock is held")
            : Step.to(false);
      }
      return held
          ? Step.to(false)
          : Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> "the lock is free");
    }
    if (failed) {
      return held
          ? Step.to(true)
          : Step.refused(Violation.BUSY_WHILE_FREE, () -> "it was refused while the lock is free");
    }
    return held
        ? Step.refused(Violation.DOUBLE_GRANT, () -> "the lock is already held")
        : Step.to(true);
  }

  @Override
  public Object signature(Operation operation) {
    boolean release = !LockHindsight.isGrant(operation);
    return Arrays.asList(release, operation.outcome() == Outcome.FAIL);
  }

  @Override
  public String describeState(Boolean held) {
    return held ? "the lock is held" : "the lock is free";
  }
}
