package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The harness's list of exported types is complete, and is enough to test Holdfast. */
@Tag("slow")
class ExportedTypesTest {
  private static final JavaClasses HARNESS = jarOf(SystemUnderTest.class);
  private static List<String> listed = List.of();

  @BeforeAll
  static void readList() throws IOException {
    try (InputStream in =
        SystemUnderTest.class.getResourceAsStream("/META-INF/holdfast/exported.txt")) {
      listed =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .map(line -> "io.holdfast.chaos." + line)
              .toList();
    }
  }

  @Test
  void everyListedTypeIsPublic() {
    assertThat(listed).isNotEmpty().allMatch(name -> isVisible(HARNESS.get(name)));
  }

  @Test
  void exportedSignaturesNameOnlyExportedTypes() {
    assertThat(
            HARNESS.stream()
                .filter(ExportedTypesTest::isExported)
                .flatMap(type -> internal(type, inSignatures(type))))
        .isEmpty();
  }

  /** The conformance suite shares the jar, but is a tool of its own. */
  @Test
  void holdfastUsesOnlyExportedTypes() {
    assertThat(
            jarOf(Holdfast.class).stream()
                .filter(type -> !type.getPackageName().endsWith(".conformance"))
                .flatMap(
                    type ->
                        internal(
                            type,
                            type.getDirectDependenciesFromSelf().stream()
                                .map(use -> use.getTargetClass().getBaseComponentType()))))
        .isEmpty();
  }

  private static Stream<JavaClass> inSignatures(JavaClass type) {
    return Stream.concat(
        type.getAllClassesSelfIsAssignableTo().stream(),
        type.getMembers().stream()
            .filter(ExportedTypesTest::isVisible)
            .flatMap(member -> member.getAllInvolvedRawTypes().stream()));
  }

  private static Stream<String> internal(JavaClass user, Stream<JavaClass> used) {
    return used.map(JavaClass::getName)
        .distinct()
        .filter(name -> HARNESS.contain(name) && !isExported(HARNESS.get(name)))
        .map(name -> user.getName() + " uses " + name);
  }

  private static boolean isExported(JavaClass type) {
    return listed.contains(type.getName())
        || (isVisible(type)
            && type.getEnclosingClass().filter(ExportedTypesTest::isExported).isPresent());
  }

  private static boolean isVisible(HasModifiers member) {
    return member.getModifiers().contains(JavaModifier.PUBLIC)
        || member.getModifiers().contains(JavaModifier.PROTECTED);
  }

  private static JavaClasses jarOf(Class<?> type) {
    return new ClassFileImporter()
        .importUrl(type.getProtectionDomain().getCodeSource().getLocation());
  }
}
