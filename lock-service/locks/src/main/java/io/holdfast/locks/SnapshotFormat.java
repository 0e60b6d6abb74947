package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.codec.Fields;
import io.holdfast.locks.codec.PeriodCodec;
import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockValue;
import io.holdfast.raft.wire.WireWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot as bytes: magic and version, then frames of a type, a length and fields, in this
 * order: one header; the sessions that ended, oldest first; the administrative answers, oldest
 * first; live sessions by id, with their answers and waits; locks by name, with their holders and
 * jobs; and an end frame with the number of sessions and locks and the CRC-32C of all bytes before
 * it.
 *
 * <p>Everything that can be derived is left out: queues are the waits of the sessions in the order
 * of their log positions, the idle order is that of (changedAt, name).
 *
 * <p>Version 1 is that of the first release. It is written at feature level 0, while such a peer
 * may read it. Version 2 adds the level and the newer fields of waits and holds, and what later
 * levels brought.
 */
final class SnapshotFormat {
  static final byte[] MAGIC = {'H', 'L', 'C', 'K'};
  static final int FORMER_VERSION = 1;
  static final int VERSION = 2;

  static final int HEADER = 1;
  static final int ENDED_SESSION = 2;
  static final int ADMIN_ANSWER = 3;
  static final int SESSION = 4;
  static final int LOCK = 5;
  static final int END = 6;

  private final int level;
  private final RecordedTime.Reading time;

  /**
   * @param level the {@link Command.Activate feature level} in force
   */
  SnapshotFormat(int level, RecordedTime.Reading time) {
    this.level = level;
    this.time = time;
  }

  byte[] begin() {
    WireWriter out = new WireWriter(16).raw(MAGIC);
    return out.u8(!Feature.SEPARATE_HOLDS.isIn(level) ? FORMER_VERSION : VERSION).toByteArray();
  }

  byte[] header(State state) {
    WireWriter out = new WireWriter(128);
    ResultCodec.limits(out, state.limits);
    out.number(state.tokenFloor).number(state.raisedFloor).number(state.tokenMax);
    if (Feature.SEPARATE_HOLDS.isIn(level)) {
      out.number(state.level());
    }
    if (Feature.RECORDED_TIMERS.isIn(level)) {
      out.number(state.time.recordedAt);
    }
    if (Feature.RETENTION.isIn(level)) {
      state.adminAnswers.forgotten.write(out);
    }
    return frame(HEADER, out);
  }

  static byte[] ended(EndedSessions.Ended ended) {
    WireWriter out = new WireWriter(64).number(ended.id());
    out.text(ended.nonce().principal()).text(ended.nonce().nonce());
    ResultCodec.sessionEnd(out, ended.reason());
    return frame(ENDED_SESSION, out);
  }

  static byte[] adminAnswer(AdminAnswers.AdminAnswer answer) {
    WireWriter out = new WireWriter(64).text(answer.nonce());
    ResultCodec.write(out, answer.result());
    return frame(ADMIN_ANSWER, out);
  }

  byte[] session(SessionRecord session) {
    WireWriter out = new WireWriter(256).number(session.id).number(session.ttlMillis);
    out.text(session.nonce.principal()).text(session.nonce.nonce()).text(session.metadata);
    answers(out, session.answers);
    List<Wait> waits = session.waitsByPlace();
    out.number(waits.size());
    for (Wait wait : waits) {
      out.number(wait.queuedAt);
      Fields.requestId(out, wait.request);
      out.int32(wait.fingerprint).text(wait.requester.owner()).flag(wait.all);
      Fields.waitMillis(out, wait.waitMillis);
      Fields.items(out, wait.requested());
      if (Feature.SEPARATE_HOLDS.isIn(level)) {
        Fields.actor(out.number(wait.holdMillis), wait.requester.actor());
      }
      if (Feature.RECORDED_TIMERS.isIn(level)) {
        time.write(out, wait.start);
      }
      if (Feature.CACHING.isIn(level)) {
        Fields.using(out.flag(wait.cached), wait.using);
        out.flag(wait.trying);
      }
      if (Feature.PERIODS.isIn(level)) {
        PeriodCodec.claim(out, wait.period);
      }
    }
    if (Feature.ADDRESSES.isIn(level)) {
      out.text(session.address());
    }
    if (Feature.RETENTION.isIn(level)) {
      session.answers.writeRetained(out, level);
      session.lost.write(out);
    }
    return frame(SESSION, out);
  }

  private static void answers(WireWriter out, Answers answers) {
    out.number(answers.acknowledgedBelow()).number(answers.sequenceCount());
    for (int at = 0; at < answers.sequenceCount(); at++) {
      out.number(answers.sequenceAt(at));
      answers.answerAt(at).write(out);
    }
    out.number(answers.keys().size());
    for (Map.Entry<String, Answer> entry : answers.keys().entrySet()) {
      out.text(entry.getKey());
      entry.getValue().write(out);
    }
  }

  byte[] lock(LockRecord lock) {
    WireWriter out = new WireWriter(96).text(lock.name.value());
    out.number(lock.semaphoreLimit).number(lock.lastToken).number(lock.changedAt);
    if (Feature.RESIZING.isIn(level) && lock.kind() == LockKind.SEMAPHORE) {
      out.flag(lock.resized);
    }
    out.number(lock.holdCount);
    for (Hold hold = lock.firstHold; hold != null; hold = hold.nextOfLock) {
      out.number(hold.session.id).text(hold.owner).number(hold.token).number(hold.grantedAt);
      out.number(Fields.numberOf(hold.mode));
      value(out, hold.value);
      if (Feature.SEPARATE_HOLDS.isIn(level)) {
        Fields.actor(out.number(hold.endsAfterMillis), hold.actor);
        out.flag(hold.session.isKeeper());
      }
      if (Feature.PERIODS.isIn(level) && hold.session.isKeeper()) {
        out.text(hold.session.metadata);
      }
      if (Feature.RECORDED_TIMERS.isIn(level) && hold.start != null) {
        time.write(out, hold.start);
      }
      if (Feature.CACHING.isIn(level)) {
        out.flag(hold.cached);
      }
      if (Feature.REVOCATION_DELAY.isIn(level) && hold.session.isKeeper()) {
        out.flag(hold.revoked);
      }
    }
    if (Feature.PERIODS.isIn(level)) {
      JobCodec.write(out, lock.job);
    }
    return frame(LOCK, out);
  }

  private static void value(WireWriter out, @Nullable LockValue value) {
    out.flag(value != null);
    if (value != null) {
      out.bytes(value.toByteArray());
    }
  }

  static byte[] end(long sessions, long locks, int crc) {
    return frame(END, new WireWriter(32).number(sessions).number(locks).int32(crc));
  }

  private static byte[] frame(int type, WireWriter fields) {
    byte[] body = fields.toByteArray();
    return new WireWriter(body.length + 6).u8(type).bytes(body).toByteArray();
  }
}
