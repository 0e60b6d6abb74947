package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Evidence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the marks that begin and end faults. A mark's name is a verb and a subject, in any order,
 * as in Jepsen's {@code start-partition} or the harness's {@code partition-start}. Jepsen records
 * each mark twice, at its invocation and its completion; a fault lasts from the first to the last.
 */
public final class Faults {
  /** The process whose marks are faults. Those of other processes are only drawn. */
  public static final String NEMESIS = "nemesis";

  /** The end of a fault that was never healed. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final int NAMED_MAX = 4;
  private static final int DETAIL_MAX = 60;
  private static final Set<String> STARTS = Set.of("start", "begin", "inject");
  private static final Set<String> STOPS = Set.of("stop", "end", "heal");

  /** The verbs that name a fault, by the verb that ends it. */
  private static final Map<String, Set<String>> UNDONE =
      Map.of(
          "start", Set.of("kill", "crash"),
          "restart", Set.of("kill", "crash", "drop"),
          "resume", Set.of("pause"),
          "reset", Set.of("bump", "strobe"),
          "heal", Set.of("partition", "isolate", "cut"));

  /**
   * The time for which a mark holds; that of an unpaired one is an instant.
   *
   * @param label its name and recorded value
   * @param isFault whether the nemesis caused something, rather than healed it
   */
  public record Span(String label, long fromNanos, long toNanos, boolean isFault) {
    private Span until(long nanos) {
      return new Span(label, fromNanos, nanos, isFault);
    }
  }

  private record Name(String process, String whole, String verb, String subject) {
    static Name of(Mark mark) {
      List<String> words =
          new ArrayList<>(List.of(mark.function().toLowerCase(Locale.ROOT).split("[-_ ]", -1)));
      String whole = String.join("-", words);
      int verb = 0;
      for (int at = 1; at < words.size(); at++) {
        verb = rank(words.get(at)) >= rank(words.get(verb)) ? at : verb;
      }
      return new Name(mark.process(), whole, words.remove(verb), String.join("-", words));
    }

    /** In {@code kill-stop}, the verb is the word of the higher rank. */
    private static int rank(String word) {
      if (STARTS.contains(word) || STOPS.contains(word)) {
        return 3;
      }
      return UNDONE.containsKey(word)
          ? 2
          : UNDONE.values().stream().anyMatch(it -> it.contains(word)) ? 1 : 0;
    }

    /** It ends the faults that await one of these. */
    List<Ending> endings() {
      List<Ending> endings = new ArrayList<>();
      if (STOPS.contains(verb)) {
        endings.add(new Ending(process, null, subject));
      }
      UNDONE
          .getOrDefault(verb, Set.of())
          .forEach(it -> endings.add(new Ending(process, it, subject)));
      return endings;
    }

    /** What would end it as a fault. */
    List<Ending> awaited() {
      return List.of(
          new Ending(process, null, STARTS.contains(verb) ? subject : whole),
          new Ending(process, verb, subject),
          new Ending(process, verb, ""));
    }
  }

  /**
   * @param undone the verb of the fault; null for a mark that stops a fault by its name
   */
  private record Ending(String process, @Nullable String undone, String subject) {}

  private final List<Span> spans = new ArrayList<>();

  /** Of all marks that may begin or end something. */
  private final Set<Ending> endings = new HashSet<>();

  private final Set<Ending> awaited = new HashSet<>();

  /** The faults that have awaited each ending since it last came. */
  private final Map<Ending, Set<Name>> awaiting = new HashMap<>();

  /** The places of the spans that have not ended. */
  private final Map<Name, Integer> open = new HashMap<>();

  /** By process, its latest mark if a completion may still follow. */
  private final Map<String, Invocation> invoked = new HashMap<>();

  /** A mark, and the places of the spans that it began or ended. */
  private record Invocation(Name name, List<Integer> places) {}

  private Faults(List<Mark> marks) {
    for (Name name : marks.stream().map(Name::of).collect(Collectors.toSet())) {
      if (Name.rank(name.verb()) > 0) {
        endings.addAll(name.endings());
        awaited.addAll(name.awaited());
      }
    }
    marks.forEach(this::add);
  }

  /** The spans of all marks, in the order of their beginnings. */
  public static List<Span> spans(History history) {
    return spans(history.marks());
  }

  /** The same for some of its marks. */
  public static List<Span> spans(List<Mark> marks) {
    return new Faults(marks).spans;
  }

  private void add(Mark mark) {
    Deadline.tick();
    Name name = Name.of(mark);
    boolean begins = begins(name);
    Invocation before = invoked.remove(mark.process());
    if (before != null && before.name().equals(name)) {
      for (int place : before.places()) {
        Span span = spans.get(place);
        if (!begins) {
          spans.set(place, span.until(mark.timeNanos()));
        } else if (!mark.detail().isEmpty()) {
          spans.set(place, new Span(label(name, mark), span.fromNanos(), NEVER, span.isFault()));
        }
      }
      return;
    }
    boolean isFault = mark.process().equals(NEMESIS);
    List<Integer> places = new ArrayList<>();
    if (!begins) {
      name.endings().stream()
          .map(awaiting::remove)
          .filter(Objects::nonNull)
          .flatMap(Set::stream)
          .map(open::remove)
          .filter(Objects::nonNull)
          .forEach(places::add);
      places.forEach(place -> spans.set(place, spans.get(place).until(mark.timeNanos())));
    } else if (open.putIfAbsent(name, spans.size()) == null) {
      name.awaited()
          .forEach(it -> awaiting.computeIfAbsent(it, first -> new HashSet<>()).add(name));
      places.add(spans.size());
      spans.add(new Span(label(name, mark), mark.timeNanos(), NEVER, isFault));
    }
    if (places.isEmpty()) {
      boolean heals = !begins && (STOPS.contains(name.verb()) || endsSome(name));
      spans.add(
          new Span(
              withDetail(mark.function(), mark),
              mark.timeNanos(),
              mark.timeNanos(),
              isFault && !heals));
    } else {
      invoked.put(mark.process(), new Invocation(name, places));
    }
  }

  /**
   * Jepsen's {@code start} begins a fault if there is a {@code stop}, but also ends a {@code kill}.
   */
  private boolean begins(Name name) {
    return name.awaited().stream().anyMatch(endings::contains)
        || (STARTS.contains(name.verb()) && !endsSome(name));
  }

  private boolean endsSome(Name name) {
    return name.endings().stream().anyMatch(awaited::contains);
  }

  private static String label(Name name, Mark mark) {
    String subject = name.subject().isEmpty() ? name.process() : name.subject();
    return withDetail(STARTS.contains(name.verb()) ? subject : mark.function(), mark);
  }

  private static String withDetail(String name, Mark mark) {
    String detail = mark.detail();
    return (name
            + " "
            + (detail.length() > DETAIL_MAX ? detail.substring(0, DETAIL_MAX) + "..." : detail))
        .strip();
  }

  /**
   * The counterexample with a first step that names the faults during its accused and decisive
   * operations, or else the last one before. Without such a fault it stays as it is.
   */
  public static Evidence.Counterexample named(
      Evidence.Counterexample why, History history, Narrator narrator) {
    if (history.marks().isEmpty()) {
      return why;
    }
    List<Span> begun =
        spans(history).stream()
            .filter(
                span -> span.isFault() && span.fromNanos() <= history.returnedNanos(why.accused()))
            .sorted(Comparator.comparingLong(Span::toNanos).reversed())
            .toList();
    if (begun.isEmpty()) {
      return why;
    }
    List<String> active =
        begun.stream()
            .filter(
                span ->
                    overlaps(span, history, why.accused())
                        || overlaps(span, history, why.decisive()))
            .map(span -> described(span, narrator))
            .toList();
    String text =
        active.isEmpty()
            ? "Last fault before the violation: " + described(begun.get(0), narrator)
            : "Active faults: "
                + active.stream().limit(NAMED_MAX).collect(Collectors.joining("; "))
                + (active.size() > NAMED_MAX
                    ? "; and " + (active.size() - NAMED_MAX) + " more"
                    : "");
    return why.beginningWith(new Evidence.Moment(-1, text, text + "."));
  }

  private static boolean overlaps(Span span, History history, int id) {
    return id >= 0
        && span.fromNanos() <= history.returnedNanos(id)
        && history.invokedNanos(id) <= span.toNanos();
  }

  private static String described(Span span, Narrator narrator) {
    String from = narrator.moment(span.fromNanos());
    String when =
        span.toNanos() == NEVER
            ? "since " + from
            : span.toNanos() == span.fromNanos()
                ? "at " + from
                : from + " to " + narrator.moment(span.toNanos());
    return span.label() + " (" + when + ")";
  }
}
