package io.holdfast.server.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Where a configuration comes from. Flags win over the environment, the environment over the file,
 * the file over the defaults. A variable such as {@code DEFAULT_HOLDFAST_DATA_HEAL} replaces a
 * default.
 *
 * @param file lines of {@code key = value}; {@code #} begins a line that is a comment
 * @param environment all variables of the process; other variables without the prefix {@code
 *     HOLDFAST_} are ignored
 * @param flags each {@code key=value}
 */
public record ConfigSources(
    Optional<Path> file, Map<String, String> environment, List<String> flags) {
  /**
   * Variables with our prefix that belong to the launcher or to other commands in the same shell.
   */
  static final Set<String> NOT_CONFIGURATION =
      Set.of(
          "HOLDFAST_ATTEMPT",
          "HOLDFAST_CONFIG",
          "HOLDFAST_ENDPOINTS",
          "HOLDFAST_HOME",
          "HOLDFAST_JAVA_OPTS",
          "HOLDFAST_JOB",
          "HOLDFAST_LOCK",
          "HOLDFAST_PERIOD",
          "HOLDFAST_SESSION",
          "HOLDFAST_TLS_CA",
          "HOLDFAST_TLS_CERTIFICATE",
          "HOLDFAST_TLS_KEY",
          "HOLDFAST_TOKEN",
          "HOLDFAST_BEARER_TOKEN",
          "HOLDFAST_BEARER_TOKEN_FILE");

  private static final int FILE_BYTES_MAX = 1024 * 1024;

  /** Anything else before the first {@code =} may be part of a secret, and is never quoted. */
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._-]+");

  public ConfigSources {
    environment = Map.copyOf(environment);
    flags = List.copyOf(flags);
  }

  /**
   * The defaults that the environment replaces. Unlike any other source, it may name unknown keys,
   * so one deployment file fits several versions.
   */
  List<Assignment> fromDefaults() {
    List<Assignment> assignments = new ArrayList<>();
    for (ConfigKey<?> key : ConfigKeys.ALL) {
      String name = defaultName(key);
      String value = environment.get(name);
      if (value != null) {
        assignments.add(new Assignment(key.name(), value.strip(), "environment variable " + name));
      }
    }
    return assignments;
  }

  /** The environment variable that replaces the default of a key. */
  static String defaultName(ConfigKey<?> key) {
    return "DEFAULT_" + key.environmentName();
  }

  /** The assignments of the file, in order. */
  List<Assignment> fromFile(List<ConfigProblem> problems) {
    if (file.isEmpty()) {
      return List.of();
    }
    Path path = file.get();
    List<Assignment> assignments = new ArrayList<>();
    Map<String, Integer> lineOfKey = new HashMap<>();
    int number = 0;
    for (String line : linesOf(path, problems)) {
      number++;
      String text = line.strip();
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      String source = path + " line " + number;
      int equals = text.indexOf('=');
      if (!beginsWithKey(text, equals)) {
        problems.add(malformed(text, source, "key = value"));
        continue;
      }
      String key = text.substring(0, equals).strip();
      Integer earlier = lineOfKey.put(key, number);
      if (earlier != null) {
        problems.add(
            new ConfigProblem(
                key, source, key + " was already set on line " + earlier + "; remove one of them"));
      }
      assignments.add(new Assignment(key, text.substring(equals + 1).strip(), source));
    }
    return assignments;
  }

  /** The assignments of the environment, sorted by name. */
  List<Assignment> fromEnvironment() {
    List<Assignment> assignments = new ArrayList<>();
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              if (name.startsWith(ConfigKey.ENVIRONMENT_PREFIX)
                  && !NOT_CONFIGURATION.contains(name)
                  && !isOfKubernetes(name, value)) {
                assignments.add(
                    new Assignment(name, value.strip(), "environment variable " + name));
              }
            });
    return assignments;
  }

  /** Kubernetes sets these in every pod, for each Service whose name begins with ours. */
  private static boolean isOfKubernetes(String name, String value) {
    return name.matches(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_.+)")
        || (name.endsWith("_PORT") && value.contains("://"));
  }

  /** The assignments of the flags, in order; a later one wins. */
  List<Assignment> fromFlags(List<ConfigProblem> problems) {
    List<Assignment> assignments = new ArrayList<>();
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      if (!beginsWithKey(flag, equals)) {
        problems.add(malformed(flag.strip(), "flag --set", "key=value"));
        continue;
      }
      String key = flag.substring(0, equals).strip();
      assignments.add(new Assignment(key, flag.substring(equals + 1).strip(), "flag --set " + key));
    }
    return assignments;
  }

  private static boolean beginsWithKey(String text, int equals) {
    return equals > 0 && KEY.matcher(text.substring(0, equals).strip()).matches();
  }

  private static ConfigProblem malformed(String text, String source, String form) {
    Optional<String> key =
        ConfigKeys.ALL.stream()
            .map(ConfigKey::name)
            .filter(text::contains)
            .max(Comparator.comparingInt(String::length));
    String advice =
        key.map(name -> "; write " + form.replace("key", name))
            .orElse(source.startsWith("flag") ? "" : "; a comment begins with #");
    return new ConfigProblem(key.orElse(""), source, "this is not of the form " + form + advice);
  }

  private static List<String> linesOf(Path path, List<ConfigProblem> problems) {
    try {
      return TextFiles.read(path, FILE_BYTES_MAX).lines().toList();
    } catch (IOException e) {
      return unreadable(path, String.valueOf(e.getMessage()), problems);
    }
  }

  private static List<String> unreadable(Path path, String reason, List<ConfigProblem> problems) {
    problems.add(
        new ConfigProblem(
            path.toString(),
            "configuration file " + path,
            "cannot be read: " + reason + "; specify another file or omit the option"));
    return List.of();
  }
}
