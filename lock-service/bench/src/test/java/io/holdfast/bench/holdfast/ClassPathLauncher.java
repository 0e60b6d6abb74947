package io.holdfast.bench.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes {@link Holdfast} start its peers from the test's class path. */
public final class ClassPathLauncher {
  private static final String PROPERTY = "holdfast.launcher";

  private ClassPathLauncher() {}

  public static void install(Path directory) throws IOException {
    Path launcher = directory.resolve("holdfast");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec '%s' -XX:TieredStopAtLevel=1 -cp '%s' io.holdfast.cli.Main \"$@\"\n"
            .formatted(RunningJava.program(), System.getProperty("java.class.path")));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty(PROPERTY, launcher.toString());
  }

  public static void remove() {
    System.clearProperty(PROPERTY);
  }
}
