package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.holdfast.cluster.ClientProgram;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame.OutputType;
import org.testcontainers.images.builder.Transferable;

/** A client program in a container of its own, on the Java runtime of the peers' image. */
final class ContainerClient implements ClientProgram {
  private static final String CLASSES = "/tmp/client/";
  private static final long POLL_MILLIS = 100;

  private final GenericContainer<?> machine;

  private ContainerClient(GenericContainer<?> machine) {
    this.machine = machine;
  }

  static ClientProgram start(
      GenericContainer<?> machine, Class<?> main, long seed, List<String> peers)
      throws IOException {
    for (Class<?> part : main.getNestMembers()) {
      String file = part.getName().replace('.', '/') + ".class";
      try (InputStream bytes = Objects.requireNonNull(part.getResourceAsStream("/" + file), file)) {
        machine.withCopyToContainer(Transferable.of(bytes.readAllBytes()), CLASSES + file);
      }
    }
    List<String> command = ClientProgram.command("java", CLASSES, main, seed, peers);
    machine.withCreateContainerCmdModifier(it -> it.withEntrypoint(command).withStdinOpen(true));
    try {
      machine.start();
    } catch (RuntimeException e) {
      machine.stop();
      throw new IOException("the container of a client did not start: " + e.getMessage(), e);
    }
    return new ContainerClient(machine);
  }

  @Override
  public String firstLine() throws InterruptedException {
    while (machine.isRunning() && !machine.getLogs(OutputType.STDOUT).contains("\n")) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return machine.getLogs(OutputType.STDOUT).lines().findFirst().orElse("");
  }

  /** Not {@code stop()}, which hides a refusal. */
  @Override
  public void kill() {
    machine
        .getDockerClient()
        .removeContainerCmd(machine.getContainerId())
        .withForce(true)
        .withRemoveVolumes(true)
        .exec();
  }
}
