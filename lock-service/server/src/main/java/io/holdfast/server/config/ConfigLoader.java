package io.holdfast.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Joins the sources by precedence and reports everything that is wrong with them at once. */
final class ConfigLoader {
  /** A subject may contain {@code #} and {@code ;}, so only this is certainly a comment. */
  private static final Pattern PLAIN_COMMENT = Pattern.compile("\\h(#|//)(\\h|$)");

  /** What follows a password's key on a joined line, and the credentials in a URL. */
  private static final Pattern SECRET = Pattern.compile("(?i)(?<=password).+|(?<=://).+(?=@)");

  private final List<ConfigProblem> problems = new ArrayList<>();
  private final Config.Builder values = new Config.Builder();
  private final Set<ConfigKey<?>> refused = new HashSet<>();

  Config load(ConfigSources sources) throws ConfigException {
    // Lowest precedence first: a later value replaces an earlier one, but a wrong value is an
    // error even where a later source would have replaced it.
    assign(sources.fromDefaults(), ConfigKey::name);
    assign(sources.fromFile(problems), ConfigKey::name);
    assign(sources.fromEnvironment(), ConfigKey::environmentName);
    assign(sources.fromFlags(problems), ConfigKey::name);
    for (ConfigKey<?> key : ConfigKeys.ALL) {
      if (key.isRequired() && !values.isSet(key) && !refused.contains(key)) {
        problems.add(missing(key));
      }
    }
    Config config = values.build();
    problems.addAll(new ConfigChecks(config, refused).problems());
    if (!problems.isEmpty()) {
      throw new ConfigException(problems);
    }
    return config;
  }

  private void assign(List<Assignment> assignments, Function<ConfigKey<?>, String> naming) {
    Map<String, ConfigKey<?>> byName = new HashMap<>();
    ConfigKeys.ALL.forEach(key -> byName.put(naming.apply(key), key));
    for (Assignment assignment : assignments) {
      ConfigKey<?> key = byName.get(assignment.key());
      if (key == null) {
        problems.add(unknown(assignment, byName.keySet()));
      } else {
        assign(key, assignment);
      }
    }
  }

  private <T> void assign(ConfigKey<T> key, Assignment assignment) {
    if (assignment.value().isEmpty()) {
      refuse(key, assignment, Optional.of("it is empty"));
      return;
    }
    try {
      T value = key.parse(assignment.value());
      if (key.isSecret() || isMeantLiterally(key, value, assignment)) {
        values.set(key, value, assignment.source());
      }
    } catch (NumberFormatException e) {
      // Its message quotes the value, which may be a secret. The range says enough.
      refuse(key, assignment, Optional.empty());
    } catch (IllegalArgumentException e) {
      refuse(key, assignment, Optional.ofNullable(e.getMessage()));
    }
  }

  /**
   * Refuses a value that parses but is probably not what was meant: a peer on another directory
   * would start empty and repeat its tokens. A path that exists under such a name stays in use.
   */
  private boolean isMeantLiterally(ConfigKey<?> key, Object value, Assignment assignment) {
    Optional<ForeignSyntax> syntax = ForeignSyntax.in(assignment.value());
    if (syntax.isEmpty()) {
      return true;
    }
    if (value instanceof Path path) {
      if (!Files.exists(path)) {
        refuse(key, assignment, Optional.of("if this name is intended, create it first"));
        return false;
      }
      values.warn(
          "%s: %s is taken literally as \"%s\", because that path exists; %s"
              .formatted(assignment.source(), key, path, syntax.get().explanation()));
    } else if (PLAIN_COMMENT.matcher(assignment.value()).find()) {
      refuse(key, assignment, Optional.empty());
      return false;
    } else if (value instanceof PeerSubjects && assignment.value().contains(" #")) {
      values.warn(
          "%s: the text after # is part of a subject; %s"
              .formatted(assignment.source(), ForeignSyntax.COMMENT.explanation()));
    }
    return true;
  }

  private void refuse(ConfigKey<?> key, Assignment assignment, Optional<String> detail) {
    refused.add(key);
    String masked = SECRET.matcher(assignment.value()).replaceAll("(hidden)");
    String shown = key.isSecret() ? "(hidden)" : "\"" + masked + "\"";
    problems.add(
        new ConfigProblem(
            key.name(),
            assignment.source(),
            key.name()
                + " = "
                + shown
                + " is not valid: "
                + ForeignSyntax.in(assignment.value())
                    .map(syntax -> syntax.explanation() + "; ")
                    .orElse("")
                + "expected "
                + key.expected()
                + detail
                    .filter(unused -> masked.equals(assignment.value()))
                    .map(text -> "; " + text)
                    .orElse("")));
  }

  private static ConfigProblem unknown(Assignment assignment, Set<String> names) {
    Optional<String> nearest = NearestName.to(assignment.key(), names);
    String advice =
        nearest
            .map(name -> "did you mean " + name + "?")
            .orElse(
                "docs/generated/configuration.md lists the keys, and CHANGELOG.md the removed ones");
    // A secret in Base64 on a line of its own looks like a key without a value.
    boolean maybeSecret =
        nearest.isEmpty()
            && assignment.value().matches("=?")
            && assignment.key().matches("[^.]*[a-z][^.]*");
    String key = maybeSecret ? "(hidden)" : assignment.key();
    return new ConfigProblem(key, assignment.source(), "unknown key " + key + "; " + advice);
  }

  private static ConfigProblem missing(ConfigKey<?> key) {
    return new ConfigProblem(
        key.name(),
        "configuration",
        key.name()
            + " is not set: expected "
            + key.expected()
            + "; set it in the file, as "
            + key.environmentName()
            + " or with --set "
            + key.name()
            + "=...");
  }
}
