package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs that were compiled against the client run with the next one. A line that vanishes from
 * the list, or changes, breaks them; one that a new abstract method adds breaks those that
 * implement its interface.
 */
@Tag("slow")
class PublicApiTest {
  private static final Path LIST = Path.of("../../docs/generated/client-api.txt");

  /** Rewritten with {@code -Dholdfast.docs.write=true}. */
  @Test
  void theListOfThePublicApiIsCurrent() throws IOException {
    String wanted =
        new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.holdfast.client")
                .stream()
                .filter(type -> !type.getPackageName().contains(".internal"))
                .sorted((one, other) -> one.getName().compareTo(other.getName()))
                .map(JavaClass::reflect)
                .filter(PublicApiTest::isVisible)
                .map(PublicApiTest::describe)
                .collect(Collectors.joining("\n"));
    if (Boolean.getBoolean("holdfast.docs.write")) {
      Files.writeString(LIST, wanted);
    }
    assertThat(Files.readString(LIST))
        .as(
            "The public API has changed. If no program breaks by it, or the changelog says how to"
                + " change them, write %s anew with -Dholdfast.docs.write=true",
            LIST.getFileName())
        .isEqualTo(wanted);
  }

  private static boolean isVisible(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
  }

  private static String describe(Class<?> type) {
    String parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .map(Class::getName)
            .collect(Collectors.joining(", "));
    // Only later JDKs print whether a type is sealed.
    return shorten(type.toGenericString().replaceFirst("\\b(non-)?sealed ", "") + " : " + parents)
        + "\n"
        + Stream.of(
                type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
            .flatMap(Arrays::stream)
            .filter(PublicApiTest::isUsable)
            .map(member -> "  " + shorten(member.toString()) + "\n")
            .sorted()
            .collect(Collectors.joining());
  }

  private static <M extends AnnotatedElement & Member> boolean isUsable(M member) {
    return !member.isSynthetic()
        && (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }

  private static String shorten(String signature) {
    return signature.replace("io.holdfast.client.", "").replace("java.lang.", "");
  }
}
