package io.holdfast.checker.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Gives the report of each history a name of its own. */
final class ReportNames {
  private static final int PARTS_MAX = 4;

  private ReportNames() {}

  /**
   * For {@code why.html}, {@code runs/etcd.log} gets {@code why-etcd.log.html}. Histories of equal
   * names get their folders too, as {@code why-run1-history.edn.html}, and failing that a number.
   *
   * @param runs the histories that were found in folders, which always get their folder's name
   */
  static List<Path> of(Path report, List<Path> histories, Set<Path> runs) {
    if (histories.size() == 1) {
      return List.of(report);
    }
    String name = String.valueOf(report.getFileName());
    int dot = name.lastIndexOf('.');
    String base = dot > 0 ? name.substring(0, dot) : name;
    String ending = dot > 0 ? name.substring(dot) : "";
    Map<String, Integer> uses = new HashMap<>();
    for (Path history : histories) {
      Set<String> tails = new HashSet<>();
      for (int parts = 1; parts <= PARTS_MAX; parts++) {
        tails.add(folded(tail(history, parts)));
      }
      tails.forEach(tail -> uses.merge(tail, 1, Integer::sum));
    }
    Set<String> taken = new HashSet<>();
    List<Path> reports = new ArrayList<>();
    for (Path history : histories) {
      int parts = runs.contains(history) ? 2 : 1;
      while (parts < PARTS_MAX && uses.getOrDefault(folded(tail(history, parts)), 0) > 1) {
        parts++;
      }
      String own = tail(history, parts);
      for (int number = 2; !taken.add(folded(own)); number++) {
        own = tail(history, parts) + "-" + number;
      }
      reports.add(report.resolveSibling(base + "-" + own + ending));
    }
    return reports;
  }

  private static String tail(Path history, int parts) {
    List<String> names = new ArrayList<>();
    history.toAbsolutePath().normalize().forEach(part -> names.add(part.toString()));
    return String.join("-", names.subList(Math.max(0, names.size() - parts), names.size()));
  }

  /** Some file systems ignore case. */
  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
