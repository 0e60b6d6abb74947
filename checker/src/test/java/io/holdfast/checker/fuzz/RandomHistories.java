package io.holdfast.checker.fuzz;

import io.holdfast.checker.definition.Definition;
import io.holdfast.checker.fuzz.Requests.Answer;
import io.holdfast.checker.fuzz.Requests.Request;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Small random histories: concurrent clients of an object that follows the second definition of a
 * model. Answers are lost or wrong, requests take effect long after their client has given them up
 * and gone on, clients die, and operations are reported too late or too early.
 *
 * @param <S> type of the object's states
 */
public final class RandomHistories<S> {
  private static final int OPERATIONS_MAX = 8;
  private static final int CLIENTS_MAX = 4;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final String model;
  private final Definition<S> definition;
  private final SplittableRandom random;
  private final boolean faulty;
  private final boolean lossy;
  private final List<Event> events = new ArrayList<>();
  private final List<Long> times = new ArrayList<>();

  /** Requests whose clients have given them up, but which may still take effect. */
  private final List<Asked> adrift = new ArrayList<>();

  private S state;
  private long now;

  private static final class Client {
    private long process;
    private long token;
    private @Nullable Asked open;
  }

  private static final class Asked {
    private final long process;
    private final Request request;
    private final long nanos;
    private boolean settled;
    private @Nullable Answer answer;

    Asked(long process, Request request, long nanos) {
      this.process = process;
      this.request = request;
      this.nanos = nanos;
    }
  }

  /** An invocation if there is a request, the news of an unknown outcome if there is no answer. */
  private record Event(long process, @Nullable Request request, @Nullable Answer answer) {}

  private RandomHistories(
      String model, Definition<S> definition, SplittableRandom random, boolean lossy) {
    this.lossy = lossy;
    this.model = model;
    this.definition = definition;
    this.random = random;
    faulty = random.nextInt(3) > 0;
    state = definition.initial();
  }

  /** The history of this seed, on one key. */
  public static History history(String model, long seed) {
    Definition<?> definition = Definition.of(model, Requests.TOKEN_MAX);
    return new RandomHistories<>(model, definition, new SplittableRandom(seed), false).history();
  }

  /** A somewhat longer history, in which about half of the requests get no answer. */
  public static History lossy(String model, long seed) {
    Definition<?> definition = Definition.of(model, Requests.TOKEN_MAX);
    return new RandomHistories<>(model, definition, new SplittableRandom(seed), true).history();
  }

  private History history() {
    int clients = 1 + random.nextInt(CLIENTS_MAX);
    List<Client> all = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      Client client = new Client();
      client.process = i;
      all.add(client);
    }
    int left = (lossy ? 4 : 2) + random.nextInt(OPERATIONS_MAX - 1);
    int open = 0;
    while (left > 0 || open > 0) {
      Client client = all.get(random.nextInt(clients));
      if (!adrift.isEmpty() && random.nextInt(4) == 0) {
        settle(adrift.remove(random.nextInt(adrift.size())));
      }
      if (client.open != null) {
        open -= goOn(client, client.open, clients) ? 0 : 1;
      } else if (left > 0) {
        client.open = new Asked(client.process, Requests.random(model, random, client.token), now);
        add(new Event(client.process, client.open.request, null));
        left--;
        open++;
      }
    }
    if (faulty && random.nextInt(3) == 0) {
      disorder();
    }
    return build();
  }

  private void add(Event event) {
    events.add(event);
    times.add(now);
    now += random.nextInt(3) * NANOS_PER_MILLI;
  }

  /** One step of a client that has asked; whether it still waits after it. */
  private boolean goOn(Client client, Asked asked, int clients) {
    if (!asked.settled && random.nextInt(8) > 0) {
      settle(asked);
      return true;
    }
    client.open = null;
    if (asked.settled && asked.answer != null && random.nextInt(lossy ? 3 : 8) > 0) {
      add(new Event(client.process, null, asked.answer));
      if (asked.answer.output() instanceof LockValue told && told.token() > 0) {
        client.token = told.token();
      }
      return false;
    }
    if (!asked.settled) {
      adrift.add(asked);
    }
    boolean told = lossy || random.nextInt(4) > 0;
    if (told) {
      add(new Event(client.process, null, null));
    }
    if (!told || random.nextBoolean()) {
      client.process += clients;
    }
    return false;
  }

  /** The object takes the request, or it is lost; some answers are wrong. */
  private void settle(Asked asked) {
    asked.settled = true;
    if (random.nextInt(12) == 0) {
      return;
    }
    List<Answer> answers = Requests.answers(asked.request);
    int from =
        Requests.isOrdered(asked.request) && random.nextInt(4) > 0
            ? 0
            : random.nextInt(answers.size());
    if (faulty && random.nextInt(10) == 0) {
      asked.answer = answers.get(from);
      return;
    }
    for (int i = 0; i < answers.size(); i++) {
      Answer answer = answers.get((from + i) % answers.size());
      List<S> after = definition.after().apply(state, operation(asked, answer));
      if (!after.isEmpty() && (answers.size() < 4 || random.nextInt(4) > 0)) {
        state = after.get(random.nextInt(after.size()));
        asked.answer = answer;
        return;
      }
    }
  }

  private Operation operation(Asked asked, Answer answer) {
    return new Operation(
        0,
        asked.process,
        asked.request.function(),
        "k",
        asked.request.input(),
        answer.output(),
        answer.outcome(),
        0,
        events.size(),
        asked.nanos,
        now);
  }

  /** Some neighbouring events of different clients change places. */
  private void disorder() {
    for (int i = 0; i < 3 && events.size() > 2; i++) {
      int at = random.nextInt(events.size() - 1);
      if (events.get(at).process() != events.get(at + 1).process()) {
        Collections.swap(events, at, at + 1);
      }
    }
  }

  private History build() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      long nanos = times.get(i);
      Request request = event.request();
      Answer answer = event.answer();
      if (request != null) {
        builder.invoke(event.process(), request.function(), "k", request.input(), nanos);
      } else if (answer == null) {
        builder.info(event.process(), nanos);
      } else if (answer.outcome() == Outcome.OK) {
        builder.ok(event.process(), answer.output(), nanos);
      } else {
        builder.fail(event.process(), answer.output(), nanos);
      }
    }
    return builder.build();
  }
}
