package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.clients.DriverProcess.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.driver.OutcomeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One instance of the library under test, with blocking calls for the scenarios. */
final class Client {
  static final long NO_BOUND = -1;

  /** Errors that a stalled machine can cause. */
  private static final Set<String> TIMEOUTS =
      Set.of("unavailable", "outcome-unknown", "session-lost");

  private final Subject subject;
  private final String name;
  private final String lock;
  private final Wire wire;
  private final List<Call> calls = new ArrayList<>();

  Client(Subject subject, String name, String lock, Wire wire) {
    this.subject = subject;
    this.name = name;
    this.lock = lock;
    this.wire = wire;
  }

  Wire wire() {
    return wire;
  }

  ObjectNode own(String op) {
    return request(op).put("client", name);
  }

  /** A request about the scenario's lock. */
  ObjectNode about(String op) {
    return own(op).put("lock", lock);
  }

  /** An exclusive acquire of the scenario's lock, not yet sent. */
  ObjectNode acquiring(long waitMillis) {
    return about("acquire")
        .put("owner", "tested")
        .put("mode", "exclusive")
        .put("waitMillis", waitMillis);
  }

  /** An exclusive acquire of another lock, not yet sent. */
  ObjectNode acquiring(String other, long waitMillis) {
    return acquiring(waitMillis).put("lock", other);
  }

  Call campaign(String election) {
    return send(own("campaign").put("lock", election).put("value", "tested"));
  }

  Call observe(String election) {
    return send(own("observe").put("lock", election));
  }

  Call send(ObjectNode request) {
    Call call = ask(request);
    calls.add(call);
    return call;
  }

  /** As {@link #send}, for a call whose outcome is awaited at once. */
  private Call ask(ObjectNode request) {
    return new Call(request, subject.process().call(request));
  }

  /** No call so far may have failed. */
  void requireNoFailure() throws InterruptedException {
    for (Call call : calls) {
      if (!call.isPending()) {
        call.answer();
      }
    }
  }

  /** From now on, {@link #requireNoFailure} ignores the calls so far. */
  void excuseFailures() {
    calls.clear();
  }

  Call acquire(long waitMillis) {
    return send(acquiring(waitMillis));
  }

  /** Takes the scenario's lock, which must be free. */
  Call take() throws InterruptedException {
    return acquire(0).granted();
  }

  /** Takes another lock, whose lease shows that the session is still the same. */
  Call anchor() throws InterruptedException {
    return send(acquiring(name + "/anchor", 0)).granted();
  }

  void discard() {
    var unused = subject.process().call(own("close")).answer().whenComplete((a, b) -> wire.close());
  }

  /** A call, and the lease that it may grant. */
  final class Call {
    private final String op;
    private final String lock;
    private final DriverProcess.Call call;

    private Call(ObjectNode request, DriverProcess.Call call) {
      this.op = request.path("op").asText();
      this.lock = request.path("lock").asText();
      this.call = call;
    }

    /** Empty if the request names none. */
    String lock() {
      return lock;
    }

    /** Whether it has ended with a lease. */
    boolean isGranted() throws InterruptedException {
      return !isPending() && failure().isEmpty() && result().equals("granted");
    }

    /** Waits for the end, but no longer than this. */
    void awaitBriefly(long millis) throws InterruptedException {
      CountDownLatch ended = new CountDownLatch(1);
      var unused = call.answer().whenComplete((answer, failure) -> ended.countDown());
      boolean unusedInTime = ended.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Whether the latest event of this observation names this leader; 0 is none. */
    boolean names(long token) {
      List<String> events = events();
      return !events.isEmpty() && events.get(events.size() - 1).equals("leader:" + token);
    }

    boolean isPending() {
      return !call.answer().isDone();
    }

    /** The call must not have ended. If it has failed, that is reported. */
    void requirePending() throws InterruptedException {
      if (!isPending()) {
        throw Violation.certain(op + " answered " + answer() + " too early");
      }
    }

    /** Waits for the end; empty if the call succeeded. */
    Optional<OutcomeException> failure() throws InterruptedException {
      try {
        call.answer().get(Stage.DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        return Optional.empty();
      } catch (ExecutionException failed) {
        return Optional.ofNullable((OutcomeException) failed.getCause());
      } catch (TimeoutException silent) {
        throw Violation.certain(op + " got no response in " + Stage.DEADLINE.toSeconds() + " s");
      }
    }

    /** The call must succeed. */
    JsonNode answer() throws InterruptedException {
      Optional<OutcomeException> failure = failure();
      if (failure.isPresent()) {
        throw unexpected(failure.get(), "");
      }
      return call.answer().join();
    }

    /** The call must fail in this way, with a message. */
    void fails(String error, boolean definite) throws InterruptedException {
      String expected = "; expected " + error + " with definite " + definite;
      OutcomeException failure =
          failure()
              .orElseThrow(
                  () -> Violation.certain(op + " answered " + call.answer().join() + expected));
      if (!failure.error().equals(error)) {
        throw unexpected(failure, expected);
      }
      Violation.require(failure.isDefinite() == definite, describe(failure) + expected);
      Violation.require(!"".equals(failure.getMessage()), op + " failed without a message");
    }

    /** The call must fail as {@code unavailable}, with a message that contains the cause. */
    void isUnavailable(String cause) throws InterruptedException {
      fails("unavailable", true);
      OutcomeException failure = failure().orElseThrow();
      if (!String.valueOf(failure.getMessage()).contains(cause)) {
        throw Violation.unlessSlow(describe(failure) + "; expected a message with " + cause);
      }
    }

    private Violation unexpected(OutcomeException failure, String expected) {
      String seen = describe(failure) + expected;
      return TIMEOUTS.contains(failure.error())
          ? Violation.unlessSlow(seen)
          : Violation.certain(seen);
    }

    private String describe(OutcomeException failure) {
      return "%s failed with %s, definite %s (%s)"
          .formatted(op, failure.error(), failure.isDefinite(), failure.getMessage());
    }

    String result() throws InterruptedException {
      return answer().path("result").asText();
    }

    void ends(String expected, String situation) throws InterruptedException {
      Violation.require(
          result().equals(expected),
          "%s answered '%s' %s; expected '%s'".formatted(op, result(), situation, expected));
    }

    Call granted() throws InterruptedException {
      ends("granted", "although the lock was available");
      return this;
    }

    long token() throws InterruptedException {
      return answer().path("token").asLong();
    }

    /** Sends the query without waiting for its answer. */
    Call askRemaining() {
      return ask(request("remaining").put("lease", call.id()));
    }

    /** The driver blocks for this long, and then reads the validity without yielding. */
    Call askRemainingAfter(Duration block) {
      return ask(request("remaining").put("lease", call.id()).put("blockMillis", block.toMillis()));
    }

    long remainingMillis() throws InterruptedException {
      return askRemaining().answer().path("remainingMillis").asLong();
    }

    void requireValid(String situation) throws InterruptedException {
      if (remainingMillis() <= 0) {
        throw Violation.unlessSlow("a lease was lost " + situation + "; events: " + events());
      }
    }

    List<String> events() {
      return subject.eventsOf(call.id());
    }

    /** Waits until the lease is invalid and, with the feature {@code events}, reported as lost. */
    void awaitLoss(String situation, String... reasons) throws InterruptedException {
      Stage.await(() -> remainingMillis() == 0, "the lease stayed valid " + situation);
      if (subject.offers("events")) {
        Stage.await(() -> !losses().isEmpty(), "no 'lost' event was reported " + situation);
        Violation.require(
            losses().size() == 1 && List.of(reasons).contains(losses().get(0)),
            "losses reported %s: %s; expected one of %s"
                .formatted(situation, losses(), List.of(reasons)));
      }
    }

    private List<String> losses() {
      return events().stream()
          .filter(event -> event.startsWith("lost"))
          .map(event -> event.replaceFirst("lost:?", ""))
          .toList();
    }

    Call release() {
      return send(request("release").put("lease", call.id()));
    }

    /** Releases the lease of a period. */
    Call release(String outcome) {
      return send(request("release").put("lease", call.id()).put("outcome", outcome));
    }

    Call cancel() {
      return send(request("cancel").put("call", call.id()));
    }
  }
}
