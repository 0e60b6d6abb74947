package io.holdfast.service.call;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Grant;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.service.context.PeerContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Translates clients' requests into commands of the log. */
public final class Commands {
  private Commands() {}

  /**
   * Gives a request that has no id one, so that it can be offered to several leaders and takes
   * effect once. Done by the peer the client is connected to, before anything else.
   */
  public static Request identified(Request request, RandomGenerator random) {
    return request.requestId() == null ? request.identified(randomId(random), 0) : request;
  }

  private static RequestId randomId(RandomGenerator random) {
    return RequestId.of(
        "peer-"
            + HexFormat.of().toHexDigits(random.nextLong())
            + HexFormat.of().toHexDigits(random.nextLong()));
  }

  /** The id of an acquire in the log; null for other requests. */
  public static @Nullable RequestRef acquireOf(Request request) {
    boolean isAcquire = request.op() == Op.ACQUIRE || request.op() == Op.ACQUIRE_ALL;
    RequestId id = request.requestId();
    return isAcquire && id != null ? new RequestRef(request.session(), id) : null;
  }

  /** Whether the request is an acquire that brings no session and wants one opened. */
  public static boolean opensItsSession(Request request) {
    return request instanceof Request.Acquire acquire && acquire.session() == 0;
  }

  /**
   * The command that opens the session of an acquire that brings none. Its nonce follows from the
   * request's id, so that a retry finds the session of the first try.
   *
   * @throws RefusedException if the request cannot be valid
   */
  public static Command openingFor(Call call, LimitsInForce limits) {
    Request.Acquire acquire = (Request.Acquire) call.request();
    if (!(acquire.requestId() instanceof RequestId.Key key)) {
      throw refused(
          "requestId",
          null,
          "an acquire without a session needs a string requestId that is unique"
              + " among all clients");
    }
    requireTtl(acquire.ttlMillis(), limits);
    String nonce = nonceOf(key.key());
    return checked(() -> opening(call, nonce, acquire.ttlMillis(), acquire.owner()));
  }

  private static Command opening(Call call, String nonce, long ttlMillis, String owner) {
    return new Command.OpenSession(nonce, ttlMillis, owner, call.principal(), call.address());
  }

  private static String nonceOf(String requestKey) {
    return digest("acquire/" + requestKey);
  }

  /** The nonce of the session that such an acquire opens if it brings none. */
  public static Optional<String> nonceOf(RequestRef acquire) {
    return acquire.id() instanceof RequestId.Key key
        ? Optional.of(nonceOf(key.key()))
        : Optional.empty();
  }

  /**
   * The command of a request that changes something.
   *
   * @param session the session to act for, which an acquire may not have brought itself
   * @throws RefusedException if the request cannot be valid
   */
  public static Command of(Call call, long session, PeerContext context) {
    return checked(() -> build(call, session, context));
  }

  private static Command build(Call call, long session, PeerContext context) {
    LimitsInForce limits = context.machine().capacity().limits();
    boolean delays = Feature.REVOCATION_DELAY.isIn(context.machine().level());
    Request request = call.request();
    return switch (request.op()) {
      case OPEN_SESSION -> {
        Request.OpenSession ask = (Request.OpenSession) request;
        requireTtl(ask.ttlMillis(), limits);
        yield opening(call, ask.nonce(), ask.ttlMillis(), ask.owner());
      }
      case CLOSE_SESSION ->
          new Command.CloseSession(
              session, delays ? closing(call, context.machine()) : Command.Closing.OWN);
      case ACQUIRE -> {
        Request.Acquire ask = (Request.Acquire) request;
        yield new Command.Acquire(
            id(session, ask.requestId(), ask.acknowledgedBelow()),
            LockName.of(ask.lock()),
            ask.owner(),
            ask.mode(),
            ask.waitMillis(),
            ask.holdMillis(),
            ask.waiter(),
            ask.cached(),
            holds(ask.using()),
            ask.period() == null
                ? null
                : PeriodClaim.of(ask.period(), context.settings().periods().reservePercent()));
      }
      case ACQUIRE_ALL -> {
        Request.AcquireAll ask = (Request.AcquireAll) request;
        yield new Command.AcquireAll(
            id(session, ask.requestId(), ask.acknowledgedBelow()),
            ask.owner(),
            ask.locks().stream()
                .map(lock -> new Command.Item(LockName.of(lock), AcquireMode.exclusive()))
                .toList(),
            ask.waitMillis(),
            ask.holdMillis(),
            ask.waiter(),
            holds(ask.using()));
      }
      case RELEASE -> {
        Request.Release ask = (Request.Release) request;
        yield new Command.Release(
            id(session, ask.requestId(), ask.acknowledgedBelow()),
            LockName.of(ask.lock()),
            ask.owner(),
            new FencingToken(ask.token()),
            ask.keepMillis(),
            ask.outcome(),
            ask.exitCode(),
            delays && ask.workEnded(),
            delays && ask.maxHold());
      }
      case CANCEL_WAIT ->
          new Command.CancelWait(
              session, ((Request.CancelWait) request).requestId(), Command.CancelReason.CANCELLED);
      case PUBLISH -> {
        Request.Publish ask = (Request.Publish) request;
        yield new Command.Publish(
            id(session, ask.requestId(), ask.acknowledgedBelow()),
            LockName.of(ask.lock()),
            ask.owner(),
            new FencingToken(ask.token()),
            LockValue.utf8(ask.value()));
      }
      case FORCE_RELEASE -> {
        Request.ForceRelease ask = (Request.ForceRelease) request;
        // Another administrator's id, or the same for another lock, is another request.
        String own = call.principal() + "/" + ask.lock() + "/" + nonce(ask.requestId());
        if (!delays && ask.token() != 0) {
          throw refused(
              "token",
              Long.toString(ask.token()),
              "token is not enabled yet: a peer of the cluster runs an older version");
        }
        yield new Command.ForceRelease(
            digest("force/" + own),
            LockName.of(ask.lock()),
            ask.token() == 0 ? null : new FencingToken(ask.token()),
            delays && !ask.now());
      }
      case RESIZE -> {
        Request.Resize ask = (Request.Resize) request;
        String own = call.principal() + "/" + ask.lock() + "/" + nonce(ask.requestId());
        String nonce = digest("resize/" + ask.limit() + "/" + own);
        yield new Command.Resize(nonce, LockName.of(ask.lock()), ask.limit());
      }
      case RESET_JOB -> {
        Request.ResetJob ask = (Request.ResetJob) request;
        String own = call.principal() + "/" + ask.lock() + "/" + nonce(ask.requestId());
        yield new Command.ResetJob(digest("reset/" + own), LockName.of(ask.lock()));
      }
      case START -> {
        Request.Start ask = (Request.Start) request;
        yield new Command.Start(session, LockName.of(ask.lock()), new FencingToken(ask.token()));
      }
      case REPAIR_JOB -> {
        Request.RepairJob ask = (Request.RepairJob) request;
        String own = call.principal() + "/" + ask.lock() + "/" + nonce(ask.requestId());
        String nonce = digest("repair/" + ask.periodMillis() + "/" + own);
        yield Repairs.command(nonce, ask, context.machine(), context.wallMillis());
      }
      case RETIRE_JOBS -> {
        Request.RetireJobs ask = (Request.RetireJobs) request;
        String own =
            String.join("\n", call.principal(), ask.prefix(), ask.after(), nonce(ask.requestId()));
        yield new Command.RetireJobs(digest("retire/" + own), ask.prefix(), ask.after());
      }
      case FORGET -> new Command.Forget(LockName.of(((Request.Forget) request).lock()));
      case HELLO,
          KEEP_ALIVE,
          ATTACH,
          CHECK,
          GET_LOCK,
          LIST_LOCKS,
          LIST_JOBS,
          GET_SESSION,
          LIST_SESSIONS,
          WATCH,
          UNWATCH,
          CLUSTER,
          MEMBERS,
          ADD_MEMBER,
          PROMOTE_MEMBER,
          DEMOTE_MEMBER,
          MOVE_MEMBER,
          REMOVE_MEMBER,
          TRANSFER ->
          throw new IllegalStateException(request.op() + " is not a command");
    };
  }

  /** Without credentials, only the request can say that the session is another client's. */
  private static Command.Closing closing(Call call, LockStateMachine machine) {
    Request.CloseSession ask = (Request.CloseSession) call.request();
    if (ask.now()) {
      return Command.Closing.NOW;
    }
    boolean isForeign =
        machine
            .sessions()
            .find(ask.session())
            .filter(it -> !it.principal().equals(call.principal()))
            .isPresent();
    return ask.revoke() || isForeign ? Command.Closing.DELAYED : Command.Closing.OWN;
  }

  private static List<HoldRef> holds(List<Grant> grants) {
    return grants.isEmpty()
        ? List.of()
        : grants.stream()
            .map(grant -> new HoldRef(LockName.of(grant.lock()), new FencingToken(grant.token())))
            .toList();
  }

  private static io.holdfast.locks.command.Request id(
      long session, @Nullable RequestId id, long acknowledgedBelow) {
    if (id == null) {
      throw refused("requestId", null, "requestId is missing");
    }
    return new io.holdfast.locks.command.Request(session, id, acknowledgedBelow);
  }

  private static String nonce(@Nullable RequestId id) {
    if (id instanceof RequestId.Key key) {
      return key.key();
    }
    throw refused(
        "requestId",
        String.valueOf(id),
        "an administrative request needs a string requestId that is unique" + " among all clients");
  }

  private static void requireTtl(long ttlMillis, LimitsInForce limits) {
    long floor = limits.get(Limit.TTL_FLOOR_MILLIS);
    long ceiling = limits.get(Limit.TTL_CEILING_MILLIS);
    if (ttlMillis < floor || ttlMillis > ceiling) {
      throw refused(
          "ttlMillis",
          Long.toString(ttlMillis),
          "field 'ttlMillis' is " + ttlMillis + "; it must be from " + floor + " to " + ceiling);
    }
  }

  private interface Build {
    Command command();
  }

  /** The constructors of commands begin their refusals with the name of the field at fault. */
  private static Command checked(Build build) {
    try {
      return build.command();
    } catch (IllegalArgumentException invalid) {
      String message = Optional.ofNullable(invalid.getMessage()).orElse("the request is not valid");
      int end = message.indexOf(' ');
      String first = end < 0 ? "" : message.substring(0, end);
      boolean isField = first.matches("[a-z][a-zA-Z]*");
      throw new RefusedException(
          Reply.Failed.of(ErrorCode.INVALID_REQUEST, isField ? first : "request", null, message));
    }
  }

  private static RefusedException refused(String field, @Nullable String value, String message) {
    return new RefusedException(Reply.Failed.of(ErrorCode.INVALID_REQUEST, field, value, message));
  }

  private static String digest(String text) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha256.digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }

  /** The request cannot be valid; nothing was done. */
  public static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Reply.Failed reply;

    public RefusedException(Reply.Failed reply) {
      super(reply.message(), null, false, false);
      this.reply = reply;
    }

    public Reply.Failed reply() {
      return reply;
    }
  }
}
