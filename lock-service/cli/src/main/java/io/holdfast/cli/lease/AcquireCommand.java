package io.holdfast.cli.lease;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.LockMode;
import io.holdfast.cli.common.LockUsers;
import io.holdfast.cli.common.ShellWord;
import io.holdfast.cli.common.WaitNotice;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast acquire}: takes a lock and leaves it held when the command ends. */
@Command(
    name = "acquire",
    description = "Acquire a lock and exit without releasing it. Use 'holdfast renew' to keep it.",
    footer = {
      "",
      "Prints the session ID and the fencing token, which 'renew' and 'release'"
          + " require. Unless renewed, the lock is released when the TTL expires. To"
          + " run a command under an automatically renewed lock, use 'holdfast lock'.",
      "",
      "Unless it has printed a grant, it withdraws its request before it exits, also after SIGTERM,"
          + " SIGINT and SIGHUP. If the cluster does not confirm that within 5s, it prints a command"
          + " that cleans up. SIGKILL leaves the request queued, and its grant then blocks the lock"
          + " until the session ends: 'holdfast locks LOCK' shows that session, and 'holdfast"
          + " end-sessions --now' ends it.",
      "",
      "Exit codes: 0 granted, 1 busy or refused, 2 usage, 3 outcome unknown, 4 unavailable. After"
          + " signal N it dies of that signal, which a shell reports as 128 + N.",
      "",
      "Example:",
      "  holdfast acquire orders/42 --ttl 30s --wait 5s"
    })
public final class AcquireCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(paramLabel = "LOCK", description = "The lock's name, for example orders/42.")
  private String lock;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "How long the lock is held unless it is renewed. Required without --session.")
  private Duration ttl = Duration.ZERO;

  @Option(
      names = "--session",
      paramLabel = "ID",
      defaultValue = "0",
      description = "Use this open session instead of creating one.")
  private long session;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "0",
      description = "How long to wait for the lock, or 'forever' (default: do not wait).")
  private Duration wait;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      defaultValue = "main",
      description = "Human-readable name of the holder (default: ${DEFAULT-VALUE}).")
  private String owner;

  @ArgGroup private LockMode mode = new LockMode();
  @Mixin private WaitNotice notice;

  @Option(names = "--json", description = "Print the response as JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    if (session == 0 && !spec.commandLine().getParseResult().hasMatchedOption("--ttl")) {
      throw new ParameterException(
          spec.commandLine(),
          "nothing renews the lock after this command, so say how long it must last: add --ttl, as"
              + " in --ttl 10m, or --session. To hold it while a command runs, use 'holdfast lock'");
    }
    if (session == 0 && ttl.equals(Durations.FOREVER)) {
      throw new ParameterException(
          spec.commandLine(),
          "--ttl cannot be 'forever', because every session expires. Give a time, and extend it with"
              + " 'holdfast renew'");
    }
    AdminClient admin = connection.admin();
    PrintWriter err = spec.commandLine().getErr();
    PendingAcquire pending = new PendingAcquire(connection, admin, err);
    try {
      if (session == 0) {
        session = pending.openSession(ttl, "holdfast acquire on " + LockUsers.hostName());
      } else if (!wait.isZero()) {
        ttl = Duration.ofMillis(admin.keepAlive(session).reply().ttlMillis());
      }
      Response<Reply> answer =
          notice.during(
              lock,
              connection,
              message -> err.println("holdfast: " + message),
              () -> ttl.isZero() ? acquire(pending) : acquireWhileRenewing(admin, pending));
      if (!(answer.reply() instanceof Reply.Granted granted)) {
        printBusy(answer);
        return ExitCodes.REFUSED;
      }
      keepAlive(admin);
      if (!pending.handOver(() -> printGrant(answer, granted.token()))) {
        err.println("holdfast: the grant cannot be written to standard output, so it is given up");
        return ExitCodes.REFUSED;
      }
      return ExitCodes.OK;
    } finally {
      pending.end();
    }
  }

  private Response<Reply> acquireWhileRenewing(AdminClient admin, PendingAcquire pending)
      throws InterruptedException {
    ScheduledExecutorService renewal =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = new Thread(task, "keep-alive");
              thread.setDaemon(true);
              return thread;
            });
    long everyMillis = Math.max(1, ttl.toMillis() / 3);
    ScheduledFuture<?> renewals =
        renewal.scheduleWithFixedDelay(
            () -> keepAlive(admin), everyMillis, everyMillis, TimeUnit.MILLISECONDS);
    try {
      return acquire(pending);
    } finally {
      renewals.cancel(false);
      renewal.shutdown();
    }
  }

  private Response<Reply> acquire(PendingAcquire pending) throws InterruptedException {
    long startNanos = System.nanoTime();
    AdminClient.Acquire request =
        new AdminClient.Acquire(
            lock,
            session,
            UUID.randomUUID(),
            owner,
            Durations.waitMillis(wait),
            mode.chosen(),
            mode.semaphoreLimit);
    while (true) {
      Response<Reply> answer = pending.send(request);
      boolean queued = answer.reply() instanceof Reply.Queued;
      if (!queued || wait.minusNanos(System.nanoTime() - startNanos).isNegative()) {
        return answer;
      }
    }
  }

  private void keepAlive(AdminClient admin) {
    try {
      admin.keepAlive(session);
    } catch (Problem stillHeldUntilItsTtl) {
      // If the session has ended, the acquire itself reports it.
    } catch (RuntimeException unexpected) {
      // An exception would cancel all later keep-alives.
      spec.commandLine()
          .getErr()
          .println(
              "holdfast: warning: a keep-alive of session " + session + " failed: " + unexpected);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Only the first line counts, because a reader such as {@code head -1} may leave after it. */
  private boolean printGrant(Response<Reply> answer, long token) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        json ? answer.json() : "granted %s  token %d  session %d".formatted(lock, token, session));
    if (System.out.checkError()) { // It hides its errors from the writers around it.
      return false;
    }
    if (!json) {
      String name = ShellWord.of(lock);
      String options =
          "--session %d --token %d%s".formatted(session, token, connection.asOptions());
      out.println(
          "release it with: holdfast release "
              + (lock.startsWith("-") ? options + " -- " + name : name + " " + options));
    }
    return true;
  }

  private void printBusy(Response<Reply> answer) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(answer.json());
      return;
    }
    out.printf("busy %s%n", lock);
    if (answer.reply() instanceof Reply.Busy busy) {
      busy.holders().forEach(holder -> out.println("  " + LockUsers.describe(holder)));
    }
  }
}
