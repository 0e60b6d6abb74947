package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.text.Durations;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @CsvSource({"500ms,500", "10s,10000", "2m,120000", "1h,3600000", "0,0"})
  void durationsHaveUnits(String text, long millis) {
    assertThat(new Durations().convert(text)).isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10", "s", "-5s", "1y", "1.5s", ""})
  void durationWithoutUnitIsAnErrorThatSaysHowToWriteIt(String text) {
    assertThat(run("lock", "a", "--ttl=" + text, "--", "true")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--ttl", "is not a duration", "10s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nowhere", "host:port", "http://localhost:7070", ",", "localhost:7070/x"})
  void endpointThatIsNoAddressIsAnErrorThatNamesIt(String endpoints) {
    assertThat(run("status", "--endpoints=" + endpoints)).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--endpoints");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "server --version", "lock -V", "member add -V"})
  void everyCommandTellsTheVersion(String line) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCodes.OK);
    assertThat(out.toString()).matches("holdfast \\S+\\R");
    assertThat(err.toString())
        .matches("commit ([0-9a-f]{40}(-dirty)?|unknown), supports feature level \\d+\\R");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"acquire caf?", "lock caf? -- true", "lock a -- rm caf?", "lock a -- rm b caf? c"})
  void bytesThatJavaCouldNotReadAreRefused(String line) {
    assertThat(run(line.replace('?', (char) 0xFFFD).split(" "))).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("is not valid text in this locale");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"acquire deploy", "acquire deploy --wait 1m", "acquire deploy --session 0"})
  void anAcquireThatDoesNotSayHowLongItsLockLastsIsRefused(String line) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--ttl", "--session", "holdfast lock");
  }

  @Test
  void linesOfAManualPageAreFilledExceptExamples() {
    String page = ManPages.page("holdfast-lock", Main.commandLine().getSubcommands().get("lock"));
    assertThat(page)
        .contains(".SH NOTES\nThe command receives", ".nf\n  holdfast lock jobs/nightly");
  }

  @ParameterizedTest
  @CsvSource({
    "lock a --ttl=199ms true, --ttl must be from 200ms",
    "lock a --ttl=25h true, to 24h",
    "lock a --ttl=forever true, to 24h",
    "dev --client-port=65534, --client-port and --peer-port must be from 1 to 65533"
  })
  void valueOutsideItsRangeNamesOptionAndRange(String line, String said) {
    assertThat(run(line.split(" "))).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains(said);
  }

  @Test
  void aBackupIntoAMissingDirectoryNamesIt() {
    assertThat(run("snapshot", "save", "no-such-directory/backup")).isNotEqualTo(ExitCodes.OK);
    assertThat(err.toString()).contains("no-such-directory does not exist");
  }

  @Test
  void unknownOptionSuggestsTheNearest() {
    assertThat(run("lock", "a", "--wiat", "1s", "--", "true")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--wait");
  }

  @ParameterizedTest
  @CsvSource({"unlock,release", "unlokc,release", "force-unlock,force-release", "lokc,lock"})
  void unknownCommandSuggestsWhatItMeans(String written, String meant) {
    assertThat(run(written, "a")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("Did you mean '" + meant + "'?");
  }

  @Test
  void unknownKeyOfTheServerNamesTheNearest() {
    assertThat(run("server", "--set", "cluster.ip=x")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("cluster.ip", "cluster.id");
  }

  @Test
  void devRefusesANumberOfPeersWithoutAMajority() {
    assertThat(run("dev", "--peers", "2")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--peers must be 1, 3 or 5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls.enabled=true", " tls.enabled = true "})
  void devRefusesClientTlsBeforeItStartsAPeer(String setting, @TempDir Path folder) {
    assertThat(run("dev", "--dir", folder.toString(), "--set", setting)).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("tls.enabled=true is not supported", "holdfast server");
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls.enabled=false", "peer-tls.enabled=true"})
  void devPassesOtherTlsSettingsOn(String setting, @TempDir Path folder) throws IOException {
    // A port in use ends the command after the check of its settings.
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String port = String.valueOf(taken.getLocalPort());
      run("dev", "--peers=1", "--dir=" + folder, "--client-port=" + port, "--set", setting);
    }
    assertThat(err.toString()).contains("ports are in use");
  }

  @Test
  @Timeout(60)
  void nobodyThereIsUnavailableAndNamesTheAddress() {
    assertThat(run("renew", "--session=1", "--endpoints=127.0.0.1:1", "--timeout=100ms"))
        .isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(err.toString()).contains("cannot connect to 127.0.0.1:1");
  }

  @ParameterizedTest
  @CsvSource({"0,0 s", "500,500 ms", "90000,1 min 30 s", "86400000,24 h"})
  void durationsArePrintedInUnitsThatPeopleRead(long millis, String text) {
    assertThat(Durations.exact(millis)).isEqualTo(text);
  }

  /** The endpoint is no address, so nothing is sent. */
  @ParameterizedTest
  @CsvSource({
    "a true --wait 0s,--wait",
    "a true --ttl=5s,--ttl",
    "a --wait 0s true --full,",
    "a tar --owner=0,",
    "a -- true --wait 0s,",
    "a true -- --wait 0s,"
  })
  void lockWarnsOfItsOwnOptionAfterTheCommand(String line, String option) {
    run(("lock --endpoints=nowhere " + line).split(" "));
    assertThat(
            err.toString()
                .lines()
                .filter(it -> it.contains("is passed to the command"))
                .map(it -> it.split(" ")[2]))
        .containsExactlyElementsOf(option == null ? List.of() : List.of(option));
  }

  @Test
  void everyCommandHasHelp() {
    for (String command : Main.commandLine().getSubcommands().keySet()) {
      StringWriter help = new StringWriter();
      Main.commandLine().setOut(new PrintWriter(help, true)).execute(command, "--help");
      assertThat(help.toString()).as(command).contains("Usage:");
    }
  }

  private int run(String... arguments) {
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }
}
