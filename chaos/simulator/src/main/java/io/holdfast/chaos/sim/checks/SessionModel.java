package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.LostHold;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.command.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A session of {@link ProtocolModel}, living or ended, with every response that it ever got. */
final class SessionModel {
  /**
   * @param withdrawn whether it was a wait, and was cancelled
   */
  record Stored(Request request, Reply reply, boolean withdrawn) {}

  /** A full state still refuses this many of the text ids whose responses it has evicted. */
  private static final int EVICTED_TEXTS_MIN = 256;

  final long id;
  final String principal;
  final long ttlMillis;

  /** The request that opened it. */
  final Request opening;

  final List<Event.Revoked> revocations = new ArrayList<>();
  final List<LostHold> lost = new ArrayList<>();

  /** The responses of which the service has at least a trace. */
  final Map<RequestId, Stored> stored = new HashMap<>();

  long lostOmitted;
  boolean living = true;
  boolean closed;
  long endIndex;

  /** Whether the same request opened an earlier session, which has ended. */
  boolean reopened;

  /** How many sessions of the cluster had ended before the entry that ended this one. */
  long endedAfter;

  /**
   * Whether an acquire opened it, and that acquire waits or was granted; or whether it was in use
   * when it was closed.
   */
  boolean wanted;

  /** When its opening or the last acknowledged renewal was sent, by the fastest clock. */
  long renewedNanos;

  private final List<Stored> responses = new ArrayList<>();
  private final List<RequestId> texts = new ArrayList<>();

  /** The text ids that have left their window, oldest first. */
  private final List<RequestId> evictedTexts = new ArrayList<>();

  private final List<RequestId> generated = new ArrayList<>();
  private final TreeSet<Long> numbers = new TreeSet<>();
  private long acknowledgedBelow;
  private long evictedBelow;

  SessionModel(long id, String principal, long ttlMillis, Request opening) {
    this.id = id;
    this.principal = principal;
    this.ttlMillis = ttlMillis;
    this.opening = opening;
  }

  /** Whether a peer gave this id to a request that had none. */
  static boolean isGenerated(RequestId id) {
    return id instanceof RequestId.Key text && text.key().startsWith("peer-");
  }

  /** Whether this is an acquire with the id of the one that opened the session. */
  boolean hasOpeningId(Request request) {
    return opening instanceof Request.Acquire
        && (request instanceof Request.Acquire || request instanceof Request.AcquireAll)
        && Objects.equals(opening.requestId(), request.requestId());
  }

  void lose(Event.Revoked hold) {
    revocations.add(hold);
    lost.add(new LostHold(hold.lock(), hold.token(), hold.reason()));
    if (lost.size() > Limits.LOST_HOLDS_MAX) {
      lost.remove(0);
      lostOmitted++;
    }
  }

  void acknowledge(long below) {
    acknowledgedBelow = Math.max(acknowledgedBelow, below);
    numbers.headSet(below).clear();
  }

  /** The ids whose responses are in a window. */
  List<RequestId> windows() {
    return Stream.of(numbers.stream().map(RequestId::of), texts.stream(), generated.stream())
        .<RequestId>flatMap(ids -> ids)
        .toList();
  }

  /** A full state has evicted this response early. The lower numbers go with a number. */
  void evict(RequestId id) {
    if (id instanceof RequestId.Sequence it) {
      evictedBelow = Math.max(evictedBelow, it.number() + 1);
      numbers.headSet(evictedBelow).clear();
    }
    if (texts.remove(id)) {
      evictedTexts.add(id);
    }
    generated.remove(id);
  }

  /**
   * Drops every trace of a text id, if enough others may have been evicted after it. An earlier
   * grant is among them, because it is evicted only when its hold ends.
   */
  boolean forgetIfLongEvicted(RequestId id) {
    int at = evictedTexts.lastIndexOf(id);
    if (at < 0 || !isOld(id)) {
      return false;
    }
    long earlierGrants = evictedTexts.subList(0, at).stream().filter(this::isGrant).count();
    if (earlierGrants + evictedTexts.size() - at - 1 < EVICTED_TEXTS_MIN) {
      return false;
    }
    stored.remove(id);
    return true;
  }

  private boolean isGrant(RequestId id) {
    Stored response = stored.get(id);
    return response != null && !Responses.grants(response.reply()).isEmpty();
  }

  /** The eviction of a grant whose hold lasts shows only when a lower number is refused. */
  void evictGrantAbove(RequestId refused) {
    Long next = refused instanceof RequestId.Sequence it ? numbers.higher(it.number()) : null;
    if (next != null && !isOld(refused) && isGrant(RequestId.of(next))) {
      evict(RequestId.of(next));
    }
  }

  boolean isAcknowledged(RequestId id) {
    return id instanceof RequestId.Sequence it && it.number() < acknowledgedBelow;
  }

  /** Whether the id has left its window. A number may do so without ever being used. */
  boolean isOld(RequestId id) {
    return id instanceof RequestId.Sequence it
        ? it.number() < Math.max(acknowledgedBelow, evictedBelow)
        : stored.containsKey(id) && !texts.contains(id) && !generated.contains(id);
  }

  /** Whether the service may have dropped its response, with or without a trace. */
  boolean mayHaveDropped(RequestId id) {
    return isOld(id) || !stored.containsKey(id);
  }

  /** There are several if the request ran again after the service had dropped its response. */
  Stream<Stored> responsesTo(RequestId id) {
    return responses.stream().filter(it -> id.equals(it.request().requestId()));
  }

  void remember(Stored response, Tenancy limits) {
    RequestId id = Objects.requireNonNull(response.request().requestId());
    stored.put(id, response);
    responses.add(response);
    if (hasOpeningId(response.request())) {
      wanted = !Responses.grants(response.reply()).isEmpty();
    }
    if (id instanceof RequestId.Sequence it) {
      if (!isOld(id) && numbers.add(it.number())) {
        while (numbers.size() > limits.limit(Limit.CACHED_ANSWERS)) {
          evictedBelow = numbers.first() + 1;
          numbers.remove(numbers.first());
        }
      }
      return;
    }
    boolean hasOwnWindow = isGenerated(id);
    List<RequestId> window = hasOwnWindow ? generated : texts;
    window.add(id);
    if (window.size() > limits.limit(Limit.CACHED_KEYS)) {
      RequestId oldest = window.remove(0);
      if (hasOwnWindow) {
        stored.remove(oldest);
      } else {
        evictedTexts.add(oldest);
      }
    }
  }
}
