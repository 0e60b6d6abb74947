package io.holdfast.chaos.mutation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.mutationtest.EngineArguments;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.config.PluginServices;
import org.pitest.mutationtest.config.ReportOptions;
import org.pitest.mutationtest.config.SettingsFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;

/** Creates the mutants of classes on the class path, with PIT. */
final class Mutator {
  private final ClassByteArraySource classes = ClassloaderByteArraySource.fromContext();
  private final Mutater engine;

  /** Removes mutants of static initialisers and generated code, and some equivalent ones. */
  private final MutationInterceptor filters;

  Mutator() {
    ReportOptions options = new ReportOptions();
    options.setDetectInlinedCode(true);
    options.setFeatures(List.of());
    SettingsFactory settings = new SettingsFactory(options, PluginServices.makeForContextLoader());
    EngineArguments arguments =
        EngineArguments.arguments()
            .withMutators(List.of("STRONGER"))
            .withExcludedMethods(List.of("toString"));
    engine = settings.createEngine().createEngine(arguments).createMutator(classes);
    filters = settings.getInterceptor().createInterceptor(options, null, classes, null, null, null);
  }

  /** The mutants of a file's class and its nested classes. */
  List<Mutant> mutantsOf(SourceFile file) {
    ClassTree outer = read(file.className());
    List<MutationDetails> found = new ArrayList<>(mutationsOf(outer));
    Objects.requireNonNullElse(outer.rawNode().nestMembers, List.<String>of()).stream()
        .sorted()
        .forEach(nested -> found.addAll(mutationsOf(read(nested))));
    Map<Integer, Integer> ofLine = new HashMap<>();
    Map<String, Integer> ofKind = new HashMap<>();
    List<Mutant> mutants = new ArrayList<>();
    for (MutationDetails details : found) {
      String kind =
          String.join(
              " ",
              details.getClassName().asJavaName(),
              details.getMethod() + details.getId().getLocation().getMethodDesc(),
              details.getMutator());
      int number = ofLine.merge(details.getLineNumber(), 1, Integer::sum);
      mutants.add(new Mutant(file, number, kind + ofKind.merge(kind, 1, Integer::sum), details));
    }
    return mutants;
  }

  private List<MutationDetails> mutationsOf(ClassTree tree) {
    Collection<MutationDetails> all = engine.findMutations(tree.name());
    if (all.isEmpty()) {
      return List.of();
    }
    filters.begin(tree);
    Collection<MutationDetails> kept = filters.intercept(all, engine);
    filters.end();
    Diagnostics diagnostics = new Diagnostics(tree);
    return kept.stream()
        .filter(details -> !diagnostics.contain(details))
        .map(details -> Conditions.describe(details, tree))
        .sorted(
            Comparator.comparing((MutationDetails it) -> it.getId().getLocation())
                .thenComparingInt(MutationDetails::getFirstIndex)
                .thenComparing(MutationDetails::getMutator))
        .toList();
  }

  /** A new copy of the unchanged class. */
  ClassTree read(String className) {
    return ClassTree.fromBytes(
        classes
            .getBytes(className)
            .orElseThrow(() -> new IllegalStateException(className + " is not built")));
  }

  /** The changed class file. Any thread. */
  synchronized byte[] classFileOf(Mutant mutant) {
    return engine.getMutation(mutant.details().getId()).getBytes();
  }
}
