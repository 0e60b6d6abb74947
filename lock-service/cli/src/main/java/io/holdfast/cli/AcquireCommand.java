package io.holdfast.cli;

import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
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
      "Exit codes: 0 granted, 1 busy or refused, 2 usage, 3 outcome unknown, 4 unavailable.",
      "",
      "Example:",
      "  holdfast acquire orders/42 --ttl 30s --wait 5s"
    })
final class AcquireCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(paramLabel = "LOCK", description = "The lock's name, for example orders/42.")
  private String lock;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description = "TTL of the session that holds the lock (default: ${DEFAULT-VALUE}).")
  private Duration ttl;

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

  @Option(names = "--json", description = "Print the response as JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    AdminClient admin = connection.admin();
    boolean opened = session == 0;
    if (opened) {
      session = admin.openSession(ttl, "holdfast acquire on " + hostName()).session();
    } else if (!wait.isZero()) {
      ttl = Duration.ofMillis(admin.keepAlive(session).reply().ttlMillis());
    }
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
      Response<Reply> answer = acquire(admin);
      boolean granted = answer.reply() instanceof Reply.Granted;
      if (granted) {
        keepAlive(admin);
      } else if (opened) {
        admin.endSession(session, null);
      }
      print(answer);
      return granted ? ExitCodes.OK : ExitCodes.REFUSED;
    } finally {
      renewals.cancel(false);
      renewal.shutdown();
    }
  }

  private Response<Reply> acquire(AdminClient admin) throws InterruptedException {
    boolean endless = wait.equals(Durations.FOREVER);
    long deadline = endless ? Long.MAX_VALUE : System.nanoTime() + wait.toNanos();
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
      Response<Reply> answer = admin.acquire(request);
      boolean queued = answer.reply() instanceof Reply.Queued;
      if (!queued || (!endless && System.nanoTime() - deadline > 0)) {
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

  private void print(Response<Reply> answer) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(answer.json());
    } else if (answer.reply() instanceof Reply.Granted granted) {
      long token = granted.token();
      out.printf("granted %s  token %d  session %d%n", lock, token, session);
      out.printf(
          "release it with: holdfast release %s --session %d --token %d%s%n",
          lock, session, token, connection.asOptions());
    } else {
      out.printf("busy %s%n", lock);
      List<Holder> holders = answer.reply() instanceof Reply.Busy busy ? busy.holders() : List.of();
      for (Holder holder : holders) {
        out.printf(
            "  %s session %d (%s), owner %s, token %d%n",
            LockUsers.heldBy(holder),
            holder.session(),
            LockUsers.clientOf(holder.client()),
            holder.owner(),
            holder.token().value());
      }
    }
  }

  static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "unknown host";
    }
  }
}
