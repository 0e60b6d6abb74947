package io.holdfast.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.containers.ExecConfig;

/**
 * Signals, pauses and restarts of containers, which Testcontainers lacks, and commands with a
 * timeout. Its refusals become {@link IOException}s.
 */
final class DockerEngine {
  static final String LOOPBACK = "127.0.0.1";

  private static final Duration EXEC_PATIENCE = Duration.ofSeconds(30);
  private static final Duration END_PATIENCE = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 50;

  private final DockerClient client;

  private DockerEngine(DockerClient client) {
    this.client = client;
  }

  /**
   * The engine of this machine.
   *
   * @throws IOException when none answers; says how to get one
   */
  static DockerEngine connect() throws IOException {
    try {
      return new DockerEngine(DockerClientFactory.instance().client());
    } catch (RuntimeException e) {
      throw new IOException(
          "Docker Engine is not reachable ("
              + e.getMessage()
              + "); start it, on a bare Debian machine with docker/start-docker.sh, and let this"
              + " user open its socket (group 'docker'), or use"
              + " --on processes. Without access to a registry, set TESTCONTAINERS_RYUK_DISABLED=true",
          e);
    }
  }

  /** A short pause between two checks of something slow. */
  static void rest() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
  }

  DockerClient client() {
    return client;
  }

  /**
   * How a command in a container ended; {@code output} holds standard output, then standard error,
   * in this order.
   */
  record Output(int exitCode, String output) {
    boolean succeeded() {
      return exitCode == 0;
    }
  }

  /** Runs a command in a running container, as root, and waits for its end. */
  Output run(ContainerState container, String... command) throws IOException, InterruptedException {
    return runAs("0", container, command);
  }

  /**
   * As {@link #run}, as the user given by number. A command on a frozen disk never ends, hence the
   * timeout.
   */
  Output runAs(String user, ContainerState container, String... command)
      throws IOException, InterruptedException {
    FutureTask<ExecResult> exec =
        new FutureTask<>(
            () ->
                container.execInContainer(
                    ExecConfig.builder().user(user).command(command).build()));
    Thread thread = new Thread(exec, "chaos-exec");
    thread.setDaemon(true);
    thread.start();
    try {
      ExecResult result = exec.get(EXEC_PATIENCE.toSeconds(), TimeUnit.SECONDS);
      return new Output(result.getExitCode(), (result.getStdout() + result.getStderr()).strip());
    } catch (TimeoutException e) {
      throw new IOException(
          Arrays.toString(command) + " did not end within " + EXEC_PATIENCE.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException("Docker refused " + Arrays.toString(command) + ": " + e.getCause(), e);
    } finally {
      exec.cancel(true);
    }
  }

  /**
   * Starts a script as this user, and does not wait for its end. Unlike one of {@link #launch}, it
   * does not become a child of the container's process 1.
   *
   * @return whether the engine confirmed the start in time
   */
  boolean detach(String user, ContainerState container, String script)
      throws IOException, InterruptedException {
    try {
      String id =
          client
              .execCreateCmd(container.getContainerId())
              .withUser(user)
              .withCmd("sh", "-c", script)
              .exec()
              .getId();
      return client
          .execStartCmd(id)
          .withDetach(true)
          .start()
          .awaitCompletion(EXEC_PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } catch (RuntimeException e) {
      throw new IOException("Docker refused a command: " + e, e);
    }
  }

  /** Starts a script in a container, as root, and does not wait for it. */
  void launch(ContainerState container, String script) throws IOException, InterruptedException {
    must(container, "sh", "-c", "(" + script + ") </dev/null >/dev/null 2>&1 &");
  }

  /**
   * The engine's host, unless it shares this process's network. Inside a container, Testcontainers
   * names a gateway even if the engine runs in the same container.
   */
  static Optional<String> remoteHost() throws IOException {
    String host = DockerClientFactory.instance().dockerHostIpAddress();
    InetAddress address = InetAddress.getByName(host);
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
        ? Optional.empty()
        : Optional.of(host);
  }

  /**
   * Publishes a port, which may have no authentication, only on the address that clients dial.
   *
   * @param remoteHost as {@link #remoteHost}
   */
  static Ports.Binding narrowestBinding(Optional<String> remoteHost) throws IOException {
    return Ports.Binding.bindIp(
        InetAddress.getByName(remoteHost.orElse(LOOPBACK)).getHostAddress());
  }

  static boolean isRootless(Info info) {
    return String.valueOf(info.getRawValues().get("SecurityOptions")).contains("rootless");
  }

  /** As {@link #run}; a command that fails is an error. */
  String must(ContainerState container, String... command)
      throws IOException, InterruptedException {
    Output output = run(container, command);
    if (!output.succeeded()) {
      throw new IOException(
          "%s in a container ended with exit code %s: %s"
              .formatted(Arrays.toString(command), output.exitCode(), output.output()));
    }
    return output.output();
  }

  /** Sends a request that needs no answer. */
  static void ask(String what, Runnable request) throws IOException {
    try {
      request.run();
    } catch (DockerException e) {
      throw refused(what, e);
    }
  }

  /** Starts a container that exists; does nothing when it runs. */
  void start(ContainerState container) throws IOException {
    try {
      client.startContainerCmd(container.getContainerId()).exec();
    } catch (NotModifiedException runs) {
      // It is so already.
    } catch (DockerException e) {
      throw refused("start", e);
    }
  }

  /** Removes a container that has ended. */
  void remove(ContainerState container) throws IOException {
    ask(
        "remove",
        () -> client.removeContainerCmd(container.getContainerId()).withForce(true).exec());
  }

  /** Sends a signal; does nothing to a container that does not run. */
  void signal(ContainerState container, String signal) throws IOException {
    try {
      client.killContainerCmd(container.getContainerId()).withSignal(signal).exec();
    } catch (ConflictException | NotFoundException doesNotRun) {
      // The container does not run.
    } catch (DockerException e) {
      throw refused("signal " + signal, e);
    }
  }

  /** Ends a container by SIGKILL, and waits until it is gone. */
  void kill(ContainerState container) throws IOException, InterruptedException {
    signal(container, "KILL");
    if (!endsInTime(container)) {
      throw new IOException(stillRuns("KILL"));
    }
  }

  static String stillRuns(String signal) {
    return "a container still runs " + END_PATIENCE.toSeconds() + " s after signal " + signal;
  }

  /** Waits until a container that was signalled is gone; false if it takes too long. */
  boolean endsInTime(ContainerState container) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + END_PATIENCE.toNanos();
    while (isUp(state(container))) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      rest();
    }
    return true;
  }

  static boolean isUp(InspectContainerResponse.ContainerState state) {
    return Boolean.TRUE.equals(state.getRunning()) || Boolean.TRUE.equals(state.getPaused());
  }

  /** Freezes all processes of a container; does nothing when they are or it does not run. */
  void freeze(ContainerState container) throws IOException {
    try {
      client.pauseContainerCmd(container.getContainerId()).exec();
    } catch (ConflictException isSo) {
      // It is so already.
    } catch (DockerException e) {
      throw refused("pause", e);
    }
  }

  /** Resumes them. */
  void thaw(ContainerState container) throws IOException {
    try {
      client.unpauseContainerCmd(container.getContainerId()).exec();
    } catch (ConflictException | NotModifiedException isSo) {
      // It is so already.
    } catch (DockerException e) {
      if (Boolean.TRUE.equals(state(container).getPaused())) {
        throw refused("unpause", e);
      }
    }
  }

  InspectContainerResponse.ContainerState state(ContainerState container) throws IOException {
    try {
      return client.inspectContainerCmd(container.getContainerId()).exec().getState();
    } catch (DockerException e) {
      throw refused("inspect", e);
    }
  }

  static IOException refused(String what, DockerException e) {
    return new IOException("Docker refused " + what + ": " + e.getMessage(), e);
  }
}
