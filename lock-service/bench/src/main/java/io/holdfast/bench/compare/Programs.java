package io.holdfast.bench.compare;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where the code of the compared systems is.
 *
 * @param rivals folder of the other systems' modules
 */
record Programs(Path rivals, Build ours, Optional<Build> baseline) {
  /** The JVM options with which a worker finds its system. */
  List<String> workerOptions(Contender contender) {
    String classPath = contender.requirement().classPath(rivals);
    if (contender.isOf(Contender.BASELINE)) {
      return baseline.orElseThrow().workerOptions(classPath);
    }
    // The links also need a script of the checkout, which they find beside its launcher.
    return contender.isOf(Contender.HOLDFAST) || contender.setup().link() != null
        ? ours.workerOptions(classPath)
        : List.of("-cp", classPath);
  }
}
