package io.holdfast.checker.sweep;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.sweep.Request.Role;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Refutes a semaphore's history by counting the permits that each process must hold for its later
 * releases to succeed. Expiries only take permits away, so the count is right whatever they did.
 */
final class NeededPermits {
  /** The grants and releases of one process. */
  private static final class Account {
    /** Permits of the unanswered grants invoked before the point that a pass has reached. */
    long unanswered;

    /** A lower bound on its permits at that point; may be negative. */
    long needed;

    /** The return of the last release on which that bound rests. */
    int provenAt;

    int lastReturn = -1;
    boolean overlaps;
  }

  /** From this position on, the process of the operation needs so many permits. */
  private record Need(int position, int id, long process, long permits, int provenAt) {}

  private final Model<?> model;
  private final History history;
  private final int[] ids;
  private final Map<Long, Account> accounts = new HashMap<>();

  private NeededPermits(Model<?> model, History history, int[] ids) {
    this.model = model;
    this.history = history;
    this.ids = ids;
  }

  /** The first grant after which more permits are needed than exist; empty proves nothing. */
  static Optional<Finding> find(Model<?> model, History history, int[] ids) {
    return model.initial() instanceof Semaphore.State initial
        ? new NeededPermits(model, history, ids).count(initial.limit())
        : Optional.empty();
  }

  private Optional<Finding> count(long givenLimit) {
    long namedLimit = 0;
    for (int id : ids) {
      Request request = Request.of(LockKind.SEMAPHORE, history.operation(id));
      if (!isGrantOrRelease(request)) {
        continue;
      }
      if (request.permits() > Integer.MAX_VALUE) {
        // The sums could overflow.
        return Optional.empty();
      }
      Operation operation = request.operation();
      Account account = account(operation.process());
      account.overlaps |= operation.invokedAt() <= account.lastReturn;
      if (operation.isPending()) {
        account.unanswered += request.permits();
        account.needed = -account.unanswered;
      } else {
        account.lastReturn = operation.returnedAt();
      }
      if (operation.input() instanceof LockValue lock) {
        namedLimit = Math.max(namedLimit, lock.limit());
      }
    }
    return firstExcess(needs(), givenLimit > 0 ? givenLimit : namedLimit);
  }

  /** An unanswered release is left out like an expiry. */
  private boolean isGrantOrRelease(Request request) {
    Operation operation = request.operation();
    boolean releases = request.role() == Role.END && operation.function().equals("release");
    return Replay.counts(model, operation)
        && (request.role() == Role.GRANT || (releases && !operation.isPending()));
  }

  private Account account(long process) {
    return accounts.computeIfAbsent(process, it -> new Account());
  }

  /** Goes backwards through the history; each change of a need, in the order of time. */
  private List<Need> needs() {
    List<Need> needs = new ArrayList<>();
    for (int i = ids.length - 1; i >= 0; i--) {
      Request request = Request.of(LockKind.SEMAPHORE, history.operation(ids[i]));
      if (!isGrantOrRelease(request)) {
        continue;
      }
      Operation operation = request.operation();
      Account account = account(operation.process());
      if (operation.isPending()) {
        account.unanswered -= request.permits();
        continue;
      }
      boolean grants = request.role() == Role.GRANT;
      long after = Math.max(0, account.needed);
      int provenAt = account.provenAt;
      if (!grants && account.needed <= -account.unanswered) {
        account.needed = -account.unanswered;
        account.provenAt = operation.returnedAt();
      }
      account.needed += grants ? -request.permits() : request.permits();
      if (after != Math.max(0, account.needed)) {
        int position = grants ? operation.returnedAt() : operation.invokedAt();
        needs.add(new Need(position, ids[i], operation.process(), after, provenAt));
      }
    }
    // A process that needs permits before its first grant is at fault in another way.
    needs.removeIf(it -> account(it.process()).overlaps || account(it.process()).needed > 0);
    needs.sort(Comparator.comparingInt(Need::position));
    return needs;
  }

  private Optional<Finding> firstExcess(List<Need> needs, long limit) {
    Map<Long, Need> current = new HashMap<>();
    long sum = 0;
    for (Need need : needs) {
      Deadline.tick();
      Need before =
          need.permits() > 0 ? current.put(need.process(), need) : current.remove(need.process());
      sum += need.permits() - (before == null ? 0 : before.permits());
      if (sum > limit) {
        String reason =
            "later releases show that at least %s of %s permits were held at that time"
                .formatted(sum, limit);
        return Optional.of(
            new Finding(Violation.TOO_MANY_PERMITS, reason, need.id(), -1, core(current)));
      }
    }
    return Optional.empty();
  }

  /** The answers to these processes, as far as their needs rest on them. */
  private int[] core(Map<Long, Need> needs) {
    return Arrays.stream(ids)
        .filter(
            id -> {
              Operation operation = history.operation(id);
              Need need = needs.get(operation.process());
              return need != null
                  && operation.returnedAt() <= need.provenAt()
                  && Replay.counts(model, operation);
            })
        .toArray();
  }
}
