package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.sweep.Request.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rewrites a history into a simpler one that is valid if the original is. Good only to refute. */
final class Loosening {
  private static final int PERMITS_SPLIT_MAX = 64;

  /** More than there can be operations. */
  private static final long TOKEN_DISTANCE = 1L << 31;

  private record Told(long process, long token) {
    static Told of(Operation operation) {
      return new Told(operation.process(), tokenOf(operation.output()));
    }
  }

  private Loosening() {}

  /**
   * The history with less of its past. Refusals that returned before the position are left out. If
   * a grant that excludes all other holds returned before it, the history begins with that grant.
   */
  static List<Operation> from(Requests requests, int position) {
    Request first = null;
    for (Request request : requests.answered) {
      if (requests.kind == LockKind.SHARED
          && request.role() == Role.GRANT
          && !request.isShared()
          && request.operation().returnedAt() < position) {
        first = request;
      }
    }
    List<Operation> kept = new ArrayList<>();
    for (Operation operation : requests.operations) {
      Request request = Request.of(requests.kind, operation);
      if (request.role() == Role.BUSY && operation.returnedAt() < position) {
        continue;
      }
      if (first == null
          || operation.id() == first.operation().id()
          || operation.invokedAt() > first.operation().returnedAt()
          || hasLaterToken(request, first)) {
        kept.add(operation);
      } else if (mayChangeAfter(request, first)) {
        kept.add(copy(operation, operation.input(), null, true));
      }
    }
    return kept;
  }

  private static boolean hasLaterToken(Request request, Request grant) {
    return grant.token() != NONE
        && request.token() > grant.token()
        && request.role() != Role.NOT_HELD;
  }

  private static boolean mayChangeAfter(Request request, Request exclusive) {
    return !request.isReadOnly()
        && request.operation().returnedAt() > exclusive.operation().invokedAt()
        && (request.token() == NONE || request.token() >= exclusive.token());
  }

  /** The same order of tokens, with space for all unanswered grants between any two. */
  static List<Operation> spreadTokens(List<Operation> operations, long[] tokens) {
    return operations.stream()
        .map(
            it -> copy(it, spread(it.input(), tokens), spread(it.output(), tokens), it.isPending()))
        .toList();
  }

  private static @Nullable Object spread(@Nullable Object value, long[] tokens) {
    if (!(value instanceof LockValue lock) || lock.token() <= 0) {
      return value;
    }
    long token = (Arrays.binarySearch(tokens, lock.token()) + 1) * TOKEN_DISTANCE;
    return new LockValue(
        token, lock.owner(), lock.ttlMillis(), lock.mode(), lock.permits(), lock.limit());
  }

  /**
   * A semaphore's history without tokens, in which each unanswered request is about one permit or
   * all. An answer that may repeat another one counts as unanswered. Empty if there are too many.
   */
  static Optional<List<Operation>> splitPermits(List<Operation> operations) {
    Set<Told> told = new HashSet<>();
    Set<Told> repeated = new HashSet<>();
    for (Operation operation : operations) {
      if (tokenOf(operation.output()) != NONE && !told.add(Told.of(operation))) {
        repeated.add(Told.of(operation));
      }
    }
    List<Operation> split = new ArrayList<>();
    for (Operation operation : operations) {
      Request request = Request.of(LockKind.SEMAPHORE, operation);
      boolean mayRepeat = request.role() == Role.GRANT && repeated.contains(Told.of(operation));
      if (!operation.isPending() && !mayRepeat) {
        split.add(copy(operation, operation.input(), null, false));
      } else if (request.takesAll()) {
        split.add(operation);
      } else if (request.permits() > PERMITS_SPLIT_MAX) {
        return Optional.empty();
      } else {
        Operation one = copy(operation, onePermit(operation.input()), null, true);
        split.addAll(Collections.nCopies((int) request.permits(), one));
      }
    }
    return Optional.of(split);
  }

  private static LockValue onePermit(@Nullable Object input) {
    return input instanceof LockValue lock
        ? new LockValue(NONE, lock.owner(), NONE, null, 1, lock.limit())
        : LockValue.permits(1);
  }

  private static Operation copy(
      Operation operation, @Nullable Object input, @Nullable Object output, boolean pending) {
    return new Operation(
        operation.id(),
        operation.process(),
        operation.function(),
        operation.key(),
        input,
        output,
        pending ? Outcome.UNKNOWN : operation.outcome(),
        operation.invokedAt(),
        pending ? Operation.NEVER : operation.returnedAt(),
        operation.invokedNanos(),
        operation.returnedNanos());
  }
}
