package io.holdfast.api;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a client, with the facts that peers need: how each is served, which permission
 * it needs, whether events may follow its answer, and whether it takes memory for long.
 */
public enum Op {
  /** Must come first on a stream: protocol version and credentials. */
  HELLO("hello", Kind.HERE, null, false, false),
  /** Opens a session. */
  OPEN_SESSION("openSession", Kind.COMMAND, null, true, true),
  /** Renews a session's TTL. */
  KEEP_ALIVE("keepAlive", Kind.QUERY, null, false, false),
  /** Ends a session and all it holds. */
  CLOSE_SESSION("closeSession", Kind.COMMAND, null, false, false),
  /** Sends a session's events to this connection from now on. */
  ATTACH("attach", Kind.QUERY, null, true, false),
  /** Acquires one lock, or joins its queue. */
  ACQUIRE("acquire", Kind.COMMAND, Permission.ACQUIRE, true, true),
  /** Acquires several locks, all or nothing. */
  ACQUIRE_ALL("acquireAll", Kind.COMMAND, Permission.ACQUIRE, true, true),
  /** Gives a hold back. */
  RELEASE("release", Kind.COMMAND, Permission.ACQUIRE, false, false),
  /** Withdraws a waiting acquire. */
  CANCEL_WAIT("cancelWait", Kind.COMMAND, null, false, false),
  /** Sets the value of a lock that the session holds. */
  PUBLISH("publish", Kind.COMMAND, Permission.ACQUIRE, false, true),
  /** Asks whether a token is that of a current holder. */
  CHECK("check", Kind.QUERY, Permission.READ, false, false),
  /** Reads one lock. */
  GET_LOCK("getLock", Kind.QUERY, Permission.READ, false, false),
  /** Lists locks by prefix. */
  LIST_LOCKS("listLocks", Kind.QUERY, Permission.READ, false, false),
  /** Reads one session: what it holds and waits for. */
  GET_SESSION("getSession", Kind.QUERY, Permission.ADMIN, false, false),
  /** Lists sessions. */
  LIST_SESSIONS("listSessions", Kind.QUERY, Permission.ADMIN, false, false),
  /** Starts a stream of lock events. */
  WATCH("watch", Kind.HERE, Permission.READ, true, true),
  /** Ends a stream of lock events. */
  UNWATCH("unwatch", Kind.HERE, null, false, false),
  /** Describes the cluster. */
  CLUSTER("cluster", Kind.HERE, null, false, false),
  /** Takes a lock from its holders; an administrator's tool. */
  FORCE_RELEASE("forceRelease", Kind.COMMAND, Permission.ADMIN, false, false),
  /** Forgets an idle lock; an administrator's tool. */
  FORGET("forget", Kind.COMMAND, Permission.ADMIN, false, false),
  /** Sets the limit of a semaphore; an administrator's tool. */
  RESIZE("resize", Kind.COMMAND, Permission.ADMIN, false, false),
  /** Lists the members of the cluster; an administrator's tool, as those that follow. */
  MEMBERS("members", Kind.QUERY, Permission.ADMIN, false, false),
  /** Adds a peer, as a learner. */
  ADD_MEMBER("addMember", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Lets a learner vote. */
  PROMOTE_MEMBER("promoteMember", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Makes a voter a learner. */
  DEMOTE_MEMBER("demoteMember", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Removes a peer for good. */
  REMOVE_MEMBER("removeMember", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Hands leadership to another voter. */
  TRANSFER("transfer", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Changes the addresses of a member. */
  MOVE_MEMBER("moveMember", Kind.MEMBERSHIP, Permission.ADMIN, false, false),
  /** Lists the locks that have a record of periods, by prefix. */
  LIST_JOBS("listJobs", Kind.QUERY, Permission.READ, false, false),
  /** Removes a lock's record of periods; an administrator's tool. */
  RESET_JOB("resetJob", Kind.COMMAND, Permission.ADMIN, false, false),
  /** Confirms that a standby's work begins, so that its attempt counts. */
  START("start", Kind.COMMAND, Permission.ACQUIRE, false, false),
  /** Marks a failed or missed period as done; an administrator's tool. */
  REPAIR_JOB("repairJob", Kind.COMMAND, Permission.ADMIN, false, false),
  /** Removes the records of periods under a prefix; an administrator's tool. */
  RETIRE_JOBS("retireJobs", Kind.COMMAND, Permission.ADMIN, false, false);

  private static final Map<String, Op> BY_NAME = new HashMap<>();

  static {
    for (Op op : values()) {
      BY_NAME.put(op.wireName, op);
    }
  }

  /** How an operation is served. */
  public enum Kind {
    /** By the peer that the client is connected to, from its own knowledge. */
    HERE,
    /** By the leader, from its state, once it has confirmed that it still leads. */
    QUERY,
    /** By the leader, as a command of the log. */
    COMMAND,
    /** By the leader, as a change of members or of leadership. */
    MEMBERSHIP
  }

  private final String wireName;
  private final Kind kind;
  private final @Nullable Permission permission;
  private final boolean followedByEvents;
  private final boolean growing;

  Op(
      String wireName,
      Kind kind,
      @Nullable Permission permission,
      boolean followedByEvents,
      boolean growing) {
    this.wireName = wireName;
    this.kind = kind;
    this.permission = permission;
    this.followedByEvents = followedByEvents;
    this.growing = growing;
  }

  /** The value of the {@code op} field. */
  public String wireName() {
    return wireName;
  }

  /** How it is served. */
  public Kind kind() {
    return kind;
  }

  /** Whether it changes nothing, so that repeating it does no harm. */
  public boolean isRead() {
    return kind == Kind.HERE || kind == Kind.QUERY;
  }

  /**
   * What a principal must be allowed to do with the locks it concerns, or with every lock if it
   * concerns none; null if no permission is needed.
   */
  public @Nullable Permission permission() {
    return permission;
  }

  /** Whether the peer may send events for it after the answer. */
  public boolean isFollowedByEvents() {
    return followedByEvents;
  }

  /**
   * Whether a peer or the log has more to remember after it, so that it is refused in a shortage.
   */
  public boolean isGrowing() {
    return growing;
  }

  static @Nullable Op byName(String wireName) {
    return BY_NAME.get(wireName);
  }
}
