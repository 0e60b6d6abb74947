package io.holdfast.raft.specification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * TLC searches every state of the specifications in docs/spec. With the rules it must find nothing;
 * with a rule taken away it must find the failure that the rule prevents.
 */
@Tag("slow")
class SpecificationTest {
  private static final Path SPECIFICATIONS = Path.of("../../docs/spec").toAbsolutePath();

  /** Stops a model that has grown without bounds; far more than a loaded machine needs. */
  private static final long SEARCH_SECONDS_MAX = 600;

  @TempDir Path folder;

  @Test
  void theRulesOfRestoresHold() throws Exception {
    theRulesHold("Restores");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Stores", "Heartbeats"})
  @Tag("nightly")
  void theRulesHold(String module) throws Exception {
    assertThat(check(module, "")).contains("Model checking completed. No error");
  }

  @ParameterizedTest(name = "{0}: {2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "Stores   | Founded=FALSE StoresCount=FALSE             | empty stores elect each other",
        "Stores   | Founded=FALSE LossesMax=0 EditsMax=1        | an edited list splits the brain",
        "Stores   | StoresCount=FALSE LengthMax=5               | a lost store votes too early",
        "Restores | ByTheClock=FALSE                            | a second restore repeats tokens",
        "Heartbeats | MatchedOnly=FALSE                         | a heartbeat commits another's entry",
      })
  @Tag("nightly")
  void withoutARuleDataIsLost(String module, String change, String what) throws Exception {
    assertThat(check(module, change)).as(what).containsPattern("is violated");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Lease-sessions", "Lease-timed", "Lease-forced", "Lease-revoked", "Lease-cached"})
  void theLeaseProtocolHolds(String model) throws Exception {
    assertThat(check(model, "")).contains("Model checking completed. No error");
  }

  /** The rule, its model, the property that fails without it, and a step that the trace needs. */
  static Stream<Arguments> leaseRules() {
    return Stream.of(
        arguments("Margin", "sessions", "NoConflict", "CommitExpiry"),
        arguments("FromSending", "sessions", "NoConflict", "KeepAliveAnswered"),
        arguments("LaterRound", "sessions", "NoConflict", "DeposedLeaderAnswers"),
        arguments("NotIfExpiring", "sessions", "NoConflict", "ConfirmKeepAlive"),
        arguments("OwnEntryFirst", "sessions", "NoConflict", "Lead"),
        arguments("FullTtl", "sessions", "NoConflict", "Lead"),
        arguments("Grace", "timed", "NoConflict", "ProposeTimedEnd"),
        arguments("FromMark", "timed", "NoConflict", "ProposeTimedEnd"),
        arguments("LogMarks", "timed", "NoConflict", "ProposeTimedEnd"),
        arguments("ByToken", "forced", "NoConflict", "CommitEnd"),
        arguments("HeldInAnswer", "forced", "NoConflict", "RepeatGrant"),
        arguments("RememberRevoked", "forced", "LossIsReported", "TakeRevocation"),
        arguments("CompareHolds", "forced", "LossIsReported", "Reconnect"),
        arguments("Delay", "revoked", "NoConflict", "EndDelay"),
        arguments("LostInKeepAlive", "revoked", "NoConflict", "KeepAliveAnswered"),
        arguments("AfterLocalLease", "cached", "NoConflict", "Release"),
        arguments("NoneAfterRecall", "cached", "RivalIsServed", "Reuse"),
        arguments("NotIfWanted", "cached", "RivalIsServed", "RivalQueues"),
        arguments("RecallOnAttach", "cached", "RivalIsServed", "Reconnect"),
        arguments("RememberRecall", "cached", "RivalIsServed", "TakeRecall"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("leaseRules")
  @Tag("nightly")
  void everyLeaseRuleIsNecessary(String rule, String model, String property, String step)
      throws Exception {
    // These counterexamples need no cached lock, and are found sooner without.
    String plain = model.equals("sessions") ? " Caches=FALSE" : "";
    String output = check("Lease-" + model, "Off={\"" + rule + "\"}" + plain);

    // TLC does not name a temporal property, and this is the only one.
    assertThat(output)
        .contains(
            property.equals("RivalIsServed")
                ? "Temporal properties were violated"
                : "Invariant " + property + " is violated");
    assertThat(steps(output)).contains(step);
  }

  @Test
  void everyLeaseRuleIsTried() throws IOException {
    assertThat(found("Rule\\(\"(\\w+)\"\\)", Files.readString(SPECIFICATIONS.resolve("Lease.tla"))))
        .isEqualTo(leaseRules().map(row -> row.get()[0]).toList());
  }

  /**
   * A waiter's peer forwards its keep-alives but does not report its grant. The hold ends, a rival
   * gets the lock, and after a reconnect the waiter makes a lease of the repeated grant.
   */
  @Test
  @Tag("nightly")
  void theFormerRuleTrustsARepeatedGrantWhoseTimedHoldHasEnded() throws Exception {
    String output =
        check("Lease-timed", "Off={\"LogMarks\",\"HeldInAnswer\"}", "INVARIANT NoStaleLease");

    assertThat(output).contains("Invariant NoStaleLease is violated");
    assertThat(steps(output))
        .containsSubsequence(
            "GrantToClient", "ProposeTimedEnd", "CommitEnd", "RepeatGrant", "TakeGrant")
        .containsSubsequence("GrantToClient", "KeepAliveAnswered", "Reconnect", "RepeatGrant")
        .containsSubsequence("CommitEnd", "GrantToRival")
        .containsOnlyOnce("TakeGrant")
        .doesNotContain("CommitExpiry");
  }

  @Test
  void theFormerRuleTrustsARepeatedGrantAfterAForcedRelease() throws Exception {
    String output = check("Lease-forced", "Off={\"HeldInAnswer\"}");

    assertThat(steps(output))
        .containsSubsequence("GrantToClient", "ForceRelease", "RepeatGrant", "TakeGrant")
        .containsSubsequence("Reconnect", "RepeatGrant")
        .containsSubsequence("ForceRelease", "GrantToRival");
  }

  /** Half a TTL covers the clock error of a hold of at most Ttl * (SlowEvery / 2 - 1) ticks. */
  @Test
  @Tag("nightly")
  void aSlowClockOutlastsTheGraceOfALongTimedHold() throws Exception {
    assertThat(check("Lease-timed", "MaxHold=4 Faults={\"time\"}")).contains("No error");
    assertThat(check("Lease-timed", "MaxHold=5 Faults={\"time\"}"))
        .contains("Invariant NoConflict is violated");
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "sessions, PROPERTY,  NeverRenewedByNewLeader",
    "sessions, INVARIANT, NeverTakenByExpiry",
    "timed,    INVARIANT, NeverTakenByTimer",
    "forced,   PROPERTY,  NeverLeasedByRepeat",
    "revoked,  INVARIANT, NeverTakenAfterDelay",
    "cached,   PROPERTY,  NeverReusedWhileWanted",
  })
  @Tag("nightly")
  void theLeaseModelIsNotVacuous(String model, String kind, String claim) throws Exception {
    assertThat(check("Lease-" + model, "", kind + " " + claim)).contains(claim + " is violated");
  }

  /** The actions of a counterexample, in order. */
  private static List<String> steps(String output) {
    return found("(?m)^(?:State|Back to state) \\d+: <(\\w+)", output);
  }

  private static List<String> found(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }

  private String check(String model, String changes) throws IOException, InterruptedException {
    return check(model, changes, "");
  }

  /**
   * In a process of its own, as TLC ends the one it runs in.
   *
   * @param model the name of a configuration: that of its module, and perhaps a suffix
   * @param property replaces the properties of the configuration, unless it is empty
   */
  private String check(String model, String changes, String property)
      throws IOException, InterruptedException {
    String module = model.split("-", 2)[0];
    String configuration = Files.readString(SPECIFICATIONS.resolve(model + ".cfg"));
    if (!property.isEmpty()) {
      configuration = configuration.replaceAll("(INVARIANT|PROPERTY) .*\n", "") + property + "\n";
    }
    for (String change : changes.isEmpty() ? new String[0] : changes.split(" ")) {
      String name = change.substring(0, change.indexOf('='));
      configuration = configuration.replaceFirst(name + " = .*", change.replaceFirst("=", " = "));
    }
    Path changed = Files.writeString(folder.resolve(module + ".cfg"), configuration);
    Path output = folder.resolve("output");
    Process search =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:+UseSerialGC",
                    // The lease models end before the optimizing compiler pays.
                    "-XX:TieredStopAtLevel=" + (module.equals("Lease") ? 1 : 4),
                    "-cp",
                    System.getProperty("java.class.path"),
                    "tlc2.TLC",
                    "-metadir",
                    folder.resolve("states").toString(),
                    "-nowarning",
                    "-workers",
                    "1",
                    "-config",
                    changed.toString(),
                    module + ".tla"))
            .directory(SPECIFICATIONS.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(search.waitFor(SEARCH_SECONDS_MAX, TimeUnit.SECONDS)).as("TLC ends").isTrue();
    } finally {
      search.destroyForcibly();
    }
    return Files.readString(output, StandardCharsets.UTF_8);
  }
}
