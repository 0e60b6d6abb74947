package io.holdfast.checker;

import io.holdfast.checker.explain.Faults;
import io.holdfast.checker.history.ArrayCopies;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.Model;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls of a concurrent test, and asserts that they are linearizable. It needs no test
 * framework.
 *
 * <pre>{@code
 * Recorder recorder = new Recorder();
 * recorder.repeat(4, 100, (thread, round) -> recorder.call("increment", counter::incrementAndGet));
 * recorder.assertLinearizable(Model.of(0, (n, op) -> Step.expect(op, n + 1, n + 1)));
 * }</pre>
 *
 * <p>Thread-safe, and calls never wait for each other. Each thread is one process of the history.
 * Times are those of {@link System#nanoTime}. A model of your own gets the very objects that were
 * recorded, so they must not change afterwards.
 */
public final class Recorder {
  private final Shared shared;
  private final String key;

  /** A call with a result. */
  @FunctionalInterface
  public interface Call<T extends @Nullable Object, E extends Exception> {
    /** Makes the call. */
    T call() throws E;
  }

  /** A call without a result. */
  @FunctionalInterface
  public interface Action<E extends Exception> {
    /** Makes the call. */
    void run() throws E;
  }

  /** The work that {@link #repeat} repeats. */
  @FunctionalInterface
  public interface Round {
    /** Runs one round of one thread. Both count from 0. */
    void run(int thread, int round) throws Exception;
  }

  /** What the recorders of all keys have in common. */
  private static final class Shared {
    private final EventLog log = new EventLog();
    private final AtomicInteger processes = new AtomicInteger();
    private final Map<Thread, Client> clients = new ConcurrentHashMap<>();
    private final Map<Class<?>, Outcome> outcomes = new ConcurrentHashMap<>();
    private volatile Path reports = Assertion.defaultDirectory();
    private volatile boolean needsOverlap = true;
  }

  /** Used only by its own thread. */
  private static final class Client {
    private final int process;
    private final ArrayCopies arrays = new ArrayCopies();
    private boolean isCalling;
    private @Nullable Throwable lastThrown;

    Client(int process) {
      this.process = process;
    }

    ValueSlot kept(@Nullable Object value) {
      ValueSlot slot = new ValueSlot();
      slot.keep(value, arrays);
      return slot;
    }
  }

  /** Begins an empty history. */
  public Recorder() {
    this(new Shared(), "");
  }

  private Recorder(Shared shared, String key) {
    this.shared = shared;
    this.key = key;
  }

  /**
   * A recorder with the same history and settings, for calls of the object with this key. Each key
   * is checked on its own, from the model's initial state.
   */
  public Recorder key(String name) {
    return new Recorder(
        shared, Objects.requireNonNull(name, "the key is null; expected the name of an object"));
  }

  /**
   * States what later exceptions of this class mean. The most specific class applies.
   *
   * @param outcome {@code FAIL} for a refusal that the model checks, {@code NOT_DONE} for a request
   *     that certainly never ran, or {@code UNKNOWN}, which is the default
   * @return this recorder
   */
  public Recorder onException(Class<? extends Exception> type, Outcome outcome) {
    if (outcome == Outcome.OK) {
      throw new IllegalArgumentException(
          "outcome OK for "
              + type.getName()
              + "; expected FAIL, NOT_DONE or UNKNOWN. To record a success, catch the exception inside the call");
    }
    shared.outcomes.put(type, outcome);
    return this;
  }

  /** This recorder, which is always strict. */
  public Recorder strict() {
    return this;
  }

  /**
   * Lets {@link #assertLinearizable(Model)} pass although the calls of several threads hardly
   * overlapped, as on a machine with one processor. Such a test may have missed every race.
   *
   * @return this recorder
   */
  public Recorder allowLittleOverlap() {
    shared.needsOverlap = false;
    return this;
  }

  /**
   * Sets the directory for the reports of failed assertions. The default is {@code target} or
   * {@code build} if one exists, and otherwise the temporary directory.
   *
   * @return this recorder
   */
  public Recorder reportsIn(Path directory) {
    shared.reports = Objects.requireNonNull(directory, "directory");
    return this;
  }

  /** Records a call without an input, as {@link #call(String, Object, Call)} does. */
  public <T extends @Nullable Object, E extends Exception> T call(String function, Call<T, E> call)
      throws E {
    return call(function, null, call);
  }

  /**
   * Makes the call on this thread, and records it with its result.
   *
   * @throws E what the call threw, after recording it with its {@linkplain #onException outcome}
   * @throws IllegalStateException inside another recorded call
   */
  public <T extends @Nullable Object, E extends Exception> T call(
      String function, @Nullable Object input, Call<T, E> call) throws E {
    return record(function, input, call, true);
  }

  private <T extends @Nullable Object, E extends Exception> T record(
      String function, @Nullable Object input, Call<T, E> call, boolean hasResult) throws E {
    Objects.requireNonNull(function, "the function is null; expected the name of an operation");
    Objects.requireNonNull(call, "call");
    Client client =
        shared.clients.computeIfAbsent(
            Thread.currentThread(), thread -> new Client(shared.processes.getAndIncrement()));
    if (client.isCalling) {
      throw new NestedCall(function);
    }
    ValueSlot argument = client.kept(input);
    client.isCalling = true;
    shared.log.append(
        (recorded, time) -> {
          HistoryBuilder to = recorded.history();
          to.invoke(client.process, to.functionId(function), to.keyId(key), argument, time);
        });
    try {
      T output = call.call();
      ValueSlot result = client.kept(output);
      boolean isNull = hasResult && output == null;
      shared.log.append(
          (recorded, time) -> {
            int id = recorded.history().complete(client.process, Outcome.OK, -1, result, time);
            if (isNull) {
              recorded.history().returnedNull(id);
            }
          });
      return output;
    } catch (Throwable thrown) {
      Outcome stated = statedOutcome(thrown);
      Outcome outcome = stated == null ? Outcome.UNKNOWN : stated;
      Exposure.Thrown kind = new Exposure.Thrown(thrown.getClass(), stated != null);
      String error = thrown.toString();
      shared.log.append(
          (recorded, time) -> {
            int id =
                recorded.history().complete(client.process, outcome, -1, new ValueSlot(), time);
            recorded.history().error(id, error);
            recorded.exceptions().put(id, kind);
          });
      client.lastThrown = thrown;
      throw thrown;
    } finally {
      client.isCalling = false;
    }
  }

  /** A mistake of the test, which must not pass for a failure of the outer call. */
  private static final class NestedCall extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NestedCall(String function) {
      super(
          function
              + " is recorded inside another call; expected one call at a time on each thread");
    }
  }

  /** Records a call without an input or a result. */
  public <E extends Exception> void run(String function, Action<E> action) throws E {
    run(function, null, action);
  }

  /** Records a call without a result, as {@link #call(String, Object, Call)} does. */
  @SuppressWarnings("NullAway") // It does not read the nullable type argument.
  public <E extends Exception> void run(String function, @Nullable Object input, Action<E> action)
      throws E {
    Objects.requireNonNull(action, "action");
    this.<@Nullable Object, E>record(
        function,
        input,
        () -> {
          action.run();
          return null;
        },
        false);
  }

  private @Nullable Outcome statedOutcome(Throwable thrown) {
    for (Class<?> type = thrown.getClass(); type != null; type = type.getSuperclass()) {
      Outcome stated = shared.outcomes.get(type);
      if (stated != null) {
        return stated;
      }
    }
    return null;
  }

  /**
   * Marks a fault for the report, such as {@code start-partition} and later {@code stop-partition}.
   */
  public void fault(String name) {
    Objects.requireNonNull(name, "name");
    shared.log.append((recorded, time) -> recorded.history().mark(Faults.NEMESIS, name, "", time));
  }

  /**
   * Starts so many threads together, runs the rounds on each, and waits for them. An exception of a
   * recorded call ends only its round.
   *
   * @throws AssertionError if a round throws anything else, or this thread is interrupted. The
   *     remaining threads are then interrupted, and begin no further round
   */
  public void repeat(int threads, int rounds, Round work) {
    if (threads < 1 || rounds < 1) {
      throw new IllegalArgumentException(
          threads + " threads and " + rounds + " rounds; expected at least 1 of each");
    }
    int firstProcess = shared.processes.getAndAdd(threads);
    Rounds.run(
        threads,
        rounds,
        shared.needsOverlap,
        (thread, round) -> {
          Client client =
              shared.clients.computeIfAbsent(
                  Thread.currentThread(), own -> new Client(firstProcess + thread));
          try {
            work.run(thread, round);
          } catch (Exception e) {
            if (!e.equals(client.lastThrown) || e instanceof NestedCall) {
              throw e;
            }
          }
        });
  }

  /** The history so far. A call that has not returned has an unknown outcome. */
  public History history() {
    return shared.log.read().history().build();
  }

  /**
   * Checks the history so far. A pass prints its figures to standard output.
   *
   * @throws AssertionError with the explanation and the path of an HTML report, if the history is
   *     invalid, undecided, ambiguous or unchecked; if a call threw an exception that {@link
   *     #onException} has not named, or always threw; or if the calls of several threads
   *     {@linkplain #allowLittleOverlap hardly overlapped}
   * @throws io.holdfast.checker.history.HistoryException if the model does not know an operation
   */
  public void assertLinearizable(Model<?> model) {
    assertLinearizable(model, CheckOptions.defaults());
  }

  /** The same with other limits. */
  public void assertLinearizable(Model<?> model, CheckOptions limits) {
    assertLinearizable(model, limits, ReadOptions.defaults());
  }

  /** The same, with the meanings of results and the unit of TTLs for a built-in model. */
  public void assertLinearizable(Model<?> model, CheckOptions limits, ReadOptions reading) {
    Objects.requireNonNull(model, "model");
    EventLog.Recorded recorded = shared.log.read();
    History history = recorded.history().build();
    Judgement judgement;
    try {
      History reviewed = Review.of(model, history, reading).history();
      judgement = new LinearizabilityChecker(limits).judge(model, reviewed);
    } catch (HistoryException | IllegalStateException thrown) {
      throw Futures.advised(thrown, history);
    }
    Exposure exposure = new Exposure(history, recorded.exceptions(), model.isPartitionedByKey());
    new Assertion(model, judgement, history, exposure).enforce(shared.reports, shared.needsOverlap);
  }
}
