package io.holdfast.chaos.cli;

import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.holdfast.containers.DockerLogging;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.simulation.SimulatedConductor;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** The systems under test, and the places where their peers can run. */
final class Testbeds {
  static {
    DockerLogging.quieten();
  }

  private Testbeds() {}

  /** The system that {@code --system} names: a descriptor, or an installed one. */
  static SystemUnderTest system(CommandLine command, String name) {
    if (name.endsWith(".json")) {
      return described(command, name);
    }
    List<SystemUnderTest> installed = SystemUnderTest.installed();
    return installed.stream()
        .filter(system -> system.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandLine.ParameterException(
                    command,
                    "--system %s is unknown; installed: %s. The name of a descriptor ends in .json (docs/other-systems.md). A checkout also builds the systems in chaos/rivals, and HOLDFAST_CHAOS_CLASSPATH adds your own"
                        .formatted(
                            name,
                            installed.stream()
                                .map(SystemUnderTest::name)
                                .collect(Collectors.joining(", ")))));
  }

  private static SystemUnderTest described(CommandLine command, String file) {
    try {
      return SystemFile.read(Path.of(file));
    } catch (NoSuchFileException e) {
      throw new CommandLine.ParameterException(command, "--system " + file + " does not exist");
    } catch (IOException e) {
      throw new CommandLine.ParameterException(
          command, "--system " + file + " cannot be read: " + e);
    } catch (IllegalArgumentException e) {
      throw new BadDescriptor(command, "--system " + file + ": " + e.getMessage());
    }
  }

  /** A mistake in a descriptor, which {@code --help} does not explain. */
  static final class BadDescriptor extends CommandLine.ParameterException {
    private static final long serialVersionUID = 1L;

    BadDescriptor(CommandLine command, String message) {
      super(command, message);
    }
  }

  /** Those of Holdfast. */
  static List<Testbed> all() {
    return of(new Holdfast());
  }

  /** Those of a system, its default first. */
  static List<Testbed> of(SystemUnderTest system) {
    List<Testbed> own = system.testbeds();
    return own.isEmpty() ? List.of(new ContainerTestbed(system)) : own;
  }

  static Optional<Testbed> named(SystemUnderTest system, String name) {
    return of(system).stream().filter(testbed -> testbed.name().equals(name)).findFirst();
  }

  /** One that can make this fault. */
  static Optional<Testbed> thatKnows(SystemUnderTest system, String fault) {
    return of(system).stream()
        .filter(testbed -> testbed.nemeses().stream().anyMatch(it -> it.name().equals(fault)))
        .findFirst();
  }

  /** The values of {@code --on} for a system. */
  static String names(SystemUnderTest system) {
    String real = of(system).stream().map(Testbed::name).collect(Collectors.joining(", "));
    return SimulatedConductor.simulates(system) ? real + ", " + SimulatedConductor.ON : real;
  }
}
