package io.holdfast.chaos.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalLeasesTest {
  private static final long MILLI = 1_000_000;
  private static final long TTL_MILLIS = 2_000;
  private static final long FIRST = 100;
  private static final long SECOND = 200;

  @TempDir Path folder;
  private final AtomicLong clock = new AtomicLong();
  private final StringWriter text = new StringWriter();
  private final Recorder recorder = new Recorder(text, () -> clock.addAndGet(MILLI));

  @Test
  void twoThreadsInOneExclusiveHoldAreAViolation() throws Exception {
    cached(FIRST, "exclusive", 1);
    cached(FIRST, "exclusive", 1);

    assertThat(judged().findings())
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("overlaps");
  }

  @Test
  void readersMayOverlapEachOtherButNoWriter() throws Exception {
    cached(FIRST, "shared", 1);
    release(cached(SECOND, "shared", 2));
    release(cached(FIRST, "shared", 1));
    assertThat(judged().findings()).map(Finding::text).isEmpty();

    plain(3);
    assertThat(judged().findings())
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("overlaps the shared");
  }

  @Test
  void aLeaseWhoseTimeIsOverExcludesNoOther() throws Exception {
    cached(FIRST, "exclusive", 1);
    clock.addAndGet(TTL_MILLIS * MILLI);
    plain(2);

    assertThat(judged().findings()).map(Finding::text).isEmpty();
  }

  @Test
  void aReuseAfterARivalsLeaseIsAViolation() throws Exception {
    release(cached(FIRST, "exclusive", 1));
    release(plain(2));
    cached(FIRST, "exclusive", 1);

    assertThat(judged().findings())
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("begins after");
  }

  @Test
  void onlyTheCacheOfOneClientMayRepeatAToken() throws Exception {
    release(cached(FIRST, "exclusive", 1));
    release(cached(SECOND, "exclusive", 1));
    release(plain(2));
    release(plain(2));

    assertThat(judged().findings())
        .map(Finding::text)
        .hasSize(2)
        .allMatch(it -> it.contains("repeats the token"));
  }

  @Test
  void aRunNeedsReusesAndRecalls() throws Exception {
    handOvers(1, 10_000);
    assertThat(judged().missingEvidence().orElseThrow()).contains("5 leases", "0 holds");

    handOvers(11, 10);
    assertThat(judged().missingEvidence()).isEmpty();
    assertThat(judged().findings()).map(Finding::text).isEmpty();
  }

  private void handOvers(long firstToken, long idleMillis) {
    for (long token = firstToken; token < firstToken + 10; token += 2) {
      release(cached(FIRST, "exclusive", token));
      release(cached(FIRST, "exclusive", token));
      clock.addAndGet(idleMillis * MILLI);
      release(plain(token + 1));
    }
  }

  private long cached(long client, String mode, long token) {
    long process = recorder.newProcess();
    recorder
        .invoke(process, "acquire", "lock", Map.of("mode", mode, "owner", client))
        .ok(Value.lease(token, TTL_MILLIS));
    return process;
  }

  private long plain(long token) {
    long process = recorder.newProcess();
    recorder.invoke(process, "tryAcquire", "lock", null).ok(Value.lease(token, TTL_MILLIS));
    return process;
  }

  private void release(long process) {
    recorder.invoke(process, "release", "lock", null).ok(null);
  }

  private LocalLeases judged() throws Exception {
    Path file = Files.writeString(folder.resolve("history.jsonl"), text.toString());
    return LocalLeases.of(HistoryReader.read(file, Optional.of(Format.JSON_LINES)).history());
  }
}
