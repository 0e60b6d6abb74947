package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Nil;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A history as a model judges it. Every check and every report passes through here, whether the
 * history came from a file or from a builder.
 *
 * <p>A built-in model gets values in normal form, operations under its own names, the fields of
 * lock values, and an answer {@code false} as the failure that it stands for. Another model gets
 * the history as it was recorded, with values in normal form if it {@linkplain
 * Model#usesPlainValues asks for that}. Reviewing a history twice changes nothing.
 */
public final class Review {
  private final Model<?> model;
  private final Notes notes = new Notes();
  private final Map<Object, Object> firstOfEqual = new HashMap<>();
  private final History history;

  private Review(Model<?> model, History given) {
    this.model = model;
    if (!model.usesPlainValues()) {
      history = given;
      return;
    }
    UnaryOperator<String> naming = function -> Functions.of(model, function);
    History recorded = given.rereadAs(naming);
    Draft draft = recorded.normalized();
    draft.renameFunctions(naming);
    if (Models.isBuiltIn(model) && !recorded.hasOnlyLockValues()) {
      Identities identities = new Identities(draft, model);
      for (int id = 0; id < draft.size(); id++) {
        if (!recorded.inputsPlainLock(id) || !recorded.outputsPlainLock(id)) {
          identities.add(id);
          if (model instanceof KeyValue) {
            printAlike(draft, id);
            if (draft.function(id).equals("append") && draft.input(id) instanceof List) {
              notes.add(Note.Kind.APPENDED_LISTS, draft.invokedLine(id));
            }
          }
          readOutput(draft, id, recorded.checksNilInTransactions());
        }
      }
      identities.demandComparable();
      new LockValues(draft, notes, model.name()).finish();
    }
    history = draft.build();
  }

  /**
   * Reviews the history for this model.
   *
   * @throws HistoryException if a built-in model cannot compare or interpret one of the values
   */
  public static Review of(Model<?> model, History history) {
    return new Review(model, history);
  }

  /** The history that the model judges. Operations keep their ids. */
  public History history() {
    return history;
  }

  /** What was assumed, and what the model does not check; show them with the verdict. */
  public List<Note> notes() {
    return Notes.merged(notes.all(), Unchecked.of(model, history));
  }

  /** {@code kv} compares texts, but equal maps may print their entries in different orders. */
  private void printAlike(Draft draft, int id) {
    if (draft.input(id) instanceof Map || draft.input(id) instanceof List) {
      draft.setInput(id, withFirstMaps(draft.input(id)));
    }
    if (draft.output(id) instanceof Map || draft.output(id) instanceof List) {
      draft.setOutput(id, withFirstMaps(draft.output(id)));
    }
  }

  private @Nullable Object withFirstMaps(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(this::withFirstMaps).toList();
    }
    return value instanceof Map ? firstOfEqual.computeIfAbsent(value, first -> first) : value;
  }

  private void readOutput(Draft draft, int id, boolean checksNil) {
    if (draft.outcome(id) != Outcome.OK) {
      return;
    }
    String function = draft.function(id);
    Object output = draft.output(id);
    switch (model.name()) {
      case "set" -> {
        // "ok" says that an add succeeded, not that it changed the set.
        boolean isWord = output instanceof String word && word.matches("(?i)true|false");
        if (isWord && (function.equals("contains") || !Objects.equals(draft.input(id), output))) {
          draft.setOutput(id, PlainValues.truth(output));
        }
      }
      case "multi-register" -> {
        if (checksNil
            && output instanceof List<?> steps
            && steps.stream().anyMatch(Review::readsNil)) {
          draft.setOutput(id, steps.stream().map(Review::observing).toList());
        }
      }
      default -> {
        if (Outputs.isRefusal(function, output)
            || (function.equals("delete") && Boolean.FALSE.equals(PlainValues.truth(output)))) {
          readRefusal(draft, id);
        }
      }
    }
  }

  private void readRefusal(Draft draft, int id) {
    Object output = draft.output(id);
    // A cas may return the value that it found.
    if (!(draft.input(id) instanceof List<?> operands && operands.contains(output))) {
      notes.add(
          Note.Kind.FALSE_OUTCOMES,
          draft.returnedLine(id),
          Outputs.returned(draft.function(id), output));
      draft.refuse(id);
    }
  }

  /** Whether it is a step of a transaction that read {@code null}. */
  static boolean readsNil(@Nullable Object step) {
    return step instanceof List<?> access
        && access.size() == 3
        && ("r".equals(access.get(0)) || "read".equals(access.get(0)))
        && access.get(2) == null;
  }

  private static @Nullable Object observing(@Nullable Object step) {
    return step instanceof List<?> access && readsNil(access)
        ? Arrays.asList(access.get(0), access.get(1), Nil.OBSERVED)
        : step;
  }
}
