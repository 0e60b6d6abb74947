package io.holdfast.locks;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** What this module may know. */
class DependenciesTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.holdfast.locks");

  @Test
  void locksKnowTheValuesOfTheProtocolAndOfRaftItsStateMachineAndItsCodec() {
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.holdfast.locks..",
            "io.holdfast.api",
            "io.holdfast.raft",
            "io.holdfast.raft.spi",
            "io.holdfast.raft.wire",
            "org.jspecify.annotations",
            "java.lang..",
            "java.nio..",
            "java.security",
            "java.util",
            "java.util.function",
            "java.util.stream",
            "java.util.zip")
        .check(CLASSES);
  }

  @Test
  void eachPackageUsesOnlyThoseBelowIt() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .ensureAllClassesAreContainedInArchitecture()
        .layer("machine")
        .definedBy("io.holdfast.locks")
        .layer("view")
        .definedBy("io.holdfast.locks.view")
        .layer("codec")
        .definedBy("io.holdfast.locks.codec")
        .layer("command")
        .definedBy("io.holdfast.locks.command")
        .whereLayer("machine")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("view")
        .mayOnlyBeAccessedByLayers("machine")
        .whereLayer("codec")
        .mayOnlyBeAccessedByLayers("machine", "view")
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.holdfast.(**)").should().beFreeOfCycles().check(CLASSES);
  }
}
