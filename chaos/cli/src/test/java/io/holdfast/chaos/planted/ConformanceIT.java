package io.holdfast.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.conformance.Conformance;
import io.holdfast.chaos.conformance.Conformance.Report;
import io.holdfast.chaos.conformance.Conformance.Result;
import io.holdfast.chaos.conformance.Conformance.Verdict;
import io.holdfast.chaos.holdfast.JavaDriver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conformance suite, with the Java client as it is and with bugs planted in it. */
@Tag("slow")
class ConformanceIT {
  private static final String CLIENT =
      "lock-service/client/src/main/java/io/holdfast/client/internal/";

  private static final Edit NEW_ID_ON_RETRY =
      new Edit(
          CLIENT + "acquiring/AcquireRequest.java",
          List.of("  private Request request(RequestId id, long acknowledgedBelow) {"),
          List.of(
              "  private int attempts;",
              "  private Request request(RequestId id, long acknowledgedBelow) {",
              "    if (++attempts > 1) { id = RequestId.of(sequence + 100L * attempts); }"));

  private static final Edit FORGETS_AFTER_CANCEL_WAIT =
      new Edit(
          CLIENT + "acquiring/AcquireRequest.java",
          List.of("      case SENT -> {", "        if (!mayTakeEffect()) {"),
          List.of(
              "      case SENT -> {",
              "        Request cancel = new Request.CancelWait(session.id(), RequestId.of(sequence));",
              "        session.sequence().sendIdempotent(cancel, Completion.of(it -> {}, it -> {}));",
              "        {"));

  private static final Edit NONCE_OF_PROCESS_AND_CLOCK =
      new Edit(
          CLIENT + "session/SessionOpening.java",
          List.of(
              "    String nonce = Long.toHexString(random) + \"-\" + Long.toHexString(runtime.random().nextLong());"),
          List.of(
              "    String nonce = ProcessHandle.current().pid() + \"-client-\" + System.currentTimeMillis();"));

  private static final Edit ANY_HOST_NAME =
      new Edit(
          CLIENT + "net/TlsSession.java",
          List.of("    parameters.setEndpointIdentificationAlgorithm(\"HTTPS\");"),
          List.of());

  private static Conformance suite;

  @BeforeAll
  static void startPeers() throws IOException, InterruptedException {
    suite = Conformance.start();
  }

  @AfterAll
  static void stopPeers() throws IOException {
    suite.close();
  }

  @Test
  void javaClientKeepsEveryRule() throws IOException, InterruptedException {
    Report report = suite.check(JavaDriver.command(), Conformance.scenarios());

    assertThat(report.results())
        .hasSameSizeAs(Conformance.scenarios())
        .allMatch(result -> result.verdict() == Verdict.PASSED);
  }

  @Test
  void validityFromTheAnswerAndNewIdOnRetryAreCaught() throws IOException, InterruptedException {
    PlantedBug fromAnswer = Catalogue.find().named("L10");
    PlantedBug newId = bug("X01", NEW_ID_ON_RETRY);

    // Apart, because slow responses can make the client move to another peer and retry there.
    assertThat(failuresWith(fromAnswer, "exclusive", "validity-from-sending"))
        .singleElement()
        .asString()
        .contains("measure from the request, not from the response");
    assertThat(failuresWith(newId, "retry-acquire"))
        .singleElement()
        .asString()
        .contains("retry with the same request id");
  }

  @Test
  @Tag("nightly")
  void overtakenAcquireWeakNonceAndUncheckedHostNameAreCaught()
      throws IOException, InterruptedException {
    PlantedBug unsafe =
        bug("X02", FORGETS_AFTER_CANCEL_WAIT, NONCE_OF_PROCESS_AND_CLOCK, ANY_HOST_NAME);

    assertThat(failuresWith(unsafe, "host-name", "nonce", "cancel-overtakes"))
        .satisfiesExactly(
            failure -> assertThat(failure).contains("verify the host name"),
            failure -> assertThat(failure).contains("are alike: draw each nonce at random"),
            failure -> assertThat(failure).contains("got the lock and kept it"));
  }

  @Test
  void validityThatIsTheFlagOfATimerInAnEventLoopIsCaught()
      throws IOException, InterruptedException {
    assumeTrue(
        new ProcessBuilder(DriverProcess.shell("node --version")).start().waitFor() == 0,
        "Node.js (apt install nodejs)");
    List<String> driver = List.of("node", "src/test/resources/timer-flag.js");

    assertThat(suite.check(driver, List.of("pause")).with(Verdict.FAILED))
        .singleElement()
        .asString()
        .contains("right after a pause, the lease is valid");
  }

  private static PlantedBug bug(String name, Edit... edits) {
    PlantedBug model = Catalogue.find().named("L10");
    return new PlantedBug(
        name,
        "an unsafe client",
        "exclusion",
        "this test",
        model.attack(),
        model.campaign(),
        "",
        List.of(edits));
  }

  private static List<String> failuresWith(PlantedBug bug, String... scenarios)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(JavaDriver.command());
    int classPath = command.indexOf("-cp") + 1;
    command.set(
        classPath,
        Planter.of(Catalogue.find()).plant(bug) + File.pathSeparator + command.get(classPath));
    return suite.check(command, List.of(scenarios)).with(Verdict.FAILED).stream()
        .map(Result::detail)
        .toList();
  }

  @Test
  void newerScenariosAreReportedButDoNotCountAgainstDriverOfVersionOne()
      throws IOException, InterruptedException {
    Report old = suite.check(greeting(""), List.of("wear-holds", "random"));
    Report current = suite.check(greeting(",\"protocol\":2"), List.of("wear-holds"));

    assertThat(old.with(Verdict.SKIPPED))
        .hasSize(2)
        .allMatch(result -> result.detail().contains("needs version 2"));
    assertThat(old.lacksFeature()).isFalse();
    assertThat(current.with(Verdict.SKIPPED))
        .extracting(Result::detail)
        .containsExactly("needs the features [resources]");
    assertThat(current.lacksFeature()).isTrue();
  }

  @Test
  void failoverScenariosDoNotCountAgainstDriverOfVersionTwo()
      throws IOException, InterruptedException {
    Report report =
        suite.check(
            greeting(",\"protocol\":2"),
            List.of("cut-off-silent", "cut-off-refusing", "slow-handshake"));

    assertThat(report.with(Verdict.SKIPPED))
        .hasSize(3)
        .allMatch(result -> result.detail().contains("needs version 3"));
    assertThat(report.lacksFeature()).isFalse();
  }

  @Test
  void optionalFeaturesAreReportedButDoNotCountAgainstDriverOfVersionThree()
      throws IOException, InterruptedException {
    Report report =
        suite.check(
            greeting(",\"protocol\":3"),
            List.of("host-name", "overload", "nonce", "cancel-overtakes", "period", "window"));

    assertThat(report.with(Verdict.SKIPPED))
        .extracting(Result::detail)
        .containsExactly(
            "needs the features [hostName, tls]",
            "needs the features [overload]",
            "needs the features [nonce]",
            "needs the features [overtaking]",
            "needs the features [periods]",
            "needs the features [window]");
    assertThat(report.lacksFeature()).isFalse();
  }

  /** A driver that answers only {@code hello}. */
  private static List<String> greeting(String fields) {
    String hello = "{\"id\":1,\"ok\":true,\"features\":[\"token\"]" + fields + "}";
    return DriverProcess.shell("read hello; echo '" + hello + "'; read end");
  }

  @Test
  void pageExplainsEveryScenario() throws IOException {
    String page = Files.readString(Path.of("../../docs/writing-a-client.md"));

    assertThat(Conformance.scenarios()).allMatch(name -> page.contains("`" + name + "`"));
  }
}
