package io.holdfast.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.holdfast.server");

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.holdfast.server.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void eachPackageOfTheGatewayUsesOnlyThoseBelowIt() {
    String gateway = "io.holdfast.server.gateway";
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("port")
        .definedBy(gateway)
        .layer("http")
        .definedBy(gateway + ".http")
        .layer("stream")
        .definedBy(gateway + ".stream")
        .layer("tls")
        .definedBy(gateway + ".tls")
        .layer("connection")
        .definedBy(gateway + ".connection")
        .layer("access")
        .definedBy(gateway + ".access")
        .whereLayer("port")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("http")
        .mayOnlyBeAccessedByLayers("port")
        .whereLayer("tls")
        .mayOnlyBeAccessedByLayers("port")
        .whereLayer("stream")
        .mayOnlyBeAccessedByLayers("port", "http")
        .whereLayer("access")
        .mayNotAccessAnyLayer()
        .check(CLASSES);
  }

  @Test
  void nothingEndsTheJvmOfAnApplication() {
    noClasses()
        .should()
        .callMethod(System.class, "exit", int.class)
        .orShould()
        .callMethod(Runtime.class, "exit", int.class)
        .orShould()
        .callMethod(Runtime.class, "halt", int.class)
        .check(CLASSES);
  }

  /** The readers of text and PEM files are shared, so that both sides accept the same files. */
  @Test
  void onlyTheEmbeddedPeerUsesTheClient() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.holdfast.server.embedded")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.holdfast.client..")
                .and(resideOutsideOfPackage("io.holdfast.client.internal.files")))
        .check(CLASSES);
  }
}
