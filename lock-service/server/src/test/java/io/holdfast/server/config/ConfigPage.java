package io.holdfast.server.config;

/** Writes docs/generated/configuration.md from the registry. */
public final class ConfigPage {
  private static final String HEAD =
      """
      # Configuration

      This page lists every configuration key of a peer. It is generated from the server's registry of keys.

      A peer reads its configuration from four sources, in order of precedence:

      1. flags: `--set key=value`, repeatable
      2. the environment: the key in upper case with `HOLDFAST_` before it and `_` for `.` and `-`, so
         that `raft.heartbeat-millis` is `HOLDFAST_RAFT_HEARTBEAT_MILLIS`
      3. a file: `--config FILE`
      4. the defaults. A variable such as `DEFAULT_HOLDFAST_DATA_HEAL` replaces one, and a version that
         does not know it ignores it

      A file has one `key = value` per line, in UTF-8, or in UTF-16 with a byte order mark. White space
      around key and value is ignored. A line that begins with `#` is a comment. There are no quotes,
      escapes or continued lines, and each key may appear once.

      Values are literal, including in flags and variables. A value with a trailing comment, quotes, `~` or
      `$NAME` is refused, because a peer given the wrong directory would start empty. If a path exists
      under exactly that name, the peer uses it and logs a warning. A password may contain anything, and
      is never printed.

      ```
      cluster.id         = orders
      cluster.peers      = 1=10.0.0.1:7800:7070,2=10.0.0.2:7800:7070,3=10.0.0.3:7800:7070
      peer.id            = 1
      peer.trust-network = true
      auth.enabled = false
      data.dir           = /var/lib/holdfast
      ```

      A peer with an invalid configuration does not start. It reports all problems at once, each with its
      location, and suggests the closest match for an unknown key:

      ```
      the configuration has 2 problems:
        peer1.conf line 7: unknown key raft.hartbeat-millis; did you mean raft.heartbeat-millis?
        environment variable HOLDFAST_PEER_ID: peer.id = "one" is not valid: expected a whole number from 1 to 65534
      ```

      The variables %s belong to other commands, and a peer ignores them.
      It also ignores those that Kubernetes sets for a Service, such as `HOLDFAST_SERVICE_HOST`.

      Durations are whole numbers of milliseconds, sizes whole numbers of bytes. The unit is part of the
      name.
      """;

  private ConfigPage() {}

  /** The whole page. */
  public static String write() {
    String foreign =
        ConfigSources.NOT_CONFIGURATION.stream()
            .sorted()
            .map(name -> "`" + name + "`")
            .reduce((a, b) -> a + ", " + b)
            .orElseThrow();
    StringBuilder page = new StringBuilder(HEAD.formatted(foreign));
    String section = "";
    for (ConfigKey<?> key : ConfigKeys.ALL) {
      String own = key.name().substring(0, key.name().indexOf('.'));
      if (!own.equals(section)) {
        section = own;
        page.append("\n## ").append(section).append("\n\n");
        page.append("| key | default | values | meaning |\n|---|---|---|---|\n");
      }
      page.append("| `").append(key.name()).append("` | ").append(defaultCell(key));
      page.append(" | ").append(key.expected()).append(" | ").append(key.description());
      page.append(key.isSecret() ? " Never shown. |\n" : " |\n");
    }
    return page.toString();
  }

  private static String defaultCell(ConfigKey<?> key) {
    return key.defaultText()
        .map(text -> "`" + text + "`")
        .orElse(key.isRequired() ? "**required**" : "unset");
  }
}
