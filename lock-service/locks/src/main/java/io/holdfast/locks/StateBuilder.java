package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import io.holdfast.api.RequestId;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.SessionRecord.NonceKey;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.codec.Fields;
import io.holdfast.locks.codec.PeriodCodec;
import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.locks.codec.UnknownVersionException;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.LostHolds;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Builds a state from the frames of a snapshot. It accepts no more than what {@link SnapshotFormat}
 * writes: frames in their order, keys ascending, references that lead somewhere; and the finished
 * state must pass the {@link Invariants}.
 */
final class StateBuilder {
  /** A wait whose locks come later in the snapshot. */
  private record ReadWait(
      AcquireRequest acquire,
      RequestId request,
      long queuedAt,
      RecordedTime.Start start,
      boolean trying) {}

  private final boolean former;
  private final State state = new State();
  private final Queue<ReadWait> waits =
      new PriorityQueue<>(Comparator.comparingLong(ReadWait::queuedAt));
  private final Queue<Hold> holdsByAge = new PriorityQueue<>(HoldsByAge.ORDER);
  private final Queue<LockRecord> idle =
      new PriorityQueue<>(
          Comparator.comparingLong((LockRecord lock) -> lock.changedAt)
              .thenComparing(lock -> lock.name));
  private final SlicedWork completion = new SlicedWork();
  private int lastType;
  private long lastSession;
  private String lastLock = "";

  /**
   * @param former whether the snapshot is of version 1
   */
  StateBuilder(boolean former) {
    this.former = former;
    completion.drain(waits::poll, this::link);
    completion.drain(holdsByAge::poll, state.holdsByAge::moveToEnd);
    completion.drain(idle::poll, this::linkIfEvictable);
    new Invariants(state).addTo(completion);
  }

  void add(int type, WireReader in) {
    if (type < lastType || (type == SnapshotFormat.HEADER) != (lastType == 0)) {
      throw new WireException("frame type " + type + " follows type " + lastType);
    }
    lastType = type;
    switch (type) {
      case SnapshotFormat.HEADER -> header(in);
      case SnapshotFormat.ENDED_SESSION -> ended(in);
      case SnapshotFormat.ADMIN_ANSWER -> adminAnswer(in);
      case SnapshotFormat.SESSION -> session(in);
      case SnapshotFormat.LOCK -> lock(in);
      default -> throw new WireException("frame type " + type + " is unknown");
    }
  }

  void end(long sessions, long locks) {
    if (lastType == 0 || sessions != state.sessions.size() || locks != state.locks.size()) {
      throw new WireException(
          "its header declares "
              + sessions
              + " sessions and "
              + locks
              + " locks, which does not match its content");
    }
  }

  /**
   * @throws IllegalArgumentException if the frames contradict each other
   */
  State build() {
    complete(Long.MAX_VALUE);
    return state;
  }

  /** After the last frame, does a part of the work of {@link #build}. True if none is left. */
  boolean complete(long stepsMax) {
    try {
      return completion.advance(stepsMax);
    } catch (IllegalStateException broken) {
      throw new WireException("the snapshot is inconsistent: " + broken.getMessage(), broken);
    }
  }

  private void linkIfEvictable(LockRecord lock) {
    if (lock.isEvictable()) {
      state.locks.linkIdle(lock);
    }
  }

  private void header(WireReader in) {
    state.limits = ResultCodec.limits(in);
    state.tokenFloor = in.number("tokenFloor");
    state.raisedFloor = in.number("raisedFloor");
    state.tokenMax = in.number("tokenMax");
    if (!former) {
      state.rules = Rules.at(in.number("level", Integer.MAX_VALUE));
      if (!Feature.SEPARATE_HOLDS.isIn(state.level())) {
        throw new WireException("feature level 0 is not valid in this format version");
      }
      if (state.level() > CommandCodec.LEVEL_MAX) {
        throw new UnknownVersionException("a snapshot", state.level());
      }
    }
    if (Feature.RECORDED_TIMERS.isIn(state.level())) {
      state.time.recordedAt = in.number("timeRecordedAt");
    }
    if (state.rules.retains()) {
      state.adminAnswers.forgotten.read(in);
    }
  }

  private RecordedTime.Start start(WireReader in) {
    return !Feature.RECORDED_TIMERS.isIn(state.level()) ? state.time.start() : state.time.read(in);
  }

  private void ended(WireReader in) {
    long id = in.number("session");
    NonceKey nonce = nonce(in);
    if (state.ended.get(id) != null || state.ended.get(nonce) != null) {
      throw new WireException("session " + id + " ended twice");
    }
    state.ended.add(
        new EndedSessions.Ended(id, nonce, ResultCodec.sessionEnd(in)), Limit.ENDED_SESSIONS.max());
  }

  private NonceKey nonce(WireReader in) {
    String principal = in.text("principal", Command.PRINCIPAL_BYTES_MAX);
    String nonce = in.text("nonce", Command.NONCE_BYTES_MAX);
    return new NonceKey(
        state.texts.share(
            Names.requireText("principal", principal, 0, Command.PRINCIPAL_BYTES_MAX)),
        Names.requireText("nonce", nonce, 1, Command.NONCE_BYTES_MAX));
  }

  private void adminAnswer(WireReader in) {
    String nonce = in.text("nonce", Command.NONCE_BYTES_MAX);
    if (state.adminAnswers.get(nonce) != null) {
      throw new WireException("the nonce " + nonce + " has two stored responses");
    }
    state.adminAnswers.add(
        new AdminAnswers.AdminAnswer(nonce, ResultCodec.read(in)),
        Limit.ADMIN_ANSWERS.max(),
        false);
  }

  private void session(WireReader in) {
    long id = in.number("session");
    if (id <= lastSession) {
      throw new WireException("session " + id + " follows session " + lastSession);
    }
    lastSession = id;
    long ttlMillis = in.number("ttlMillis");
    NonceKey nonce = nonce(in);
    int metadataMax = (int) Limit.METADATA_BYTES.max();
    String metadata =
        Names.requireText("metadata", in.text("metadata", metadataMax), 0, metadataMax);
    SessionRecord session = new SessionRecord(id, ttlMillis, nonce, metadata);
    if (state.byNonce.containsKey(nonce)) {
      throw new WireException("session " + id + " has the nonce of another");
    }
    answers(in, session);
    int waitCount = in.number("waits", (int) Limit.WAITS_PER_SESSION.max());
    for (int at = 0; at < waitCount; at++) {
      waits.add(readWait(in, session));
    }
    int addressMax = session.nonce.principal().isEmpty() ? Command.ADDRESS_BYTES_MAX : 0;
    String address =
        !Feature.ADDRESSES.isIn(state.level()) ? "" : in.text("address", Command.ADDRESS_BYTES_MAX);
    if (state.rules.retains()) {
      session.answers.readRetained(in, state.level());
      session.lost = LostHolds.read(in);
    }
    state.addSession(session, Names.requireText("address", address, 0, addressMax));
  }

  private void answers(WireReader in, SessionRecord session) {
    Answers answers = session.answers;
    answers.acknowledge(in.number("acknowledged"));
    int sequences = in.number("sequences", (int) Limit.CACHED_ANSWERS.max());
    long last = 0;
    for (int at = 0; at < sequences; at++) {
      long number = in.number("sequence");
      if (number <= last || number < answers.acknowledgedBelow()) {
        throw new WireException("sequence " + number + " is out of order");
      }
      last = number;
      answers.put(RequestId.of(number), Answer.read(in), UNBOUNDED);
    }
    int keys = in.number("keys", (int) Limit.CACHED_KEYS.max());
    for (int at = 0; at < keys; at++) {
      RequestId key = RequestId.of(in.text("key", Limits.REQUEST_KEY_BYTES_MAX));
      if (answers.get(key) != null) {
        throw new WireException("key " + key + " has two stored responses");
      }
      answers.put(key, Answer.read(in), UNBOUNDED);
    }
  }

  private static final LimitsInForce UNBOUNDED =
      LimitsInForce.DEFAULTS
          .with(Limit.CACHED_ANSWERS, Limit.CACHED_ANSWERS.max())
          .with(Limit.CACHED_KEYS, Limit.CACHED_KEYS.max());

  private ReadWait readWait(WireReader in, SessionRecord session) {
    long queuedAt = in.number("queuedAt");
    RequestId request = Fields.requestId(in);
    int fingerprint = in.int32("fingerprint");
    String owner = requireOwner(Fields.owner(in));
    boolean all = in.flag("all");
    long waitMillis = Fields.waitMillis(in);
    List<Command.Item> items = Fields.items(in);
    long holdMillis = former ? 0 : in.number("holdMillis");
    Requester requester = new Requester(session, owner, former ? owner : Fields.actor(in));
    if (items.isEmpty() || (!all && items.size() > 1)) {
      throw new WireException("request " + request + " waits for " + items.size() + " locks");
    }
    RecordedTime.Start start = start(in);
    boolean caches = Feature.CACHING.isIn(state.level());
    boolean cached = caches && in.flag("cached");
    List<HoldRef> using = caches ? Fields.using(in) : List.of();
    boolean trying = caches && in.flag("trying");
    PeriodClaim period = Feature.PERIODS.isIn(state.level()) ? PeriodCodec.claim(in) : null;
    return new ReadWait(
        new AcquireRequest(
            requester, items, all, waitMillis, holdMillis, fingerprint, cached, using, period),
        request,
        queuedAt,
        start,
        trying);
  }

  private String requireOwner(String owner) {
    return state.texts.share(Names.requireText("owner", owner, 1, (int) Limit.OWNER_BYTES.max()));
  }

  private void lock(WireReader in) {
    LockName name = Fields.lock(in);
    if (name.value().compareTo(lastLock) <= 0) {
      throw new WireException("lock " + name + " follows lock " + lastLock);
    }
    lastLock = name.value();
    LockRecord lock = state.addLock(name, in.number("limit", Integer.MAX_VALUE));
    lock.lastToken = in.number("lastToken");
    lock.changedAt = in.number("changedAt");
    if (Feature.RESIZING.isIn(state.level()) && lock.kind() == LockKind.SEMAPHORE) {
      lock.resized = in.flag("resized");
    }
    int holds = in.number("holders", Integer.MAX_VALUE);
    for (int at = 0; at < holds; at++) {
      hold(in, lock);
    }
    if (Feature.PERIODS.isIn(state.level())) {
      state.setJob(lock, JobCodec.read(in));
    }
    if (holds == 0) {
      idle.add(lock);
    }
  }

  private void hold(WireReader in, LockRecord lock) {
    long sessionId = in.number("session");
    String owner = requireOwner(Fields.owner(in));
    long token = in.number("token");
    long grantedAt = in.number("grantedAt");
    AcquireMode mode =
        Fields.modeOfHold(in, lock.resized ? Limits.PERMITS_MAX : lock.semaphoreLimit);
    if (lock.resized && mode.permits() == 0) {
      throw new WireException("semaphore " + lock.name + " has a hold without permits");
    }
    LockValue value =
        in.flag("value") ? LockValue.of(in.bytes("value", (int) Limit.VALUE_BYTES.max())) : null;
    long endsAfterMillis = former ? 0 : in.number("endsAfterMillis");
    String actor = former ? owner : Fields.actor(in);
    boolean kept = !former && in.flag("kept");
    String keptBy =
        kept && Feature.PERIODS.isIn(state.level()) ? PeriodCodec.shortText(in, "client") : "";
    SessionRecord session =
        kept ? SessionRecord.keeper(sessionId, keptBy) : state.sessions.get(sessionId);
    if (session == null || (kept && (endsAfterMillis == 0 || actor != null || value != null))) {
      throw new WireException("lock " + lock.name + " is held by session " + sessionId);
    }
    Hold hold = new Hold(lock, new Requester(session, owner, actor), mode, token, grantedAt);
    hold.value = value;
    hold.endsAfterMillis = endsAfterMillis;
    hold.start = endsAfterMillis > 0 ? start(in) : null;
    hold.cached = Feature.CACHING.isIn(state.level()) && in.flag("cached");

    hold.revoked = kept && Feature.REVOCATION_DELAY.isIn(state.level()) && in.flag("revoked");
    state.link(hold);
    holdsByAge.add(hold);
  }

  private void link(ReadWait wait) {
    LockRecord[] locks = new LockRecord[wait.acquire().size()];
    for (int at = 0; at < locks.length; at++) {
      LockRecord lock = state.locks.get(wait.acquire().lock(at));
      AcquireMode mode = wait.acquire().mode(at);
      if (lock == null || !lock.acceptsLimitOf(mode)) {
        throw new WireException(
            "request " + wait.request() + " waits for a lock that does not exist");
      }
      locks[at] = lock;
    }
    SessionRecord session = wait.acquire().requester().session();
    if (session.waitOf(wait.request()) != null) {
      throw new WireException("request " + wait.request() + " waits twice");
    }
    Wait linked = new Wait(wait.acquire(), wait.request(), wait.queuedAt(), locks, wait.start());
    linked.trying = wait.trying();
    state.link(linked);
  }
}
