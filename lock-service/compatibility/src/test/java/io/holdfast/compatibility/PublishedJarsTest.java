package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** japicmp compares every published jar with the signatures that a release had. */
@Tag("slow")
class PublishedJarsTest {
  /** Jars that are published only because holdfast-testing or the checker needs them. */
  private static final String INTERNAL = "io\\.holdfast\\.(raft|locks|service|pages)\\..*";

  @TempDir private Path folder;

  /** The first release has no signatures: the second contradicts some of them. */
  static List<Release> releases() throws IOException {
    return Release.all().stream().filter(it -> Files.exists(it.file("api"))).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void programsCompileAndLinkAsTheyDid(Release release) throws IOException {
    Map<String, Path> published = Signatures.published(Release.CHECKOUT);
    List<Path> before = new ArrayList<>();
    List<Path> today = new ArrayList<>();
    for (String module : release.modules()) {
      assertThat(published).as("the published jars").containsKey(module);
      before.add(
          Signatures.stubs(release.recorded("api/" + module), folder.resolve(module + "-old.jar")));
      today.add(Archives.pack(published.get(module), folder.resolve(module + ".jar")));
    }
    List<String> breaks = breaks(before, today);

    release.assertIntended(breaks.stream().filter(it -> !it.matches(INTERNAL)).toList(), "api");
    release.assertBreaks(
        breaks.stream().filter(it -> it.matches(INTERNAL)).toList(),
        release.file("api-internal-changes.txt"));
  }

  @Test
  void eachKindOfBreakIsFoundAndAnAdditionIsNone() throws IOException {
    String type = "type 601 a/Lock java/lang/Object -";
    String acquire = "method 401 acquire ()V -";
    List<Path> before = List.of(Signatures.stubs(List.of(type, acquire), folder.resolve("0.jar")));
    Map<List<String>, String> changes =
        Map.of(
            List.of(), "CLASS_REMOVED",
            List.of(type), "acquire(): METHOD_REMOVED",
            List.of(type, "method 401 acquire ()I -"), "METHOD_RETURN_TYPE_CHANGED",
            List.of(type, acquire + " java/io/IOException"), "METHOD_NOW_THROWS_CHECKED_EXCEPTION",
            List.of(type, acquire, "method 401 release ()V -"), "METHOD_ADDED_TO_INTERFACE");
    for (Map.Entry<List<String>, String> change : changes.entrySet()) {
      Path changed = Signatures.stubs(change.getKey(), Files.createTempFile(folder, "", ".jar"));
      assertThat(breaks(before, List.of(changed))).anyMatch(it -> it.endsWith(change.getValue()));
    }
    List<String> withDefault = List.of(type, acquire, "method 1 release ()V -");
    assertThat(breaks(before, List.of(Signatures.stubs(withDefault, folder.resolve("1.jar")))))
        .isEmpty();
  }

  @Test
  void aNewAttributeWithoutADefaultIsABreak() throws IOException {
    String type = "type 2601 a/Locked java/lang/Object - java/lang/annotation/Annotation";
    Path before = Signatures.stubs(List.of(type), folder.resolve("0.jar"));
    Path changed =
        Signatures.stubs(List.of(type, "method 401 value ()I -"), folder.resolve("1.jar"));
    assertThat(breaks(List.of(before), List.of(changed))).anyMatch(it -> it.contains("value()"));
  }

  private static List<String> breaks(List<Path> before, List<Path> today) {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    // Frameworks that an integration extends are not on this class path.
    options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(classPath(before));
    options.setNewClassPath(classPath(today));
    Set<String> breaks = new TreeSet<>();
    for (JApiClass type :
        new JarArchiveComparator(options).compare(archives(before), archives(today))) {
      String name = type.getFullyQualifiedName();
      if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
        add(breaks, name, type); // This line stands for its members too.
      } else if (type.getChangeStatus() != JApiChangeStatus.NEW) {
        add(breaks, name, type);
        add(breaks, name, type.getSuperclass());
        type.getInterfaces()
            .forEach(it -> add(breaks, name + " " + it.getFullyQualifiedName(), it));
        type.getFields().forEach(it -> add(breaks, name + "." + it.getName(), it));
        type.getConstructors().forEach(it -> add(breaks, name + parameters(it), it));
        type.getMethods().stream()
            .filter(it -> !isNewAttributeWithDefault(it))
            .forEach(it -> add(breaks, name + "." + it.getName() + parameters(it), it));
      }
    }
    return List.copyOf(breaks);
  }

  /** To japicmp, every new attribute of an annotation is an abstract method. */
  private static boolean isNewAttributeWithDefault(JApiMethod method) {
    return method.getChangeStatus() == JApiChangeStatus.NEW
        && method.getNewMethod().get().getMethodInfo2().getAttribute("AnnotationDefault") != null;
  }

  private static void add(Set<String> breaks, String name, JApiCompatibility element) {
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }

  private static String parameters(JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(JApiParameter::getType)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static List<String> classPath(List<Path> jars) {
    return Stream.concat(
            jars.stream().map(Path::toString),
            Stream.of(Peer.OWN_CLASS_PATH.split(File.pathSeparator, -1)))
        .toList();
  }

  private static List<JApiCmpArchive> archives(List<Path> jars) {
    return jars.stream().map(jar -> new JApiCmpArchive(jar.toFile(), "0")).toList();
  }
}
