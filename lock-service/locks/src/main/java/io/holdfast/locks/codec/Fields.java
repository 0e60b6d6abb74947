package io.holdfast.locks.codec;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Command.Item;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the fields that commands, results and snapshots have in common. */
public final class Fields {
  private static final int SEQUENCE = 0;
  private static final int KEY = 1;

  private static final int EXCLUSIVE = 0;
  private static final int SHARED = 1;
  private static final int SEMAPHORE = 2;

  private Fields() {}

  static WireWriter request(WireWriter out, Request request) {
    out.number(request.session());
    requestId(out, request.id());
    return out.number(request.acknowledgedBelow());
  }

  static Request request(WireReader in) {
    return new Request(in.number("session"), requestId(in), in.number("acknowledged"));
  }

  public static void requestId(WireWriter out, RequestId id) {
    if (id instanceof RequestId.Sequence sequence) {
      out.u8(SEQUENCE).number(sequence.number());
    } else if (id instanceof RequestId.Key key) {
      out.u8(KEY).text(key.key());
    }
  }

  public static RequestId requestId(WireReader in) {
    int form = in.u8("requestId");
    return switch (form) {
      case SEQUENCE -> new RequestId.Sequence(in.number("requestId"));
      case KEY -> new RequestId.Key(in.text("requestId", Limits.REQUEST_KEY_BYTES_MAX));
      default -> throw new WireException("requestId form " + form + " is unknown");
    };
  }

  /** Shifted by one, so that an endless wait is 0. */
  public static void waitMillis(WireWriter out, long waitMillis) {
    out.number(waitMillis - Command.WAIT_FOR_EVER);
  }

  public static long waitMillis(WireReader in) {
    return in.number("waitMillis") + Command.WAIT_FOR_EVER;
  }

  public static LockName lock(WireReader in) {
    return new LockName(in.text("lock", LockName.BYTES_MAX));
  }

  public static String owner(WireReader in) {
    return in.text("owner", (int) Limit.OWNER_BYTES.max());
  }

  /** The name of an actor, or null. */
  public static void actor(WireWriter out, @Nullable String actor) {
    out.text(actor == null ? "" : actor);
  }

  public static @Nullable String actor(WireReader in) {
    String actor = in.text("actor", (int) Limit.OWNER_BYTES.max());
    return actor.isEmpty()
        ? null
        : Names.requireText("actor", actor, 1, (int) Limit.OWNER_BYTES.max());
  }

  public static FencingToken token(WireReader in) {
    return new FencingToken(in.number("token"));
  }

  static void mode(WireWriter out, AcquireMode mode) {
    switch (mode.lockMode()) {
      case EXCLUSIVE -> out.u8(EXCLUSIVE);
      case SHARED -> out.u8(SHARED);
      case SEMAPHORE -> out.u8(SEMAPHORE).number(mode.limit()).number(mode.permits());
    }
  }

  static AcquireMode mode(WireReader in) {
    return mode(in.u8("mode"), in);
  }

  static AcquireMode mode(int form, WireReader in) {
    return switch (form) {
      case EXCLUSIVE -> AcquireMode.exclusive();
      case SHARED -> AcquireMode.shared();
      case SEMAPHORE ->
          AcquireMode.semaphore(
              in.number("limit", Integer.MAX_VALUE), in.number("permits", Integer.MAX_VALUE));
      default -> throw new WireException("mode " + form + " is unknown");
    };
  }

  /** The mode of a hold as one number. The limit is stored with the lock. */
  public static long numberOf(AcquireMode mode) {
    return switch (mode.lockMode()) {
      case EXCLUSIVE -> 0;
      case SHARED -> 1;
      case SEMAPHORE -> 1L + mode.permits();
    };
  }

  public static AcquireMode modeOfHold(WireReader in, int semaphoreLimit) {
    long number = in.number("mode");
    if (number - 1 > semaphoreLimit) {
      throw new WireException("a hold has mode " + number + " of a lock for " + semaphoreLimit);
    }
    if (number > 1) {
      return AcquireMode.semaphore(semaphoreLimit, (int) (number - 1));
    }
    return number == 0 ? AcquireMode.exclusive() : AcquireMode.shared();
  }

  public static void using(WireWriter out, List<HoldRef> holds) {
    out.number(holds.size());
    for (HoldRef hold : holds) {
      out.text(hold.lock().value()).number(hold.token().value());
    }
  }

  public static List<HoldRef> using(WireReader in) {
    int count = in.number("using", Limits.USING_MAX);
    List<HoldRef> holds = new ArrayList<>(count);
    for (int at = 0; at < count; at++) {
      holds.add(new HoldRef(lock(in), token(in)));
    }
    return List.copyOf(holds);
  }

  public static void items(WireWriter out, List<Item> items) {
    out.number(items.size());
    for (Item item : items) {
      out.text(item.lock().value());
      mode(out, item.mode());
    }
  }

  /** Items in strictly ascending order of names, as they are written. */
  public static List<Item> items(WireReader in) {
    int count = in.number("locks", (int) Limit.LOCKS_PER_REQUEST.max());
    List<Item> items = new ArrayList<>(Math.min(count, in.remaining()));
    for (int at = 0; at < count; at++) {
      LockName lock = lock(in);
      if (at > 0 && items.get(at - 1).lock().compareTo(lock) >= 0) {
        throw new WireException("lock " + lock + " is not in the order of names");
      }
      items.add(new Item(lock, mode(in)));
    }
    return items;
  }
}
