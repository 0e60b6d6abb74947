package io.holdfast.server.config;

import com.google.common.net.InetAddresses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The values in force, complete and checked. Immutable. */
public final class Config {
  private static final String DEFAULT_SOURCE = "default";

  /** A value and where it came from. */
  private record Sourced(Object value, String source) {}

  private final Map<ConfigKey<?>, Sourced> assigned;
  private final List<String> warnings;

  private Config(Map<ConfigKey<?>, Sourced> assigned, List<String> warnings) {
    this.assigned = assigned;
    this.warnings = warnings;
  }

  /**
   * Reads all sources.
   *
   * @throws ConfigException with every problem of every source
   */
  public static Config load(ConfigSources sources) throws ConfigException {
    return new ConfigLoader().load(sources);
  }

  /**
   * The value of a key that is required or has a default.
   *
   * @throws IllegalArgumentException for an optional key; use {@link #find}
   */
  public <T> T get(ConfigKey<T> key) {
    return find(key)
        .orElseThrow(() -> new IllegalArgumentException(key + " is optional and has no value"));
  }

  /** Whether a host name means this machine itself, as far as its text tells. */
  public static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || (InetAddresses.isUriInetAddress(host)
            && InetAddresses.forUriString(host).isLoopbackAddress());
  }

  /** The value of a key, empty for an optional one that is not set. */
  public <T> Optional<T> find(ConfigKey<T> key) {
    Sourced sourced = assigned.get(key);
    if (sourced == null) {
      return key.defaultValue();
    }
    @SuppressWarnings("unchecked") // The builder takes a value only together with its own key.
    T value = (T) sourced.value();
    return Optional.of(value);
  }

  /** Whether a source gives the key a value. */
  public boolean isSet(ConfigKey<?> key) {
    return assigned.containsKey(key);
  }

  /** Where the value of a key came from, in words for an error message. */
  public String sourceOf(ConfigKey<?> key) {
    Sourced sourced = assigned.get(key);
    return sourced == null ? DEFAULT_SOURCE : sourced.source();
  }

  /** One sentence for each value that is in force although it may not be what was meant. */
  public List<String> warnings() {
    return warnings;
  }

  /** Collects values; the only way to a {@link Config}. */
  static final class Builder {
    private final Map<ConfigKey<?>, Sourced> assigned = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    void warn(String warning) {
      warnings.add(warning);
    }

    <T> void set(ConfigKey<T> key, T value, String source) {
      assigned.put(key, new Sourced(value, source));
    }

    boolean isSet(ConfigKey<?> key) {
      return assigned.containsKey(key);
    }

    Config build() {
      return new Config(Map.copyOf(assigned), List.copyOf(warnings));
    }
  }
}
