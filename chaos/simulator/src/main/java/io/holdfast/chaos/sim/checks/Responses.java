package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.Limits;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionRow;
import io.holdfast.api.Waiter;
import io.holdfast.chaos.sim.checks.LockModel.Ask;
import io.holdfast.chaos.sim.checks.LockModel.Hold;
import io.holdfast.chaos.sim.checks.LockModel.Lock;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests and responses of {@link ProtocolModel}, as values. */
final class Responses {
  static final Reply INVALID = failed(ErrorCode.INVALID_REQUEST);

  private Responses() {}

  static Reply failed(ErrorCode error) {
    return Reply.Failed.of(error, "");
  }

  static Reply exceeded(Limit limit) {
    return Reply.Failed.of(ErrorCode.LIMIT_EXCEEDED, limit.field(), null, "");
  }

  /** The service may have forgotten that it closed a session. */
  static List<Reply> afterEnd(SessionModel session, Request request) {
    Reply expired = failed(ErrorCode.SESSION_EXPIRED);
    return session.closed && request instanceof Request.CloseSession
        ? List.of(expired, new Reply.SessionClosed(session.id))
        : List.of(expired);
  }

  /** The request of a session that a command stands for; null for other commands. */
  static @Nullable Request requestOf(Command command) {
    if (command instanceof Command.Acquire it) {
      return new Request.Acquire(
          it.request().session(),
          0,
          it.request().id(),
          it.request().acknowledgedBelow(),
          it.lock().value(),
          it.owner(),
          it.mode(),
          it.waitMillis(),
          it.holdMillis(),
          it.actor(),
          null);
    } else if (command instanceof Command.AcquireAll it) {
      List<String> names = it.items().stream().map(item -> item.lock().value()).toList();
      return new Request.AcquireAll(
          it.request().session(),
          it.request().id(),
          it.request().acknowledgedBelow(),
          names,
          it.owner(),
          it.waitMillis(),
          it.holdMillis(),
          it.actor(),
          null);
    } else if (command instanceof Command.Release it) {
      return new Request.Release(
          it.request().session(),
          it.request().id(),
          it.request().acknowledgedBelow(),
          it.lock().value(),
          it.owner(),
          it.token().value(),
          it.keepMillis(),
          null,
          null,
          it.workEnded(),
          it.maxHold());
    } else if (command instanceof Command.Publish it) {
      return new Request.Publish(
          it.request().session(),
          it.request().id(),
          it.request().acknowledgedBelow(),
          it.lock().value(),
          it.owner(),
          it.token().value(),
          it.value().asUtf8());
    } else if (command instanceof Command.CancelWait it) {
      return new Request.CancelWait(it.session(), it.waiting());
    }
    return command instanceof Command.CloseSession it
        ? new Request.CloseSession(
            it.session(),
            it.closing() == Command.Closing.DELAYED,
            it.closing() == Command.Closing.NOW)
        : null;
  }

  /** What a request has in common with its entry, in which peers have filled in session and id. */
  static Object keyOf(Request request) {
    RequestId id = request.requestId();
    Object ownId = id == null || SessionModel.isGenerated(id) ? "" : id;
    if (request instanceof Request.Acquire it) {
      return Arrays.asList(
          identity(it),
          ownId,
          it.acknowledgedBelow(),
          it.waitMillis(),
          it.holdMillis(),
          it.waiter());
    } else if (request instanceof Request.AcquireAll it) {
      return Arrays.asList(
          identity(it),
          ownId,
          it.acknowledgedBelow(),
          it.waitMillis(),
          it.holdMillis(),
          it.waiter());
    } else if (request instanceof Request.Release it) {
      return List.of(identity(it), ownId, it.acknowledgedBelow(), it.session(), it.keepMillis());
    } else if (request instanceof Request.Publish it) {
      return List.of(identity(it), ownId, it.acknowledgedBelow(), it.session());
    } else if (request instanceof Request.Resize it) {
      return List.of(it.op(), it.lock(), it.limit());
    } else if (request instanceof Request.CloseSession it) {
      return List.of(it.op(), it.session());
    }
    return request instanceof Request.ForceRelease it ? List.of(it.op(), it.lock()) : request;
  }

  /** Whether the second use of a request id is a retry of the first. */
  static boolean isSame(Request first, Request second) {
    return identity(first).equals(identity(second));
  }

  private static List<?> identity(Request request) {
    if (request instanceof Request.Acquire it) {
      return List.of(it.op(), it.owner(), it.lock(), it.mode());
    } else if (request instanceof Request.AcquireAll it) {
      return List.of(it.op(), it.owner(), namesOf(it));
    } else if (request instanceof Request.Release it) {
      return List.of(it.op(), it.lock(), it.token());
    }
    Request.Publish it = (Request.Publish) request;
    return List.of(it.op(), it.lock(), it.token(), it.value());
  }

  static List<String> namesOf(Request request) {
    String lock = request.lock();
    return lock == null ? request.locks().stream().sorted().toList() : List.of(lock);
  }

  static long acknowledgedBy(Request request) {
    if (request instanceof Request.Acquire it) {
      return it.acknowledgedBelow();
    } else if (request instanceof Request.AcquireAll it) {
      return it.acknowledgedBelow();
    } else if (request instanceof Request.Release it) {
      return it.acknowledgedBelow();
    }
    return request instanceof Request.Publish it ? it.acknowledgedBelow() : 0;
  }

  /** Whether the request is invalid in every state. */
  static boolean isMalformed(Request request) {
    boolean numbered = request.requestId() instanceof RequestId.Sequence;
    long ttlMin = Limit.TTL_FLOOR_MILLIS.defaultValue();
    if (request instanceof Request.OpenSession it) {
      return it.ttlMillis() < ttlMin || it.ttlMillis() > Limits.TTL_MILLIS_MAX;
    } else if (request instanceof Request.Acquire it && it.session() == 0) {
      return numbered || it.ttlMillis() < ttlMin;
    } else if (request instanceof Request.ForceRelease || request instanceof Request.Resize) {
      return numbered;
    }
    return request.waitMillis() < -1
        || namesOf(request).stream().distinct().count() < request.locks().size()
        || (request.requestId() instanceof RequestId.Sequence id
            && acknowledgedBy(request) > id.number());
  }

  static List<Grant> grants(Reply reply) {
    if (reply instanceof Reply.Granted one) {
      return List.of(new Grant(one.lock(), one.token()));
    } else if (reply instanceof Reply.GrantedAll all) {
      return all.grants();
    }
    return reply instanceof Reply.WaitCancelled late ? late.grants() : List.of();
  }

  static long indexOf(Reply grant) {
    return grant instanceof Reply.Granted it ? it.index() : ((Reply.GrantedAll) grant).index();
  }

  static Reply tooLateToCancel(Reply grant, boolean held) {
    return new Reply.WaitCancelled(
        Reply.CancelOutcome.GRANTED, grants(grant), indexOf(grant), held);
  }

  static Reply repeated(Reply reply, boolean held) {
    if (reply instanceof Reply.Granted it) {
      return new Reply.Granted(it.lock(), it.token(), it.session(), it.index(), true, held);
    } else if (reply instanceof Reply.GrantedAll it) {
      return new Reply.GrantedAll(it.grants(), it.session(), it.index(), true, held);
    } else if (reply instanceof Reply.Busy it) {
      return new Reply.Busy(it.lock(), it.holders(), it.session(), true);
    } else if (reply instanceof Reply.Released it) {
      return new Reply.Released(it.lock(), true);
    } else if (reply instanceof Reply.Published it) {
      return new Reply.Published(it.lock(), true);
    } else if (reply instanceof Reply.ForceReleased it) {
      return new Reply.ForceReleased(it.lock(), it.released(), true);
    } else if (reply instanceof Reply.Resized it) {
      return new Reply.Resized(
          it.lock(), it.limit(), it.previousLimit(), it.cancelledWaits(), true);
    }
    return reply;
  }

  /** The same response after one of its holds has ended. */
  static Reply noLongerHeld(Reply reply) {
    if (reply instanceof Reply.Granted it) {
      return new Reply.Granted(
          it.lock(), it.token(), it.session(), it.index(), it.repeated(), false);
    } else if (reply instanceof Reply.GrantedAll it) {
      return new Reply.GrantedAll(it.grants(), it.session(), it.index(), it.repeated(), false);
    }
    Reply.WaitCancelled it = (Reply.WaitCancelled) reply;
    return new Reply.WaitCancelled(it.outcome(), it.grants(), it.index(), false);
  }

  /** The response to a read of locks; null for other requests. */
  static @Nullable Reply read(LockModel locks, Request request) {
    if (request instanceof Request.GetLock it) {
      return locks.get(it.lock()).state();
    } else if (request instanceof Request.Check it) {
      Reply.LockState state = locks.get(it.lock()).state();
      boolean current = locks.isCurrent(new Grant(it.lock(), it.token()));
      return new Reply.Checked(current, state.token(), state.holders());
    } else if (request instanceof Request.ListLocks it) {
      Stream<Lock> all = locks.all().stream().filter(lock -> lock.exists);
      Stream<Lock> listed =
          switch (it.order()) {
            case NAME -> all.filter(lock -> lock.name.compareTo(it.after()) > 0);
            case WAITING ->
                all.filter(lock -> !lock.queue().isEmpty())
                    .sorted(Comparator.comparingInt(lock -> -lock.queue().size()));
            case HELD ->
                all.filter(lock -> !lock.holds.isEmpty())
                    .sorted(Comparator.comparingLong(lock -> lock.holds.get(0).index()));
          };
      List<LockRow> rows = listed.map(Lock::row).toList();
      return new Reply.LockPage(rows.stream().limit(it.max()).toList(), rows.size() > it.max(), 0);
    }
    return null;
  }

  /** The response to a read of a living session; null for other requests. */
  static @Nullable Reply read(LockModel locks, SessionModel session, Request request) {
    if (request instanceof Request.KeepAlive) {
      return new Reply.KeptAlive(
          session.id, session.ttlMillis, 0, session.lost, session.lostOmitted);
    } else if (request instanceof Request.Attach) {
      return new Reply.Attached(session.id, map(locks.holdsOf(session.id), Hold::grant));
    } else if (request instanceof Request.GetSession) {
      List<Reply.HeldLock> held =
          map(
              locks.holdsOf(session.id),
              it ->
                  new Reply.HeldLock(it.grant().lock(), it.asHolder(locks.get(it.grant().lock()))));
      List<Ask> waits = locks.waitsOf(session.id);
      List<Reply.AwaitedLock> awaited = new ArrayList<>();
      for (Ask wait : waits) {
        for (String name : wait.names()) {
          awaited.add(new Reply.AwaitedLock(name, locks.get(name).waiter(wait)));
        }
      }
      String principal = session.principal.isEmpty() ? null : session.principal;
      SessionRow row =
          new SessionRow(session.id, session.ttlMillis, "", principal, held.size(), waits.size());
      return new Reply.SessionState(row, held, awaited, 0);
    }
    return null;
  }

  /** A response without what the model leaves open: texts, durations, and indexes of reads. */
  static Object gist(Reply reply) {
    if (reply instanceof Reply.Failed it) {
      return Arrays.asList(it.error(), it.error() == ErrorCode.LIMIT_EXCEEDED ? it.field() : null);
    } else if (reply instanceof Reply.Busy it) {
      return List.of(it.kind(), it.lock(), holders(it.holders()), it.session(), it.repeated());
    } else if (reply instanceof Reply.Checked it) {
      return List.of(it.kind(), it.current(), it.token(), holders(it.holders()));
    } else if (reply instanceof Reply.LockState it) {
      return Arrays.asList(
          it.kind(),
          it.lock(),
          it.limit(),
          it.token(),
          holders(it.holders()),
          map(it.waiters(), Responses::gist),
          it.waiting(),
          it.value());
    } else if (reply instanceof Reply.ForceReleased it) {
      return List.of(it.kind(), it.lock(), it.released(), it.repeated());
    } else if (reply instanceof Reply.SessionClosed it) {
      return List.of(it.kind(), it.session());
    } else if (reply instanceof Reply.LockPage it) {
      return List.of(it.kind(), map(it.locks(), Responses::gist), it.more());
    } else if (reply instanceof Reply.KeptAlive it) {
      return List.of(it.kind(), it.session(), it.ttlMillis(), it.lost(), it.lostOmitted());
    } else if (reply instanceof Reply.Attached it && it.holds() != null) {
      return List.of(it.kind(), it.session(), inAnyOrder(it.holds()));
    } else if (reply instanceof Reply.SessionState it) {
      SessionRow row = it.session();
      return Arrays.asList(
          it.kind(),
          row.ttlMillis(),
          row.principal(),
          row.holds(),
          row.waits(),
          inAnyOrder(map(it.held(), held -> List.of(held.lock(), gist(held.holder())))),
          inAnyOrder(map(it.awaited(), wait -> List.of(wait.lock(), gist(wait.waiter())))));
    }
    return reply;
  }

  private static Object gist(LockRow it) {
    return List.of(
        it.lock(),
        it.limit(),
        it.token(),
        it.holders(),
        it.waiting(),
        gist(it.holder()),
        gist(it.waiter()));
  }

  private static Object gist(@Nullable Holder it) {
    return it == null
        ? ""
        : List.of(
            it.session(),
            it.owner(),
            it.token(),
            it.mode(),
            it.grantedAt(),
            it.kept(),
            it.revoked());
  }

  private static Object gist(@Nullable Waiter it) {
    return it == null ? "" : List.of(it.session(), it.owner(), it.mode(), it.queuedAt());
  }

  private static List<Object> holders(List<Holder> holders) {
    return map(holders, Responses::gist);
  }

  private static List<String> inAnyOrder(List<?> items) {
    return items.stream().map(Object::toString).sorted().toList();
  }

  private static <A, B> List<B> map(List<A> items, Function<A, B> function) {
    return items.stream().map(function).toList();
  }
}
