package io.holdfast.checker.fuzz;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Nil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What clients of each model ask, and the answers they might get. */
final class Requests {
  static final int TOKEN_MAX = 6;

  private static final int PROCESSES = 4;
  private static final int PERMITS = 3;

  /** So many that most queues get none twice. */
  private static final int QUEUED_VALUES = 6;

  /** A request to an object of the model. */
  record Request(String model, String function, @Nullable Object input) {}

  /** An answer. */
  record Answer(Outcome outcome, @Nullable Object output) {}

  /** All answers that a request may get, right or wrong. */
  private static final Map<List<String>, List<Answer>> ANSWERS = new ConcurrentHashMap<>();

  private Requests() {}

  /**
   * A request.
   *
   * @param token the last token that the client was told, or 0
   */
  static Request random(String model, RandomGenerator random, long token) {
    long value = random.nextInt(3);
    int choice = random.nextInt(4);
    if ((model.endsWith("mutex") || model.equals("semaphore")) && random.nextInt(12) == 0) {
      long permits = model.equals("semaphore") && value == 0 ? 1 : NONE;
      long owner = choice < 2 ? choice : NONE;
      return ask(model, "expire", new LockValue(NONE, owner, NONE, null, permits, NONE));
    }
    return switch (model) {
      case "register" -> choice < 2 ? ask(model, "read") : ask(model, "write", value);
      case "cas-register" ->
          switch (choice) {
            case 0 -> ask(model, "read");
            case 1 -> ask(model, "write", value);
            default -> ask(model, "cas", List.of(value, (long) random.nextInt(3)));
          };
      case "kv" ->
          switch (random.nextInt(10)) {
            case 0, 1 -> ask(model, "put", "" + value);
            case 2, 3, 4 -> ask(model, "append", "" + value);
            case 5 ->
                choice == 0
                    ? ask(model, "delete")
                    : ask(
                        model,
                        "cas",
                        List.of(List.of("", "0", "1", "01").get(random.nextInt(4)), "" + value));
            default -> ask(model, "get");
          };
      case "multi-register" -> ask(model, "txn", transaction(random));
      case "queue", "unordered-queue" ->
          choice < 2
              ? ask(model, "enqueue", (long) random.nextInt(QUEUED_VALUES))
              : ask(model, "dequeue");
      case "set" ->
          switch (choice) {
            case 0 -> ask(model, "add", value);
            case 1 -> ask(model, "remove", value);
            case 2 -> ask(model, "contains", value);
            default -> ask(model, "read");
          };
      case "counter" ->
          switch (choice) {
            case 0 -> ask(model, "add", value);
            case 1 -> ask(model, random.nextBoolean() ? "increment" : "decrement");
            case 2 -> ask(model, "addAndGet", 1L);
            default -> ask(model, "read");
          };
      case "semaphore" -> semaphore(random);
      case "mutex", "owner-mutex", "reentrant-mutex" ->
          switch (choice) {
            case 0 -> ask(model, "acquire");
            case 1 -> ask(model, "tryAcquire");
            default -> ask(model, "release");
          };
      default -> fenced(model, random, token);
    };
  }

  private static Request ask(String model, String function) {
    return new Request(model, function, null);
  }

  private static Request ask(String model, String function, Object input) {
    return new Request(model, function, input);
  }

  private static List<Object> transaction(RandomGenerator random) {
    List<Object> accesses = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      long register = random.nextInt(2);
      accesses.add(
          random.nextBoolean()
              ? Arrays.asList("read", register, null)
              : List.of("write", register, random.nextLong(2)));
    }
    return accesses;
  }

  /** The transaction with every combination of values read. */
  private static List<Answer> completions(List<?> accesses) {
    List<Answer> answers = new ArrayList<>(List.of(new Answer(Outcome.FAIL, null)));
    for (int choice = 0; choice < 64; choice++) {
      List<Object> completed = new ArrayList<>();
      int rest = choice;
      for (Object item : accesses) {
        List<?> access = (List<?>) item;
        Object value = Arrays.<@Nullable Object>asList(0L, 1L, null, Nil.OBSERVED).get(rest % 4);
        completed.add(access.get(2) == null ? Arrays.asList("r", access.get(1), value) : access);
        rest /= 4;
      }
      answers.add(new Answer(Outcome.OK, completed));
    }
    return answers;
  }

  private static Request semaphore(RandomGenerator random) {
    long permits = 1 + random.nextInt(2);
    int choice = random.nextInt(5);
    return choice < 3
        ? ask(
            "semaphore",
            choice == 0 ? "acquire" : "tryAcquire",
            new LockValue(NONE, NONE, NONE, null, permits, PERMITS))
        : ask("semaphore", "release", LockValue.permits(permits));
  }

  private static Request fenced(String model, RandomGenerator random, long token) {
    int choice = random.nextInt(20);
    if (choice < 10) {
      String function = choice < 4 ? "acquire" : "tryAcquire";
      return model.equals("rw-lock")
          ? ask(model, function, LockValue.mode(random.nextInt(3) > 0 ? "shared" : "exclusive"))
          : ask(model, function);
    }
    if (choice < 12) {
      return ask(model, "read");
    }
    String function = choice < 17 ? "release" : choice < 19 ? "keepAlive" : "expire";
    int named = random.nextInt(8);
    return switch (named) {
      case 0 -> ask(model, function);
      case 1 -> ask(model, function, LockValue.token(1 + random.nextInt(TOKEN_MAX)));
      default -> token == 0 ? ask(model, function) : ask(model, function, LockValue.token(token));
    };
  }

  static boolean isOrdered(Request request) {
    return request.function().endsWith("cquire");
  }

  /** All answers that the request may get, right or wrong; those of an acquire by token. */
  static List<Answer> answers(Request request) {
    if (request.function().equals("txn") && request.input() instanceof List<?> accesses) {
      return completions(accesses);
    }
    return ANSWERS.computeIfAbsent(
        List.of(request.model(), request.function()), key -> answers(key.get(0), key.get(1)));
  }

  private static List<Answer> answers(String model, String function) {
    List<Answer> answers = new ArrayList<>();
    switch (function) {
      case "read", "get", "dequeue", "contains", "addAndGet" ->
          observations(model, function).forEach(it -> answers.add(new Answer(Outcome.OK, it)));
      case "acquire", "tryAcquire" ->
          grants(model).forEach(it -> answers.add(new Answer(Outcome.OK, it)));
      default -> answers.add(new Answer(Outcome.OK, null));
    }
    if (model.equals("leased-lock") && function.equals("keepAlive")) {
      answers.add(new Answer(Outcome.OK, LockValue.lease(NONE, 2)));
    }
    if (model.equals("set") && List.of("add", "remove").contains(function)) {
      answers.add(new Answer(Outcome.OK, true));
      answers.add(new Answer(Outcome.OK, false));
    }
    answers.add(new Answer(Outcome.FAIL, null));
    return List.copyOf(answers);
  }

  private static List<@Nullable Object> grants(String model) {
    List<@Nullable Object> grants = new ArrayList<>();
    if (model.contains("mutex")) {
      grants.add(null);
      return grants;
    }
    for (long token = 1; token <= TOKEN_MAX; token++) {
      grants.add(
          model.equals("leased-lock")
              ? LockValue.lease(token, 1 + token % 4)
              : LockValue.token(token));
    }
    return grants;
  }

  private static List<@Nullable Object> observations(String model, String function) {
    List<@Nullable Object> seen = new ArrayList<>();
    switch (model) {
      case "kv" -> seen.addAll(List.of("", "0", "1", "2", "00", "01", "10", "12", "21", "20"));
      case "queue", "unordered-queue" -> LongStream.range(0, QUEUED_VALUES).forEach(seen::add);
      case "counter" -> seen.addAll(List.of(-2L, -1L, 0L, 1L, 2L, 3L, 4L));
      case "register", "cas-register" -> {
        seen.addAll(List.of(0L, 1L, 2L));
        seen.add(null);
      }
      case "set" -> {
        if (function.equals("contains")) {
          seen.addAll(List.of(true, false));
          break;
        }
        // Each element may be absent, there, or there twice.
        for (int read = 0; read < 27; read++) {
          List<Object> elements = new ArrayList<>();
          int rest = read;
          for (long element = 0; element < 3; element++) {
            for (int i = 0; i < rest % 3; i++) {
              elements.add(0, element);
            }
            rest /= 3;
          }
          seen.add(elements);
        }
      }
      default -> {
        seen.add(LockValue.token(0));
        for (long token = 1; token <= TOKEN_MAX; token++) {
          seen.add(LockValue.token(token));
          for (long owner = 0; owner < PROCESSES; owner++) {
            seen.add(LockValue.holder(token, owner));
          }
        }
      }
    }
    return seen;
  }
}
