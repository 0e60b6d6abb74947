package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.run.Attack;
import io.holdfast.cli.cluster.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Whole runs whose hosts are this machine, against the correct server of chaos/defects. */
@Tag("slow")
class LocalHostIT {
  private static final String DESCRIPTOR =
      """
      {"name": "local", "hosts": ["127.0.0.1"], "shell": "sh",
       "start": "echo $$ >pid; exec python3 server.py --port={{port}} --data=. >>log 2>&1",
       "stop": "kill $(cat pid); rm pid", "find": "cat pid", "logs": "cat log",
       "driver": "tee -a requests | python3 driver.py", "promises": ["tokens", "leases"],
       "faults": {"freeze": {"on": "host",
         "begin": "echo begin >>steps; kill -s STOP $(cat pid)",
         "verify": "echo verify >>steps; grep State:.T /proc/$(cat pid)/status",
         "end": "echo end >>steps; kill -s CONT $(cat pid)"}}}""";

  private final StringWriter said = new StringWriter();

  @TempDir private Path work;
  private Path file;

  @BeforeEach
  void describe() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "Linux");
    assumeTrue(OtherSystemsIT.succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
    for (String program : List.of("server.py", "driver.py")) {
      Files.copy(Path.of("../defects", program), work.resolve(program));
    }
    ObjectNode descriptor = (ObjectNode) new ObjectMapper().readTree(DESCRIPTOR);
    descriptor.put("port", Ports.reserve());
    file = Files.writeString(work.resolve("local.json"), descriptor.toString());
  }

  private int run(String... options) {
    PrintWriter writer = new PrintWriter(said, true);
    return new CommandLine(new RunCommand()).setOut(writer).setErr(writer).execute(options);
  }

  private void assertLocksHadThePrefixAndTheServerIsDownAgain() throws IOException {
    assertThat(Files.readString(work.resolve("requests")))
        .contains("\"lock\":\"chaos/")
        .doesNotContainPattern("\"lock\":\"(?!chaos/)");
    assertThat(work.resolve("pid")).doesNotExist();
  }

  @Test
  void ownFaultBeginsIsVerifiedAndEndsInAValidRun() throws IOException {
    int exit =
        run(
            "--system=" + file,
            "--out=" + work.resolve("runs"),
            "--faults=freeze",
            "--workload=fenced-lock",
            "--client-processes=1",
            "--time-limit=4s",
            "--every=3s");

    assertThat(exit).as("%s", said).isEqualTo(RunExit.VALID);
    assertThat(RunFolder.below(work.resolve("runs")).get(0).read().faults()).isNotEmpty();
    assertThat(said.toString()).contains("began freeze on peer 1", "'verify' passed: State:");
    assertThat(work.resolve("steps")).content().matches("(begin\nverify\nend\n)+");
    assertLocksHadThePrefixAndTheServerIsDownAgain();
  }

  @Test
  void ownFaultThatEndsAnotherServerMakesTheRunUnknown() throws IOException {
    Files.writeString(
        file,
        """
        {"name": "pair", "hosts": ["127.0.0.1", "127.0.0.2"], "shell": "env ON={{name}} sh", "port": %d,
         "start": "mkdir -p data{{peer}}; touch pid{{peer}}; while [ -e pid{{peer}} ]; do python3 server.py --host={{host}} --port={{port}} --peer={{peer}} --data=data{{peer}} >>log 2>&1 & echo $! >pid{{peer}}; wait; done",
         "stop": "pid=$(cat pid{{peer}}); rm pid{{peer}}; kill $pid", "find": "cat pid{{peer}}",
         "driver": "python3 driver.py", "promises": ["tokens", "leases"],
         "faults": {"stray": {"on": "host",
           "begin": "kill $(cat pid$((3 - {{peer}})))", "verify": "true", "end": "true"}}}"""
            .formatted(Ports.reserve()));

    int exit =
        run(
            "--system=" + file,
            "--out=" + work.resolve("runs"),
            "--faults=stray",
            "--workload=fenced-lock",
            "--client-processes=1",
            "--time-limit=4s",
            "--every=3s");

    assertThat(exit).as("%s", said).isEqualTo(RunExit.UNKNOWN);
    assertThat(said.toString()).contains("a server that stray did not hit ended under it");
  }

  @Test
  void attackFromJavaMustNameItsFaultsAndKeepsToThePrefix() throws Exception {
    Attack attack = Attack.on(SystemFile.read(file)).timeLimit(Duration.ofSeconds(1));

    assertThatThrownBy(() -> attack.run(work.resolve("run")))
        .hasMessageContaining("no default faults");
    assertThat(attack.faults().run(work.resolve("run")).faults()).isEmpty();
    assertLocksHadThePrefixAndTheServerIsDownAgain();
  }

  @Test
  void workloadThatWouldBypassThePrefixIsRefused() throws IOException {
    Files.writeString(
        file,
        "{\"system\": \"holdfast\", \"hosts\": [\"127.0.0.1\"], \"port\": %d}"
            .formatted(Ports.reserve()));

    int exit =
        run(
            "--system=" + file,
            "--out=" + work,
            "--faults=none",
            "--workload=election",
            "--client-processes=1");

    assertThat(exit).isEqualTo(RunExit.USAGE);
    assertThat(said.toString()).contains("election has clients of its own", "'hosts'");
  }
}
