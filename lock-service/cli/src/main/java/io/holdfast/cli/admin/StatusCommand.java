package io.holdfast.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply.ClusterState;
import io.holdfast.cli.admin.ClusterStatus.Answer;
import io.holdfast.cli.admin.ClusterStatus.Row;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Members;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast status}. */
@Command(
    name = "status",
    description = {
      "Show each member's role, replication lag, readiness, build and feature level. One address is"
          + " enough; the other members are discovered from it."
    },
    footer = {
      "",
      "LAG is in log entries; '?' means that the leader has not heard from the" + " peer recently.",
      "Exit codes: 0 there is a leader, 1 the peers report no leader or belong"
          + " to two clusters, 2 usage, 4 no peer is reachable.",
      "",
      "Example:",
      "  holdfast status --endpoints localhost:7070"
    })
public final class StatusCommand implements Callable<Integer> {
  private static final String UNKNOWN = "?";

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Option(names = "--json", description = "Print one JSON object with every peer's response.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    ClusterStatus status = ClusterStatus.ask(connection.adminForOneLook());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      printJson(out, status);
    } else {
      printText(out, status);
    }
    if (!status.isAnswered()) {
      return ExitCodes.UNAVAILABLE;
    }
    return status.leader().isPresent() && !status.isSplit() ? ExitCodes.OK : ExitCodes.REFUSED;
  }

  private static void printText(PrintWriter out, ClusterStatus status) {
    Table table = new Table("PEER", "ADDRESS", "ROLE", "TERM", "COMMIT", "APPLIED", "LAG", "STATE");
    boolean isLed = status.leaderView().isPresent();
    for (Row row : status.rows()) {
      table.row(
          row.peer(),
          addressOf(row),
          roleOf(row, status),
          number(row, ClusterState::term),
          number(row, ClusterState::commitIndex),
          number(row, ClusterState::appliedIndex),
          isLed ? lagOf(row) : UNKNOWN,
          stateOf(row));
    }
    table.print(out);
    out.println(summaryOf(status));
    new ClusterVersions(status).print(out);
    for (Row row : status.rows()) {
      row.answer().flatMap(Answer::cluster).ifPresent(view -> printLinks(out, view));
    }
  }

  private static void printLinks(PrintWriter out, ClusterState view) {
    StringJoiner roundTrips = new StringJoiner(", ");
    for (PeerRow other : view.peers()) {
      if (other.linkFailure() != null) {
        out.println(
            "no link from " + view.peer() + " to " + other.peer() + ": " + other.linkFailure());
      } else if (other.roundTripMicros() >= 0) {
        roundTrips.add(
            String.format(
                Locale.ROOT, "%.1f ms to %s", other.roundTripMicros() / 1e3, other.peer()));
      }
    }
    if (roundTrips.length() > 0) {
      out.println("round trip from " + view.peer() + ": " + roundTrips);
    }
  }

  private static String summaryOf(ClusterStatus status) {
    if (!status.isAnswered()) {
      return "no peer answers";
    }
    if (!status.knowsMembers()) {
      return "no peer reported a leader; see the STATE column";
    }
    if (status.isSplit()) {
      return "two clusters responded, with leaders at "
          + String.join(" and ", status.rivalLeaders())
          + ". Query each address separately for its members. Unless this is"
          + " intended, stop the cluster that lacks your data";
    }
    return status
        .leader()
        .map(leader -> "leader: " + leader)
        .orElse("no leader: nothing can be acquired until a majority is up with its data");
  }

  /** The list of members may come from a peer that remembers a former leader. */
  private static String roleOf(Row row, ClusterStatus status) {
    boolean leads = status.leader().filter(row.peer()::equals).isPresent();
    return row.member()
        .map(status::roleName)
        .map(role -> role.equals("leader") && !leads ? "unknown" : role)
        .orElse(status.knowsMembers() ? "no member" : UNKNOWN);
  }

  private static String addressOf(Row row) {
    return row.answer()
        .map(answer -> answer.endpoint().getAuthority())
        .or(() -> row.member().map(PeerRow::clientAddress))
        .orElse(UNKNOWN);
  }

  private static String lagOf(Row row) {
    return row.member()
        .filter(Members::responds)
        .map(it -> Long.toString(it.lag()))
        .orElse(UNKNOWN);
  }

  private static String number(Row row, Function<ClusterState, Long> field) {
    return row.answer().flatMap(Answer::cluster).map(field).map(String::valueOf).orElse(UNKNOWN);
  }

  private static String stateOf(Row row) {
    return row.answer().map(Answer::state).orElse("cannot be queried: its address is unknown");
  }

  private static void printJson(PrintWriter out, ClusterStatus status) {
    ObjectNode root = HttpApi.object();
    root.put("leader", status.leader().orElse(null));
    root.put("split", status.isSplit());
    ArrayNode peers = root.putArray("peers");
    for (Row row : status.rows()) {
      ObjectNode entry = peers.addObject();
      entry.put("peer", row.peer());
      entry.put("endpoint", addressOf(row));
      if (status.knowsMembers()) {
        entry.put("member", row.member().isPresent());
      }
      entry.put("ready", row.answer().filter(Answer::ready).isPresent());
      entry.put("state", stateOf(row));
      row.answer()
          .flatMap(Answer::response)
          .ifPresent(cluster -> entry.set("cluster", cluster.body()));
      ClusterVersions.putPeer(entry, row);
    }
    new ClusterVersions(status).putCluster(root);
    out.println(HttpApi.text(root));
  }
}
