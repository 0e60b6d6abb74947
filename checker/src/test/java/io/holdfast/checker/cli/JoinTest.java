package io.holdfast.checker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.truth.Recording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of one run, one for each client. */
class JoinTest {
  private static final String PUT = "op,input,output,call,return\nput,a,,1,2\n";
  private static final String GET = "call;return;op;result\n3;4;get;a\n";

  @TempDir private Path folder;

  @Test
  void theEventsOfEachClientJoinToTheVerdictOfTheRun() throws IOException {
    List<Integer> codes = new ArrayList<>();
    for (String model : List.of("cas-register", "queue", "owner-mutex", "leased-lock")) {
      for (long seed = 0; seed < 100; seed += 10) {
        var events = new Recording(model, seed).events();
        String[] files =
            events.stream()
                .collect(Collectors.groupingBy(it -> "" + it.get("process")))
                .values()
                .stream()
                .map(Recording::text)
                .toArray(String[]::new);
        Said joined = check("--join --model " + model, files);
        assertThat(joined.code())
            .as(joined.text())
            .isEqualTo(Said.of("--model " + model, Recording.text(events)).code());
        codes.add(joined.code());
      }
    }
    assertThat(codes).contains(0, 1);
  }

  @Test
  void filesStaySeparateUnlessTheyAreJoined() throws IOException {
    Said separate = check("--verdict-only", GET, PUT);
    assertThat(separate.code()).isEqualTo(2);
    assertThat(separate.text()).contains("pass --join");

    Said joined = check("--join", GET, "", PUT, "op,call,return\n");
    assertThat(joined.code()).as(joined.text()).isZero();
    assertThat(joined.text()).contains("0 and 3 more: 2 operations", "2 from 3");
  }

  @Test
  void clientsOfDifferentFilesDifferEvenIfTheyHaveOneNumber() throws IOException {
    String lock = "client,op,call,return\n1,lock,%d,%d\n";
    Said said = check("--join --model reentrant-mutex", lock.formatted(1, 2), lock.formatted(3, 4));

    assertThat(said.code()).isEqualTo(1);
    assertThat(said.text()).contains("double grant", "1 is process 2");
  }

  @Test
  void eventsAtTheSameTimeOverlap() throws IOException {
    String events = "type,f,value,time,index\ninvoke,%s,%s,%d,0\nok,,%s,%d,1\n";
    String write = events.formatted("write", "7", 1, "", 2);

    assertThat(check("--join", write, events.formatted("read", "", 2, "", 3)).code()).isZero();
    assertThat(check("--join", write, events.formatted("read", "", 3, "", 4)).code()).isEqualTo(1);
  }

  @Test
  void anErrorNamesItsFileAndLineAndLeavesNoVerdict() throws IOException {
    String events = "process,type,f\n1,invoke,read\n";
    assertRefused(
        check("--join", PUT, GET + "9;8;get;a\n"), "1:3: ", "a time at or after the call");
    assertRefused(check("--join", events, events), "0:2: ", "without a time");
    assertRefused(check("--join", PUT, events), "1: ", "another format");
    assertRefused(check("--join " + folder.resolve("none"), PUT), "none: ", "no such file");
  }

  private void assertRefused(Said said, String place, String cause) {
    assertThat(said.code()).isEqualTo(2);
    assertThat(said.text()).startsWith("holdfast check: " + folder.resolve(place)).contains(cause);
  }

  private Said check(String options, String... texts) throws IOException {
    List<String> words = new ArrayList<>(List.of(options.split(" ", -1)));
    for (int i = 0; i < texts.length; i++) {
      words.add(Files.writeString(folder.resolve("" + i), texts[i]).toString());
    }
    return Said.run("", words.toArray(String[]::new));
  }

  @Test
  void validFilesOfOneClientEachAreRefusedUnlessTheyAreCalledSeparate() throws IOException {
    String[] files = {"client,op,call,return\n1,lock,1,2\n", "client,op,call,return\n2,lock,3,4\n"};

    assertThat(check("--verdict-only", files).code()).isEqualTo(2);
    assertThat(check("--no-join", files).code()).isZero();
    assertThat(check("--join", files).code()).isEqualTo(1);
  }
}
