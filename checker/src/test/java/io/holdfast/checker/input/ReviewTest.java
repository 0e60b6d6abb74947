package io.holdfast.checker.input;

import static io.holdfast.checker.verdict.Conclusion.INVALID;
import static io.holdfast.checker.verdict.Conclusion.VALID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.HistoryReader.Reading;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Register;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReviewTest {
  private static final ReadOptions OPTIONS = ReadOptions.defaults();

  private HistoryBuilder builder = new HistoryBuilder();
  private long now;

  private record Point(int x) {}

  @Test
  void theArgumentsOfABuildersOperationsNameNoLocks() {
    for (int client = 1; client <= 2; client++) {
      builder.invoke(client, "acquire", "", "node " + client, now++);
      builder.ok(client, null, now++);
    }

    assertThat(
            new LinearizabilityChecker(CheckOptions.defaults())
                .judge(Models.named("mutex"), builder.build()))
        .matches(it -> it.stands() && it.verdict().conclusion() == INVALID);
  }

  @Test
  void valuesAreComparedByTheirContent() {
    assertThat(reads(new byte[] {1, 2}, new byte[] {1, 2})).isEqualTo(VALID);
    assertThat(reads(new byte[] {1, 2}, new byte[] {2, 1})).isEqualTo(INVALID);
    assertThat(reads(new LinkedHashSet<>(List.of(1, -1)), new LinkedHashSet<>(List.of(-1L, 1L))))
        .isEqualTo(VALID);
    assertThat(reads(Map.of(1, 0.1f), Map.of(1L, 0.1))).isEqualTo(VALID);
    assertThat(reads(new Point(1), new Point(1))).isEqualTo(VALID);
    assertThat(reads(new UUID(1, 1), new UUID(1, 2))).isEqualTo(INVALID);
    assertThat(reads(new BigDecimal("0.1"), new BigDecimal("0.10000000000000000001")))
        .isEqualTo(INVALID);
    ok("read", null, 0L);
    assertThat(judge(Register.plain(0))).isEqualTo(VALID);
    ok("add", 1, true);
    ok("read", null, Set.of(1));
    assertThat(judge(Models.named("set"))).isEqualTo(VALID);
  }

  @Test
  void anObjectWithoutEqualsIsRejectedUnlessItIsTheOneThatWasWritten() {
    Object same = new Object();
    assertThat(reads(same, same)).isEqualTo(VALID);
    assertThatThrownBy(() -> reads(List.of(same), List.of(new Object())))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining("cannot compare the java.lang.Object of operation 1 (read)");
  }

  @Test
  void aStoreOfTextsComparesMapsByContentAndOtherObjectsByTheirText() {
    Map<String, Integer> ascending = new TreeMap<>(Map.of("a", 1, "b", 2));
    Map<String, Integer> descending = new TreeMap<>(ascending).descendingMap();
    assertThat(gets(List.of(ascending), List.of(descending))).isEqualTo(VALID);
    assertThat(gets(descending, descending.toString())).isEqualTo(VALID);
    assertThat(gets(ascending, Map.of("a", 2, "b", 1))).isEqualTo(INVALID);
    ok("put", ascending, null);
    builder.invoke(0, "cas", "", List.of(descending, "next"), now++);
    builder.fail(0, null, now++);
    assertThat(judge(Models.named("kv"))).isEqualTo(INVALID);
    assertThat(gets(printed("a"), printed("a"))).isEqualTo(VALID);
    assertThat(gets(printed("a"), printed("b"))).isEqualTo(INVALID);
    assertThatThrownBy(() -> gets(new Object(), new Object())).hasMessageContaining("compare");
    assertThatThrownBy(() -> reads(printed("a"), printed("a"))).hasMessageContaining("compare");
  }

  private static Object printed(String text) {
    return new Object() {
      @Override
      public String toString() {
        return text;
      }
    };
  }

  @ParameterizedTest
  @CsvSource({
    "mutex, token ttl mode permits limit,",
    "reentrant-mutex, fence ttl mode permits limit,",
    "fenced-lock, ttl mode permits limit, token",
    "leased-lock, mode permits limit, token ttl",
    "rw-lock, ttl permits limit, token mode",
    "semaphore:2, token ttl mode, permits limit"
  })
  void aLockFieldOfAnotherTypeIsRejectedOnlyIfTheModelNeedsIt(
      String name, String ignored, @Nullable String needed) {
    Model<?> model = Models.named(name);
    for (String field : ignored.split(" ", -1)) {
      ok("acquire", Map.of(field, Instant.EPOCH), LockValue.token(1));
      assertThat(Review.of(model, built()).notes()).anyMatch(note -> note.text().contains(field));
    }
    for (String field : needed == null ? new String[0] : needed.split(" ", -1)) {
      ok("acquire", null, Map.of(field, Instant.EPOCH));
      assertThatThrownBy(() -> judge(model)).hasMessageContaining(field + "\" in the value");
    }
  }

  @Test
  void aCasThatMayHaveReturnedTheValueItFoundHasNoVerdictUntilThatIsStated() {
    ok("cas", List.of(false, true), false);
    ok("read", null, true);
    History history = built();
    Model<?> model = Register.withCas(false);
    assertThatThrownBy(() -> judge(model, history))
        .isInstanceOf(HistoryException.class)
        .hasMessageContainingAll("ambiguous", "cas=status", "previous");
    Review previous = Review.of(model, history, OPTIONS.withResult("compareAndSet", "previous"));
    assertThat(judge(model, previous.history())).isEqualTo(VALID);
    Review status = Review.of(model, history, OPTIONS.withResult("cas", "status"));
    assertThat(judge(model, status.history())).isEqualTo(INVALID);
  }

  @Test
  void aStoreOfTextsTellsApartValuesThatPrintAlike() {
    for (String read : List.of("old", "new")) {
      ok("put", buffer("old"), null);
      assertThat(gets(buffer("new"), buffer(read))).isEqualTo(read.equals("new") ? VALID : INVALID);
    }
  }

  private static ByteBuffer buffer(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8)).asReadOnlyBuffer();
  }

  @Test
  void aStoreOfTextsMayReturnAValueOrItsRecordedText() {
    for (Object value : List.of(1.0, new BigDecimal("2.50"), new TreeSet<>(List.of("b", "ab")))) {
      assertThat(gets(value, value.toString())).as("%s", value).isEqualTo(VALID);
      assertThat(gets(value, PlainValues.of(value))).as("%s", value).isEqualTo(VALID);
    }
    assertThat(gets("1.0", "1")).isEqualTo(INVALID);
    ok("append", 1.0, null);
    ok("append", 2.0, null);
    ok("get", null, "1.02.0");
    assertThat(judge(Models.named("kv"))).isEqualTo(VALID);
  }

  @Test
  void aUsersModelGetsEveryCompletedOperationOfAFile() {
    String text =
        """
        client,op,key,input,output,outcome,call,return
        0,dequeue,a,,,,0,1
        0,cas,b,"[1.50,2]",false,,2,3
        0,get,a,,7,,4,5
        0,put,a,TRUE,ok,,6,7
        0,acquire,a,"{""limit"":3}",exclusive,,8,9
        0,write,a,1,full,fail,10,11
        """;
    List<Operation> seen = new ArrayList<>();
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThat(judge(observer(seen), history)).isEqualTo(VALID);
    assertThat(seen.stream().distinct().sorted(Comparator.comparing(Operation::id)))
        .extracting(Operation::key, Operation::input, Operation::output, Operation::outcome)
        .containsExactly(
            tuple("a", null, null, Outcome.OK),
            tuple("b", List.of(new BigDecimal("1.50"), 2L), false, Outcome.OK),
            tuple("a", null, 7L, Outcome.OK),
            tuple("a", true, "ok", Outcome.OK),
            tuple("a", Map.of("limit", 3L), "exclusive", Outcome.OK),
            tuple("a", 1L, "full", Outcome.FAIL));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "op,input,outcome,error,call,return\nput,1,fail,full,0,1\nput,1,fail,closed,2,3\n",
        "0 :invoke :put 1\n0 :fail :put 1 full\n0 :invoke :put 1\n0 :fail :put 1 closed\n"
      })
  void aFailureWithAnErrorReachesAUsersModel(String text) {
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    List<Operation> seen = new ArrayList<>();

    Model<Integer> model = observer(seen);
    assertThatThrownBy(() -> judge(model, history)).hasMessageContaining("no operation succeeded");
    assertThat(seen)
        .extracting(Operation::outcome, Operation::error)
        .containsOnly(tuple(Outcome.FAIL, "full"), tuple(Outcome.FAIL, "closed"));
    assertThat(Review.of(model, history).history().operations().stream().map(model::signature))
        .doesNotHaveDuplicates();
  }

  @Test
  void readingReportsItsProgressInBytes() {
    String text = "0 :invoke :write 1\n0 :ok :write 1\n".repeat(10_000);
    List<Long> seen = new ArrayList<>();
    HistoryReader.readStream("h", stream(text), OPTIONS.withProgress(seen::add));
    assertThat(seen).isSorted().hasSizeGreaterThan(2).endsWith((long) text.length());
  }

  /** Invalid histories whose meaning depends on the names of their operations. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "op,value,result,call,return\nPut,a,failed,0,1\nGet,,a,2,3\n",
        "op,value,call,return\nPut,1.0,0,1\nGet,1,2,3\n",
        "op,value,call,return\nOffer,1,0,1\nOffer,2,2,3\nPoll,,4,5\n",
        "0 :invoke :TryLock nil\n0 :fail :TryLock nil\n"
      })
  void aFileMeansTheSameWhetherOrNotTheReaderKnowsTheModel(String text) {
    Reading asWritten = HistoryReader.readStream("h", stream(text), OPTIONS);
    Model<?> model = Models.named(Models.guess(asWritten.history()).orElseThrow());
    Reading forModel = HistoryReader.readStream("h", stream(text), OPTIONS, Optional.of(model));

    assertThat(text).contains(asWritten.history().functions());
    assertThat(Review.of(model, asWritten.history()).history().operations())
        .isEqualTo(forModel.history().operations());
    assertThat(judge(model, asWritten.history())).isEqualTo(INVALID);
  }

  @ParameterizedTest
  @CsvSource({
    "offer,false,false",
    "tryLock,false,false",
    "poll,,",
    "delete,false,false",
    "Put,false,false",
    "tryLock,-1,-1"
  })
  void aUsersModelGetsARecordWithoutAnOutcomeAsOk(
      String function, @Nullable String written, @Nullable String output, @TempDir Path folder)
      throws IOException {
    String text =
        "{\"client\":0,\"op\":\"%s\",\"output\":%s,\"call\":0,\"return\":1}\n"
            .formatted(function, written);
    Path file = Files.writeString(folder.resolve("h"), text);
    for (Reading reading :
        List.of(
            HistoryReader.readFile(file, OPTIONS),
            HistoryReader.readStream("h", stream(text), OPTIONS))) {
      Operation operation = reading.history().operation(0);
      assertThat(operation.function()).isEqualTo(function);
      assertThat(operation.outcome()).isEqualTo(Outcome.OK);
      assertThat(Values.shown(operation.output())).isEqualTo(String.valueOf(output));
    }
  }

  @Test
  void whatOnlyABuiltInModelCannotInterpretIsRejectedByItsCheck() {
    String text = "client,op,output,call,return\n0,tryLock,-1,0,1\n";
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThat(Models.guess(history)).contains("owner-mutex");
    assertThatThrownBy(() -> judge(Models.named("mutex"), history))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining("tryLock returned -1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "register | put,1.0,0,1;get,1,2,3 | VALID",
        "kv | write,1.0,0,1;read,1,2,3 | INVALID",
        "queue | add,1,0,1;remove,1,2,3;remove,,4,5 | VALID",
        "queue | put,1,0,1;get,,2,3 | INVALID"
      })
  void namesThatAModelBorrowsMeanTheSameThroughEveryReader(
      String name, String rows, Conclusion expected, @TempDir Path folder) throws IOException {
    Model<?> model = Models.named(name);
    Path file =
        Files.writeString(
            folder.resolve("h"), "op,value,call,return\n" + rows.replace(';', '\n') + "\n");
    History forModel = HistoryReader.readFile(file, OPTIONS, Optional.of(model)).history();
    History asWritten = HistoryReader.readFile(file, OPTIONS).history();
    Files.delete(file);
    assertThat(Review.of(model, asWritten).history().operations()).isEqualTo(forModel.operations());
    assertThat(judge(model, asWritten)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kv | 0 :invoke :put 1;0 :ok :put 1;0 :invoke :read nil;0 :ok :read nil | INVALID",
        "kv | op,value,call,return;put,1.0,0,1;read,1.0,2,3 | VALID",
        "queue | op,value,call,return;offer,1,0,1;remove,1,2,3;remove,,4,5 | VALID"
      })
  void aGuessedModelGetsTheSameHistoryAsANamedOne(
      String name, String rows, Conclusion expected, @TempDir Path folder) throws IOException {
    Model<?> model = Models.named(name);
    String text = rows.replace(';', '\n') + "\n";
    Path file = Files.writeString(folder.resolve("h"), text);
    Reading named = HistoryReader.readFile(file, OPTIONS, Optional.of(model));
    for (Reading guessed :
        List.of(
            HistoryReader.readFile(file, OPTIONS, Optional.empty()),
            HistoryReader.readStream("h", stream(text), OPTIONS, Optional.empty()),
            HistoryReader.readFile(file, OPTIONS),
            HistoryReader.readStream("h", stream(text), OPTIONS))) {
      assertThat(Models.guess(guessed.history())).contains(name);
      assertThat(judge(model, guessed.history())).isEqualTo(expected);
      assertThat(Review.of(model, guessed.history()).notes()).isEqualTo(named.notes());
    }
  }

  @Test
  void aStreamThatIsNoHistoryIsRejectedBeforeItsEnd() {
    InputStream zeros = new ByteArrayInputStream(new byte[1 << 20]);
    assertThatThrownBy(() -> HistoryReader.readStream("h", zeros, OPTIONS))
        .hasMessageContaining("binary file");
    assertThat(zeros).isNotEmpty();
  }

  @Test
  void deletingAPairIsNoEvidenceOfKeys() {
    String text = "0 :invoke :delete [1 2]\n0 :ok :delete true\n";
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThat(history.operation(0).input()).isEqualTo(List.of(1L, 2L));
  }

  @Test
  void aDeleteThatReturnedFalseWasRefusedOrFoundNothing() {
    ok("delete", null, false);
    ok("get", null, null);
    assertThat(judge(Models.named("kv"))).isEqualTo(VALID);
    ok("put", "a", null);
    ok("delete", null, false);
    assertThatThrownBy(() -> judge(Models.named("kv")))
        .hasMessageContainingAll("ambiguous", "delete=existed", "status");
    String text = "op,value,result,call,return\nadd,1,true,0,1\ndelete,1,false,2,3\n";
    History set = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThatThrownBy(() -> judge(Models.named("set"), set)).hasMessageContaining("delete=value");
  }

  @Test
  void aReaderLeavesTheValuesOfAUsersOwnLockOperations() {
    String text = "0 :invoke :lock \"door\"\n0 :ok :lock \"door\"\n";
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThat(history.operation(0).input()).isEqualTo("door");
  }

  @Test
  void aValueBesideAStatusReachesAModelInNormalFormOrIsNamed() {
    String text = "op,input,result,value,call,return\nread,,ok,1.50,0,1\n";
    History history = HistoryReader.readStream("h", stream(text), OPTIONS).history();
    assertThat(history.operation(0).output()).isEqualTo(1.5);
    assertThat(Review.of(observer(new ArrayList<>()), history).unchecked())
        .singleElement()
        .asString()
        .contains("--ignore-column value");
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Test
  void aUsersModelGetsWhatWasRecorded() {
    Object input = List.of(1, 2);
    Object fields = new TreeMap<>(Map.of("permits", "many"));
    byte[] bytes = {1};
    ok("cas", input, false);
    ok("Acquire", fields, bytes);
    List<Operation> seen = new ArrayList<>();
    assertThat(judge(observer(seen))).isEqualTo(VALID);
    assertThat(seen.get(0).input()).isSameAs(input);
    assertThat(seen.get(0).output()).isEqualTo(false);
    Operation last = seen.get(seen.size() - 1);
    assertThat(last.function()).isEqualTo("Acquire");
    assertThat(last.input()).isSameAs(fields);
    assertThat(last.output()).isSameAs(bytes);
  }

  @Test
  void aReviewLeavesTheHistoryAsItIsAndListsWhatTheModelIgnores() {
    ok("CAS", List.of(1, 2), false);
    ok("write", 1, 7);
    builder.invoke(0, "read", "", null, now++);
    builder.fail(0, null, now++);
    History history = builder.build();
    List<Operation> before = List.copyOf(history.operations());
    assertThat(Review.of(Models.named("cas-register"), history).notes())
        .extracting(Note::kind)
        .containsExactly(Note.Kind.IGNORED_FAILURES, Note.Kind.CHECKED_RESULTS);
    assertThat(history.operations()).isEqualTo(before);
    assertThat(Review.of(observer(new ArrayList<>()), history).notes()).isEmpty();
  }

  private static Model<Integer> observer(List<Operation> seen) {
    return new Model<>() {

      @Override
      public String name() {
        return "cas-register";
      }

      @Override
      public Integer initial() {
        return 0;
      }

      @Override
      public Step<Integer> step(Integer state, Operation operation) {
        seen.add(operation);
        return Step.to(state + 1);
      }
    };
  }

  private Conclusion reads(Object written, Object read) {
    ok("write", written, null);
    ok("read", null, read);
    return judge(Models.named("register"));
  }

  private Conclusion gets(Object put, Object got) {
    ok("put", put, null);
    ok("get", null, got);
    return judge(Models.named("kv"));
  }

  private void ok(String function, @Nullable Object input, @Nullable Object output) {
    builder.invoke(0, function, "", input, now++);
    builder.ok(0, output, now++);
  }

  private History built() {
    History history = builder.build();
    builder = new HistoryBuilder();
    return history;
  }

  private Conclusion judge(Model<?> model) {
    return judge(model, built());
  }

  private static Conclusion judge(Model<?> model, History history) {
    return new LinearizabilityChecker(CheckOptions.defaults().withThreads(1))
        .check(model, history)
        .conclusion();
  }
}
