package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.run.HtmlPages;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/** A stored run of 30 s with one workload, whose history and faults each test writes. */
abstract class WrittenRun {
  static final String LOCK = "fenced-lock/a";

  @TempDir Path root;
  final StringWriter text = new StringWriter();
  final AtomicLong millis = new AtomicLong();
  final Recorder recorder = new Recorder(text, () -> millis.get() * 1_000_000);
  long token;
  String workload = "fenced-lock";
  List<Fact> unsupported = List.of();
  List<Fact> facts =
      List.of(new Fact(RunRecord.COUNTING, "any"), new Fact(RunRecord.EXITS, "none"));
  List<String> storedReasons = List.of();
  String on = "processes";
  RunRecord.Detection detection;
  List<String> requiredFaults = List.of();
  List<RunRecord.LeaderChange> leaders = List.of();

  /** Ten grants a second. */
  void grants(long fromMillis, long toMillis) {
    for (long at = fromMillis; at < toMillis; at += 100) {
      millis.set(at);
      recorder.invoke(1, "acquire", LOCK, null).ok(Value.lease(++token, 3_000));
      recorder.invoke(1, "release", LOCK, Value.token(token)).ok(null);
    }
  }

  /** A grant to the holder, and a refusal of the rival. */
  void hold(String name, long atSeconds, long ttlSeconds) {
    millis.set(atSeconds * 1_000);
    String lock = HoldKind.EXCLUSIVE.prefix() + name + ".1/held";
    probe(name);
    recorder.invoke(2, "acquire", lock, null).ok(Value.lease(++token, ttlSeconds * 1_000));
    recorder.invoke(3, "tryAcquire", lock, null).fail();
  }

  /** The rival gets another lock, and is refused the holder's. */
  void answer(String name, long atSeconds) {
    millis.set(atSeconds * 1_000);
    String prefix = HoldKind.EXCLUSIVE.prefix() + name + ".1/";
    probe(name);
    recorder.invoke(3, "tryAcquire", prefix + "held", null).fail();
  }

  void probe(String name) {
    String lock = HoldKind.EXCLUSIVE.prefix() + name + ".1/probe";
    recorder.invoke(3, "acquire", lock, null).ok(Value.lease(++token, 3_000));
    recorder.invoke(3, "release", lock, Value.token(token)).ok(null);
  }

  static String cell(RunRecord run, String promise, String fault) {
    return run.promises().stream()
        .filter(it -> it.promise().equals(promise) && it.fault().equals(fault))
        .map(it -> it.result() + ": " + it.why() + " -> " + it.evidence())
        .findFirst()
        .orElseThrow();
  }

  static Fault fault(String name, long fromSeconds, long toSeconds) {
    return exposed(name, fromSeconds, toSeconds, Exposure.NONE);
  }

  static Fault around(String name, String hold, long fromSeconds, long toSeconds) {
    return exposed(name, fromSeconds, toSeconds, new Exposure(hold, null, null));
  }

  static Fault exposed(String name, long fromSeconds, long toSeconds, Exposure exposure) {
    return new Fault(
        name,
        1,
        fromSeconds * 1_000,
        toSeconds * 1_000,
        name,
        "seen",
        null,
        0,
        0,
        null,
        exposure,
        null,
        null);
  }

  History history() throws IOException {
    Path file = Files.writeString(root.resolve("history.jsonl"), text.toString());
    return HistoryReader.read(file, Optional.empty()).history();
  }

  RunRecord judged(Fault... faults) throws IOException {
    RunFolder folder = new RunFolder(root);
    Files.writeString(folder.history(), text.toString());
    List<String> names = Stream.of(faults).map(Fault::nemesis).toList();
    RunFolder.writeJson(
        folder.record(),
        new RunRecord(
            "id",
            "t",
            "c",
            "valid",
            storedReasons,
            List.of(),
            new RunRecord.Settings(
                on, 3, List.of(workload), names, unsupported, 1, 30_000, 20, 1, 1, facts),
            new RunRecord.Outcome(0, 30_000, 60_000, 0, 0, 0, 0, 0, 0, 0, leaders, "equal", 1L),
            List.of(faults),
            List.of(),
            null,
            null,
            List.of(),
            List.of(),
            List.of(),
            null));
    if (detection != null || !requiredFaults.isEmpty()) {
      ObjectNode json = RunFolder.readJson(folder.record(), ObjectNode.class);
      json.withObject("/setup")
          .putPOJO("detection", detection)
          .putPOJO("requiredFaults", requiredFaults);
      RunFolder.writeJson(folder.record(), json);
    }
    return Assessment.again(folder, new HtmlPages());
  }
}
