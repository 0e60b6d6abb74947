package io.holdfast.chaos.mutation;

import org.pitest.mutationtest.engine.MutationDetails;

/**
 * One small change of a class file.
 *
 * @param number its position among the mutants of its line, from 1
 * @param identity distinguishes it from all others, and survives edits of other methods
 */
record Mutant(SourceFile file, int number, String identity, MutationDetails details) {
  /** The name in reports and for {@code --only}, such as {@code raft.core.LeaderRole:397:2}. */
  String name() {
    return file.name() + ":" + line() + ":" + number;
  }

  int line() {
    return details.getLineNumber();
  }

  /** The class that it changes, which may be a nested one. */
  String className() {
    return details.getClassName().asJavaName();
  }
}
