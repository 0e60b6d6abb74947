package io.holdfast.cli;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ArchitectureTest {
  /** The command line with every module that it ships: server, client, admin and their core. */
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("/io/holdfast/fixtures/"))
          .importPackages("io.holdfast");

  /** Found in the full name of a method or constructor that can write a file. */
  private static final Pattern WRITES_A_FILE =
      Pattern.compile(
          String.join(
              "|",
              "\\.Files\\.(write|copy|move|create(Temp)?File|newOutputStream|newBufferedWriter)",
              "\\.Files\\.newByteChannel|FileChannel\\.open|\\.File\\.(renameTo|create)",
              "\\.(FileOutputStream|FileWriter|RandomAccessFile|\\w*FileAppender)\\.<init>",
              "\\.Print(Stream|Writer)\\.<init>\\(java\\.(io\\.File|lang\\.String)\\b",
              "\\.(writeValue|to|appendTo|redirectOutput|redirectError)\\(java\\.io\\.File\\b",
              "BodyHandlers\\.ofFile"));

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.holdfast.cli.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void theGroupsOfCommandsShareOnlyWhatIsCommon() {
    slices()
        .matching("io.holdfast.cli.(job|lease|admin|peer|bench)")
        .should()
        .notDependOnEachOther()
        .check(CLASSES);
  }

  @Test
  void filesOutsideTheLogAreWrittenThroughDurableFile() {
    assertThat(CLASSES.stream().filter(ArchitectureTest::writesFiles).map(JavaClass::getName))
        .containsExactlyInAnyOrder(
            "io.holdfast.server.storage.DurableFile",
            // The files of the log itself; the second only reads them.
            "io.holdfast.server.storage.LocalDiskFiles",
            "io.holdfast.server.storage.UncachedDisk",
            // They fill the partial file of a DurableFile, or a pod's scratch file.
            "io.holdfast.server.backup.DirectoryBackup",
            "io.holdfast.cli.http.HttpApi",
            // They append lines of a log.
            "io.holdfast.server.log.Logging",
            "io.holdfast.server.log.AuditFile",
            "io.holdfast.cli.cluster.ChildProcess",
            // Its files last for one benchmark or conformance run.
            "io.holdfast.cli.cluster.ServerCertificate",
            // It rewrites a local peer's configuration before each start, and has no server code.
            "io.holdfast.cli.cluster.ClusterPlan");
  }

  private static boolean writesFiles(JavaClass type) {
    return type.getCodeUnitAccessesFromSelf().stream()
        .anyMatch(access -> WRITES_A_FILE.matcher(access.getTarget().getFullName()).find());
  }
}
