package io.holdfast.chaos.holdfast.workload;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** An administrator takes each lock from its holder, over HTTP. */
public record ForcedReleaseWorkload() implements Workload {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final double OPERATIONS_PER_ROUND = 6;
  private static final long LOOK_NANOS = 20_000_000;

  @Override
  public String name() {
    return "forced-release";
  }

  @Override
  public String description() {
    return "An administrator force-releases locks: each holder is notified within two"
        + " TTLs, and the next grant has a greater token.";
  }

  @Override
  public boolean needsHttp() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", "leased-lock"));
  }

  @Override
  public Running start(WorkloadContext context) {
    return new Seizures(context);
  }

  private final class Seizures extends Loops implements Running {
    private final HttpCaller administrator;
    private final List<Caller> callers = new ArrayList<>();
    private long rounds;

    Seizures(WorkloadContext context) {
      super(context, name());
      this.administrator =
          HoldfastEnvironment.of(context)
              .http()
              .orElseThrow(
                  () -> new IllegalStateException("HTTP is not available in this environment"));
      for (int client = 0; client < context.load().clients(); client++) {
        Caller caller =
            new Caller(context, context.newDriver("client-" + client, context.load().sessionTtl()));
        callers.add(caller);
        repeat(() -> round(caller), OPERATIONS_PER_ROUND);
      }
    }

    /** Each round has its own lock, so that a delayed forced release cannot hit a later hold. */
    private CompletableFuture<Void> round(Caller caller) {
      return caller
          .acquire(LockRequest.exclusive(context.prefix() + rounds++, caller.owner(), TIMEOUT))
          .thenCompose(held -> ifPresent(held, own -> seize(caller, own)));
    }

    /** For the model, a forced release is a release on behalf of the holder. */
    private CompletableFuture<Void> seize(Caller caller, Held held) {
      String lock = held.hold().lock();
      OpenOperation open =
          context
              .recorder()
              .invoke(held.process(), "release", lock, Value.token(held.hold().token()));
      String requestId = UUID.randomUUID().toString();
      long sentNanos = context.environment().nowNanos();
      return force(lock, requestId)
          .thenCompose(
              taken -> {
                if (!taken) {
                  open.info("not confirmed");
                  caller.becomeAnother();
                  return held.hold().release().handle((done, failure) -> null);
                }
                open.ok(null);
                long ttlNanos = context.load().sessionTtl().toNanos();
                return awaitLoss(held, context.environment().nowNanos() + 2 * ttlNanos)
                    .thenCompose(
                        lost ->
                            caller.acquire(LockRequest.exclusive(lock, caller.owner(), TIMEOUT)))
                    .thenCompose(
                        again ->
                            ifPresent(
                                again,
                                own -> outlast(caller, own, requestId, sentNanos + ttlNanos)));
              });
    }

    /**
     * A late retry of the forced release must not end the next hold.
     *
     * @param untilNanos a later grant may come from a restored cluster, which forgets request ids
     */
    private CompletableFuture<Void> outlast(
        Caller caller, Held next, String requestId, long untilNanos) {
      if (context.environment().nowNanos() > untilNanos) {
        return caller.release(next);
      }
      String lock = next.hold().lock();
      return force(lock, requestId)
          .thenCompose(repeated -> caller.read(lock))
          .thenCompose(read -> caller.release(next));
    }

    /**
     * Frees the lock at once, as an older peer does without being asked. Returns whether the
     * response says that a hold was ended.
     */
    private CompletableFuture<Boolean> force(String lock, String requestId) {
      ObjectNode body = JsonNodeFactory.instance.objectNode().put("requestId", requestId);
      String path = "/v1/locks/" + lock + "/force-release";
      return administrator
          .call("POST", path, body.deepCopy().put("now", true))
          .thenCompose(
              answer ->
                  answer.body().path("error").asText().equals("unknown-field")
                      ? administrator.call("POST", path, body)
                      : CompletableFuture.completedFuture(answer))
          .handle(
              (answer, failure) -> failure == null && answer.body().path("released").asInt() == 1);
    }

    /**
     * A lease that is valid more than a TTL later rests on a keep-alive that was sent after the
     * forced release, and whose answer lists the loss. So no slowness excuses it.
     */
    private CompletableFuture<Void> awaitLoss(Held held, long deadlineNanos) {
      boolean overdue = context.environment().nowNanos() > deadlineNanos;
      if (held.hold().remainingNanos() > 0) {
        if (!overdue) {
          return pause(LOOK_NANOS).thenCompose(over -> awaitLoss(held, deadlineNanos));
        }
        problem(
            "the lease of %s with token %s is still valid two TTLs after its forced release"
                .formatted(held.hold().lock(), held.hold().token()));
      }
      held.hold().abandon();
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> finish() {
      return Caller.closeAll(callers.stream());
    }
  }
}
