package io.holdfast.locks;

import io.holdfast.locks.command.LockName;
import io.holdfast.raft.spi.StateMachine.SnapshotView;
import java.util.Arrays;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The state at one moment. Sessions and locks are read in the order of their keys from the live
 * tables; if one of them changes before the reader reaches it, the view keeps its old state; it
 * skips new ones. So nothing is copied at the beginning, and at worst everything once. The reader
 * passes each record once, and the work for a piece is proportional to its maximum size.
 */
final class StateView implements SnapshotView {
  private static final int BYTES_MIN = 1_024;

  /** A piece ends early once it has skipped one new lock for this many bytes of its size. */
  private static final int BYTES_PER_SKIP = 4;

  private static final byte[] NO_FRAME_YET = {};

  private enum Stage {
    HEADER,
    ENDED_SESSIONS,
    ADMIN_ANSWERS,
    SESSIONS,
    LOCKS,
    END,
    DONE
  }

  private final State state;
  private final SnapshotFormat format;
  private final int number;
  private final byte[] header;
  private final EndedSessions.Ended[] ended;
  private final AdminAnswers.AdminAnswer[] adminAnswers;
  private final TreeMap<Long, byte[]> keptSessions = new TreeMap<>();
  private final TreeMap<LockName, byte[]> keptLocks = new TreeMap<>();
  private final CRC32C crc = new CRC32C();

  private Stage stage = Stage.HEADER;
  private int position;
  private long lastSession;
  private String lastLock = "";
  private long sessionCount;
  private long lockCount;
  private byte[] frame;
  private int frameAt;
  private int skipsLeft;
  private boolean closed;

  /** The live locks after {@link #lastLock}. The table may change between two pieces. */
  private @Nullable Iterator<LockRecord> liveLocks;

  StateView(State state) {
    this.state = state;
    this.format = new SnapshotFormat(state.level(), state.time.reading());
    this.frame = format.begin();
    this.header = format.header(state);
    this.ended = state.ended.toArray();
    this.adminAnswers = state.adminAnswers.toArray();
    crc.update(frame);
    this.number = state.views.add(this);
  }

  int number() {
    return number;
  }

  void keep(LockRecord lock) {
    if (stage.compareTo(Stage.LOCKS) <= 0 && lock.name.value().compareTo(lastLock) > 0) {
      keptLocks.put(lock.name, format.lock(lock));
    }
  }

  void keep(SessionRecord session) {
    if (stage.compareTo(Stage.SESSIONS) <= 0 && session.id > lastSession) {
      keptSessions.put(session.id, format.session(session));
    }
  }

  @Override
  public byte @Nullable [] nextChunk(int bytesMax) {
    if (closed) {
      throw new IllegalStateException("the snapshot view is closed");
    }
    if (bytesMax < BYTES_MIN) {
      throw new IllegalArgumentException(
          "bytesMax is " + bytesMax + "; it must be " + BYTES_MIN + " or more");
    }
    byte[] chunk = new byte[bytesMax];
    int filled = 0;
    liveLocks = null;
    skipsLeft = bytesMax / BYTES_PER_SKIP;
    while (filled < bytesMax && skipsLeft > 0 && (frameAt < frame.length || nextFrame())) {
      int moved = Math.min(bytesMax - filled, frame.length - frameAt);
      System.arraycopy(frame, frameAt, chunk, filled, moved);
      frameAt += moved;
      filled += moved;
    }
    if (filled == 0 && stage == Stage.DONE) {
      return null;
    }
    return filled == bytesMax ? chunk : Arrays.copyOf(chunk, filled);
  }

  private boolean nextFrame() {
    while (stage != Stage.DONE) {
      byte[] next = frameOfStage();
      if (next != null) {
        frame = next;
        frameAt = 0;
        crc.update(next);
        return true;
      }
      stage = Stage.values()[indexOf(stage) + 1];
      position = 0;
    }
    state.views.remove(this);
    return false;
  }

  private static int indexOf(Stage stage) {
    return Arrays.asList(Stage.values()).indexOf(stage);
  }

  /** The next frame of the current stage; null at its end. */
  private byte @Nullable [] frameOfStage() {
    return switch (stage) {
      case HEADER -> position++ == 0 ? header : null;
      case ENDED_SESSIONS ->
          position < ended.length ? SnapshotFormat.ended(ended[position++]) : null;
      case ADMIN_ANSWERS ->
          position < adminAnswers.length
              ? SnapshotFormat.adminAnswer(adminAnswers[position++])
              : null;
      case SESSIONS -> nextSession();
      case LOCKS -> nextLock();
      case END ->
          position++ == 0
              ? SnapshotFormat.end(sessionCount, lockCount, (int) crc.getValue())
              : null;
      case DONE -> null;
    };
  }

  /** Every changed session is kept and new ones have the highest ids, so none needs skipping. */
  private byte @Nullable [] nextSession() {
    long firstKept = keptSessions.isEmpty() ? Long.MAX_VALUE : keptSessions.firstKey();
    SessionRecord live = state.sessions.between(lastSession, firstKept);
    if (live != null && live.settledForView < number) {
      sessionCount++;
      lastSession = live.id;
      return format.session(live);
    }
    if (keptSessions.isEmpty()) {
      return null;
    }
    sessionCount++;
    lastSession = firstKept;
    return keptSessions.remove(firstKept);
  }

  private byte @Nullable [] nextLock() {
    LockName firstKept = keptLocks.isEmpty() ? null : keptLocks.firstKey();
    if (liveLocks == null) {
      liveLocks = state.locks.from(lastLock, false).iterator();
    }
    while (liveLocks.hasNext()) {
      LockRecord live = liveLocks.next();
      if (firstKept != null && live.name.compareTo(firstKept) >= 0) {
        break;
      }
      lastLock = live.name.value();
      if (live.settledForView < number) {
        lockCount++;
        return format.lock(live);
      }
      if (--skipsLeft == 0) {
        return NO_FRAME_YET;
      }
    }
    if (firstKept == null) {
      return null;
    }
    lockCount++;
    liveLocks = null;
    lastLock = firstKept.value();
    return keptLocks.remove(firstKept);
  }

  @Override
  public void close() {
    closed = true;
    state.views.remove(this);
    keptSessions.clear();
    keptLocks.clear();
  }
}
