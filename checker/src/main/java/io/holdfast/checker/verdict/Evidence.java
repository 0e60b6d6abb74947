package io.holdfast.checker.verdict;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The reasons for a partition's verdict. Operations are named by their ids in the history. */
public sealed interface Evidence {
  /**
   * For a valid partition: an order that the model allows and that respects real time. It was
   * replayed step by step after the search had found it.
   *
   * @param order ids of the operations in the order of their effect. Operations of unknown outcome
   *     are in it where they took effect; those that had no effect are absent, as are operations
   *     that say nothing about the object
   */
  record Witness(int[] order) implements Evidence {}

  /**
   * For an invalid partition: the contradiction.
   *
   * @param violation the name of what went wrong
   * @param summary one sentence that says it, and names the decisive operation
   * @param steps the contradiction in a few steps, the accused operation last
   * @param decisive id of the operation that the accused one contradicts most plainly, or -1
   * @param minimal ids of a minimal failing sub-history, ascending: these operations alone are
   *     contradictory, whichever of the others had an effect. In a long history only the latest of
   *     the others are doubted like this. It is minimal when {@code minimalProven}, otherwise as
   *     small as the budget allowed
   * @param minimalProven whether no operation can be left out of {@code minimal}
   * @param prefix the longest good prefix found
   * @param refusals why none of the operations that could come next fits
   * @param inferred id of the operation of unknown outcome whose effect the summary assumes, or -1
   */
  record Counterexample(
      Violation violation,
      String summary,
      List<Moment> steps,
      int decisive,
      int[] minimal,
      boolean minimalProven,
      GoodPrefix prefix,
      List<Refusal> refusals,
      int inferred)
      implements Evidence {
    private static final String FAULTY_MODEL = "the model breaks its contract";

    /** The steps as sentences. */
    public List<String> sentences() {
      return steps.stream().map(Moment::text).toList();
    }

    /** Ids of the operations that the steps speak of, the accused one last. */
    public int[] contradicting() {
      int accused = accused();
      IntStream others = steps.stream().mapToInt(Moment::operation).filter(id -> id != accused);
      return IntStream.concat(others.distinct(), IntStream.of(accused))
          .filter(id -> id >= 0)
          .toArray();
    }

    /** The same explanation, with another good prefix and what cannot follow it. */
    public Counterexample after(GoodPrefix other, List<Refusal> reasons) {
      return new Counterexample(
          violation, summary, steps, decisive, minimal, minimalProven, other, reasons, inferred);
    }

    /** The same explanation, with one more step before the others. */
    public Counterexample beginningWith(Moment first) {
      List<Moment> all = Stream.concat(Stream.of(first), steps.stream()).toList();
      return new Counterexample(
          violation, summary, all, decisive, minimal, minimalProven, prefix, refusals, inferred);
    }

    /** The same explanation, after a sentence that shows how the model breaks its contract. */
    public Counterexample byFaultyModel(String witness) {
      return new Counterexample(
              violation,
              "This verdict may be wrong, because " + FAULTY_MODEL + ". " + summary,
              steps,
              decisive,
              minimal,
              minimalProven,
              prefix,
              refusals,
              inferred)
          .beginningWith(new Moment(-1, FAULTY_MODEL, witness));
    }

    /** Whether the first step shows that the model breaks its contract. */
    public boolean blamesModel() {
      return steps.get(0).operation() < 0 && steps.get(0).caption().equals(FAULTY_MODEL);
    }

    /** Id of the operation that cannot be. */
    public int accused() {
      return steps.get(steps.size() - 1).operation();
    }
  }

  /**
   * One step of an explanation.
   *
   * @param operation id of the operation it tells of, or -1
   * @param caption what it did in a few words, for a drawing; of the accused one why it cannot be
   * @param text the step in a sentence, with times
   */
  record Moment(int operation, String caption, String text) {}

  /** For an invalid partition when only the verdict was asked for. */
  record Unexplained() implements Evidence {}

  /**
   * For a partition left undecided.
   *
   * @param cause what ended the check
   * @param explanation the same in a sentence, with the figures
   */
  record Undecided(Cause cause, String explanation) implements Evidence {
    /** The Java heap was full; with advice. */
    public static Undecided ofFullHeap() {
      return new Undecided(
          Cause.MEMORY,
          "The Java heap of "
              + (Runtime.getRuntime().maxMemory() >> 20)
              + " MiB is full. Increase it, as in HOLDFAST_JAVA_OPTS=-Xmx8g, or split the"
              + " history by key.");
    }
  }

  /** The reason why a partition is undecided. */
  enum Cause {
    /** The time budget ran out. */
    TIME,
    /** The memory budget ran out. */
    MEMORY,
    /** Another partition had already shown the history invalid. */
    STOPPED
  }

  /**
   * The longest good order.
   *
   * @param order ids of the operations in order
   * @param state description of the object's state after them
   */
  record GoodPrefix(int[] order, String state) {}

  /**
   * Why an operation cannot come next.
   *
   * @param operation its id
   * @param reason the model's reason, in words
   */
  record Refusal(int operation, String reason) {}
}
