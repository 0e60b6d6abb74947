package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.GoodPrefix;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.stream.IntStream;

/** A contradiction that was found without the general search. Operations are given by their ids. */
public final class Finding {
  /** Of a larger core only the accused and the decisive operation are described. */
  private static final int STORY_MAX = 32;

  private final Violation violation;
  private final String reason;
  private final int accused;
  private final int decisive;
  private final int[] core;

  /**
   * Makes it.
   *
   * @param decisive the operation that the accused one contradicts most plainly, or -1
   * @param core operations that contradict each other, ascending; not necessarily a minimal set
   */
  public Finding(Violation violation, String reason, int accused, int decisive, int[] core) {
    this.violation = violation;
    this.reason = reason;
    this.accused = accused;
    this.decisive = decisive;
    this.core = core;
  }

  /**
   * The finding in words.
   *
   * @param ids all operations of the partition
   * @param route an order of a beginning of them that the model allows
   */
  public <S> Counterexample counterexample(
      Model<S> model, History history, int[] ids, Replay.Route route) {
    int[] prefix = route.order();
    Replay<S> replay = Replay.of(model, history, route);
    Narrator narrator = new Narrator(model, history);
    IntStream told = core.length <= STORY_MAX ? Arrays.stream(core) : IntStream.empty();
    int[] story =
        IntStream.concat(told, IntStream.of(accused, decisive))
            .filter(id -> id >= 0)
            .sorted()
            .distinct()
            .toArray();
    return new Counterexample(
        violation,
        narrator.summary(accused, reason, decisive),
        narrator.steps(story, accused, reason, decisive),
        decisive,
        core,
        false,
        new GoodPrefix(prefix, replay.describe()),
        replay.refusals(history, ids, prefix, history.returnedAt(accused)));
  }
}
