package io.holdfast.checker.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.Moment;
import io.holdfast.checker.verdict.Evidence.Refusal;
import io.holdfast.checker.verdict.Evidence.Undecided;
import io.holdfast.checker.verdict.Evidence.Witness;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Writes verdicts for programs: one JSON object, whatever the number of files. */
final class JsonOutput {
  private static final double NANOS_PER_MILLI = 1e6;

  private JsonOutput() {}

  static void write(
      OutputStream out,
      Optional<Conclusion> overall,
      List<Checked> files,
      List<String> errors,
      List<String> skipped,
      boolean witness)
      throws IOException {
    try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      json.setHighestNonEscapedChar(0x7F); // No key can reorder the line on a terminal.
      json.writeStartObject();
      json.writeStringField("conclusion", overall.map(Conclusion::word).orElse("error"));
      json.writeArrayFieldStart("files");
      for (Checked checked : files) {
        writeFile(json, checked, witness);
      }
      json.writeEndArray();
      json.writeArrayFieldStart("errors");
      for (String error : errors) {
        json.writeString(error);
      }
      json.writeEndArray();
      json.writeArrayFieldStart("skipped");
      for (String file : skipped) {
        json.writeString(file);
      }
      json.writeEndArray();
      json.writeEndObject();
      json.writeRaw('\n');
    }
  }

  private static void writeFile(JsonGenerator json, Checked checked, boolean witness)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("file", checked.file());
    json.writeStringField("conclusion", checked.word());
    json.writeBooleanField("unchecked", checked.basis().unchecked());
    if (!checked.ambiguity().isEmpty()) {
      json.writeStringField("ambiguity", checked.ambiguity());
    }
    json.writeStringField("format", checked.basis().format());
    json.writeBooleanField("formatGuessed", checked.basis().formatGuessed());
    json.writeStringField("model", checked.verdict().model());
    json.writeBooleanField("modelGuessed", checked.basis().modelGuessed());
    Checked.Counts counts = checked.basis().counts();
    json.writeNumberField("operations", counts.all());
    json.writeNumberField("operationsJudged", counts.judged());
    json.writeNumberField("operationsUnanswered", counts.unanswered());
    json.writeNumberField("operationsIgnored", counts.ignored());
    json.writeArrayFieldStart("notes");
    for (Note note : checked.basis().notes()) {
      json.writeStartObject();
      json.writeStringField("kind", note.kind().title());
      json.writeNumberField("count", note.count());
      json.writeStringField("text", note.text());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberField("readMillis", checked.reading().toNanos() / NANOS_PER_MILLI);
    json.writeNumberField("checkMillis", checked.verdict().elapsed().toNanos() / NANOS_PER_MILLI);
    json.writeArrayFieldStart("keys");
    for (PartitionVerdict partition : checked.verdict().partitions()) {
      writeKey(json, partition, witness);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeKey(JsonGenerator json, PartitionVerdict partition, boolean witness)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("key", partition.key());
    json.writeStringField("conclusion", partition.conclusion().word());
    json.writeNumberField("operations", partition.operations());
    json.writeStringField(
        "method", partition.method().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    json.writeNumberField("steps", partition.steps());
    json.writeNumberField("millis", partition.elapsed().toNanos() / NANOS_PER_MILLI);
    if (partition.evidence() instanceof Undecided undecided) {
      json.writeStringField("cause", undecided.cause().name().toLowerCase(Locale.ROOT));
      json.writeStringField("explanation", undecided.explanation());
    } else if (partition.evidence() instanceof Witness order && witness) {
      writeIds(json, "order", order.order());
    } else if (partition.evidence() instanceof Counterexample why) {
      writeCounterexample(json, why);
    }
    json.writeEndObject();
  }

  private static void writeCounterexample(JsonGenerator json, Counterexample why)
      throws IOException {
    json.writeStringField("violation", why.violation().title());
    json.writeStringField("summary", why.summary());
    json.writeArrayFieldStart("explanation");
    for (Moment step : why.steps()) {
      json.writeStartObject();
      json.writeNumberField("operation", step.operation());
      json.writeStringField("text", step.text());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("sentences");
    for (String sentence : why.sentences()) {
      json.writeString(sentence);
    }
    json.writeEndArray();
    writeIds(json, "contradicting", why.contradicting());
    json.writeNumberField("decisive", why.decisive());
    json.writeNumberField("inferred", why.inferred());
    writeIds(json, "minimal", why.minimal());
    json.writeBooleanField("minimalProven", why.minimalProven());
    json.writeNumberField("goodPrefix", why.prefix().order().length);
    json.writeStringField("stateAfterPrefix", why.prefix().state());
    json.writeArrayFieldStart("refusals");
    for (Refusal refusal : why.refusals()) {
      json.writeStartObject();
      json.writeNumberField("operation", refusal.operation());
      json.writeStringField("reason", refusal.reason());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeIds(JsonGenerator json, String name, int[] ids) throws IOException {
    json.writeFieldName(name);
    json.writeArray(ids, 0, ids.length);
  }
}
