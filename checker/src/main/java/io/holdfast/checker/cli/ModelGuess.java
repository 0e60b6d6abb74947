package io.holdfast.checker.cli;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.input.InputException;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Models;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The models for a history when none is named.
 *
 * @param names the models that it admits, the likeliest first
 * @param notes what the choice assumes
 */
record ModelGuess(List<String> names, List<Note> notes) {
  private static final Map<String, String> REENTRANT =
      Map.of("owner-mutex", "reentrant-mutex", "fenced-lock", "reentrant-fenced-lock");

  /**
   * Guesses from the history and from how it was written.
   *
   * @throws InputException if no model fits
   */
  static ModelGuess of(String file, HistoryReader.Reading reading) {
    History history = reading.history();
    List<String> guess = Models.candidates(history);
    if (guess.isEmpty()) {
      throw new InputException(
          file,
          history.invokedLine(0),
          0,
          "no model fits the operations "
              + String.join(", ", history.recordedFunctions())
              + (Functions.names().containsAll(history.functions())
                  ? " with such values; name one with --model"
                  : "; the built-in models know "
                      + String.join(", ", Functions.names())
                      + "; rename the operations")
              + ", or load your own model with --model-path");
    }
    String name = guess.get(0);

    String plain = guess.stream().filter(REENTRANT::containsKey).findFirst().orElse("");
    String reentrant = REENTRANT.get(plain);
    int again = reentrant == null ? -1 : firstReentry(history);
    if (reentrant == null || again < 0) {
      return new ModelGuess(guess, List.of());
    }
    // A token that is granted again may be the answer to a retry. Hazelcast's fence is a re-entry.
    boolean fences =
        plain.equals("fenced-lock")
            && reading.notes().stream().anyMatch(note -> note.kind() == Note.Kind.FENCES);
    String text =
        "process %s acquires a lock that it holds (line %s); if the lock is %s, use --model %s"
            .formatted(
                history.processName(history.process(again)),
                history.returnedLine(again),
                fences ? "not reentrant" : "reentrant",
                fences ? name : reentrant);
    List<String> names = new ArrayList<>(guess);
    names.add(fences ? 0 : 1, reentrant);
    return new ModelGuess(names, List.of(new Note(Note.Kind.REENTRY, 1, text)));
  }

  /** The first grant to a process that holds the lock under the same token or none; or -1. */
  private static int firstReentry(History history) {
    Map<Integer, Map<Long, Long>> tokensByKey = new HashMap<>();
    List<String> functions = history.functions();
    for (int id = 0; id < history.size(); id++) {
      Outcome outcome = history.outcome(id);
      String function = functions.get(history.functionId(id));
      int key = history.keyId(id);
      if (outcome == Outcome.OK && (function.equals("acquire") || function.equals("tryAcquire"))) {
        long token = history.outputToken(id);
        Long held =
            tokensByKey
                .computeIfAbsent(key, first -> new HashMap<>())
                .put(history.process(id), token);
        if (held != null && held == token) {
          return id;
        }
      } else if (outcome != Outcome.NOT_DONE && function.equals("expire")) {
        tokensByKey.remove(key);
      } else if (function.equals("release")) {
        Map<Long, Long> tokens = tokensByKey.get(key);
        if (tokens != null && tokens.remove(history.process(id)) != null && tokens.isEmpty()) {
          tokensByKey.remove(key);
        }
      }
    }
    return -1;
  }
}
