package io.holdfast.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code compare} that say which systems and builds run. */
final class SystemOptions {
  /** Folder of the other systems' modules; the launcher knows it. */
  private final Path rivals =
      Path.of(System.getProperty("holdfast.rivals", "lock-service/bench/rivals")).toAbsolutePath();

  private final Path checkout = Path.of(System.getProperty("holdfast.checkout", "."));

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description = {
        "Which systems (default: all that can run, except holdfast-secured and PostgreSQL).",
        "Known: ${sys:holdfast.systems}."
      })
  private @Nullable List<String> systems;

  @Option(
      names = "--baseline",
      paramLabel = "CHECKOUT",
      description = "Also measure the Holdfast of another checkout, and report a loss against it.")
  private @Nullable Path baseline;

  boolean hasBaseline() {
    return baseline != null;
  }

  /** Refuses a choice of systems with which a part that only some support would measure nothing. */
  void requireOneFor(Part part, OptionCheck check) {
    List<String> able = part.onlyFor();
    if (systems != null && !able.isEmpty() && Collections.disjoint(systems, able)) {
      throw check.refusal(
          "the part "
              + part.id()
              + " needs "
              + String.join(", ", able).replaceFirst(", ([^,]*)$", " or $1")
              + " in --systems");
    }
  }

  /** Builds the checkouts if necessary. */
  Programs programs() throws IOException {
    return new Programs(
        rivals,
        Build.prepare(checkout),
        baseline == null ? Optional.empty() : Optional.of(Build.prepare(baseline)));
  }

  /** The chosen systems that can run. The others are noted in the results. */
  List<Contender> available(Results results, OptionCheck check) {
    List<Contender> wanted =
        systems != null
            ? check.parsed(systems, Contender::parse, "--systems")
            : Contender.ALL.stream().filter(it -> !Contender.ON_REQUEST.contains(it)).toList();

    List<Contender> found = new ArrayList<>();
    for (Contender contender : wanted) {
      contender
          .requirement()
          .missing(rivals)
          .ifPresentOrElse(
              why -> results.failed(contender.title(), "not measured: " + why),
              () -> found.add(contender));
    }
    if (baseline != null) {
      if (!found.contains(Contender.HOLDFAST)) {
        throw check.refusal("--baseline needs holdfast in --systems");
      }
      found.add(found.indexOf(Contender.HOLDFAST) + 1, Contender.BASELINE);
    }
    return found;
  }
}
