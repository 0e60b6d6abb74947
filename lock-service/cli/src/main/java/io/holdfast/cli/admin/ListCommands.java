package io.holdfast.cli.admin;

import io.holdfast.api.Holder;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.holdfast.api.SessionRow;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.LockUsers;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that list locks and sessions, page by page. */
public final class ListCommands {
  private ListCommands() {}

  /** {@code holdfast locks}. */
  @Command(
      name = "locks",
      description = {
        "List locks with their latest token, holders and waiters. With a name,"
            + " list each holder and waiter and how long it has held or waited (a lower"
            + " bound)."
      },
      footer = {"", "Examples:", "  holdfast locks orders/42", "  holdfast locks orders/ --json"})
  public static final class Locks implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private Connection connection;

    @Parameters(
        paramLabel = "NAME",
        arity = "0..1",
        defaultValue = "",
        description = "Only locks whose names start with this prefix.")
    private String prefix;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      AdminClient admin = connection.admin();
      Table table = prefix.isEmpty() ? summaries(admin, out) : details(admin, out);
      if (!json) {
        table.print(out);
      }
      return ExitCodes.OK;
    }

    private Table summaries(AdminClient admin, PrintWriter out) throws InterruptedException {
      Table table = new Table("LOCK", "KIND", "TOKEN", "HOLDERS", "WAITING");
      admin.eachLock(
          prefix,
          lock -> {
            if (json) {
              out.println(lock.json());
            } else {
              addSummary(table, lock.reply());
            }
          });
      return table;
    }

    private Table details(AdminClient admin, PrintWriter out) throws InterruptedException {
      Table table = LockUsers.table();
      List<String> names = new ArrayList<>();
      admin.eachLock(prefix, lock -> names.add(lock.reply().lock()));
      for (String name : names) {
        Response<Reply.LockState> lock = admin.lock(name);
        if (json) {
          out.println(lock.json());
        } else {
          LockUsers.addRows(table, lock.reply());
        }
      }
      return table;
    }

    private static void addSummary(Table table, LockRow lock) {
      Holder holder = lock.holder();
      String kind = holder != null && holder.cached() ? "lock(cached)" : "lock";
      table.row(
          lock.lock(),
          lock.limit() > 0 ? "semaphore(" + lock.limit() + ")" : kind,
          lock.token(),
          lock.holders(),
          lock.waiting());
    }
  }

  /** {@code holdfast sessions}. */
  @Command(
      name = "sessions",
      description = "List open sessions.",
      footer = {"", "Example:", "  holdfast sessions"})
  public static final class Sessions implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private Connection connection;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      Table table = new Table("SESSION", "TTL", "HOLDS", "WAITS", "PRINCIPAL", "OWNER");
      AdminClient admin = connection.admin();
      admin.eachSession(
          session -> {
            if (json) {
              out.println(session.json());
              return;
            }
            SessionRow row = session.reply();
            table.row(
                row.session(),
                Durations.exact(row.ttlMillis()),
                row.holds(),
                row.waits(),
                Objects.requireNonNullElse(row.principal(), "-"),
                row.owner());
          });
      if (!json) {
        table.print(out);
      }
      return ExitCodes.OK;
    }
  }
}
