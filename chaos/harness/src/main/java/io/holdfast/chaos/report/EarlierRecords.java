package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Settings;
import io.holdfast.chaos.report.RunRecord.Setup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recovers values that the records of earlier versions have only in sentences. */
final class EarlierRecords {
  private static final Pattern TIME =
      Pattern.compile("\\b(?:[Aa]t|[Ff]rom) (\\d{1,12}(?:\\.\\d+)?) (ms|s)\\b");

  private static final String NO_SCENES = "none, because ";

  private EarlierRecords() {}

  /** Each feature came with a fact. The lease checks also came with the shape of each fault. */
  static Setup setup(
      @Nullable String command, @Nullable Settings settings, @Nullable List<Fault> faults) {
    Map<String, String> options = new TreeMap<>();
    for (String name : List.of("--bug", "--every", "--label")) {
      option(command == null ? "" : command, name).ifPresent(it -> options.put(name, it));
    }
    Map<String, String> facts = new TreeMap<>();
    if (settings != null && settings.facts() != null) {
      settings.facts().forEach(it -> facts.putIfAbsent(it.name(), it.value()));
    }
    String shapes = facts.get(ShapeCounts.SELECTED);
    String scenes = facts.getOrDefault(RunRecord.SCENES, "");
    boolean isShaped = faults != null && faults.stream().anyMatch(it -> it.shape() != null);
    return new Setup(
        options,
        shapes == null ? List.of() : List.of(shapes.split(", ")),
        facts.containsKey(RunRecord.COUNTING),
        facts.containsKey(RunRecord.EXITS) || isShaped,
        !scenes.isEmpty(),
        scenes.startsWith(NO_SCENES) ? scenes.substring(NO_SCENES.length()) : null);
  }

  static Optional<String> option(String command, String name) {
    return Stream.of(command.split(" ")).dropWhile(it -> !it.equals(name)).skip(1).findFirst();
  }

  /** Each problem begins with the name of its check. */
  static List<Finding> findings(@Nullable List<String> problems) {
    return problems == null
        ? List.of()
        : problems.stream().map(it -> Finding.ofSentence(it.split(":", 2)[0], it)).toList();
  }

  /** Only a token regression had a decisive pair: its last two operations. */
  static List<Call> decisive(String title, List<Call> operations) {
    return title.equals("token regression")
        ? operations.subList(Math.max(0, operations.size() - 2), operations.size())
        : List.of();
  }

  /** The first time that a sentence names; -1 if it names none. */
  static long millisIn(String sentence) {
    Matcher time = TIME.matcher(sentence);
    return time.find()
        ? Math.round(Double.parseDouble(time.group(1)) * (time.group(2).equals("s") ? 1000 : 1))
        : -1;
  }
}
