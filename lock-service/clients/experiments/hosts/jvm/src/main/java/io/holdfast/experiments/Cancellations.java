package io.holdfast.experiments;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import io.holdfast.experiments.Locking.Terms;
import io.holdfast.experiments.Locking.Way;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** The requests of {@code cancellations/row.py}. */
final class Cancellations {
  private static final long WORK_MILLIS = 5;

  private final String row;
  private volatile HoldfastClient client = newClient();
  private volatile Locking locking;

  Cancellations(String row) {
    this.row = row;
    locking = lockingOf(row, client);
  }

  void serve() {
    Protocol.serve(
        Protocol.NEW_THREADS,
        Map.of("connect", this::connect, "call", this::call, "write", this::work));
  }

  private void connect(List<String> words) {
    locking.close();
    client.close();
    client = newClient();
    locking = lockingOf(row, client);
    Protocol.say("answer " + words.get(0));
  }

  private static HoldfastClient newClient() {
    return HoldfastClient.builder()
        .environment(System.getenv())
        .sessionTtl(Duration.ofHours(1))
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }

  private static Locking lockingOf(String row, HoldfastClient client) {
    return switch (row) {
      case "java-blocking" -> new JavaLocking.Blocking(client);
      case "java-future" -> new JavaLocking.Futures(client);
      case "java-as-lock" -> new JavaLocking.AsLock(client);
      case "spring" -> new SpringLocking(client);
      default -> throw new IllegalArgumentException("there is no row " + row);
    };
  }

  private void work(List<String> words) {
    try {
      locking.scoped(words.get(1), () -> write(words.get(2)));
      Protocol.say("answer " + words.get(0));
    } catch (Exception failure) {
      Protocol.say("answer " + words.get(0) + " " + failure);
    }
  }

  private static String write(String file) throws IOException {
    while (!Files.exists(Path.of(file + ".end"))) {
      Thread.interrupted();
      Files.writeString(Path.of(file), "old\n", CREATE, APPEND);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WORK_MILLIS));
    }
    return "done";
  }

  private void call(List<String> words) throws Exception {
    Thread.currentThread().setName("caller-" + words.get(0));
    Way way = Way.valueOf(words.get(2).toUpperCase(Locale.ROOT));
    Terms terms = new Terms(way, Duration.ofNanos(Long.parseLong(words.get(3)) * 1_000));
    List<String> outcomes = new ArrayList<>();
    locking.under(
        List.of(words.get(1)),
        Terms.NEVER,
        () ->
            outcomes.addAll(
                List.of(giveUp(words.get(4), terms), outcome(words.get(5), Terms.NEVER))));
    Protocol.say("answer " + words.get(0) + " " + String.join(" ", outcomes));
  }

  /** As the thread of a pool runs a task that is cancelled, and then goes on to the next. */
  private String giveUp(String chain, Terms terms) {
    String[] outcome = {"gave-up"};
    FutureTask<String> task = new FutureTask<>(() -> outcome[0] = outcome(chain, terms));
    if (terms.way() == Way.CANCEL && locking.isInterruptible()) {
      CompletableFuture.delayedExecutor(terms.time().toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> task.cancel(true));
    }
    task.run();
    Thread.interrupted();
    return outcome[0];
  }

  private String outcome(String chain, Terms terms) {
    try {
      return nest(List.of(chain.split(",", -1)), terms);
    } catch (DeadlockException refused) {
      return "deadlock";
    } catch (Exception failure) {
      return isExpected(failure, terms.way()) ? "gave-up" : failure.toString();
    }
  }

  private String nest(List<String> steps, Terms terms) throws Exception {
    if (steps.isEmpty()) {
      Thread.sleep(WORK_MILLIS);
    } else {
      List<String> names = List.of(steps.get(0).split("\\+", -1));
      locking.under(names, terms, () -> nest(steps.subList(1, steps.size()), terms));
    }
    return "done";
  }

  private static boolean isExpected(Exception failure, Way way) {
    return switch (way) {
      case CANCEL ->
          failure instanceof InterruptedException || failure instanceof CancellationException;
      case LIMIT ->
          failure instanceof AcquireTimeoutException
              || failure instanceof TimeoutException
              || failure instanceof OutcomeUnknownException
              || failure instanceof UnavailableException;
      case EXPIRE -> failure instanceof LeaseLostException;
      case NEVER -> false;
    };
  }
}
