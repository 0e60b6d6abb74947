package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("slow")
class NoDescriptorsTest {
  @Test
  void theLogWaitsUntilAFileDescriptorIsFree(@TempDir Path directory) throws Exception {
    ProcessBuilder starved =
        new ProcessBuilder(
            "prlimit",
            "--nofile=512",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:-UseContainerSupport", // which opens files at any time
            "-cp",
            System.getProperty("java.class.path"),
            Starved.class.getName(),
            directory.toString());

    assertThat(starved.redirectErrorStream(true).start().inputReader().lines())
        .filteredOn(line -> !line.contains(" PatientDisk "))
        .endsWith("created after 5 looks", "forced after 10 looks");
  }

  /** Takes all descriptors, and gives them back at every fifth look for room. */
  static final class Starved {
    private final List<FileChannel> taken = new ArrayList<>();
    private int looks;

    public static void main(String[] arguments) throws IOException {
      new Starved().run(Path.of(arguments[0]));
    }

    private void run(Path directory) throws IOException {
      LocalDiskFiles local = new LocalDiskFiles(directory);
      PatientDisk disk = new PatientDisk(local, failure -> local.lacksRoom(failure) && looked(), 0);
      disk.create("loads-the-classes").close();
      takeAll(directory);
      disk.create("file").close();
      System.out.println("created after " + looks + " looks");
      takeAll(directory);
      disk.forceDirectory();
      System.out.println("forced after " + looks + " looks");
    }

    private void takeAll(Path directory) {
      try {
        while (true) {
          taken.add(FileChannel.open(directory));
        }
      } catch (IOException noneLeft) {
        // That was the aim.
      }
    }

    private boolean looked() {
      if (++looks % 5 == 0) {
        for (FileChannel channel : taken) {
          try {
            channel.close();
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        }
      }
      return true;
    }
  }
}
