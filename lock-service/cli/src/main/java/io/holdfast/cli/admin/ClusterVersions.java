package io.holdfast.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.PeerBuild;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply.ClusterState;
import io.holdfast.cli.admin.ClusterStatus.Answer;
import io.holdfast.cli.admin.ClusterStatus.Row;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.Members;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The builds and feature levels in {@code holdfast status}. A level of -1 is unknown. */
final class ClusterVersions {
  private static final String UNKNOWN = "unknown";

  private final List<Row> members;
  private final boolean hasLeaderView;
  private final int enabled;
  private final int highestSupported;

  ClusterVersions(ClusterStatus status) {
    members = status.rows().stream().filter(row -> row.member().isPresent()).toList();
    hasLeaderView = status.leaderView().isPresent();
    enabled = members.stream().mapToInt(ClusterVersions::enabled).max().orElse(-1);
    highestSupported = members.stream().mapToInt(ClusterVersions::supported).max().orElse(-1);
  }

  /** A peer's own word counts; for one that cannot be reached, the cluster's. */
  private static Optional<PeerRow> described(Row row) {
    return row.answer()
        .flatMap(Answer::cluster)
        .map(view -> view.peers().stream().filter(it -> it.peer().equals(view.peer())).findFirst())
        .orElse(row.member());
  }

  private static Optional<PeerBuild> build(Row row) {
    return described(row).map(PeerRow::build);
  }

  private static int supported(Row row) {
    return described(row).or(row::member).map(PeerRow::supportedLevel).orElse(-1);
  }

  private static int enabled(Row row) {
    return row.answer().flatMap(Answer::cluster).map(ClusterState::enabledLevel).orElse(-1);
  }

  private boolean isHeldBack() {
    return enabled >= 0 && enabled < highestSupported;
  }

  /** The leader enables a level once every member responds to it and supports that level. */
  private Optional<String> obstacle(Row row) {
    int supported = supported(row);
    if (supported >= 0 && supported < highestSupported) {
      return Optional.of("supports " + supported);
    }
    boolean responds =
        hasLeaderView
            ? row.member().filter(Members::responds).isPresent()
            : row.answer().flatMap(Answer::cluster).isPresent();
    if (!responds) {
      return Optional.of("does not respond");
    }
    return supported < 0 ? Optional.of("its level is unknown") : Optional.empty();
  }

  private List<Row> holdingBack() {
    return members.stream().filter(row -> isHeldBack() && obstacle(row).isPresent()).toList();
  }

  /** No line begins with a peer's name, so that scripts still find one row for each peer. */
  void print(PrintWriter out) {
    if (members.isEmpty()) {
      return;
    }
    out.println("feature level: " + summary());
    Table table = new Table(cells(members.get(0)));
    members.stream().skip(1).forEach(row -> table.row((Object[]) cells(row)));
    table.print(out);
  }

  private String summary() {
    if (!isHeldBack()) {
      return enabled < 0 ? UNKNOWN : enabled + " in force";
    }
    String names =
        holdingBack().stream()
            .map(row -> row.peer() + " (" + obstacle(row).orElseThrow() + ")")
            .collect(Collectors.joining(", "));
    return enabled
        + " in force; level "
        + highestSupported
        + (names.isEmpty() ? " is supported by all members" : " is held back by " + names);
  }

  private static String[] cells(Row row) {
    Optional<PeerBuild> build = build(row);
    return new String[] {
      "build of " + row.peer() + ":",
      "version " + build.map(PeerBuild::version).orElse(UNKNOWN),
      "commit " + build.map(PeerBuild::commit).map(ClusterVersions::abbreviated).orElse(UNKNOWN),
      "supported level " + text(supported(row)),
      "in force " + text(enabled(row))
    };
  }

  private static String abbreviated(String commit) {
    return commit.replaceFirst("^([0-9a-f]{8})[0-9a-f]+", "$1");
  }

  private static String text(int level) {
    return level < 0 ? UNKNOWN : Integer.toString(level);
  }

  void putCluster(ObjectNode root) {
    root.put("enabledLevel", orNull(enabled));
    ArrayNode names = root.putArray("levelHeldBackBy");
    holdingBack().forEach(row -> names.add(row.peer()));
  }

  static void putPeer(ObjectNode entry, Row row) {
    entry.put("version", build(row).map(PeerBuild::version).orElse(null));
    entry.put("commit", build(row).map(PeerBuild::commit).orElse(null));
    entry.put("supportedLevel", orNull(supported(row)));
    entry.put("enabledLevel", orNull(enabled(row)));
  }

  private static @Nullable Integer orNull(int level) {
    return level < 0 ? null : level;
  }
}
