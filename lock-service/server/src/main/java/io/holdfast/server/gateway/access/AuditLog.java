package io.holdfast.server.gateway.access;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Holder;
import io.holdfast.api.Op;
import io.holdfast.api.Permission;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.ShortText;
import io.holdfast.server.log.JsonValue;
import io.holdfast.server.log.Logging;
import io.holdfast.server.log.RepeatedEvent;
import io.holdfast.service.settings.LeaseLoss;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The audit trail: what administrators asked for, who lost a lock because of it or by an expiry,
 * and what was refused. It has its own logger, so that it can go to its own file ({@code
 * audit.file}). Any thread.
 */
public final class AuditLog {
  /** The name under which the log's configuration knows the trail. */
  public static final String LOGGER = Logging.AUDIT_LOGGER;

  /** The result of a request whose connection ended first. It may still take effect. */
  public static final Reply.Failed UNANSWERED =
      Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "the connection ended before the response");

  private static final Logger TRAIL = LoggerFactory.getLogger(LOGGER);

  private final RepeatedEvent unauthorized = new RepeatedEvent();
  private final RepeatedEvent forbidden = new RepeatedEvent();

  /** Whether requests of this kind are recorded: those of administrators that change something. */
  public static boolean records(Op op) {
    return op.permission() == Permission.ADMIN && !op.isRead();
  }

  /**
   * Who did something.
   *
   * @param from the address
   * @param reason the words of the administrator; empty if he gave none
   */
  public record Actor(String principal, String from, String reason) {}

  /**
   * An administrative request has ended.
   *
   * @param index of the last applied command when the peer answered; 0 if it did not
   */
  public static void answered(Actor actor, Request request, Reply reply, long index) {
    // A membership change is no command; its reply has the index of its entry.
    LoggingEventBuilder line =
        line(actor, reply instanceof Reply.MemberList list ? list.index() : index);
    if (request instanceof Request.ForceRelease force) {
      line = line.addKeyValue("lock", force.lock());
      line = force.token() == 0 ? line : line.addKeyValue("token", force.token());
      line = force.now() ? line.addKeyValue("now", true) : line;
    } else if (request instanceof Request.Forget forget) {
      line = line.addKeyValue("lock", forget.lock());
    } else if (request instanceof Request.ResetJob reset) {
      line = line.addKeyValue("lock", reset.lock());
    } else if (request instanceof Request.RepairJob repair) {
      line = line.addKeyValue("lock", repair.lock());
    } else if (request instanceof Request.RetireJobs retire) {
      line = line.addKeyValue("prefix", retire.prefix());
    } else if (request instanceof Request.Resize resize) {
      line = line.addKeyValue("lock", resize.lock()).addKeyValue("limit", resize.limit());
    } else if (request instanceof Request.CloseSession close) {
      line = line.addKeyValue("session", close.session());
      line = close.now() ? line.addKeyValue("now", true) : line;
    } else {
      line = line.addKeyValue("request", request);
    }
    JsonValue fields =
        new JsonValue(new String(ProtocolCodec.encodeBody(reply), StandardCharsets.UTF_8));
    line.addKeyValue("result", result(reply))
        .addKeyValue("reply", fields)
        .log(request.op().wireName());
  }

  /** Records what is no request of the protocol: a backup, or the end of a principal's sessions. */
  public static void did(Actor actor, String what, String detail, long index) {
    line(actor, index).addKeyValue("detail", detail).log(what);
  }

  /** As {@link #did}, for what was refused or not completed. */
  public static void failed(Actor actor, String what, String detail, Reply.Failed why, long index) {
    line(actor, index).addKeyValue("detail", detail).addKeyValue("result", result(why)).log(what);
  }

  /**
   * An administrator took a lock. Every peer writes this when it applies its log. A replayed entry
   * gets another name, but is not left out: a crash may have prevented its record.
   */
  static void lockTaken(
      LockName lock, Holder holder, String principal, long index, boolean replayed) {
    TRAIL
        .atInfo()
        .addKeyValue("lock", lock.value())
        .addKeyValue("session", holder.session())
        .addKeyValue("owner", holder.owner())
        .addKeyValue("principal", principal)
        .addKeyValue("token", holder.token().value())
        .addKeyValue("index", index)
        .addKeyValue("client", holder.client())
        .log(replayed ? "revocationReplayed" : "lockTaken");
  }

  /** Holds have expired. As with {@link #lockTaken}, a replayed entry gets another name. */
  static void leasesLost(LeaseLoss loss) {
    LockEvent.Freed first = loss.holds().get(0);
    LoggingEventBuilder line =
        TRAIL
            .atInfo()
            .addMarker(Logging.EXPENDABLE)
            .addKeyValue("cause", loss.cause().wireName())
            .addKeyValue("session", first.holder().session())
            .addKeyValue("client", ShortText.of(first.client().description()))
            .addKeyValue("principal", first.client().principal())
            .addKeyValue("from", first.client().address())
            .addKeyValue("index", first.index());
    if (loss.timeMillis() != 0) {
      line = line.addKeyValue("loggedAt", Instant.ofEpochMilli(loss.timeMillis()));
    }
    String holds =
        loss.holds().stream().map(AuditLog::hold).collect(Collectors.joining(",", "[", "]"));
    line.addKeyValue("holds", new JsonValue(holds))
        .log(loss.replayed() ? "leaseLossReplayed" : "leaseLost");
  }

  private static String hold(LockEvent.Freed freed) {
    return "{\"lock\":"
        + JsonText.quoted(freed.lock().value())
        + ",\"token\":"
        + freed.holder().token().value()
        + ",\"owner\":"
        + JsonText.quoted(freed.holder().owner())
        + "}";
  }

  static void leasesOmitted(LeaseLoss.Omitted omitted) {
    TRAIL
        .atInfo()
        .addMarker(Logging.EXPENDABLE)
        .addKeyValue("count", omitted.holds())
        .addKeyValue("firstIndex", omitted.firstIndex())
        .addKeyValue("lastIndex", omitted.lastIndex())
        .addKeyValue("replayed", omitted.replayed())
        .log("lossesOmitted");
  }

  /** A client without valid credentials; written once in ten seconds. */
  public void unauthorized(String from) {
    unauthorized.happened(more -> refused("", from, more).log("unauthorized"));
  }

  /** A principal without the permission; written once in ten seconds. */
  public void forbidden(String principal, String from, Reply.Failed refusal) {
    forbidden.happened(
        more ->
            refused(principal, from, more)
                .addKeyValue("detail", refusal.message())
                .log("forbidden"));
  }

  private static LoggingEventBuilder refused(String principal, String from, long more) {
    LoggingEventBuilder line = line(principal, from);
    return more == 0 ? line : line.addKeyValue("moreLikeIt", more);
  }

  private static LoggingEventBuilder line(Actor actor, long index) {
    LoggingEventBuilder line = line(actor.principal(), actor.from());
    if (!actor.reason().isEmpty()) {
      line = line.addKeyValue("reason", actor.reason());
    }
    return index == 0 ? line : line.addKeyValue("index", index);
  }

  private static LoggingEventBuilder line(String principal, String from) {
    return TRAIL.atInfo().addKeyValue("principal", principal).addKeyValue("from", from);
  }

  private static String result(Reply reply) {
    return reply instanceof Reply.Failed failed ? failed.error().wireName() : reply.toString();
  }
}
