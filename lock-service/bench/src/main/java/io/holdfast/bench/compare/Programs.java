package io.holdfast.bench.compare;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the code of the compared systems is.
 *
 * @param rivals folder of the other systems' modules
 */
record Programs(Path rivals, Build ours, Optional<Build> baseline) {
  List<Build> builds() {
    return Stream.concat(Stream.of(ours), baseline.stream()).toList();
  }

  Build buildOf(Contender contender) {
    return contender.isOf(Contender.BASELINE) ? baseline.orElseThrow() : ours;
  }

  /** The JVM options with which a worker finds its system. */
  List<String> workerOptions(Contender contender) {
    String classPath = contender.requirement().classPath(rivals);
    // The links also need a script of the checkout, which they find beside its launcher.
    return contender.isOf(Contender.HOLDFAST)
            || contender.isOf(Contender.BASELINE)
            || contender.setup().link() != null
        ? buildOf(contender).workerOptions(classPath)
        : List.of("-cp", classPath);
  }
}
