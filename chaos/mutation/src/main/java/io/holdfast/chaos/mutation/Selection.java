package io.holdfast.chaos.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Which mutants may be run.
 *
 * @param changes only those on these lines; null for all lines
 * @param names only those with one of these names, or a part such as {@code LeaderRole:397}; empty
 *     for all
 */
record Selection(@Nullable Changes changes, List<String> names) {
  /**
   * The selected mutants of the files.
   *
   * @throws IllegalArgumentException if a name matches none
   */
  List<Mutant> from(List<SourceFile> files, Mutator mutator) {
    List<Mutant> selected =
        files.stream()
            .filter(file -> changes == null || changes.touch(file))
            .filter(file -> names.isEmpty() || names.stream().anyMatch(it -> isOf(file, it)))
            .flatMap(file -> mutator.mutantsOf(file).stream())
            .filter(mutant -> changes == null || changes.touch(mutant.file(), mutant.line()))
            .filter(mutant -> names.isEmpty() || names.stream().anyMatch(it -> isOf(mutant, it)))
            .toList();
    for (String name : names) {
      if (selected.stream().noneMatch(mutant -> isOf(mutant, name))) {
        throw new IllegalArgumentException(
            "no mutant matches '" + name + "'; expected CLASS[:LINE[:NUMBER]], as --list prints");
      }
    }
    return selected;
  }

  private static boolean isOf(SourceFile file, String name) {
    return ("." + file.name()).endsWith("." + name.replaceFirst(":.*", ""));
  }

  private static boolean isOf(Mutant mutant, String name) {
    return ("." + mutant.name() + ":").contains("." + name + ":");
  }

  /**
   * The mutants with the lowest hashes of seed and identity, in their given order. So a sample
   * contains every smaller one, and an edit replaces few of its members.
   */
  static List<Mutant> sample(List<Mutant> mutants, int size, long seed) {
    record Ranked(UUID rank, Mutant mutant) {}
    return mutants.stream()
        .map(it -> new Ranked(UUID.nameUUIDFromBytes((seed + it.identity()).getBytes(UTF_8)), it))
        .sorted(Comparator.comparing(Ranked::rank))
        .limit(size)
        .map(Ranked::mutant)
        .sorted(Comparator.comparingInt(mutants::indexOf))
        .toList();
  }
}
