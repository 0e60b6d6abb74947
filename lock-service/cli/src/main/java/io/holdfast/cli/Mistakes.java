package io.holdfast.cli;

import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.text.MaskingWriter;
import io.holdfast.server.config.NearestName;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Explains a command line that cannot be understood, in a sentence or two. The whole help would
 * push them off the screen.
 */
final class Mistakes implements IParameterExceptionHandler {
  /** Other tools' words for our commands. By its letters, "unlock" is nearest to its opposite. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "unlock", "release",
          "force-unlock", "force-release",
          "trylock", "acquire",
          "try-lock", "acquire",
          "extend", "renew",
          "refresh", "renew",
          "keep-alive", "renew");

  @Override
  public int handleParseException(ParameterException mistake, String[] arguments) {
    CommandLine command = mistake.getCommandLine();
    PrintWriter err = MaskingWriter.around(command.getErr());
    err.println("holdfast: " + mistake.getMessage());
    if (mistake instanceof UnmatchedArgumentException unmatched) {
      meant(unmatched.getUnmatched().get(0), names(command))
          .ifPresent(nearest -> err.println("Did you mean '" + nearest + "'?"));
    }
    err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
    return ExitCodes.USAGE;
  }

  private static Optional<String> meant(String written, List<String> names) {
    List<String> words = new ArrayList<>(names);
    SYNONYMS.keySet().stream().filter(it -> names.contains(SYNONYMS.get(it))).forEach(words::add);
    return NearestName.to(written, words).map(word -> SYNONYMS.getOrDefault(word, word));
  }

  private static List<String> names(CommandLine command) {
    List<String> names = new ArrayList<>(command.getSubcommands().keySet());
    command.getCommandSpec().options().forEach(option -> names.addAll(List.of(option.names())));
    return names;
  }
}
