package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.Ports;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What archive and Debian package contain works outside the checkout. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class InstallationIT {
  @TempDir private static Path parent;
  private static Path home;

  @TempDir private Path work;

  @BeforeAll
  static void install() throws Exception {
    home = assemble("an installation");
    // As for a user who may not write here; it saves the time that a class archive takes.
    Files.createDirectory(home.resolve("classes.jsa.lock"));
  }

  private static Path assemble(String name) throws Exception {
    Path folder = parent.resolve(name);
    ProcessBuilder assemble = new ProcessBuilder("sh", "assemble", folder.toString());
    assemble.environment().put("JAVA_HOME", System.getProperty("java.home"));
    run(assemble, 0);
    return folder;
  }

  @Test
  void theCheckerJudgesTheHistoryThatTheReadmeNames() throws Exception {
    String history = "docs/histories/zookeeper.jsonl";
    assertThat(home.resolve("README.md")).content().contains("reentrant-mutex " + history);

    assertThat(run(holdfast("check", "--model=reentrant-mutex", home + "/" + history), 0))
        .containsIgnoringCase("valid");
  }

  @Test
  void preparedCommandsMapTheirClassesFromArchives() throws Exception {
    // Java 17 archives no class of a jar that has a space in its path.
    Path prepared = assemble("plain");
    run(loggingClasses(prepared, "prepare", "--clients"), 0);
    String archived = " source: shared objects file";

    assertThat(run(loggingClasses(prepared, "check", home + "/docs/histories/double-grant.csv"), 1))
        .contains("LinearizabilityChecker" + archived);
    assertThat(run(loggingClasses(prepared, "lock", "--help"), 0))
        .contains("LockCommand" + archived, "picocli.CommandLine$Interpreter" + archived);
  }

  private ProcessBuilder loggingClasses(Path installation, String... arguments) {
    ProcessBuilder command = holdfast(arguments);
    command.command().set(0, installation.resolve("bin/holdfast").toString());
    command.environment().put("HOLDFAST_JAVA_OPTS", "-Xlog:class+load");
    return command;
  }

  @Test
  void theClientsClassPathDescribesEveryCommandAndReportsFailures() throws Exception {
    assertThat(run(holdfast("--help"), 0)).contains("snapshot");
    assertThat(run(holdfast("help", "bench"), 0)).contains("--endpoints");
    assertThat(run(holdfast("unlock"), 2)).contains("Did you mean 'release'?");
    assertThat(run(holdfast("locks", "--timeout=1s", "-e", "localhost:" + Ports.reserve()), 4))
        .startsWith("holdfast: ");
  }

  @Test
  void theSimulatorRunsButPlantedBugsNeedACheckout() throws Exception {
    run(holdfast("simulate", "--seeds=1"), 0);

    assertThat(run(holdfast("simulate", "--bug=M07"), 2)).contains("checkout");
  }

  @Test
  void theHarnessRunsRealPeersAlsoWithTheCallersCollector() throws Exception {
    ProcessBuilder chaos = holdfast("chaos", "run", "--faults=none", "--time-limit=5s");
    chaos.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC");

    // 3 is "unknown": on a slow machine too few operations succeed for a verdict.
    assertThat(run(chaos, 0, 3)).contains("the states of all 3 peers are equal", "leased-lock");

    Path report =
        files(work).stream().filter(file -> file.endsWith("report.html")).findFirst().orElseThrow();
    assertThat(report).content().contains("holdfast chaos run").doesNotContain("./holdfast");
  }

  @Test
  void aPeerSurvivesAMissingSystemdNotifyAndLeavesNoTemporaryFiles() throws Exception {
    Path temporary = Files.createDirectory(work.resolve("tmp"));
    // The launcher's tools, without systemd-notify.
    Path tools = Files.createDirectory(work.resolve("bin"));
    String link = "for tool in cat dirname id readlink; do ln -s $(command -v $tool) .; done";
    run(new ProcessBuilder("sh", "-c", link).directory(tools.toFile()), 0);
    ProcessBuilder builder = server("localhost", "");
    builder.environment().put("PATH", tools.toString());
    builder.environment().put("NOTIFY_SOCKET", work.resolve("notify").toString());
    builder.environment().put("HOLDFAST_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary);
    Process peer = builder.redirectErrorStream(true).start();
    try (BufferedReader log = peer.inputReader(StandardCharsets.UTF_8)) {
      assertThat(log.lines().filter(line -> line.contains("systemd-notify")).findFirst())
          .hasValueSatisfying(line -> assertThat(line).contains("WARN"));
      assertThat(peer.isAlive()).isTrue();
    } finally {
      peer.destroyForcibly().waitFor();
    }
    assertThat(files(temporary)).isEmpty();
  }

  @Test
  void aPeerFeedsTheWatchdogAndAJobStartsAfterAnUpdateOfJava() throws Exception {
    // The first notification of the watchdog fails. Some links of a JDK lead nowhere.
    String prepare =
        """
        mkdir java bin; cp -RL "$0/bin" "$0/lib" "$0/conf" "$0/release" java; : >notified
        printf '%s\\n' '#!/bin/sh' 'echo "$1" >>notified' '[ $(wc -l <notified) != 2 ]' >bin/systemd-notify
        chmod +x bin/systemd-notify
        """;
    run(
        new ProcessBuilder("sh", "-c", prepare, System.getProperty("java.home"))
            .directory(work.toFile()),
        0);
    Path notified = work.resolve("notified");
    Path log = work.resolve("log");
    ProcessBuilder builder = server("localhost", "");
    builder.environment().put("JAVA_HOME", work.resolve("java").toString());
    builder.environment().put("PATH", work.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().put("NOTIFY_SOCKET", work.resolve("notify").toString());
    builder.environment().put("WATCHDOG_USEC", "600000");
    Process peer = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      await("notifications after a failure").until(() -> Files.readAllLines(notified).size() > 3);
      Path helper = work.resolve("java/lib/jspawnhelper");
      Files.copy(Path.of("/usr/bin/false"), helper, StandardCopyOption.REPLACE_EXISTING);
      Files.writeString(notified, ""); // One more fails, so both ways are tried.
      await("notifications after the update").until(() -> Files.readAllLines(notified).size() > 5);
      assertThat(log).content().contains("systemd-notify exited with 1");

      String port = String.join(" ", builder.command()).replaceAll(".*:", "");
      ProcessBuilder job =
          holdfast("lock", "-e", "localhost:" + port, "job", "--", "echo", "it ran");
      job.environment().put("JAVA_HOME", work.resolve("java").toString());
      assertThat(run(job, 0)).contains("it ran");
    } finally {
      peer.destroyForcibly().waitFor();
    }
  }

  @Test
  void aPeerWhoseNameLeadsToLoopbackIsRefused() throws Exception {
    Path hosts = Files.writeString(work.resolve("hosts"), "127.0.1.1 lock-1.example\n");
    ProcessBuilder builder = server("lock-1.example", ",2=lock-2.example:7800:7070");
    builder.environment().put("HOLDFAST_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
    builder.environment().put("HOLDFAST_AUTH_ENABLED", "false");

    assertThat(run(builder, 2)).contains("127.0.1.1", "/etc/hosts");
  }

  @Test
  void aPeersLibrariesAreThePublishedOnesAndNoneOfTheHarness() throws IOException {
    // This test's own class path leads into the local Maven repository.
    List<Path> published =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .toList();
    List<String> listed =
        Files.readAllLines(home.resolve("jars")).stream()
            .map(line -> line.split(" ", 3)[2])
            .toList();
    assertThat(listed)
        .noneMatch(
            jar -> jar.matches("tools/.*|.*(testcontainers|docker|jna|chaos|checker|-sim).*"));

    for (String library :
        List.of("picocli-", "eclipse-collections-api-", "lz4-java-", "jgroups-")) {
      Path original =
          published.stream()
              .filter(jar -> jar.getFileName().toString().startsWith(library))
              .findFirst()
              .orElseThrow();
      assertThat(listed).contains("lib/" + original.getFileName());
      assertThat(home.resolve("lib").resolve(original.getFileName()))
          .hasSameBinaryContentAs(original);
    }
  }

  @Test
  void theExampleDescriptorSurvivesAKill() throws Exception {
    assumeTrue(succeeds("docker info"), "Docker (docker/start-docker.sh)");
    assumeTrue(succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
    String example = home.resolve("docs/examples/redis-lock/redis-lock.json").toString();
    ProcessBuilder chaos =
        holdfast(
            "chaos", "run", "--system", example, "--faults=kill", "--time-limit=6s", "--every=4s");

    assertThat(run(chaos, 0, 3))
        .contains("kill ended; verified")
        .containsPattern("(?m)^(valid|not tested) +fenced-lock +leased-lock");

    Path record =
        files(work).stream().filter(file -> file.endsWith("run.json")).findFirst().orElseThrow();
    assertThat(record).content().contains("\"redis-lock\"", "--system '" + example + "'");
  }

  @Test
  void theClientsDriversAreIncluded() throws Exception {
    assumeTrue(succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
    Path clients = home.resolve("lock-service/clients");
    Path hello = Files.writeString(work.resolve("hello"), "{\"id\":1,\"op\":\"hello\"}\n");
    String driver = clients.resolve("python/tools/driver.py").toString();

    // Without site packages, so that an installed client cannot stand in.
    run(new ProcessBuilder("python3", "-BS", driver).redirectInput(hello.toFile()), 0);
    assertThat(List.of("go.mod", "client.go", "internal/driver/main.go"))
        .allSatisfy(file -> assertThat(clients.resolve("go").resolve(file)).isNotEmptyFile());
  }

  private static boolean succeeds(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command + " >/dev/null 2>&1").start().waitFor() == 0;
  }

  @Test
  void theLinksOfTheManualLeadToItsOwnFiles() throws IOException {
    Pattern link = Pattern.compile("]\\(([^):#\\s]+)[)#]");
    List<Path> targets = new ArrayList<>();
    for (Path page : files(home.resolve("docs"))) {
      if (page.toString().endsWith(".md")) {
        link.matcher(Files.readString(page))
            .results()
            .forEach(it -> targets.add(page.resolveSibling(it.group(1))));
      }
    }
    assertThat(targets).isNotEmpty().filteredOn(Files::notExists).isEmpty();
  }

  @Test
  void aFolderThatCannotBeMadeIsNoVerdict() throws Exception {
    Path file = Files.createFile(work.resolve("file"));

    assertThat(run(holdfast("chaos", "run", "--out=" + file + "/runs"), 2))
        .contains("choose another with --out");
  }

  @Test
  void everyCommandHasAManualPage() {
    for (String command : List.of("lock", "check", "chaos-run", "simulate", "cluster")) {
      assertThat(home.resolve("share/man/man1/holdfast-" + command + ".1"))
          .content()
          .startsWith(".TH HOLDFAST");
    }
  }

  private ProcessBuilder server(String host, String otherPeers) throws IOException {
    ClusterPlan.PeerPlan plan = ClusterPlan.onFreePorts("installed", work, 1).peer(1);
    return holdfast(
        "server",
        "--set=peer.id=1",
        "--set=cluster.auto-init=true",
        "--set=peer.trust-network=true",
        "--set=data.dir=" + work.resolve("data"),
        "--set=cluster.peers=1="
            + host
            + ":"
            + plan.peerPort()
            + ":"
            + plan.clientPort()
            + otherPeers);
  }

  private ProcessBuilder holdfast(String... arguments) {
    List<String> command = new ArrayList<>(List.of(home.resolve("bin/holdfast").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HOLDFAST_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    return builder;
  }

  private static String run(ProcessBuilder builder, int... exitCodes) throws Exception {
    Path output = Files.createTempFile(parent, "output", ".txt");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      int actual = process.waitFor();
      String printed = Files.readString(output);
      assertThat(exitCodes).as("%s printed:%n%s", builder.command(), printed).contains(actual);
      return printed;
    } finally {
      process.destroy();
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
