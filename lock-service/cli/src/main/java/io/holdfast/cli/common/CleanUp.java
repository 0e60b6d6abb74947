package io.holdfast.cli.common;

import io.holdfast.cli.text.MaskingWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The last requests of a command that gives up. They get a bounded time, because a supervisor soon
 * follows its signal with SIGKILL, and the user must hear before that what may be left behind.
 */
public final class CleanUp {
  /** Longer than a change of leader, and shorter than the 10 s that Docker allows for a stop. */
  public static final Duration TIME_MAX = Duration.ofSeconds(5);

  private CleanUp() {}

  /** What undoes the command's effects. */
  public interface Requests {
    void send() throws InterruptedException;
  }

  /** Runs the requests, and returns why they have not succeeded within {@link #TIME_MAX}. */
  public static Optional<String> attempt(Requests requests) {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              requests.send();
              return true;
            });
    Thread thread = new Thread(task, "clean-up");
    thread.setDaemon(true);
    thread.start();
    try {
      task.get(TIME_MAX.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.empty();
    } catch (ExecutionException e) {
      return Optional.of(String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()));
    } catch (TimeoutException e) {
      return Optional.of("no answer within " + TIME_MAX.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  /** The command has a line of its own, which a script can find whatever the lock is named. */
  public static String advice(String problem, String command) {
    return "%s.%nTo clean up, run: %s".formatted(MaskingWriter.masked(problem), command);
  }
}
