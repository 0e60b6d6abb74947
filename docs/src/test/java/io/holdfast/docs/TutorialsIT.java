package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.Ports;
import io.holdfast.docs.Tutorial.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The tutorials work with an installation outside the checkout, and print what they quote. */
@Tag("slow")
@Tag("nightly")
class TutorialsIT {
  @TempDir private static Path opt;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @BeforeAll
  static void install() throws Exception {
    String assemble = Page.ROOT.resolve("lock-service/dist/assemble").toString();
    assertThat(run(new ProcessBuilder("sh", assemble, home().toString()))).isZero();
  }

  private static Path home() {
    return opt.resolve("holdfast");
  }

  @Test
  void aScheduledJobRunsOnOneOfThreeHosts() throws Exception {
    follow("scheduled-job.md", Numbers.EXACT);
  }

  @Test
  void aDescribedServiceHasAValidNight() throws Exception {
    needsDockerAndPython();
    follow("nightly-chaos.md", Numbers.VARY);
  }

  @Test
  void anInvalidRunBecomesValidWhenItsCauseIsFixed() throws Exception {
    needsDockerAndPython();
    follow("invalid-run.md", Numbers.VARY);
  }

  private static void needsDockerAndPython() throws Exception {
    assumeTrue(succeeds("docker info"), "Docker (docker/start-docker.sh)");
    assumeTrue(succeeds("python3 --version"), "Python 3.10+ (apt install python3)");
  }

  private static boolean succeeds(String command) throws Exception {
    return run(new ProcessBuilder("sh", "-c", command + " >/dev/null 2>&1")) == 0;
  }

  /** Changes only where Holdfast is installed, and the ports of its development cluster. */
  private void follow(String name, Numbers numbers) throws Exception {
    Tutorial tutorial = Tutorial.of(Page.read(home().resolve("docs/tutorials").resolve(name)));
    assertThat(tutorial.steps()).anyMatch(step -> !step.quoted().isEmpty());
    int clientPort = Ports.reserve();
    String dev =
        "holdfast dev --client-port %d --peer-port %d".formatted(clientPort, Ports.reserve());
    Path script = folder.resolve("tutorial.sh");
    Files.writeString(
        script,
        tutorial.script().replace("/opt/holdfast", home().toString()).replace("holdfast dev", dev));
    Path outputs = Files.createDirectory(folder.resolve("outputs"));
    ProcessBuilder shell = new ProcessBuilder("bash", script.toString(), outputs.toString());
    shell.directory(Files.createDirectory(folder.resolve("work")).toFile());
    shell.environment().put("PATH", home().resolve("bin") + ":" + System.getenv("PATH"));
    shell.environment().put("HOLDFAST_ENDPOINTS", "localhost:" + clientPort);

    int exitCode = run(shell);

    List<String> differences = new ArrayList<>();
    StringBuilder transcript = new StringBuilder();
    for (int at = 0; Files.exists(outputs.resolve(Integer.toString(at))); at++) {
      Tutorial.Step step = tutorial.steps().get(at);
      String output = Files.readString(outputs.resolve(Integer.toString(at)));
      transcript.append("$ ").append(step.commands()).append('\n').append(output);
      differences.addAll(step.differences(output, numbers));
    }
    System.out.print(transcript);
    assertThat(exitCode).as("the last step in %s", folder).isZero();
    assertThat(differences).as("in %s", folder).isEmpty();
  }

  private static int run(ProcessBuilder builder) throws IOException, InterruptedException {
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).start();
    try {
      process.getOutputStream().close();
      int exitCode = process.waitFor();
      process.getInputStream().transferTo(System.out);
      return exitCode;
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
  }
}
