package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.SharedHolds.Hold;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.BuiltIn;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A lock that one process holds exclusively or several share, each hold with a greater token than
 * all before. A {@code tryAcquire} that failed found the lock held: a shared request may be refused
 * beside shared holders, since it waits behind an exclusive one.
 */
public final class SharedLock implements KnownLock<SharedHolds>, BuiltIn {
  private static final Vocabulary VOCABULARY = FencedLock.WITH_TOKENS.needing("token", "mode");

  /** Makes the model. */
  public SharedLock() {}

  @Override
  public Vocabulary vocabulary() {
    return VOCABULARY;
  }

  @Override
  public String name() {
    return "rw-lock";
  }

  @Override
  public SharedHolds initial() {
    return SharedHolds.NONE_YET;
  }

  @Override
  public Step<SharedHolds> step(SharedHolds state, Operation operation) {
    boolean failed = operation.outcome() == Outcome.FAIL;
    return switch (operation.function()) {
      case "release" -> failed ? refusedRelease(state, operation) : release(state, operation);
      case "keepAlive" -> failed ? refusedRelease(state, operation) : keepAlive(state, operation);
      case "expire" -> end(state, tokenOf(operation.input()), NONE);
      case "read" -> read(state, operation);
      default -> failed ? busy(state) : grant(state, operation);
    };
  }

  private static Step<SharedHolds> grant(SharedHolds state, Operation operation) {
    long token = tokenOf(operation.output());
    boolean shared = isShared(operation);
    List<SharedHolds> after = new ArrayList<>();
    if (token != NONE) {
      // If the process may already hold this token, the answer may repeat that grant.
      for (int own : state.matching(token, operation.process())) {
        if (state.holds().get(own).shared() == shared) {
          after.add(state.told(own, token));
        }
      }
    }
    boolean fits = shared ? !state.isExclusive() : state.holds().isEmpty();
    if (fits && (token == NONE || token > state.last())) {
      after.add(state.granted(operation.process(), shared, token));
    }
    if (!after.isEmpty()) {
      return toAny(after);
    }
    if (!fits) {
      return Step.refused(Violation.DOUBLE_GRANT, () -> describe(state));
    }
    return Step.refused(
        token == state.last() ? Violation.TOKEN_REUSE : Violation.TOKEN_REGRESSION,
        () -> "it got token " + token + " after token " + state.last() + " was granted");
  }

  private static Step<SharedHolds> toAny(List<SharedHolds> states) {
    return states.size() == 1 ? Step.to(states.get(0)) : Step.toAny(states);
  }

  private static Step<SharedHolds> release(SharedHolds state, Operation operation) {
    return end(state, tokenOf(operation.input()), operation.process());
  }

  /** Ends one hold, of the process if one is given, which has the token if one is given. */
  private static Step<SharedHolds> end(SharedHolds state, long token, long process) {
    List<SharedHolds> after = new ArrayList<>();
    for (int hold : state.matching(token, process)) {
      after.add(state.told(hold, token).without(hold));
    }
    return after.isEmpty()
        ? Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> describe(state))
        : toAny(after);
  }

  private static Step<SharedHolds> keepAlive(SharedHolds state, Operation operation) {
    long token = tokenOf(operation.input());
    List<SharedHolds> after = new ArrayList<>();
    for (int hold : state.matching(token, operation.process())) {
      after.add(state.told(hold, token));
    }
    return after.isEmpty()
        ? Step.refused(
            Violation.RENEWAL_AFTER_END, () -> "it was acknowledged while " + describe(state))
        : toAny(after);
  }

  /** The process does not hold that token, nor anything if it named none. */
  private static Step<SharedHolds> refusedRelease(SharedHolds state, Operation operation) {
    long token = tokenOf(operation.input());
    List<SharedHolds> after = List.of(state);
    for (int hold : state.matching(token, operation.process())) {
      List<SharedHolds> possible = new ArrayList<>();
      for (SharedHolds before : after) {
        if (token != NONE && !before.holds().get(hold).isKnown()) {
          possible.addAll(before.toldOther(hold, token));
        } else if (before.holds().get(hold).least() != token) {
          // By the new knowledge about another hold, this one has a different token.
          possible.add(before);
        }
      }
      after = token == NONE ? List.of() : possible;
    }
    return after.isEmpty()
        ? Step.refused(
            Violation.RELEASE_REFUSED, () -> "it was refused although " + describe(state))
        : toAny(after);
  }

  private static Step<SharedHolds> busy(SharedHolds state) {
    return state.holds().isEmpty()
        ? Step.refused(Violation.BUSY_WHILE_FREE, () -> "it was refused while " + describe(state))
        : Step.to(state);
  }

  private static Step<SharedHolds> read(SharedHolds state, Operation operation) {
    long token = tokenOf(operation.output());
    long owner = operation.output() instanceof LockValue lock ? lock.owner() : NONE;
    List<SharedHolds> after = new ArrayList<>();
    if (token == 0 && state.holds().isEmpty()) {
      after.add(state);
    } else if (token != 0) {
      state.matching(token, owner).forEach(hold -> after.add(state.told(hold, token)));
    }
    return after.isEmpty()
        ? Step.refused(
            Violation.STALE_READ,
            () ->
                (token == 0 ? "it read that the lock is free" : "it read token " + token)
                    + " while "
                    + describe(state))
        : toAny(after);
  }

  @Override
  public long progress(SharedHolds state) {
    return LockHindsight.progress(state.last(), !state.holds().isEmpty());
  }

  /** An earlier hold may be in force beside the latest one. */
  @Override
  public boolean mayFitLate(SharedHolds state, Operation operation) {
    boolean reads = operation.function().equals("read");
    boolean grants = LockHindsight.isGrant(operation);
    long token = tokenOf(reads ? operation.output() : operation.input());
    return !grants && !state.matching(token, NONE).isEmpty();
  }

  @Override
  public long[] lastChances(List<Operation> operations) {
    return LockHindsight.lastChances(operations, true);
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return operation.outcome() == Outcome.FAIL
        || operation.function().equals("read")
        || operation.function().equals("keepAlive");
  }

  @Override
  public boolean isRelevant(Operation operation) {
    return switch (operation.function()) {
      case "acquire", "expire" -> operation.outcome() != Outcome.FAIL;
      case "read" -> operation.outcome() == Outcome.OK;
      default -> true;
    };
  }

  @Override
  public @Nullable String problem(Operation operation) {
    return switch (operation.function()) {
      case "acquire", "tryAcquire" -> {
        String mode = operation.input() instanceof LockValue lock ? lock.mode() : null;
        yield mode == null || mode.equals("shared") || mode.equals("exclusive")
            ? null
            : Problems.badInput(operation, "\"mode\" \"shared\" or \"exclusive\"");
      }
      case "release", "expire", "keepAlive" -> null;
      case "read" ->
          operation.outcome() == Outcome.OK && tokenOf(operation.output()) < 0
              ? Problems.badOutput(operation, "{\"token\": n}, with 0 when the lock is free")
              : null;
      default -> Problems.unknownFunction(name(), vocabulary(), operation);
    };
  }

  @Override
  public String describe(Operation operation) {
    long input = tokenOf(operation.input());
    long output = tokenOf(operation.output());
    boolean grants = operation.function().endsWith("cquire");
    String asked =
        (grants ? isShared(operation) ? "shared " : "exclusive " : "")
            + operation.function()
            + (input == NONE ? "" : " of token " + input);
    if (operation.outcome() != Outcome.OK || output == NONE) {
      return asked + Problems.ending(operation);
    }
    return output == 0
        ? asked + " found the lock free"
        : asked + (grants ? " got token " : " found token ") + output;
  }

  @Override
  public String describeState(SharedHolds state) {
    return describe(state);
  }

  private static String describe(SharedHolds state) {
    List<Hold> holds = state.holds();
    if (holds.isEmpty()) {
      return "the lock is free";
    }
    String holders =
        holds.stream()
            .map(hold -> hold.process() + (hold.isKnown() ? " (token " + hold.least() + ")" : ""))
            .collect(Collectors.joining(", "));
    return (holds.size() == 1 ? "process " : "processes ")
        + holders
        + (holds.size() == 1 ? " holds the lock" : " hold the lock")
        + (state.isExclusive() ? "" : " shared");
  }

  private static boolean isShared(Operation operation) {
    return operation.input() instanceof LockValue lock && "shared".equals(lock.mode());
  }
}
