package io.holdfast.service;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class ServiceArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.holdfast.service");

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.holdfast.service.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void eachPackageUsesOnlyThoseBelowIt() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .ensureAllClassesAreContainedInArchitecture()
        .layer("peer")
        .definedBy("io.holdfast.service")
        .layer("admission")
        .definedBy("..service.admission")
        .layer("leader")
        .definedBy("..service.leader")
        .layer("forward")
        .definedBy("..service.forward")
        .layer("events")
        .definedBy("..service.events")
        .layer("backup")
        .definedBy("..service.backup")
        .layer("history")
        .definedBy("..service.history")
        .layer("call")
        .definedBy("..service.call")
        .layer("context")
        .definedBy("..service.context")
        .layer("metrics")
        .definedBy("..service.metrics")
        .layer("settings")
        .definedBy("..service.settings")
        .whereLayer("peer")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("admission")
        .mayOnlyBeAccessedByLayers("peer")
        .whereLayer("leader")
        .mayOnlyBeAccessedByLayers("peer")
        .whereLayer("backup")
        .mayOnlyBeAccessedByLayers("peer")
        .whereLayer("history")
        .mayOnlyBeAccessedByLayers("peer")
        .whereLayer("forward")
        .mayOnlyBeAccessedByLayers("peer", "admission")
        .whereLayer("events")
        .mayOnlyBeAccessedByLayers("peer", "admission")
        .whereLayer("call")
        .mayOnlyAccessLayers("context", "metrics", "settings")
        .whereLayer("context")
        .mayOnlyAccessLayers("metrics", "settings")
        .whereLayer("metrics")
        .mayOnlyAccessLayers("settings")
        .whereLayer("settings")
        .mayNotAccessAnyLayer()
        .check(CLASSES);
  }

  @Test
  void theServiceNeedsNothingButTheJdkAndTheModulesBelow() {
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "org.jspecify..",
            "io.holdfast.service..",
            "io.holdfast.api..",
            "io.holdfast.locks..",
            "io.holdfast.raft..")
        .check(CLASSES);
  }
}
