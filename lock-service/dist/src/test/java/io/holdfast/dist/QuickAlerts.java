package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Follows the shipped alerts in a Prometheus, with seconds in place of their minutes and days. */
final class QuickAlerts {
  /** Replaces "Holdfast" in the names. The methods take names without either. */
  static final String PREFIX = "Quick";

  private static final Duration POLL = Duration.ofMillis(50);

  private final Prometheus prometheus;
  private final Set<String> fired = new TreeSet<>();
  private final Set<String> cleared = new TreeSet<>();

  interface Fault {
    void happen() throws Exception;
  }

  QuickAlerts(Prometheus prometheus) {
    this.prometheus = prometheus;
  }

  static Path write(Path shipped, Path folder) throws IOException {
    return Files.writeString(
        folder.resolve("quick.yaml"),
        Files.readString(shipped)
            .replace("name: holdfast", "name: quick")
            .replace("alert: Holdfast", "alert: " + PREFIX)
            .replace("> 15 * 60", "> 1")
            .replace("< 86400", "< 15")
            .replace("[1d]", "[15s]")
            .replaceAll("for: \\w+", "for: 1s")
            .replaceAll("\\[(\\d+)m]", "[$1s]"));
  }

  static List<String> namesIn(Path shipped) throws IOException {
    return Pattern.compile("alert: (?:Holdfast)?(\\w+)")
        .matcher(Files.readString(shipped))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** Waits until the alert fires with labels that match, such as {@code lock='a'}. */
  void fires(String alert, String... matchers) {
    repeatUntilFiring(alert, String.join(",", matchers), () -> {});
  }

  /** The alert is silent, fires while the fault is repeated, and then clears. */
  void firesOnlyDuring(String alert, Fault fault) {
    awaitSilence(alert);
    repeatUntilFiring(alert, "", fault);
    clears(alert);
  }

  void clears(String... alerts) {
    for (String alert : alerts) {
      assertThat(fired).contains(alert);
      awaitSilence(alert);
      cleared.add(alert);
    }
  }

  /**
   * Silence counts only with a leader and all metrics, because a failed scrape also ends alerts.
   */
  void awaitSilence(String alert) {
    String query =
        ("absent_over_time(ALERTS{alertname='%s'}[1s]) and on () min(min_over_time(up[2s])) == 1"
                + " and on () max(min_over_time(holdfast_peer_leader[2s])) == 1")
            .formatted(PREFIX + alert);
    await(alert + " is silent").pollInterval(POLL).until(() -> !prometheus.query(query).isEmpty());
  }

  /** The alerts that have fired and then cleared. */
  Set<String> seen() {
    return cleared;
  }

  private void repeatUntilFiring(String alert, String matchers, Fault fault) {
    String query =
        "ALERTS{alertstate='firing',namespace='shop',alertname='%s',%s}"
            .formatted(PREFIX + alert, matchers);
    await(query)
        .pollInterval(POLL)
        .until(
            () -> {
              fault.happen();
              return !prometheus.query(query).isEmpty();
            });
    fired.add(alert);
  }
}
