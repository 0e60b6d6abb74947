package io.holdfast.checker.truth;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.truth.Shape.Keys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A run whose results were recorded in one style, and the truth about these results. */
public final class Recording {
  /** The models of the objects that are run. */
  public static final List<String> MODELS =
      List.of(
          "register",
          "cas-register",
          "multi-register",
          "kv",
          "queue",
          "unordered-queue",
          "set",
          "counter",
          "mutex",
          "owner-mutex",
          "reentrant-mutex",
          "fenced-lock",
          "dense-fenced-lock",
          "reentrant-fenced-lock",
          "leased-lock",
          "rw-lock",
          "semaphore:2",
          "semaphore:3");

  /** A file, and the options with which a user would check it. */
  public record File(String shape, String text, List<String> options) {}

  private final Run run;
  private final Style style;
  private final long seed;

  /** The same arguments give the same recording. */
  public Recording(String model, long seed) {
    this(model, seed, Run.Length.SHORT);
  }

  private Recording(String model, long seed, Run.Length length) {
    this.seed = seed;
    run = new Run(model, new Random(new SplittableRandom(seed).nextLong()), length);
    List<Style> styles = List.of(Style.values());
    Style chosen = styles.get((int) (seed % styles.size()));
    // A cas that only ever returns null has recorded no failure.
    boolean isSilent =
        chosen == Style.FOUND
            && run.exchanges.stream().anyMatch(it -> it.call.function().equals("cas"))
            && run.exchanges.stream()
                .noneMatch(
                    it ->
                        it.call.function().equals("cas")
                            && it.result != null
                            && it.result.seen() != null);
    style = isSilent ? Style.PREVIOUS : chosen;
  }

  /** A long run of a correct object. */
  public static Recording ofLongRun(String model, long seed) {
    return new Recording(model, seed, Run.Length.LONG);
  }

  /** A run of up to 60 operations of a faulty object, whose truth is unknown. */
  public static Recording ofLongFaultyRun(String model, long seed) {
    return new Recording(model, seed, Run.Length.LONG_AND_FAULTY);
  }

  /** The run as events with a key, which the caller may change. */
  public List<Map<String, @Nullable Object>> events() {
    return new ArrayList<>(Shape.events(run, style, Keys.COLUMN));
  }

  /** The events as lines of JSON. */
  public static String text(List<Map<String, @Nullable Object>> events) {
    return Shape.lines(events, Shape::json);
  }

  /** Whether the object has no fault. A faulty one may still have had a linearizable run. */
  public boolean isOfCorrectObject() {
    return !run.isFaulty;
  }

  /** Whether the results are of a kind for which the models declare the right meaning. */
  public boolean needsNoOption() {
    return List.of(Style.STATUS, Style.BOOLEANS, Style.WORDS, Style.PREVIOUS).contains(style);
  }

  /** Whether a write may return "ok" or true as its status, or as the value that it replaced. */
  public boolean storesStatusWords() {
    return run.exchanges.stream()
        .anyMatch(it -> it.call.function().matches("write|put") && Values.isWord(it.call.input()));
  }

  /** The truth. */
  public boolean isLinearizable() {
    List<Run.Exchange> writes =
        run.exchanges.stream()
            .filter(it -> it.result != null && it.result.kind() == Result.Kind.DONE)
            .filter(it -> !it.call.function().equals("append"))
            .toList();
    // Writes that all return null, or all return their input, have recorded nothing.
    boolean isSilent =
        (style == Style.PREVIOUS || style == Style.FOUND)
            && (writes.stream().allMatch(it -> Result.DONE.equals(it.result))
                || writes.stream()
                    .allMatch(
                        it -> new Result(Result.Kind.DONE, it.call.input()).equals(it.result)));
    return run.isLinearizable(style, isSilent);
  }

  /**
   * Replaces one result of a linearizable run by one that makes it not linearizable.
   *
   * @return whether there is such a result
   */
  public boolean plantViolation() {
    Random random = new Random(seed);
    List<Run.Exchange> answered = new ArrayList<>(run.exchanges);
    Collections.shuffle(answered, random);
    for (Run.Exchange exchange : isLinearizable() ? answered : List.<Run.Exchange>of()) {
      Result right = exchange.result;
      for (Result wrong :
          right == null ? List.<Result>of() : Faults.otherResults(run, exchange.call, right)) {
        exchange.result = wrong;
        if (!isLinearizable() && !resemblesEchoes()) {
          return true;
        }
      }
      exchange.result = right;
    }
    return false;
  }

  /** The run in every shape. */
  public List<File> files() {
    List<File> files = new ArrayList<>();
    for (Shape shape : Shape.values()) {
      for (Keys keys : Keys.values()) {
        boolean hasTimes = shape != Shape.JEPSEN_TXT && shape != Shape.JEPSEN_LOG;
        if (shape.allows(keys, run) && (hasTimes || !run.model.equals("leased-lock"))) {
          List<String> options = List.of("--model", run.model);
          files.add(new File(shape + " " + keys, shape.text(run, style, keys), options));
        }
      }
    }
    return files;
  }

  /**
   * The run as a Java program records it.
   *
   * @param asBytes whether the values "a", "b" and "c" are buffers that all print alike
   */
  public History history(boolean asBytes) {
    boolean wraps =
        asBytes && run.exchanges.stream().noneMatch(it -> it.call.function().equals("append"));
    HistoryBuilder builder = new HistoryBuilder();

    for (Map<String, @Nullable Object> event : Shape.events(run, style, Keys.COLUMN)) {
      long process = (Long) Objects.requireNonNull(event.get("process"));
      long time = (Long) Objects.requireNonNull(event.get("time"));
      Object value = wraps ? wrapped(event.get("value")) : event.get("value");
      switch (String.valueOf(event.get("type"))) {
        case "invoke" ->
            builder.invoke(
                process,
                String.valueOf(event.get("f")),
                String.valueOf(event.get("key")),
                value,
                time);
        case "ok" -> builder.ok(process, value, time);
        case "fail" -> builder.fail(process, value, time);
        default -> builder.info(process, time);
      }
    }
    return builder.build();
  }

  private static @Nullable Object wrapped(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(Recording::wrapped).toList();
    }
    return value instanceof String text && text.matches("[abc]")
        ? ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer()
        : value;
  }

  @Override
  public String toString() {
    return run.model + " " + style + " seed " + seed;
  }

  /** Whether all results of an update repeat its inputs by chance, as in a valid run of Jepsen. */
  public boolean resemblesEchoes() {
    Map<String, Boolean> echoes = new HashMap<>();
    for (Run.Exchange it : run.exchanges) {
      Style.Answer answer = it.result == null ? null : style.recorded(run.model, it, it.result);
      if (answer != null
          && !answer.isFailure()
          && answer.value() != null
          && it.call.function().matches("add|remove|increment|decrement|write|put")) {
        echoes.merge(
            it.call.function(), answer.value().equals(it.call.input()), Boolean::logicalAnd);
      }
    }
    return style != Style.ECHOES && echoes.containsValue(true);
  }
}
