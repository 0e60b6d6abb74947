package io.holdfast.cli.admin;

import io.holdfast.api.Holder;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.LockOrder;
import io.holdfast.api.LockRow;
import io.holdfast.api.MemberRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Waiter;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.LockUsers;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Members;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.text.MaskingWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast top}: what the console shows first, in a terminal. */
@Command(
    name = "top",
    description = "Show a live view of the busiest locks, with their holders and waiters.",
    footer = {
      "",
      "Locks are sorted by queue length, then by hold time. Press Ctrl-C to quit.",
      "For more detail, open a peer's address in a browser to use the console.",
      "",
      "Examples:",
      "  holdfast top",
      "  holdfast top orders/ --once"
    })
public final class TopCommand implements Callable<Integer> {
  private static final String NOTHING = "-";

  /** Goes to the upper left corner and clears what is below. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      defaultValue = "",
      description = "Only locks whose names start with this prefix.")
  private String prefix;

  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of locks to show (default: ${DEFAULT-VALUE}).")
  private int rows;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      defaultValue = "2s",
      description = "Refresh interval (default: ${DEFAULT-VALUE}).")
  private Duration every;

  @Option(names = "--once", description = "Print once and exit, for pipes and scripts.")
  private boolean once;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    AdminClient admin = connection.admin();
    CountDownLatch ended = new CountDownLatch(1);
    do {
      String picture = picture(admin);
      out.print(once ? picture : CLEAR + picture);
      out.flush();
    } while (!once && !ended.await(TimeUnit.MILLISECONDS.convert(every), TimeUnit.MILLISECONDS));
    return ExitCodes.OK;
  }

  /** Made as a whole before it is shown, so that the terminal does not flicker. */
  private String picture(AdminClient admin) throws InterruptedException {
    StringWriter text = new StringWriter();
    PrintWriter out = MaskingWriter.around(new PrintWriter(text));
    try {
      out.printf(
          "%s  %s%n%n",
          LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS), cluster(admin));
      Table table =
          new Table(
              "LOCK", "HELD BY", "FOR", "WAITING", "LONGEST WAIT", "TOKEN", "SESSION", "CLIENT");
      busiest(admin).forEach(row -> add(table, row));
      table.print(out);
    } catch (Problem problem) {
      if (once) {
        throw problem;
      }
      out.println(problem.getMessage());
    }
    return text.toString();
  }

  private List<LockRow> busiest(AdminClient admin) throws InterruptedException {
    Map<String, LockRow> found = new LinkedHashMap<>();
    for (LockOrder order : List.of(LockOrder.WAITING, LockOrder.HELD)) {
      for (LockRow row : admin.firstLocks(prefix, order, rows)) {
        found.putIfAbsent(row.lock(), row);
      }
    }
    return found.values().stream().limit(rows).toList();
  }

  private static void add(Table table, LockRow row) {
    int others = row.holders() - 1;
    Holder holder = row.holder();
    Waiter waiter = row.waiter();
    String owner = holder == null ? NOTHING : holder.owner() + (holder.cached() ? " (cached)" : "");
    table.row(
        row.lock(),
        others > 0 ? owner + " and " + others + " more" : owner,
        holder == null ? NOTHING : LockUsers.rounded(holder.heldMillis()),
        row.waiting(),
        waiter == null ? NOTHING : LockUsers.rounded(waiter.waitedMillis()),
        row.token(),
        holder == null ? NOTHING : holder.session(),
        holder == null ? NOTHING : LockUsers.clientOf(holder.client()));
  }

  private static String cluster(AdminClient admin) throws InterruptedException {
    Reply.ClusterState cluster = admin.cluster().reply();
    LeaderHint leader = cluster.leader();
    if (leader == null) {
      return "no leader: nothing can be acquired until a majority is up with its data";
    }
    String summary = leader.peer() + " leads " + cluster.peers().size() + " peer(s)";
    List<String> silent = silent(admin);
    return silent.isEmpty()
        ? summary
        : summary + "; " + String.join(", ", silent) + " unresponsive, see 'holdfast status'";
  }

  /** The peers that the leader does not hear; none if the caller may not ask for the members. */
  private static List<String> silent(AdminClient admin) throws InterruptedException {
    try {
      return admin.members().reply().members().stream()
          .filter(member -> !Members.responds(member))
          .map(MemberRow::peer)
          .toList();
    } catch (Problem notAllowed) {
      return List.of();
    }
  }
}
