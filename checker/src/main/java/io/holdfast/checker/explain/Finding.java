package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.GoodPrefix;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.stream.IntStream;

/** A contradiction, before it is put into words. Operations are given by their ids. */
public final class Finding {
  /** Of a larger core only the accused operation and its cause are described. */
  private static final int STORY_MAX = 32;

  /** Each attempt to shorten an order replays it. */
  private static final int CUTS_MAX = 8;

  private final Cause cause;
  private final int accused;
  private final int[] core;
  private final boolean isMinimal;

  /**
   * A contradiction whose core need not be minimal.
   *
   * @param decisive the operation that the accused one contradicts most plainly, or -1
   * @param core operations that contradict each other, ascending
   */
  public Finding(Violation violation, String reason, int accused, int decisive, int[] core) {
    this(new Cause(violation, reason, decisive, -1), accused, core, false);
  }

  /** A contradiction among the operations of the core, which are ascending. */
  public Finding(Cause cause, int accused, int[] core, boolean isMinimal) {
    this.cause = cause;
    this.accused = accused;
    this.core = core;
    this.isMinimal = isMinimal;
  }

  /** The operation that is impossible. */
  public int accused() {
    return accused;
  }

  /** How many operations the core has. */
  public int size() {
    return core.length;
  }

  /** The same contradiction, with a cause that was found among more operations. */
  public Finding withCause(Cause other) {
    return new Finding(other, accused, core, isMinimal);
  }

  /**
   * The finding in words.
   *
   * @param ids all operations of the partition
   * @param route an order of a beginning of them that the model allows
   */
  public <S> Counterexample counterexample(
      Model<S> model, History history, int[] ids, Replay.Route route) {
    return counterexample(model, model, history, ids, route);
  }

  /** The same, where the operations are described by the model of a part of the object. */
  public <S> Counterexample counterexample(
      Model<S> model, Model<S> part, History history, int[] ids, Replay.Route route) {
    Inference.Account account =
        new Inference<>(part, history, ids, accused).account(cause, route, part.equals(model));
    Inference.Account stated = withinCore(part, history, ids, account);
    Cause why = stated.cause();
    int[] prefix = account.route().order();
    Replay<S> replay = Replay.of(model, history, account.route());
    Narrator narrator = new Narrator(part, history).inferring(stated.inferred());
    int blamed = narrator.blamed(accused, why.decisive(), core);
    IntStream told =
        isMinimal || core.length <= STORY_MAX ? Arrays.stream(core) : IntStream.empty();
    int[] story =
        IntStream.concat(told, IntStream.of(accused, blamed, why.decisive(), why.source()))
            .filter(id -> id >= 0)
            .sorted()
            .distinct()
            .toArray();
    narrator = narrator.about(story);
    return new Counterexample(
        why.violation(),
        narrator.summary(accused, why.reason(), why.decisive(), core),
        narrator.steps(story, accused, why.reason(), why.decisive(), why.source(), blamed),
        blamed,
        core,
        isMinimal,
        new GoodPrefix(prefix, replay.describe()),
        replay.refusals(history, ids, prefix, history.returnedAt(accused)),
        stated.inferred());
  }

  /**
   * The longest order may end with operations that only overlap the accused one. If the state
   * before them is due to an operation of the core, that state explains more.
   */
  private <S> Inference.Account withinCore(
      Model<S> model, History history, int[] ids, Inference.Account longest) {
    Cause why = longest.cause();
    Replay.Route route = longest.route();
    for (int cuts = 0; cuts < CUTS_MAX && why.decisive() >= 0 && !isInCore(why); cuts++) {
      int decisive = why.decisive();
      route = route.with(Arrays.stream(route.order()).takeWhile(id -> id != decisive).toArray());
      why = Causes.after(model, history, ids, route, accused).orElse(Cause.NO_ORDER);
      if (isInCore(why) && why.violation() == longest.cause().violation()) {
        return new Inference<>(model, history, ids, accused).account(why, route, false);
      }
    }
    return longest;
  }

  private boolean isInCore(Cause why) {
    return Arrays.binarySearch(core, why.decisive()) >= 0;
  }
}
