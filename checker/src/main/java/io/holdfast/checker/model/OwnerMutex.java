package io.holdfast.checker.model;

import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A lock that knows its holder, without tokens: only the holder releases it. If it is reentrant its
 * holder may acquire it again and must release it as often. A {@code tryAcquire} that failed found
 * it held, by another process if it is reentrant; a {@code release} that failed found this process
 * not to hold it; an {@code acquire} that failed observed nothing. {@code expire} ends the hold,
 * however often it was acquired.
 */
public final class OwnerMutex extends BuiltIn<OwnerMutex.Hold>
    implements KnownLock<OwnerMutex.Hold>, ForcedOrderModel {
  /**
   * The state of the lock.
   *
   * @param count how often the holder acquired it, 0 when it is free
   * @param holder process that holds it, 0 when it is free
   */
  public record Hold(int count, long holder) implements LockState {
    @Override
    public List<Holder> holders() {
      return count > 0 ? List.of(new Holder(holder, count)) : List.of();
    }

    private boolean by(long process) {
      return count > 0 && holder == process && process != LockHindsight.STRANGER;
    }
  }

  private static final Hold FREE = new Hold(0, 0);

  private final boolean reentrant;

  private OwnerMutex(boolean reentrant) {
    super(reentrant ? "reentrant-mutex" : "owner-mutex", Mutex.declare("owner"));
    this.reentrant = reentrant;
  }

  /** A lock that its holder cannot acquire again. */
  public static OwnerMutex plain() {
    return new OwnerMutex(false);
  }

  /** A lock that its holder can acquire again. */
  public static OwnerMutex reentrant() {
    return new OwnerMutex(true);
  }

  @Override
  public @Nullable LockRules forcedOrder() {
    return reentrant ? null : LockRules.WITHOUT_TOKENS;
  }

  @Override
  public Hold initial() {
    return FREE;
  }

  @Override
  public Step<Hold> step(Hold state, Operation operation) {
    long process = operation.process();
    boolean failed = operation.outcome() == Outcome.FAIL;
    if (LockHindsight.isExpiry(operation)) {
      long owner = LockHindsight.expired(operation);
      return (owner == LockValue.NONE ? state.count() > 0 : state.by(owner))
          ? Step.to(FREE)
          : Step.refused(
              Violation.RELEASE_BY_NON_HOLDER,
              () -> "the service ended it while " + describeState(state));
    }
    if (operation.function().equals("release")) {
      return failed ? refusedRelease(state, process) : release(state, process);
    }
    if (failed) {
      return state.count() > 0 && !(reentrant && state.by(process))
          ? Step.to(state)
          : Step.refused(
              Violation.BUSY_WHILE_FREE, () -> "it was refused while " + describeState(state));
    }
    if (state.count() == 0) {
      return Step.to(new Hold(1, process));
    }
    return reentrant && state.by(process)
        ? Step.to(new Hold(state.count() + 1, process))
        : Step.refused(Violation.DOUBLE_GRANT, () -> describeState(state));
  }

  private Step<Hold> release(Hold state, long process) {
    if (!state.by(process)) {
      return Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> describeState(state));
    }
    return Step.to(state.count() == 1 ? FREE : new Hold(state.count() - 1, process));
  }

  private Step<Hold> refusedRelease(Hold state, long process) {
    return state.by(process)
        ? Step.refused(
            Violation.RELEASE_REFUSED, () -> "it was refused although " + describeState(state))
        : Step.to(state);
  }

  @Override
  public List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return LockHindsight.withReleases(operations, certain, operation -> 1);
  }

  @Override
  public Object signature(Operation operation) {
    if (LockHindsight.isExpiry(operation)) {
      return LockHindsight.expired(operation);
    }
    boolean release = operation.function().equals("release");
    return Arrays.asList(operation.process(), release, operation.outcome() == Outcome.FAIL);
  }

  @Override
  public String describeState(Hold state) {
    return switch (state.count()) {
      case 0 -> "the lock is free";
      case 1 -> "process " + state.holder() + " holds the lock";
      default -> "process " + state.holder() + " holds the lock " + state.count() + " times";
    };
  }
}
