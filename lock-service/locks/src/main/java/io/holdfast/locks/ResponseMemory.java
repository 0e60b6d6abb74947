package io.holdfast.locks;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for what sessions remember of finished requests, and chooses whose responses a full
 * state evicts: <b>those of the client that has the most to spare</b>. So a client loses nothing
 * while another one has more. The choice depends only on the content of a snapshot.
 */
final class ResponseMemory {
  /** Sizes are ranked in these units, so that most requests leave the order as it is. */
  private static final int UNIT_BYTES = 1_024;

  /** Responses keep this part of the limit, even if locks and sessions fill all of it. */
  private static final int RESERVE_PARTS = 16;

  /** Bounds the work that an eviction has to catch up on. */
  private static final int UNRANKED_MAX = 64;

  /** A session's place in the order of eviction. */
  record Rank(Answers.Spare spare, long units) {
    static final Rank NONE = new Rank(Answers.Spare.NOTHING, 0);
  }

  /**
   * Old responses go first, and then the largest session gives way. Smaller ones keep their recent
   * responses, because evicting one also refuses the lower numbers that are still in flight.
   */
  private static final Comparator<SessionRecord> SESSION_ORDER =
      Comparator.comparing((SessionRecord it) -> it.rank.spare() != Answers.Spare.OLD_RESPONSE)
          .thenComparingLong(it -> -it.rank.units())
          .thenComparingLong(it -> it.id);

  private static final class Client {
    final String name;
    final TreeSet<SessionRecord> sessions = new TreeSet<>(SESSION_ORDER);
    long units;

    Client(String name) {
      this.name = name;
    }
  }

  private final Map<String, Client> byName = new LinkedHashMap<>();
  private final TreeSet<Client> largestFirst =
      new TreeSet<>(
          Comparator.comparingLong((Client it) -> -it.units).thenComparing(it -> it.name));

  /** Sessions that have changed. Only an eviction needs the order, and most states have none. */
  private final Deque<SessionRecord> unranked = new ArrayDeque<>();

  private long units;
  private long bytes;
  private long textBytes;

  /** The part of a session's {@link Weight} that is due to finished work. */
  static long bytesOf(SessionRecord session) {
    return session.answers.bytes() + Weight.of(session.lost);
  }

  /** The sum of {@link #bytesOf} over all sessions. */
  long bytes() {
    return bytes;
  }

  /** The sum of {@link Answers#textBytes}. */
  long textBytes() {
    return textBytes;
  }

  /** How much of both can be evicted, at most. */
  long spareBytes() {
    return units * UNIT_BYTES;
  }

  /** Call it after every change of a session's responses or lost holds. */
  void update(SessionRecord session) {
    count(session, bytesOf(session), session.answers.textBytes());
    Answers.Spare spare = session.answers.spare();
    long size = unitsOf(session, spare);
    units += size - session.spareUnits;
    session.spareUnits = size;
    if (!session.isUnranked && (spare != session.rank.spare() || size != session.rank.units())) {
      session.isUnranked = true;
      unranked.add(session);
      rankAllBut(UNRANKED_MAX);
    }
  }

  private static long unitsOf(SessionRecord session, Answers.Spare spare) {
    return spare == Answers.Spare.NOTHING ? 0 : 1 + session.answers.spareBytes() / UNIT_BYTES;
  }

  /** Whether the session's size is up to date, and its rank too unless it is queued for ranking. */
  boolean isUpToDate(SessionRecord session) {
    Answers.Spare spare = session.answers.spare();
    return session.spareUnits == unitsOf(session, spare)
        && (session.isUnranked
            ? unranked.contains(session)
            : session.rank.spare() == spare && session.rank.units() == session.spareUnits);
  }

  /** Whether these sums over the open sessions are all that it counts. */
  boolean hasTotals(long spareUnits, int unrankedSessions) {
    return units == spareUnits && unranked.size() == unrankedSessions;
  }

  void remove(SessionRecord session) {
    count(session, 0, 0);
    units -= session.spareUnits;
    if (session.isUnranked) {
      unranked.remove(session);
    }
    if (session.rank.units() > 0) {
      rank(session, Rank.NONE);
    }
  }

  /** The session to evict from; null if no more than the reserve of this limit is left. */
  @Nullable SessionRecord victim(long limitBytes) {
    if (spareBytes() <= limitBytes / RESERVE_PARTS) {
      return null;
    }
    rankAllBut(0);
    return largestFirst.first().sessions.first();
  }

  private void rankAllBut(int left) {
    while (unranked.size() > left) {
      SessionRecord session = unranked.remove();
      session.isUnranked = false;
      rank(session, new Rank(session.answers.spare(), session.spareUnits));
    }
  }

  private void count(SessionRecord session, long finishedBytes, long texts) {
    textBytes += texts - session.textBytes;
    session.textBytes = texts;
    long more = finishedBytes - session.finishedBytes;
    session.finishedBytes = finishedBytes;
    bytes += more;
    if (session.account != null) {
      session.account.finishedBytes += more;
    }
  }

  private void rank(SessionRecord session, Rank rank) {
    String principal = session.nonce.principal();
    Client client =
        byName.computeIfAbsent(principal.isEmpty() ? session.address() : principal, Client::new);
    largestFirst.remove(client);
    client.sessions.remove(session);
    client.units += rank.units() - session.rank.units();
    session.rank = rank;
    if (rank.units() > 0) {
      client.sessions.add(session);
    }
    if (client.units > 0) {
      largestFirst.add(client);
    } else {
      byName.remove(client.name);
    }
  }
}
