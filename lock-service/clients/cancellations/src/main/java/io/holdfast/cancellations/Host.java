package io.holdfast.cancellations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.holdfast.cancellations.Locking.Terms;
import io.holdfast.cancellations.Locking.Way;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** The Java hosts, whose protocol row.py describes. The argument is the name of the row. */
record Host(Locking locking, PrintStream answers) {
  private static final long WORK_MILLIS = 5;

  public static void main(String[] arguments) throws IOException {
    PrintStream answers = System.out;
    System.setOut(System.err);
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    String line = lines.readLine();
    while (line != null) {
      try (HoldfastClient client =
          HoldfastClient.builder()
              .environment(System.getenv())
              .sessionTtl(Duration.ofHours(1))
              .requestTimeout(Duration.ofMinutes(1))
              .build()) {
        Host host = new Host(lockingOf(arguments[0], client), answers);
        answers.println(line);
        while ((line = lines.readLine()) != null && line.contains(" ")) {
          String[] words = line.split(" ", -1);
          Runnable call = words[2].equals("work") ? () -> host.work(words) : () -> host.answer(words);
          new Thread(call, "caller-" + words[0]).start();
        }
        host.locking.close();
      }
    }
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

  private void work(String[] words) {
    try {
      locking.scoped(words[1], () -> write(words[4]));
      answers.println(words[0]);
    } catch (Exception failure) {
      answers.println(words[0] + " " + failure);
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

  private void answer(String[] words) {
    Way way = Way.valueOf(words[2].toUpperCase(Locale.ROOT));
    Terms terms = new Terms(way, Duration.ofNanos(Long.parseLong(words[3]) * 1_000));
    List<String> outcomes = new ArrayList<>();
    try {
      locking.under(
          List.of(words[1]),
          Terms.NEVER,
          () -> outcomes.addAll(List.of(giveUp(words[4], terms), outcome(words[5], Terms.NEVER))));
    } catch (Exception failure) {
      outcomes.add(failure.toString());
    }
    answers.println(words[0] + " " + String.join(" ", outcomes));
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
