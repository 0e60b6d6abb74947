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

/** japicmp compares the published jars with what the last release had and its manual shows. */
@Tag("slow")
class PublishedJarsTest {
  private static final Manual MANUAL = Manual.showing("Lock acquire Locked");

  @TempDir private Path folder;

  @Test
  void programsCompileAndLinkAsTheyDid() throws IOException {
    Release release = Release.last();
    Map<String, Path> published = Signatures.published(Release.CHECKOUT);
    List<Path> before = new ArrayList<>();
    List<Path> today = new ArrayList<>();
    for (String module : release.modules()) {
      assertThat(published).as("the published jars").containsKey(module);
      before.add(
          Signatures.stubs(release.recorded("api/" + module), folder.resolve(module + "-old.jar")));
      today.add(Archives.pack(published.get(module), folder.resolve(module + ".jar")));
    }
    release.assertIntended(breaks(before, today, release.manual()), "api");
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
      assertThat(breaks(before, List.of(changed), MANUAL))
          .anyMatch(it -> it.endsWith(change.getValue()));
    }
    List<String> withDefault = List.of(type, acquire, "method 1 release ()V -");
    assertThat(
            breaks(before, List.of(Signatures.stubs(withDefault, folder.resolve("1.jar"))), MANUAL))
        .isEmpty();
  }

  @Test
  void aNewAttributeWithoutADefaultIsABreak() throws IOException {
    String type = "type 2601 a/Locked java/lang/Object - java/lang/annotation/Annotation";
    Path before = Signatures.stubs(List.of(type), folder.resolve("0.jar"));
    Path changed =
        Signatures.stubs(List.of(type, "method 401 value ()I -"), folder.resolve("1.jar"));
    assertThat(breaks(List.of(before), List.of(changed), MANUAL))
        .anyMatch(it -> it.contains("value()"));
  }

  @Test
  void onlyWhatTheManualShowsIsCompared() throws IOException {
    String type = "type 21 a/Lock java/lang/Object -";
    List<String> whole =
        List.of(type, "method 1 <init> ()V -", "method 1 acquire ()V -", "field 1 token J -");
    List<Path> before = List.of(Signatures.stubs(whole, folder.resolve("0.jar")));
    List<Path> today = List.of(Signatures.stubs(List.of(type), folder.resolve("1.jar")));

    assertThat(breaks(before, today, Manual.showing("Lock"))).isEmpty();
    assertThat(breaks(before, today, Manual.showing("new Lock().acquire(); lock.token")))
        .containsExactlyInAnyOrder(
            "a.Lock(): CONSTRUCTOR_REMOVED",
            "a.Lock.acquire(): METHOD_REMOVED",
            "a.Lock.token: FIELD_REMOVED");
  }

  private static List<String> breaks(List<Path> before, List<Path> today, Manual manual) {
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
      if (type.getChangeStatus() != JApiChangeStatus.NEW) {
        addShown(breaks, type, manual);
      }
    }
    return List.copyOf(breaks);
  }

  private static void addShown(Set<String> breaks, JApiClass type, Manual manual) {
    String name = type.getFullyQualifiedName();
    String simpleName = name.replaceAll(".*[.$]", "");
    boolean isShown = manual.shows(simpleName);
    if (isShown) {
      add(breaks, name, type);
    }
    if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
      return; // That line stands for its members too.
    }
    if (isShown) {
      add(breaks, name, type.getSuperclass());
      type.getInterfaces().forEach(it -> add(breaks, name + " " + it.getFullyQualifiedName(), it));
    }
    if (manual.shows("new " + simpleName)) {
      type.getConstructors().forEach(it -> add(breaks, name + parameters(it), it));
    }
    type.getFields().stream()
        .filter(it -> manual.shows(it.getName()))
        .forEach(it -> add(breaks, name + "." + it.getName(), it));
    for (JApiMethod method : type.getMethods()) {
      // A new method can break only those who implement the type.
      boolean isNew = method.getChangeStatus() == JApiChangeStatus.NEW;
      if (isNew ? isShown && !hasDefaultValue(method) : manual.shows(method.getName())) {
        add(breaks, name + "." + method.getName() + parameters(method), method);
      }
    }
  }

  /** To japicmp, every new attribute of an annotation is an abstract method. */
  private static boolean hasDefaultValue(JApiMethod method) {
    return method.getNewMethod().get().getMethodInfo2().getAttribute("AnnotationDefault") != null;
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
