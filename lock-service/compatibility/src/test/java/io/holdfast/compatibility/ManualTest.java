package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManualTest {
  @Test
  void theManualShowsTheWordsOfItsCodeAndExamples(@TempDir Path checkout) throws IOException {
    Files.createDirectories(checkout.resolve("docs/examples"));
    Files.createDirectories(checkout.resolve("docs/internals"));
    Files.writeString(checkout.resolve("README.md"), "Prose `--max-hold`\n```\nnew a.Guard()\n```");
    Files.writeString(checkout.resolve("docs/examples/Job.java"), "succeed();");
    Files.writeString(checkout.resolve("docs/internals/decisions.md"), "`LeaderRole`");

    assertThat(Manual.of(checkout).names())
        .contains("--max-hold", "new Guard", "Guard", "succeed")
        .doesNotContain("Prose", "LeaderRole");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          flag of holdfast lock: --max-hold VALUE              | --max-hold
          cli locks: /locks/*/token number                     | token
          python: Client.lock takes keep_for=                  | lock
          python: Lock.acquire_async is async                  | acquire
          python: Client.__init__ takes owner=                 | Client
          go: func *Lease.Token takes [] and returns [int64]   | Token
          go: var ErrBusy                                      | ErrBusy
          node: interface Lease                                | Lease
          node: Lease has readonly token: number               | token
          node: LossReason has "session-ended"                 | session-ended
          """)
  void aFactIsPromisedOnlyIfItsNameIsShown(String fact, String name) {
    assertThat(Manual.showing(name).promises(fact)).isTrue();
    assertThat(Manual.showing(fact.replace(name, "")).promises(fact)).isFalse();
  }

  @Test
  void factsOfTheCompleteReferencesAreAlwaysPromised() {
    assertThat(Manual.showing("").promises("http acquire: /token number")).isTrue();
    assertThat(Manual.showing("").promises("cli acquire, busy: exit 1")).isTrue();
  }
}
