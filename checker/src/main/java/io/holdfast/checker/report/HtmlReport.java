package io.holdfast.checker.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.holdfast.checker.explain.Faults;
import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a verdict as one self-contained HTML file: no network, no second file, at most {@value
 * #BYTES_MAX} bytes whatever the history.
 */
public final class HtmlReport {
  /** The largest file a report can be. */
  public static final int BYTES_MAX = 5 << 20;

  /** Operations of the longest good prefix that are shown; the last ones. */
  static final int PREFIX_SHOWN_MAX = 25;

  private static final int MARKS_MAX = 2_000;
  private static final int TEXT_MAX = 120;
  private static final int SENTENCE_MAX = 600;
  private static final int REFUSALS_MAX = 100;
  private static final int IDS_MAX = 1_000;

  /** Characters of errors and further fields in one page; equal texts count once. */
  private static final int DETAILS_MAX = 150_000;

  private final History history;
  private final Verdict verdict;
  private final Model<?> model;
  private final ReportContext context;
  private final List<String> notes;
  private final boolean unchecked;

  /** The page's times count from here, because its numbers cannot hold nanoseconds since 1970. */
  private final long originNanos;

  private HtmlReport(History history, Verdict verdict, Model<?> model, ReportContext context) {
    Review review = Review.of(model, history);
    this.history = review.history();
    notes =
        context.notes().isEmpty()
            ? review.notes().stream().map(Note::text).toList()
            : context.notes();
    unchecked = review.hasUncheckedResults();

    originNanos = this.history.originNanos();
    this.verdict = verdict;
    this.model = review.formOf(model);
    this.context = context;
  }

  /**
   * Writes the report, replacing a file that exists.
   *
   * @throws IOException if the file cannot be written
   */
  public static void write(
      Path file, History history, Verdict verdict, Model<?> model, ReportContext context)
      throws IOException {
    String page = new HtmlReport(history, verdict, model, context).page();
    // Unlike writeString, getBytes accepts half a surrogate pair, which a history may contain.
    Files.write(file, page.getBytes(StandardCharsets.UTF_8));
  }

  private String page() throws IOException {
    // In JSON a "<" can only be inside a string, where its escape means the same. So the browser
    // never sees a tag in the data.
    String data = data().replace("<", "\\u003c");
    String script = resource("timeline.js") + resource("plots.js") + resource("report.js");
    // The data is last, so that nothing in a history is taken for a placeholder.
    String body = resource("report.html").replace("/*SCRIPT*/", script).replace("/*DATA*/", data);
    return Html.page("Holdfast linearizability report", resource("report.css"), body);
  }

  private String data() throws IOException {
    StringWriter text = new StringWriter();
    List<PartitionVerdict> partitions = Selection.partitions(verdict);
    BitSet operations = Selection.operations(history, partitions);
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartObject();
      writeHead(json, operations.cardinality());
      json.writeArrayFieldStart("partitions");
      for (PartitionVerdict partition : partitions) {
        writePartition(json, partition, operations);
      }
      json.writeEndArray();
      writeKeys(json, operations);
      writeProcessNames(json, operations);
      writeOperations(json, operations, inferred(partitions));
      writeDetails(json, partitions, operations);
      writeBands(json, partitions);
      json.writeFieldName("plots");
      Plots.write(json, history);
      json.writeEndObject();
    }
    return text.toString();
  }

  private void writeHead(JsonGenerator json, int shown) throws IOException {
    json.writeStringField("title", shorten(context.title()));
    json.writeStringField("command", context.command());
    json.writeArrayFieldStart("facts");
    for (ReportContext.Fact fact : context.facts()) {
      writeRow(json, fact.name(), fact.value());
    }
    Optional<String> zero = history.dateOf(originNanos);
    if (zero.isPresent()) {
      writeRow(json, "Time 0 of the timeline", zero.get());
    }
    json.writeEndArray();

    json.writeNumberField("origin", originNanos);
    json.writeFieldName("notes");
    writeRow(json, notes.stream().map(note -> shorten(note, SENTENCE_MAX)).toArray());

    json.writeStringField(
        "conclusion",
        context.conclusion().isEmpty() ? verdict.conclusion().word() : context.conclusion());
    json.writeBooleanField("unchecked", unchecked);
    json.writeStringField("model", verdict.model());
    json.writeNumberField("elapsedMillis", verdict.elapsed().toNanos() / 1e6);
    json.writeBooleanField("timed", history.isTimed());
    json.writeNumberField("operationCount", history.size());
    json.writeNumberField("operationsShown", shown);
    json.writeNumberField("partitionCount", verdict.partitions().size());
    json.writeArrayFieldStart("functions");
    for (String function : history.functions()) {
      json.writeString(shorten(function));
    }
    json.writeEndArray();
  }

  /** The names of the keys that the shown operations refer to by number. */
  private void writeKeys(JsonGenerator json, BitSet shown) throws IOException {
    BitSet used = new BitSet();
    for (int id = shown.nextSetBit(0); id >= 0; id = shown.nextSetBit(id + 1)) {
      used.set(history.keyId(id));
    }
    json.writeObjectFieldStart("keys");
    for (int key = used.nextSetBit(0); key >= 0; key = used.nextSetBit(key + 1)) {
      json.writeStringField(Integer.toString(key), shorten(history.keys().get(key)));
    }
    json.writeEndObject();
  }

  private void writeProcessNames(JsonGenerator json, BitSet shown) throws IOException {
    json.writeObjectFieldStart("processNames");
    if (history.hasProcessNames()) {
      for (long process :
          shown.stream().mapToLong(history::process).distinct().limit(IDS_MAX).toArray()) {
        json.writeStringField(Long.toString(process), shorten(history.processName(process)));
      }
    }
    json.writeEndObject();
  }

  private void writePartition(JsonGenerator json, PartitionVerdict partition, BitSet shown)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("key", shorten(partition.key()));
    json.writeStringField("conclusion", partition.conclusion().word());
    json.writeNumberField("operations", partition.operations());
    json.writeStringField(
        "method",
        switch (partition.method()) {
          case FORCED_ORDER -> "forced order";
          case SEARCH -> "search";
        });
    json.writeNumberField("steps", partition.steps());
    json.writeNumberField("millis", partition.elapsed().toNanos() / 1e6);
    Evidence evidence = partition.evidence();
    if (evidence instanceof Evidence.Witness witness) {
      writeIds(json, "order", shownOf(witness.order(), shown));
    } else if (evidence instanceof Evidence.Counterexample counterexample) {
      writeIds(json, "order", shownOf(counterexample.prefix().order(), shown));
      writeCounterexample(json, counterexample);
    } else if (evidence instanceof Evidence.Undecided undecided) {
      json.writeStringField("undecided", undecided.explanation());
    }
    json.writeEndObject();
  }

  /** The operations of unknown outcome that take effect in the orders that were found. */
  private BitSet inferred(List<PartitionVerdict> partitions) {
    BitSet inferred = new BitSet();
    for (PartitionVerdict partition : partitions) {
      if (partition.evidence() instanceof Evidence.Witness witness) {
        unknownOf(witness.order()).forEach(inferred::set);
      } else if (partition.evidence() instanceof Evidence.Counterexample why) {
        unknownOf(why.prefix().order()).forEach(inferred::set);
      }
    }
    return inferred;
  }

  private IntStream unknownOf(int[] order) {
    return Arrays.stream(order).filter(id -> history.outcome(id) == Outcome.UNKNOWN);
  }

  private void writeCounterexample(JsonGenerator json, Evidence.Counterexample why)
      throws IOException {
    json.writeStringField("violation", why.violation().title());
    json.writeStringField("summary", shorten(why.summary(), SENTENCE_MAX));
    json.writeArrayFieldStart("story");
    for (Evidence.Moment step : why.steps()) {
      writeRow(json, step.operation(), shorten(step.caption()), shorten(step.text(), SENTENCE_MAX));
    }
    json.writeEndArray();
    json.writeNumberField("decisive", why.decisive());
    json.writeNumberField("minimalLength", why.minimal().length);
    writeIds(json, "minimal", lastOf(why.minimal(), IDS_MAX));
    json.writeBooleanField("minimalProven", why.minimalProven());
    int[] prefix = why.prefix().order();
    json.writeNumberField("prefixLength", prefix.length);
    json.writeNumberField("prefixInferred", unknownOf(prefix).count());
    writeIds(json, "prefix", lastOf(prefix, PREFIX_SHOWN_MAX));
    json.writeStringField("prefixState", shorten(why.prefix().state()));
    json.writeArrayFieldStart("refusals");
    List<Evidence.Refusal> refusals = why.refusals();
    for (Evidence.Refusal refusal : refusals.subList(0, Math.min(REFUSALS_MAX, refusals.size()))) {
      writeRow(json, refusal.operation(), shorten(refusal.reason()));
    }
    json.writeEndArray();
  }

  /** One array per operation keeps the file small; the script names the fields. */
  private void writeOperations(JsonGenerator json, BitSet shown, BitSet inferred)
      throws IOException {
    json.writeArrayFieldStart("operations");
    for (int id = shown.nextSetBit(0); id >= 0; id = shown.nextSetBit(id + 1)) {
      Operation operation = history.operation(id);
      boolean returned = operation.returnedNanos() != Long.MAX_VALUE;
      writeRow(
          json,
          id,
          operation.process(),
          history.functionId(id),
          history.keyId(id),
          operation.outcome().name().toLowerCase(Locale.ROOT),
          operation.invokedNanos() - originNanos,
          returned ? operation.returnedNanos() - originNanos : null,
          shorten(history.described(id, model.describe(operation)))
              + (inferred.get(id) ? Narrator.INFERRED : ""),
          history.invokedLine(id),
          operation.invokedAt(),
          operation.isPending() ? operation.invokedAt() : operation.returnedAt());
    }
    json.writeEndArray();
  }

  /** Errors and further fields: the distinct texts, and rows of id, error and fields by number. */
  private void writeDetails(JsonGenerator json, List<PartitionVerdict> partitions, BitSet shown)
      throws IOException {
    Set<Integer> ids = new LinkedHashSet<>();
    for (PartitionVerdict partition : partitions) {
      if (partition.evidence() instanceof Evidence.Counterexample why) {
        Arrays.stream(why.contradicting()).filter(shown::get).forEach(ids::add);
      }
    }
    shown.stream().forEach(ids::add);
    Map<String, Integer> texts = new LinkedHashMap<>(Map.of("", 0));
    int length = 0;
    json.writeArrayFieldStart("details");
    for (int id : ids) {
      String[] both = {history.error(id), history.details(id)};
      int[] row = {id, 0, 0};
      for (int i = 0; i < both.length; i++) {
        String text = both[i] == null ? "" : shorten(both[i], 2 * TEXT_MAX);
        if (length < DETAILS_MAX && texts.putIfAbsent(text, texts.size()) == null) {
          length += text.length();
        }
        row[i + 1] = texts.getOrDefault(text, 0);
      }
      if (row[1] + row[2] > 0) {
        json.writeArray(row, 0, row.length);
      }
    }
    json.writeEndArray();
    json.writeFieldName("detailTexts");
    writeRow(json, texts.keySet().toArray());
  }

  /** A span, and the key with which it is drawn; empty for all keys. */
  private record Band(Faults.Span span, String key) {
    long distanceNanos(long nanos) {
      return Math.max(span.fromNanos(), nanos) - Math.min(span.toNanos(), nanos);
    }
  }

  /** A mark whose process is named like a key belongs to that key. */
  private List<Band> bands() {
    Set<String> keys = Set.copyOf(history.keys());
    Map<String, List<Mark>> byKey =
        history.marks().stream()
            .collect(
                Collectors.groupingBy(
                    it -> keys.contains(it.process()) ? it.process() : "",
                    LinkedHashMap::new,
                    Collectors.toList()));
    return byKey.entrySet().stream()
        .flatMap(own -> Faults.spans(own.getValue()).stream().map(it -> new Band(it, own.getKey())))
        .toList();
  }

  /** If there are too many, those nearest to the first violation. */
  private void writeBands(JsonGenerator json, List<PartitionVerdict> partitions)
      throws IOException {
    long focus =
        !partitions.isEmpty() && partitions.get(0).evidence() instanceof Evidence.Counterexample why
            ? history.invokedNanos(why.accused())
            : originNanos;
    List<Band> nearest =
        bands().stream()
            .sorted(Comparator.comparingLong(it -> it.distanceNanos(focus)))
            .limit(MARKS_MAX)
            .sorted(Comparator.comparingLong(it -> it.span().fromNanos()))
            .toList();
    json.writeArrayFieldStart("bands");
    for (Band band : nearest) {
      Faults.Span span = band.span();
      json.writeStartArray();
      json.writeNumber(span.fromNanos() - originNanos);
      json.writePOJO(span.toNanos() == Faults.NEVER ? null : span.toNanos() - originNanos);
      json.writeString(shorten(span.label()));
      if (!band.key().isEmpty()) {
        json.writeString(shorten(band.key()));
      }
      json.writeEndArray();
    }
    json.writeEndArray();
  }

  private static void writeRow(JsonGenerator json, @Nullable Object... values) throws IOException {
    json.writeStartArray();
    for (Object value : values) {
      json.writePOJO(value);
    }
    json.writeEndArray();
  }

  private static int[] shownOf(int[] order, BitSet shown) {
    return Arrays.stream(order).filter(shown::get).toArray();
  }

  private static void writeIds(JsonGenerator json, String name, int[] ids) throws IOException {
    json.writeFieldName(name);
    json.writeArray(ids, 0, ids.length);
  }

  private static int[] lastOf(int[] ids, int most) {
    return Arrays.copyOfRange(ids, Math.max(0, ids.length - most), ids.length);
  }

  private static String shorten(String text) {
    return shorten(text, TEXT_MAX);
  }

  private static String shorten(String text, int most) {
    if (text.length() <= most) {
      return text;
    }
    int end = Character.isHighSurrogate(text.charAt(most - 2)) ? most - 2 : most - 1;
    return text.substring(0, end) + "…";
  }

  private static String resource(String name) {
    return Html.resource(HtmlReport.class, name);
  }
}
