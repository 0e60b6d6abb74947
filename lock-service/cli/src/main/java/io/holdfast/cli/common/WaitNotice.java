package io.holdfast.cli.common;

import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Says once who holds a lock that a command still waits for. Cron mails all output, so without a
 * terminal or the option it speaks only of the enclosing job, for which a command may wait for
 * ever.
 */
public final class WaitNotice {
  /** The launcher sets this property if standard error is a terminal. */
  public static final String TERMINAL = "holdfast.terminal";

  private static final Duration DELAY = Duration.ofSeconds(5);
  private static final int HOLDERS_MAX = 3;

  @Option(
      names = "--show-holder",
      description =
          "After 5s of waiting, name the lock's holder on standard error. That is the default at a"
              + " terminal, and if the holder is the enclosing job. It needs the read"
              + " permission.")
  private boolean requested;

  private final @Nullable String enclosingSession = System.getenv("HOLDFAST_SESSION");

  /** The thread of the wait that has not ended. Guarded by this. */
  private @Nullable Thread watcher;

  /** A wait for a lock. */
  public interface Wait<T> {
    T run() throws InterruptedException;
  }

  public <T> T during(String lock, Connection connection, Consumer<String> say, Wait<T> wait)
      throws InterruptedException {
    if (!isWanted() && enclosingSession == null) {
      return wait.run();
    }
    Thread thread = new Thread(() -> watch(lock, connection, say), "wait-notice");
    thread.setDaemon(true);
    synchronized (this) {
      watcher = thread;
    }
    thread.start();
    try {
      return wait.run();
    } finally {
      synchronized (this) {
        watcher = null;
      }
      thread.interrupt();
    }
  }

  private boolean isWanted() {
    return requested || Boolean.getBoolean(TERMINAL);
  }

  private void watch(String lock, Connection connection, Consumer<String> say) {
    try {
      Thread.sleep(DELAY.toMillis());
      Reply.LockState state = read(lock, connection.admin());
      if (isWanted() || state.holders().stream().anyMatch(this::isEnclosing)) {
        sayWhileWaiting(say, "waiting for " + lock + ", " + describe(state));
      }
    } catch (Problem refused) {
      if (isWanted()) {
        sayWhileWaiting(
            say, "waiting for " + lock + ", whose holder is unknown: " + refused.getMessage());
      }
    } catch (InterruptedException waitHasEnded) {
      // There is nothing to diagnose any more.
    }
  }

  private static Reply.LockState read(String lock, AdminClient admin) throws InterruptedException {
    while (true) {
      try {
        return admin.lock(lock).reply();
      } catch (Problem problem) {
        if (problem.kind() == Problem.Kind.REFUSED) {
          throw problem;
        }
        Thread.sleep(DELAY.toMillis());
      }
    }
  }

  private synchronized void sayWhileWaiting(Consumer<String> say, String message) {
    if (Thread.currentThread().equals(watcher)) {
      say.accept(message);
    }
  }

  private boolean isEnclosing(Holder holder) {
    return Long.toString(holder.session()).equals(enclosingSession);
  }

  private String describe(Reply.LockState state) {
    if (state.holders().isEmpty()) {
      return "which has no holder; 'holdfast locks' shows the requests in its queue";
    }
    int unnamed = state.holders().size() - HOLDERS_MAX;
    return state.holders().stream()
        .sorted(Comparator.comparing(it -> !isEnclosing(it)))
        .limit(HOLDERS_MAX)
        .map(
            it -> LockUsers.describe(it) + (isEnclosing(it) ? ", which encloses this command" : ""))
        .collect(Collectors.joining("; ", "", unnamed > 0 ? "; and " + unnamed + " more" : ""));
  }
}
