package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.GoodPrefix;
import io.holdfast.checker.verdict.Evidence.Moment;
import io.holdfast.checker.verdict.Evidence.Refusal;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a history's operations in sentences. Safe for use by many threads. */
public final class Narrator {
  /** Follows the description of an operation of unknown outcome that is taken to have happened. */
  public static final String INFERRED = " (effect inferred)";

  /** A longer story is not read. */
  private static final int STEPS_MAX = 5;

  private static final long BRIEF_NANOS = 100_000;
  private static final long NANOS_PER_MICRO = 1_000;
  private static final long MICROS_PER_SECOND = 1_000_000;

  /** How the lock models, which know only numbers, refer to one process or list several. */
  private static final Pattern PROCESSES =
      Pattern.compile("process \\d+|processes \\d+(?: \\(token \\d+\\)|, \\d+)*+");

  private static final Pattern PROCESS_NUMBER = Pattern.compile("(?<!token) (\\d+)");

  private final Model<?> model;
  private final History history;
  private final long start;

  /** Whether the history is so short that seconds would say nothing. */
  private final boolean isBrief;

  /** Id of the operation of unknown outcome that the contradiction rests on, or -1. */
  private final int inferred;

  /** Whether microseconds would make different times look equal. */
  private final boolean needsNanos;

  /** Describes this history's operations in the model's words. */
  public Narrator(Model<?> model, History history) {
    this(model, history, -1, false);
  }

  private Narrator(Model<?> model, History history, int inferred, boolean needsNanos) {
    this.needsNanos = needsNanos;
    this.inferred = inferred;
    this.model = model;
    this.history = history;
    start = history.originNanos();
    isBrief = history.size() == 0 || history.invokedNanos(history.size() - 1) - start < BRIEF_NANOS;
  }

  /** The same for a contradiction that rests on this operation of unknown outcome; -1 for none. */
  public Narrator inferring(int id) {
    return new Narrator(model, history, id, needsNanos);
  }

  /** The same with enough digits to tell the times of these operations apart. */
  public Narrator about(int[] ids) {
    Map<Long, Long> byMicro = new HashMap<>();
    boolean collide = false;
    for (int id : ids) {
      for (long nanos : new long[] {history.invokedNanos(id), history.returnedNanos(id)}) {
        Long other = byMicro.put((nanos - start) / NANOS_PER_MICRO, nanos);
        collide |= other != null && other != nanos;
      }
    }
    return new Narrator(model, history, inferred, collide);
  }

  /** The process and its operation, without times. */
  public String brief(int id) {
    return who(id) + caption(id);
  }

  private String caption(int id) {
    return describe(history.operation(id)) + (id == inferred ? INFERRED : "");
  }

  private String describe(Operation operation) {
    return history.described(operation.id(), model.describe(operation));
  }

  /** The process and its operation, with times. */
  public String full(int id) {
    String mark = id == inferred ? "effect inferred; " : "";
    return who(id) + describe(history.operation(id)) + " (" + mark + when(id) + ")";
  }

  private String when(int id) {
    boolean isPending = history.returnedAt(id) == Operation.NEVER;
    int line = history.invokedLine(id);
    return (isPending ? "invoked at " : "")
        + invoked(id)
        + (isPending ? ", never completed" : " to " + returned(id))
        + (line > 0 ? ", line " + line : "");
  }

  /** When the operation was invoked, counted from the origin of the history. */
  public String invoked(int id) {
    return history.isTimed()
        ? time(id, history.invokedNanos(id))
        : "event " + history.invokedAt(id);
  }

  /** When the operation returned, counted from the origin of the history. */
  public String returned(int id) {
    return history.isTimed()
        ? time(id, history.returnedNanos(id))
        : "event " + history.returnedAt(id);
  }

  /** Microseconds would not tell the call of a shorter operation from its return. */
  private String time(int id, long nanos) {
    long duration = history.returnedNanos(id) - history.invokedNanos(id);
    return !isBrief && (needsNanos || (duration > 0 && duration < NANOS_PER_MICRO))
        ? history.dateOf(nanos).orElse(BigDecimal.valueOf(nanos - start, 9).toPlainString() + " s")
        : time(nanos);
  }

  /** A point in time: its date if the history has dates, or else counted from the origin. */
  public String time(long nanos) {
    return history.dateOf(nanos).orElseGet(() -> sinceOrigin(nanos));
  }

  private String sinceOrigin(long nanos) {
    if (isBrief) {
      return nanos - start + " ns";
    }
    long micros = (nanos - start) / NANOS_PER_MICRO;
    String fraction = Long.toString(MICROS_PER_SECOND + Math.abs(micros % MICROS_PER_SECOND));
    return (micros < 0 ? "-" : "")
        + Math.abs(micros / MICROS_PER_SECOND)
        + "."
        + fraction.substring(1)
        + " s";
  }

  /** The time of a mark. */
  String moment(long nanos) {
    return history.isTimed() ? time(nanos) : "event " + nanos;
  }

  /**
   * The operation that the headline blames: the decisive one if it is in the core or inferred, and
   * otherwise the core's latest besides the accused one, or -1.
   */
  public int blamed(int accused, int decisive, int[] core) {
    return decisive < 0
            || decisive == inferred
            || Arrays.stream(core).anyMatch(id -> id == decisive)
        ? decisive
        : Arrays.stream(core)
            .filter(id -> id != accused && history.outcome(id) != Outcome.UNKNOWN)
            .max()
            .orElse(-1);
  }

  /** The contradiction and its reason in one sentence; the decisive operation may be -1. */
  public String summary(int accused, String reason, int decisive, int[] core) {
    int blamed = blamed(accused, decisive, core);
    String cause = "";
    if (blamed >= 0 && blamed != inferred) {
      String request = inSentence(who(blamed) + asked(blamed));
      cause =
          blamed == decisive
              ? " (" + request + ", " + when(blamed) + ")"
              : "; it contradicts "
                  + request
                  + " ("
                  + when(blamed)
                  + ")"
                  + (core.length > 2 ? " together with " + (core.length - 2) + " more" : "");
    }
    return impossible(full(accused), accused, reason) + cause + assumption() + ".";
  }

  private String assumption() {
    return inferred < 0
        ? ""
        : "; this is inferred, and assumes that %s of unknown outcome took effect (%s)"
            .formatted(inSentence(who(inferred) + asked(inferred)), when(inferred));
  }

  private String impossible(String told, int accused, String reason) {
    boolean isSentence = !brief(accused).equals(who(accused) + asked(accused));
    return told + (isSentence ? ", which is impossible: " : " is impossible: ") + named(reason);
  }

  /** The request without the answer. */
  private String asked(int id) {
    Operation told = history.operation(id);
    Operation request =
        new Operation(
            told.id(),
            told.process(),
            told.function(),
            told.key(),
            told.input(),
            null,
            Outcome.OK,
            told.invokedAt(),
            told.returnedAt(),
            told.invokedNanos(),
            told.returnedNanos());
    return history.withRecordedName(id, model.describe(request));
  }

  /**
   * The contradiction in at most {@value #STEPS_MAX} steps, in the order of time, the accused
   * operation last.
   *
   * @param ids the operations that take part
   * @param essential those of them that must appear; -1 is ignored
   */
  public List<Moment> steps(int[] ids, int accused, String reason, int... essential) {
    SortedSet<Integer> told = new TreeSet<>();
    for (int id : essential) {
      if (id >= 0 && id != accused) {
        told.add(id);
      }
    }
    int most = ids.length <= STEPS_MAX ? STEPS_MAX - 1 : STEPS_MAX - 2;
    for (int i = ids.length - 1; i >= 0 && told.size() < most; i--) {
      if (ids[i] != accused) {
        told.add(ids[i]);
      }
    }
    List<Moment> steps = new ArrayList<>();
    int others = ids.length - told.size() - 1;
    if (others > 0) {
      String more = others + " other operations are involved";
      steps.add(new Moment(-1, more, more + "; they are marked in the report's timeline."));
    }
    int before = -1;
    for (int id : told) {
      steps.add(new Moment(id, caption(id), after(before, id) + "."));
      before = id;
    }
    String last = impossible(after(before, accused), accused, reason);
    String caption = (inferred < 0 ? "" : "inferred: ") + named(reason);
    steps.add(new Moment(accused, caption, last + assumption() + "."));
    return List.copyOf(steps);
  }

  /** The operation, as a sentence that follows another one. */
  private String after(int before, int id) {
    if (before < 0) {
      return full(id);
    }
    String link =
        precedes(before, id)
            ? "After that, "
            : precedes(id, before) ? "Before that, " : "Meanwhile, ";
    return link + inSentence(full(id));
  }

  private static String inSentence(String text) {
    return Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }

  private boolean precedes(int earlier, int later) {
    return history.returnedAt(earlier) < history.invokedAt(later);
  }

  /** The counterexample with the recorded names of the processes in its state and refusals. */
  public Counterexample named(Counterexample why) {
    return why.after(
        new GoodPrefix(why.prefix().order(), named(why.prefix().state())),
        why.refusals().stream()
            .map(it -> new Refusal(it.operation(), named(it.reason())))
            .toList());
  }

  /** The words of other models than the locks quote values, which must stay as they are. */
  private String named(String words) {
    if (!history.hasProcessNames()
        || !(model instanceof BuiltIn<?> own)
        || own.vocabulary().find("acquire") == null) {
      return words;
    }
    return PROCESSES
        .matcher(words)
        .replaceAll(
            list ->
                Matcher.quoteReplacement(
                    PROCESS_NUMBER.matcher(list.group()).replaceAll(this::name)));
  }

  private String name(MatchResult number) {
    return Matcher.quoteReplacement(" " + history.processName(Long.parseLong(number.group(1))));
  }

  private String who(int id) {
    long process = history.process(id);
    return process < 0 ? "The service's " : "Process " + history.processName(process) + "'s ";
  }
}
