package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.ForcedOrderModel;
import io.holdfast.checker.model.LockForm;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a history is linearizable: whether the operations of each object can be put in one
 * order that its model allows and in which no operation comes before one that had returned when it
 * was invoked.
 *
 * <p>The objects are checked separately, which is enough (Herlihy and Wing, "Linearizability",
 * 1990, theorem 1), interleaved so that a hard one does not hold up the others. Safe for use by
 * many threads.
 */
public final class LinearizabilityChecker {
  private final CheckOptions options;
  private final LongSupplier clock;

  /** A checker with these budgets. */
  public LinearizabilityChecker(CheckOptions options) {
    this(options, System::nanoTime);
  }

  LinearizabilityChecker(CheckOptions options, LongSupplier clock) {
    this.options = options;
    this.clock = clock;
  }

  /**
   * Judges the history by the model, after its {@link Review}.
   *
   * @throws HistoryException if the model does not understand one of its operations, or if the
   *     verdict does not {@linkplain Judgement#stands stand}
   */
  public <S> Verdict check(Model<S> model, History recorded) {
    return judge(model, recorded, false).verdictOrThrow();
  }

  /**
   * Also returns a verdict that does not stand, with the reason and the notes. Unlike {@link
   * #check}, it examines a user's model if the history is not valid; see {@link
   * io.holdfast.checker.verdict.Evidence.Counterexample#blamesModel}.
   *
   * @throws HistoryException if the model does not understand one of its operations
   */
  public <S> Judgement judge(Model<S> model, History recorded) {
    return judge(model, recorded, true);
  }

  Judgement judge(Model<?> model, History recorded, boolean audits) {
    Review review = Review.of(model, recorded);
    Deadline deadline = Deadline.after(options.timeLimit(), clock);
    return new Readings(
            model, deadline, (form, history, until) -> checkReading(form, history, until, audits))
        .judge(review);
  }

  private <S> Verdict checkReading(
      Model<S> model, History history, Deadline deadline, boolean audits) {
    long began = clock.getAsLong();
    // Once the deadline has passed, the schedule begins no partition.
    boolean hasForm = deadline.run(() -> demandUnderstood(model, history)).orElse(false);
    MemoryBudget budget = new MemoryBudget(options.memoryLimitBytes());
    Function<Partition<S>, List<Procedure>> choice =
        options.forcedOrder()
            ? partition -> Procedures.withShortcuts(partition, hasForm)
            : Procedures::searchOnly;
    Partitions partitions = new Partitions(history, model.isPartitionedByKey());
    ModelAudit<S> audit = new ModelAudit<>(model, history, audits);
    IntFunction<PartitionTask<S>> tasks =
        number ->
            new PartitionTask<>(
                new Partition<>(model, history, partitions.ids(number), budget), choice, audit);
    List<PartitionVerdict> verdicts =
        new Schedule<>(model.name(), partitions, tasks, options, deadline).run();
    Conclusion overall = Conclusion.VALID;
    for (PartitionVerdict verdict : verdicts) {
      overall = overall.and(verdict.conclusion());
    }
    return new Verdict(
        overall, model.name(), verdicts, Duration.ofNanos(clock.getAsLong() - began));
  }

  /** Whether the history has the form of a lock's rules; throws if the model does not know it. */
  private static boolean demandUnderstood(Model<?> model, History history) {
    LockRules rules = model instanceof ForcedOrderModel lock ? lock.forcedOrder() : null;
    demandTimes(model, rules, history);
    return demandKnownOperations(model, rules, history);
  }

  private static void demandTimes(Model<?> model, @Nullable LockRules rules, History history) {
    if (rules == null || !rules.leases() || history.size() == 0) {
      return;
    }
    if (history.isDisordered()) {
      throw new HistoryException(
          "model "
              + model.name()
              + " depends on time, but the history's timestamps sometimes run backwards;"
              + " expected non-decreasing timestamps, or a model without leases");
    }
    if (!history.isTimed()) {
      throw new HistoryException(
          "model "
              + model.name()
              + " depends on time, but the history has no timestamps;"
              + " expected \"time\" in nanoseconds on every event");
    }
  }

  /**
   * Finds the first operation the model does not understand.
   *
   * @return whether all operations have the form of the rules, if there are rules
   */
  private static boolean demandKnownOperations(
      Model<?> model, @Nullable LockRules rules, History history) {
    @Nullable LockForm form = rules == null ? null : new LockForm(history, rules);
    boolean haveForm = form != null;
    for (int id = 0; id < history.size(); id++) {
      Deadline.tick(id);
      if (history.outcome(id) == Outcome.NOT_DONE || (form != null && form.isGood(id))) {
        continue;
      }
      haveForm = false;
      Operation operation = history.operation(id);
      @Nullable String problem = model.problem(operation);
      if (problem != null) {
        boolean atReturn = problem.startsWith(operation.function() + " completes");
        int line = atReturn ? history.returnedLine(id) : history.invokedLine(id);
        throw new HistoryException(history.withRecordedName(id, problem), line);
      }
    }
    return haveForm;
  }
}
