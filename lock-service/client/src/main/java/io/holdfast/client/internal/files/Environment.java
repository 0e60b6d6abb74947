package io.holdfast.client.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The variables that say how to reach a cluster. An empty one counts as unset, but see {@link
 * #tlsCa}.
 */
public final class Environment {
  public static final String ENDPOINTS = "HOLDFAST_ENDPOINTS";
  public static final String BEARER_TOKEN = "HOLDFAST_BEARER_TOKEN";

  /** Takes precedence over {@link #BEARER_TOKEN}. */
  public static final String BEARER_TOKEN_FILE = "HOLDFAST_BEARER_TOKEN_FILE";

  public static final String TLS_CA = "HOLDFAST_TLS_CA";
  public static final String TLS_CERTIFICATE = "HOLDFAST_TLS_CERTIFICATE";
  public static final String TLS_KEY = "HOLDFAST_TLS_KEY";

  private final Map<String, String> variables;

  public Environment(Map<String, String> variables) {
    this.variables = variables;
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
  }

  public Optional<Path> file(String name) {
    return text(name).map(Path::of);
  }

  /**
   * The file of {@link #TLS_CA}.
   *
   * @throws IOException if there is none and a TLS variable is empty, as after a typo in a script:
   *     without TLS the token would be sent in clear text
   */
  public Optional<Path> tlsCa() throws IOException {
    Optional<Path> file = file(TLS_CA);
    for (String name : List.of(TLS_CA, TLS_CERTIFICATE, TLS_KEY)) {
      if (file.isEmpty() && variables.get(name) != null && text(name).isEmpty()) {
        throw new IOException(
            name + " is empty; name a PEM file, or unset it to connect without TLS");
      }
    }
    return file;
  }

  /** The items of a list with commas, without blanks around them and without empty ones. */
  public static List<String> items(String list) {
    return Arrays.stream(list.split(",")).map(String::strip).filter(it -> !it.isEmpty()).toList();
  }
}
