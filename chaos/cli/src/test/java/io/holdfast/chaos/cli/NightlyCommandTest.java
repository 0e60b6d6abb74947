package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.containers.ContainerNemesis;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.processes.ProcessTestbed;
import io.holdfast.chaos.report.FailedRun;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.Workloads;
import io.holdfast.cli.cluster.ClusterSecrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import picocli.CommandLine;

class NightlyCommandTest {
  private static final String UNSUPPORTED = "unsupported";
  private static final List<String> REPORTS =
      List.of("junit.xml", "summary.md", "index.html", "results.md");

  @TempDir private Path out;
  private final StringWriter err = new StringWriter();
  private final List<List<String>> started = new ArrayList<>();
  private final List<String> summaries = new ArrayList<>();
  private List<Fact> facts = List.of();
  private String made = "kill";
  private List<RunRecord.Fault> injected = List.of();
  private List<RunRecord.Judged> judged = List.of();

  @Test
  void everyFaultOfEveryTestbedIsInAGroupWhoseOptionsAreAccepted() {
    for (Testbed testbed : Testbeds.all()) {
      List<String> faults = faultsOf(testbed);
      List<NightlyGroup> groups =
          NightlyGroup.all(new Offer(new Holdfast(), testbed, List.of(), false));

      assertThat(groups)
          .flatMap(NightlyGroup::faults)
          .hasSameElementsAs(faults)
          .contains("lost-disk", "restore", "neighbour", "client-kill");
      assertThat(groups).flatMap(NightlyGroup::options).contains("--overlap", "--client-processes");
      for (NightlyGroup group : groups) {
        String[] arguments = group.arguments(testbed.name(), List.of()).toArray(String[]::new);
        assertThat(new CommandLine(new RunCommand()).parseArgs(arguments).errors()).isEmpty();
      }
    }
  }

  @Test
  void everyWorkloadAndFaultIsRunOrListedAsUntested() throws IOException {
    Path former = Files.createFile(out.resolve("former.jar"));
    Holdfast holdfast = new Holdfast();
    Workloads workloads = Workloads.with(holdfast.workloads());
    Set<String> known = new HashSet<>();
    workloads.all().forEach(it -> known.add("workload " + it.name()));
    List<Testbed> testbeds = new ArrayList<>(Testbeds.all());
    testbeds.add(new ProcessTestbed().upgradingFrom(former));
    testbeds.forEach(it -> faultsOf(it).forEach(name -> known.add("fault " + name)));

    nightly(Map.of(), "--upgrade-from", former.toString());

    Set<String> covered = new HashSet<>();
    for (List<String> arguments : started) {
      var parsed = new CommandLine(new RunCommand()).parseArgs(arguments.toArray(String[]::new));
      List<String> names = parsed.matchedOptionValue("--workload", List.of());
      for (Workload workload : workloads.select(names, holdfast.driver().capabilities())) {
        covered.add("workload " + workload.name());
      }
      parsed
          .matchedOptionValue("--faults", List.<String>of())
          .forEach(it -> covered.add("fault " + it));
    }
    for (String untested : List.of("workload unguarded-set", "workload unguarded-counter")) {
      assertThat(covered.add(untested)).as("%s is not run", untested).isTrue();
      assertThat(out.resolve("summary.md")).content().contains(untested + ": it loses updates");
    }
    assertThat(covered).containsExactlyInAnyOrderElementsOf(known);
    assertThat(started.get(started.size() - 1))
        .containsSequence("--on", "processes")
        .containsSequence("--upgrade-from", former.toString());
  }

  @Test
  @Tag("slow")
  void someGroupsAreSecuredAndTheSummaryNamesThem() {
    assumeTrue(ClusterSecrets.unavailableWhy().isEmpty(), "OpenSSL (apt install openssl)");
    nightly(Map.of("crash", "valid", "disk", "valid", "members", "valid"));

    assertThat(started)
        .filteredOn(NightlyCommandTest::isSecured)
        .map(it -> it.get(it.indexOf("--label") + 1))
        .containsExactly("crash", "network", "members", "failover");
    assertThat(out.resolve("summary.md"))
        .content()
        .contains("Secured, with TLS on both ports and principals: crash, members.");
  }

  @Test
  void optionsForEveryRunMayKeepTheNightPlain() {
    nightly(Map.of(), "--group", "crash", "--", "--secured=false");
    nightly(Map.of("crash", "valid"), "--group", "crash", "--", "--client-processes", "2");

    assertThat(started).hasSize(2).noneMatch(NightlyCommandTest::isSecured);
    assertThat(out.resolve("summary.md")).content().doesNotContain("Secured");
  }

  private static boolean isSecured(List<String> arguments) {
    return new CommandLine(new RunCommand())
        .parseArgs(arguments.toArray(String[]::new))
        .matchedOptionValue("--secured", false);
  }

  @Test
  void upgradeWithoutAFormerVersionIsListedAsUntested() {
    nightly(Map.of("crash", "valid"), "--group", "crash,upgrade");

    assertThat(started).hasSize(1);
    assertThat(out.resolve("summary.md")).content().contains("group upgrade: needs --upgrade-from");
    assertThat(out.resolve("index.html")).content().contains("Not tested", "needs --upgrade-from");
  }

  @Test
  void groupWhoseFaultsTheHostCannotMakeIsNotTestedAndDoesNotFail() throws Exception {
    assertThat(nightly(Map.of("disk", UNSUPPORTED), "--group", "disk")).isZero();

    assertThat(out.resolve("summary.md"))
        .content()
        .startsWith("# Nightly chaos: nothing tested")
        .contains("- group disk: ");
    assertThat(junit().getAttribute("skipped")).isEqualTo(junit().getAttribute("tests"));
    assertThat(nightly(Map.of("disk", "unknown"), "--group", "disk")).isEqualTo(3);
  }

  @Test
  void groupWhoseFaultsAllHitAnUnusedDiskIsNotTestedAndDoesNotFail() {
    Map<String, String> endings = Map.of("crash", "valid", "disk", "unknown");
    RunRecord.Fault unused = powerCut(new RunRecord.Exposure("hold", null, "it wrote nothing"));
    injected = List.of(unused, unused);

    assertThat(nightly(endings, "--group", "crash,disk")).isZero();

    assertThat(out.resolve("summary.md"))
        .content()
        .startsWith("# Nightly chaos: valid")
        .containsSubsequence("## Not tested", "- group disk: ");
    assertThat(nightly(Map.of("disk", "invalid"), "--group", "disk")).isEqualTo(1);
    injected = List.of(unused, powerCut(RunRecord.Exposure.NONE));
    assertThat(nightly(endings, "--group", "crash,disk")).isEqualTo(3);
  }

  private static RunRecord.Fault powerCut(RunRecord.Exposure exposure) {
    return new RunRecord.Fault(
        "powercut",
        1,
        2,
        3,
        "cut the power",
        "seen",
        null,
        1,
        1,
        false,
        exposure,
        "not counted",
        null);
  }

  @Test
  void faultsThatProcessesLackAreListedAsUntested() {
    nightly(Map.of("network", "valid"), "--on", "processes", "--group", "network");

    assertThat(out.resolve("summary.md"))
        .content()
        .contains("fault poweroff: needs --on containers")
        .doesNotContain("fault partition");
  }

  @Test
  void availabilityIsJudgedUnderFaultsThatOutlastItsBound() {
    nightly(Map.of());

    assertThat(started)
        .map(arguments -> String.join(" ", arguments))
        .anySatisfy(
            it ->
                assertThat(it)
                    .contains("availability", "kill", "pause", "partition", "--every 30s"));
  }

  @Test
  void failoverGroupRunsWithTheShippedDefaultsAndSaysThatItEnforcedThePromise() {
    judged =
        List.of(
            new RunRecord.Judged(
                "healthy-clients", "no lost lease", true, "valid", 3, "h", null, List.of()));

    assertThat(nightly(Map.of("failover", "valid"), "--group", "failover")).isZero();

    assertThat(started.get(0))
        .containsSequence("--on", "containers")
        .contains(
            "raft.heartbeat-millis=50",
            "raft.election-timeout-min-millis=300",
            "raft.election-timeout-max-millis=600");
    assertThat(out.resolve("summary.md"))
        .content()
        .contains("no lease\" was enforced in 1 run, on 3 leases");
  }

  @Test
  void nightWhoseFailoverGroupEnforcedNothingIsUnknownInEveryReport() throws Exception {
    Map<String, String> valid = Map.of("failover", "valid");

    assertThat(nightly(valid, "--group", "failover", "--", "--time-limit", "9s")).isEqualTo(3);

    assertThat(junit().getAttribute("errors")).isEqualTo("1");
    for (String report : REPORTS) {
      assertThat(out.resolve(report)).content().contains("Error: the group failover did not");
    }
  }

  @Test
  void onlyOptionsForAWholeNightMayRuleOutTheFailoverCheck() {
    Map<String, String> valid = new HashMap<>();
    NightlyGroup.all(new Offer(new Holdfast(), new Meteors(), List.of(), false))
        .forEach(group -> valid.put(group.name(), "valid"));
    assertThat(nightly(valid)).isEqualTo(3);

    assertThat(nightly(valid, "--", "--peer-set", "raft.heartbeat-millis=100")).isZero();

    assertThat(out.resolve("summary.md"))
        .content()
        .containsSubsequence("## Not tested", "check healthy-clients: the group failover did not");
  }

  @Test
  void nightStopsAtAnImageThatCannotBeBuilt() throws Exception {
    NightlyCommand.Runner runner =
        (arguments, log) -> {
          started.add(arguments);
          Path failure = Path.of(arguments.get(arguments.indexOf(RunCommand.FAILURE_FILE) + 1));
          Files.writeString(failure, "the image could not be built:\nno such package");
          Files.createFile(NightlyRuns.noImageMarker(failure));
          return RunExit.UNKNOWN;
        };

    assertThat(nightly(runner, "--minutes", "60", "--on-failure", hook())).isEqualTo(3);

    assertThat(started).hasSize(1);
    for (String report : REPORTS) {
      assertThat(out.resolve(report))
          .content()
          .contains("the night stopped at the group crash", "no such package");
    }
    assertThat(out.resolve("called")).content().contains("group disk: the night stopped before it");
  }

  @Test
  void summaryOfANightInProgressHasNoVerdict() {
    nightly(Map.of("crash", "valid", "disk", "valid"), "--group", "crash,disk");

    assertThat(summaries.get(1))
        .startsWith("# Nightly chaos: unfinished, at the group disk")
        .contains("1 run: 1 valid", "group disk: no result yet");
  }

  @Test
  void nightThatIsCutShortLeavesAnErrorInEveryFormat() throws Exception {
    nightly(Map.of("crash", "valid"), "--group", "crash");
    assertThat(out.resolve("junit.xml")).content().doesNotContain("no verdict");

    nightly(
        (arguments, log) -> {
          throw new InterruptedException();
        },
        "--group",
        "crash");

    assertThat(junit().getAttribute("errors")).isEqualTo("1");
    for (String report : REPORTS) {
      assertThat(out.resolve(report)).content().contains("Error: the night has no verdict");
    }
  }

  @Test
  void seedOfTheNightDeterminesThoseOfItsRuns() {
    nightly(Map.of(), "--seed", "7", "--group", "crash,disk");
    nightly(Map.of(), "--group", "disk", "--", "--seed", "7");
    nightly(Map.of(), "--group", "disk", "--", "--seed=8");

    List<String> seeds = started.stream().map(it -> it.get(it.lastIndexOf("--seed") + 1)).toList();
    assertThat(seeds.get(2)).isEqualTo(seeds.get(1)).isNotIn(seeds.get(0), seeds.get(3));
    assertThat(out.resolve("summary.md")).content().contains("Seed of the night: 8.");
    assertThat(nightly(Map.of(), "--seed", "7", "--", "--seed", "8")).isEqualTo(2);
  }

  @Test
  void repeatedNightDoesNotTakeTheRecordOfTheEarlierOne() {
    assertThat(nightly(Map.of("crash", "valid"), "--group", "crash", "--seed", "7")).isZero();

    assertThat(nightly(Map.of(), "--group", "crash", "--seed", "7")).isEqualTo(3);
  }

  @Test
  void faultThatNoGroupNamesIsRunInTheGroupOther() {
    Offer offer = new Offer(new Holdfast(), new Meteors(), List.of(), false);

    assertThat(NightlyGroup.all(offer))
        .contains(new NightlyGroup("other", List.of("meteor"), List.of(), List.of()));
  }

  private record Meteors() implements Testbed {
    @Override
    public String name() {
      return "sky";
    }

    @Override
    public Optional<String> unavailableWhy() {
      return Optional.empty();
    }

    @Override
    public List<Nemesis> nemeses() {
      return List.of(new ContainerNemesis("meteor", Scope.CLUSTER, "", null, null));
    }

    @Override
    public ClusterUnderTest create(int peers, Path work, List<String> settings) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void everyDescriptorGetsExactlyTheFaultsThatApplyAndNoSettingOfHoldfast() throws IOException {
    for (int shape = 0; shape < 24; shape++) {
      int peers = 1 + shape / 8;
      boolean leader = (shape & 1) != 0;
      boolean leases = (shape & 2) != 0;
      boolean clocks = (shape & 4) != 0;
      Path file = descriptor(peers, leader, leases, clocks);
      SystemFile system = SystemFile.read(file);
      List<String> absent = new ArrayList<>();
      absent.addAll(peers > 1 ? List.of() : List.of("partition", "oneway", "client-split"));
      absent.addAll(peers > 2 && leader ? List.of() : List.of("mid-election"));
      absent.addAll(leases ? List.of() : List.of("client-kill"));
      absent.addAll(clocks ? List.of() : List.of("clock", "clock-rate", "clock-strobe"));
      Set<String> expected = new HashSet<>(faultsOf(Testbeds.of(system).get(0)));
      assertThat(expected).containsAll(absent);
      absent.forEach(expected::remove);

      StringWriter listed = new StringWriter();
      new CommandLine(new NightlyCommand())
          .setOut(new PrintWriter(listed))
          .execute("--list", "--system", file.toString());

      Set<String> made = new HashSet<>();
      for (String line : listed.toString().lines().filter(it -> !it.startsWith("not ")).toList()) {
        assertThat(line).contains("--system " + file).doesNotContain("--peer", "availability");
        made.addAll(List.of(line.replaceFirst(".* --faults (\\S+).*", "$1").split(",")));
      }
      assertThat(made).as(listed.toString()).isEqualTo(expected);
      absent.forEach(it -> assertThat(listed.toString()).contains("not tested: fault " + it + ":"));
    }
  }

  @Test
  void describedServiceGetsAGreenNightUnderItsOwnNameAndVersion() throws Exception {
    String file = descriptor(1, false, true, false).toString();
    Map<String, String> valid = new HashMap<>();
    List.of("crash", "network", "disk", "machine", "overlap", "clients", "load")
        .forEach(group -> valid.put(group, "valid"));
    facts = List.of(new Fact(RunRecord.SYSTEM, "toy"), new Fact(RunRecord.SERVICE_VERSION, "1.0"));
    assertThat(nightly(valid, "--system", file)).isZero();
    facts = List.of(new Fact(RunRecord.SYSTEM, "toy"), new Fact(RunRecord.SERVICE_VERSION, "2.0"));

    assertThat(nightly(valid, "--", "--system", file)).isZero();

    assertThat(started).hasSize(2 * valid.size());
    assertThat(junit().getAttribute("name")).isEqualTo("holdfast.chaos.toy");
    assertThat(out.resolve("summary.md"))
        .content()
        .contains("toy, version 2.0", "group members: toy has none of its faults")
        .contains("group upgrade: toy has none of its faults");
    assertThat(out.resolve("index.html"))
        .content()
        .contains("Trends by version", ">1.0</text>", ">2.0</text>")
        .doesNotContain("Commit");
  }

  @Test
  void clockFaultThatTheUserNamesIsNotListedAsUntested() throws IOException {
    String file = descriptor(1, false, true, false).toString();
    made = "clock";

    nightly(
        Map.of("machine", "valid"), "--system", file, "--group", "machine", "--", "--faults", made);

    assertThat(started.get(0)).containsSequence("--faults", "clock");
    assertThat(out.resolve("summary.md"))
        .content()
        .contains("fault clock-rate: toy does not promise")
        .doesNotContain("fault clock:");
  }

  @Test
  void runThatCouldNotStartIsInEveryReportWithItsCauseAndLog() throws Exception {
    String file = descriptor(1, false, true, false).toString();
    NightlyCommand.Runner inThisProcess =
        (arguments, log) -> {
          try (PrintWriter output = new PrintWriter(Files.newBufferedWriter(log))) {
            return new CommandLine(new RunCommand())
                .setErr(output)
                .execute(arguments.toArray(String[]::new));
          }
        };

    assertThat(nightly(inThisProcess, "--system", file, "--group", "crash")).isEqualTo(3);

    String log = FailedRun.below(out).get(0).log();
    assertThat(out.resolve(log)).content().contains("exited with code 7");
    for (String report : List.of("summary.md", "junit.xml", "index.html")) {
      assertThat(out.resolve(report)).content().contains("exited with code 7", log);
    }
    nightly(Map.of("crash", "valid"), "--group", "crash");
    assertThat(out.resolve("index.html")).content().contains("2 runs", log);
  }

  private Path descriptor(int peers, boolean leader, boolean leases, boolean clocks)
      throws IOException {
    return Files.writeString(
        out.resolve("toy.json"),
        """
        {"name": "toy", "image": "toy:1", "peers": %d, "command": [], "port": 7000, %s
         "driver": "exit 7", "promises": ["tokens"%s%s]}"""
            .formatted(
                peers,
                leader ? "\"leader\": {\"http\": \"/\"}," : "",
                leases ? ", \"leases\"" : "",
                clocks ? ", \"clocks\"" : ""));
  }

  private static List<String> faultsOf(Testbed testbed) {
    return Stream.concat(
            testbed.nemeses().stream().map(Nemesis::name),
            ClientFault.all().stream().map(ClientFault::faultName))
        .toList();
  }

  @Test
  void workflowRunsEveryGroup() throws IOException {
    List<String> groups =
        Testbeds.all().stream()
            .flatMap(
                it -> NightlyGroup.all(new Offer(new Holdfast(), it, List.of(), true)).stream())
            .map(NightlyGroup::name)
            .distinct()
            .toList();

    assertThat(Files.readString(Path.of("../../.github/workflows/nightly.yml")))
        .contains("group: " + groups);
  }

  @Test
  void validNightExitsWithZeroAndDoesNotCallTheHook() throws Exception {
    int exit = nightly(Map.of("crash", "valid"), "--group", "crash", "--on-failure", hook());

    assertThat(exit).isZero();
    assertThat(out.resolve("called")).doesNotExist();
    assertThat(junit().getAttribute("failures")).isEqualTo("0");
    assertThat(out.resolve("summary.md")).content().contains("fault delay: no netem");
  }

  @Test
  void invalidAndBrokenRunsAreReportedAndTheNightGoesOn() throws Exception {
    int exit =
        nightly(
            Map.of("network", "invalid", "recovery", "valid"),
            "--group",
            "crash,network,recovery",
            "--on-failure",
            hook() + "; exit 7");

    assertThat(exit).isEqualTo(1);
    Element suite = junit();
    assertThat(List.of("tests", "failures", "errors", "skipped"))
        .map(suite::getAttribute)
        .containsExactly("6", "1", "1", "3");
    assertThat(suite.getElementsByTagName("failure").item(0).getTextContent())
        .contains("two holders of <a>?", "Repeat: holdfast chaos run");
    assertThat(out.resolve("called"))
        .content()
        .startsWith("invalid\n# Nightly chaos: invalid")
        .contains("3 runs: 1 valid, 1 invalid, 1 unknown", "| recovery | 1 of 1 |")
        .contains("**crash**, no verdict ([log](", "the run exited with code 3");
    assertThat(err.toString()).contains("--on-failure exited with code 7");
  }

  @Test
  void laterNightSummarisesOnlyItsOwnRunsAndIndexesAll() throws Exception {
    nightly(Map.of("crash", "invalid"), "--group", "crash");

    assertThat(nightly(Map.of("crash", "valid"), "--group", "crash")).isZero();
    assertThat(out.resolve("summary.md")).content().contains("1 run: 1 valid");
    assertThat(out.resolve("index.html"))
        .content()
        .contains("2 runs", "Trends by commit", "1 of 2");
  }

  @Test
  void groupsAfterTheDeadlineAreReportedAsNotTested() throws Exception {
    nightly(Map.of("crash", "valid"), "--group", "crash,disk", "--minutes", "0");

    assertThat(started).hasSize(1);
    assertThat(out.resolve("summary.md"))
        .content()
        .contains("group disk: not started within --minutes");
  }

  @Test
  void nightInWhichNoRunStartsEndsAfterOneRound() {
    assertThat(nightly(Map.of(), "--group", "crash,disk", "--minutes", "60")).isEqualTo(3);
    assertThat(started).hasSize(2);
  }

  @Test
  void optionsAfterTheDashesReplaceTheDefaults() {
    nightly(Map.of("crash", "valid"), "--group", "crash", "--", "--time-limit", "9s");

    assertThat(started.get(0)).containsSequence("--time-limit", "9s").doesNotContain("240s");
  }

  @Test
  void mistakesAreRefusedBeforeAnyRun() {
    assertThat(nightly(Map.of(), "--group", "meteor")).isEqualTo(2);
    assertThat(nightly(Map.of(), "--", "--tiem-limit", "9s")).isEqualTo(2);
    assertThat(nightly(Map.of(), "--on", "processes", "--group", "disk")).isEqualTo(2);

    assertThat(started).isEmpty();
    assertThat(err.toString())
        .contains(
            "--group meteor is unknown",
            "--tiem-limit",
            "disk does not apply: needs --on containers");
  }

  private static String hook() {
    return "{ echo $HOLDFAST_NIGHTLY_VERDICT; cat; } >\"$HOLDFAST_NIGHTLY_DIR/called\"";
  }

  private Element junit() throws Exception {
    return DocumentBuilderFactory.newDefaultInstance()
        .newDocumentBuilder()
        .parse(out.resolve("junit.xml").toFile())
        .getDocumentElement();
  }

  /** A night whose runs end as given for their group; the others leave no record. */
  private int nightly(Map<String, String> conclusions, String... options) {
    NightlyCommand.Runner runner =
        (arguments, log) -> {
          started.add(arguments);
          summaries.add(Files.readString(out.resolve("summary.md")));
          String conclusion = conclusions.get(arguments.get(arguments.indexOf("--label") + 1));
          if (conclusion == null) {
            return RunExit.UNKNOWN;
          }
          Path folder = out.resolve("run-" + arguments.get(arguments.indexOf("--seed") + 1));
          RunRecord record =
              isSecured(arguments) ? secured(record(conclusion)) : record(conclusion);
          RunFolder.writeJson(new RunFolder(Files.createDirectory(folder)).record(), record);
          return RunExit.of(record(conclusion).conclusion());
        };
    return nightly(runner, options);
  }

  private int nightly(NightlyCommand.Runner runner, String... options) {
    List<String> arguments = new ArrayList<>(List.of("--out", out.toString()));
    arguments.addAll(List.of(options));
    return new CommandLine(new NightlyCommand(timeout -> runner))
        .setOut(new PrintWriter(new StringWriter()))
        .setErr(new PrintWriter(err))
        .execute(arguments.toArray(String[]::new));
  }

  private static RunRecord secured(RunRecord plain) {
    ObjectMapper json = new ObjectMapper();
    ObjectNode tree = json.valueToTree(plain);
    tree.withObject("/setup/options").put("--secured", "true");
    return json.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .convertValue(tree, RunRecord.class);
  }

  private RunRecord record(String ending) {
    String conclusion = ending.equals(UNSUPPORTED) ? "unknown" : ending;
    List<String> faults = ending.equals(UNSUPPORTED) ? List.of() : List.of(made);
    List<Fact> unsupported = List.of(new Fact("delay", "no netem"));
    return new RunRecord(
        "id",
        "2026-01-02T03:04:05Z",
        "holdfast chaos run",
        conclusion,
        conclusion.equals("valid") ? List.of() : List.of("two holders of <a>\0"),
        List.of(),
        new RunRecord.Settings(
            "containers", 3, List.of("w"), faults, unsupported, 1, 9, 1, 1, 1, facts),
        new RunRecord.Outcome(1, 9, 10, 3, 3, 0, 0, 2, 5, 1, List.of(), "equal", 1L),
        injected,
        judged,
        null,
        null,
        List.of(),
        List.of(),
        List.of(),
        null);
  }
}
