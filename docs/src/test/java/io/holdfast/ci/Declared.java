package io.holdfast.ci;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A JUnit test as its source declares it. Sources are read because a build of some modules does not
 * compile the others, and no build compiles a project that nothing runs.
 *
 * @param project the folder of its Maven project, from the root of the checkout
 */
record Declared(String project, String type, String method, boolean isNightly) {
  private static final Set<String> TEST_ANNOTATIONS =
      Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate");

  /** The tests of the concrete classes in one project's sources, with those that they inherit. */
  static List<Declared> in(String project, List<Path> sources) throws IOException {
    Map<String, ClassTree> types = parse(sources);
    List<Declared> tests = new ArrayList<>();
    for (ClassTree type : types.values()) {
      if (type.getModifiers().getFlags().contains(Modifier.ABSTRACT)) {
        continue;
      }
      List<ClassTree> lineage = new ArrayList<>();
      for (ClassTree at = type; at != null; at = superclass(at, types)) {
        lineage.add(at);
      }
      boolean allNightly = lineage.stream().anyMatch(it -> isNightly(it.getModifiers()));
      new TreeScanner<Void, Void>() {
        @Override
        public Void visitMethod(MethodTree method, Void unused) {
          ModifiersTree modifiers = method.getModifiers();
          if (modifiers.getAnnotations().stream()
              .anyMatch(it -> TEST_ANNOTATIONS.contains(name(it)))) {
            String name = method.getName().toString();
            boolean nightly = allNightly || isNightly(modifiers);
            tests.add(new Declared(project, type.getSimpleName().toString(), name, nightly));
          }
          return null;
        }
      }.scan(lineage, null);
    }
    return tests;
  }

  /** The top-level types, by qualified name. */
  private static Map<String, ClassTree> parse(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Map<String, ClassTree> types = new LinkedHashMap<>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        for (Tree declaration : unit.getTypeDecls()) {
          if (declaration instanceof ClassTree type) {
            types.put(unit.getPackageName() + "." + type.getSimpleName(), type);
          }
        }
      }
    }
    return types;
  }

  /** Null unless it is among these types. */
  private static ClassTree superclass(ClassTree type, Map<String, ClassTree> types) {
    String name = String.valueOf(type.getExtendsClause()).replaceFirst("<.*", "");
    return types.values().stream()
        .filter(it -> it.getSimpleName().contentEquals(name))
        .findFirst()
        .orElse(null);
  }

  private static boolean isNightly(ModifiersTree modifiers) {
    return modifiers.getAnnotations().stream()
        .anyMatch(
            it ->
                name(it).equals("Tag")
                    && it.getArguments().get(0) instanceof LiteralTree tag
                    && tag.getValue().equals("nightly"));
  }

  private static String name(AnnotationTree annotation) {
    return annotation.getAnnotationType().toString().replaceFirst(".*\\.", "");
  }

  /** Whether Surefire's {@code CLASS} or {@code CLASS#METHOD} means this test. */
  boolean isNamedBy(String selector) {
    return selector.equals(type) || selector.equals(type + "#" + method);
  }

  @Override
  public String toString() {
    return project + ": " + type + "#" + method + (isNightly ? " (nightly)" : "");
  }
}
