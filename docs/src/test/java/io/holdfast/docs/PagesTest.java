package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Links resolve, every page is reachable, and quoted figures match their measurements. */
class PagesTest {

  static List<Page> pages() {
    return Page.all();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyLinkLeadsToAFileAndAHeading(Page page) {
    List<String> broken = new ArrayList<>();
    for (String link : page.localLinks()) {
      String[] parts = link.split("#", 2);
      Path target = parts[0].isEmpty() ? page.file() : page.file().resolveSibling(parts[0]);
      if (!Files.exists(target)
          || parts.length == 2 && !Page.read(target).anchors().contains(parts[1])) {
        broken.add(link);
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageIsReachedFromTheReadme() {
    Set<Path> reached = new LinkedHashSet<>();
    Deque<Path> next = new ArrayDeque<>(List.of(Page.ROOT.resolve("README.md")));
    while (!next.isEmpty()) {
      Path file = next.remove();
      if (reached.add(file)) {
        Page.read(file).localLinks().stream()
            .map(link -> file.resolveSibling(link.replaceAll("#.*", "")).normalize())
            .filter(target -> target.toString().endsWith(".md"))
            .forEach(next::add);
      }
    }
    assertThat(pages().stream().map(Page::file)).isSubsetOf(reached);
  }

  @Test
  void theTableOfTheReadmeIsWhatWasMeasured() throws IOException {
    JsonNode measured =
        new ObjectMapper().readTree(Page.ROOT.resolve("docs/generated/performance.json").toFile());
    List<String> table =
        Page.named("README.md")
            .text()
            .replace("*", "")
            .lines()
            .filter(it -> it.startsWith("| "))
            .toList();
    Map.of(
            "Holdfast 0", "holdfast",
            "Holdfast with TLS", "holdfast-secured",
            "ZooKeeper", "zookeeper",
            "etcd", "etcd",
            "PostgreSQL 15, a table", "postgres-leases",
            "PostgreSQL 15, advisory", "postgres-advisory")
        .forEach(
            (name, key) -> {
              String figures =
                  String.format(
                      Locale.ROOT,
                      " | %,d | %s |",
                      rounded(rate(measured, key), 2).longValue(),
                      failOver(measured, key));
              assertThat(table)
                  .filteredOn(row -> row.startsWith("| " + name))
                  .singleElement()
                  .asString()
                  .endsWith(figures);
            });
  }

  /** Pairs a second of 64 clients with 64 locks, the median of the rounds. */
  private static long rate(JsonNode measured, String system) {
    return Math.round(
        median(
            StreamSupport.stream(measured.path("rounds").spliterator(), false)
                .filter(round -> round.path("system").asText().equals(system))
                .filter(round -> round.path("load").asText().equals("64x64"))
                .mapToInt(round -> round.path("perSecond").asInt())));
  }

  private static String failOver(JsonNode measured, String system) {
    JsonNode millis = measured.path("failOverMillis").path(system);
    if (millis.isEmpty()) {
      return "None built in";
    }
    double seconds =
        median(StreamSupport.stream(millis.spliterator(), false).mapToInt(JsonNode::asInt)) / 1000;
    return rounded(seconds, seconds < 1 ? 1 : 2).toPlainString() + " s";
  }

  private static BigDecimal rounded(double value, int digits) {
    return BigDecimal.valueOf(value).round(new MathContext(digits));
  }

  private static double median(IntStream values) {
    int[] sorted = values.sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2.0;
  }
}
