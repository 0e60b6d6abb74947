package io.holdfast.chaos;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules between modules and between packages, for all modules: this one sees them all. */
@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.holdfast");

  @Test
  void noTwoPackagesDependOnEachOther() {
    slices().matching("io.holdfast.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void judgeKnowsTheRecordOfARunButNotItsPages() {
    String record = ".*\\.(RunRecord(\\$.*)?|RunFolder|RunFact|Untested|TwoHolders)";

    noClasses()
        .that()
        .resideInAPackage("io.holdfast.chaos.judge")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.holdfast.chaos.report").and(not(nameMatching(record))))
        .check(CLASSES);
  }

  @Test
  void modulesDependInOneDirection() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .withOptionalLayers(true)
        .layer("raft")
        .definedBy(
            resideInAPackage("io.holdfast.raft..").and(resideOutsideOfPackage("..raft.sim..")))
        .layer("raft-sim")
        .definedBy("io.holdfast.raft.sim..")
        .layer("api")
        .definedBy("io.holdfast.api..")
        .layer("locks")
        .definedBy("io.holdfast.locks..")
        .layer("service")
        .definedBy("io.holdfast.service..")
        .layer("client")
        .definedBy("io.holdfast.client..")
        .layer("server")
        .definedBy("io.holdfast.server..")
        .layer("testing")
        .definedBy("io.holdfast.testing..")
        .layer("cli")
        .definedBy("io.holdfast.cli..")
        .layer("checker")
        .definedBy("io.holdfast.checker..")
        .layer("chaos")
        .definedBy("io.holdfast.chaos..")
        .whereLayer("raft")
        .mayNotAccessAnyLayer()
        .whereLayer("raft-sim")
        .mayOnlyAccessLayers("raft")
        .whereLayer("api")
        .mayNotAccessAnyLayer()
        .whereLayer("locks")
        .mayOnlyAccessLayers("raft", "api")
        .whereLayer("service")
        .mayOnlyAccessLayers("raft", "locks", "api")
        .whereLayer("client")
        .mayOnlyAccessLayers("api")
        .whereLayer("server")
        .mayOnlyAccessLayers("client", "service", "raft", "locks", "api")
        .whereLayer("testing")
        .mayOnlyAccessLayers("client", "service", "raft-sim", "raft", "locks", "api")
        .whereLayer("cli")
        .mayOnlyAccessLayers("client", "server", "service", "raft", "locks", "api")
        .whereLayer("checker")
        .mayNotAccessAnyLayer()
        .whereLayer("chaos")
        .mayNotBeAccessedByAnyLayer()
        .check(CLASSES);
  }
}
