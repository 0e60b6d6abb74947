package io.holdfast.service.settings;

import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The times and bounds of the request handling of one peer.
 *
 * @param limits limits of the replicated state that this peer puts in force when it leads; give
 *     every peer the same
 * @param authority decides who may do what
 * @param sharePercent part of the sessions, the locks, the places in a queue and the watches that
 *     one client may have
 * @param traces learns how traced requests were served
 * @param periods the wall clock, and how far periods may lie ahead of it
 * @param failsFast whether a peer that is cut off refuses at once and sends its clients away
 */
public record PeerServiceSettings(
    Times times,
    Batching batching,
    Bounds bounds,
    Window window,
    Told told,
    Map<Limit, Long> limits,
    Authority authority,
    int sharePercent,
    Traces traces,
    PeriodSettings periods,
    boolean failsFast) {
  public static final PeerServiceSettings DEFAULT =
      new PeerServiceSettings(
          Times.DEFAULT,
          Batching.DEFAULT,
          Bounds.DEFAULT,
          Window.DEFAULT,
          Told.DEFAULT,
          Map.of(),
          Authority.ANYBODY,
          100,
          Traces.NONE,
          PeriodSettings.NO_CLOCK,
          true);

  public PeerServiceSettings {
    limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    limits.forEach(Command.Setting::new);
  }

  /**
   * Time limits; all but the last are 1 or more.
   *
   * @param holdMillis how long a request waits for a leader before it is refused; about two
   *     election timeouts
   * @param answerMillis how long a request may be under way before its outcome is called unknown
   * @param handOverMillis how long to wait for the answer of a former leader once another one leads
   * @param retryMillis pause before a request is offered again to a leader that would not take it
   * @param attendedStepMillis the most that one turn of the loop adds to the silence of sessions
   * @param overtakePauseMillis how long a multi-lock waits before requests that declare no nesting
   *     overtake it; 0 or more
   */
  public record Times(
      long holdMillis,
      long answerMillis,
      long handOverMillis,
      long retryMillis,
      long attendedStepMillis,
      long overtakePauseMillis) {
    /** Shorter than a long poll, so that one HTTP request sees the grant. */
    private static final long OVERTAKE_PAUSE_MILLIS = 25_000;

    /** For election timeouts from [300, 600) ms. */
    public static final Times DEFAULT =
        new Times(1_200, 5_000, 100, 10, 100, OVERTAKE_PAUSE_MILLIS);

    public Times {
      Check.requirePositive(holdMillis, "holdMillis");
      Check.requirePositive(answerMillis, "answerMillis");
      Check.requirePositive(handOverMillis, "handOverMillis");
      Check.requirePositive(retryMillis, "retryMillis");
      Check.requirePositive(attendedStepMillis, "attendedStepMillis");
      if (overtakePauseMillis < 0) {
        throw new IllegalArgumentException(
            "overtakePauseMillis is " + overtakePauseMillis + "; it must not be negative");
      }
    }

    /** Times that suit a cluster with this upper bound of election timeouts. */
    public static Times forElectionTimeout(long electionTimeoutMaxMillis) {
      return new Times(
          2 * electionTimeoutMaxMillis,
          Math.max(DEFAULT.answerMillis, 4 * electionTimeoutMaxMillis),
          Math.max(DEFAULT.handOverMillis, electionTimeoutMaxMillis / 6),
          DEFAULT.retryMillis,
          DEFAULT.attendedStepMillis,
          DEFAULT.overtakePauseMillis);
    }

    /** The same for a loop that runs less often than every 50 ms. */
    public Times withAttendedStepMillis(long value) {
      return new Times(
          holdMillis, answerMillis, handOverMillis, retryMillis, value, overtakePauseMillis);
    }

    public Times withOvertakePauseMillis(long value) {
      return new Times(
          holdMillis, answerMillis, handOverMillis, retryMillis, attendedStepMillis, value);
    }

    public long holdNanos() {
      return TimeUnit.MILLISECONDS.toNanos(holdMillis);
    }

    public long answerNanos() {
      return TimeUnit.MILLISECONDS.toNanos(answerMillis);
    }

    public long handOverNanos() {
      return TimeUnit.MILLISECONDS.toNanos(handOverMillis);
    }

    public long retryNanos() {
      return TimeUnit.MILLISECONDS.toNanos(retryMillis);
    }

    public long attendedStepNanos() {
      return TimeUnit.MILLISECONDS.toNanos(attendedStepMillis);
    }
  }

  /**
   * How long a leader holds back requests that can wait, so that several share one round; 0 for no
   * delay.
   *
   * @param acquireMicros for acquires of taken locks, which share the next commit
   * @param keepAliveMicros for keep-alives, which share a quorum round; little beside the shortest
   *     TTL
   */
  public record Batching(long acquireMicros, long keepAliveMicros) {
    public static final Batching DEFAULT = new Batching(2_000, 5_000);

    /** Every request is served at once. */
    public static final Batching NONE = new Batching(0, 0);

    public Batching {
      if (acquireMicros < 0 || keepAliveMicros < 0) {
        throw new IllegalArgumentException(
            "acquireMicros "
                + acquireMicros
                + " and keepAliveMicros "
                + keepAliveMicros
                + " must be 0 or more");
      }
    }
  }

  /**
   * Bounds on what a peer keeps for its clients; all are 1 or more.
   *
   * @param callsMax requests of clients without an answer
   * @param heldMax requests that wait for a leader
   * @param forwardedMax requests under way to the leader
   * @param waitersMax waits whose end this peer reports to a client
   * @param attachmentsMax sessions whose events go to a client of this peer
   * @param watchesMax watches of all clients together
   * @param watchesPerChannelMax watches of one client
   */
  public record Bounds(
      int callsMax,
      int heldMax,
      int forwardedMax,
      int waitersMax,
      int attachmentsMax,
      int watchesMax,
      int watchesPerChannelMax) {
    public static final Bounds DEFAULT =
        new Bounds(65_536, 16_384, 32_768, 200_000, 200_000, 10_000, 256);

    public Bounds {
      Check.requirePositive(callsMax, "callsMax");
      Check.requirePositive(heldMax, "heldMax");
      Check.requirePositive(forwardedMax, "forwardedMax");
      Check.requirePositive(waitersMax, "waitersMax");
      Check.requirePositive(attachmentsMax, "attachmentsMax");
      Check.requirePositive(watchesMax, "watchesMax");
      Check.requirePositive(watchesPerChannelMax, "watchesPerChannelMax");
    }
  }

  /**
   * How many recent events watches can resume from; both are 1 or more.
   *
   * @param bytesMax their size in memory, roughly
   */
  public record Window(int eventsMax, long bytesMax) {
    public static final Window DEFAULT = new Window(65_536, 16L << 20);

    public Window {
      Check.requirePositive(eventsMax, "eventsMax");
      Check.requirePositive(bytesMax, "bytesMax");
    }
  }

  /** The gateway's bounds, as clients learn them; both are 1 or more. */
  public record Told(int requestsInFlightMax, int frameBytesMax) {
    public static final Told DEFAULT = new Told(1_024, 1 << 20);

    public Told {
      Check.requirePositive(requestsInFlightMax, "requestsInFlightMax");
      Check.requirePositive(frameBytesMax, "frameBytesMax");
    }
  }

  public PeerServiceSettings withTimes(Times value) {
    return new PeerServiceSettings(
        value,
        batching,
        bounds,
        window,
        told,
        limits,
        authority,
        sharePercent,
        traces,
        periods,
        failsFast);
  }

  public PeerServiceSettings withBatching(Batching value) {
    return new PeerServiceSettings(
        times,
        value,
        bounds,
        window,
        told,
        limits,
        authority,
        sharePercent,
        traces,
        periods,
        failsFast);
  }

  public PeerServiceSettings withWindow(Window value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        value,
        told,
        limits,
        authority,
        sharePercent,
        traces,
        periods,
        failsFast);
  }

  public PeerServiceSettings withTold(Told value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        window,
        value,
        limits,
        authority,
        sharePercent,
        traces,
        periods,
        failsFast);
  }

  public PeerServiceSettings withLimits(Map<Limit, Long> value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        window,
        told,
        value,
        authority,
        sharePercent,
        traces,
        periods,
        failsFast);
  }

  public PeerServiceSettings withAuthority(Authority value, int percent) {
    return new PeerServiceSettings(
        times, batching, bounds, window, told, limits, value, percent, traces, periods, failsFast);
  }

  public PeerServiceSettings withTraces(Traces value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        window,
        told,
        limits,
        authority,
        sharePercent,
        value,
        periods,
        failsFast);
  }

  public PeerServiceSettings withPeriods(PeriodSettings value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        window,
        told,
        limits,
        authority,
        sharePercent,
        traces,
        value,
        failsFast);
  }

  public PeerServiceSettings withFailsFast(boolean value) {
    return new PeerServiceSettings(
        times,
        batching,
        bounds,
        window,
        told,
        limits,
        authority,
        sharePercent,
        traces,
        periods,
        value);
  }

  /**
   * Outside of the record around it: otherwise the defaults of the whole could be initialised
   * before those of its part, and contain nulls.
   */
  private static final class Check {
    private Check() {}

    static void requirePositive(long value, String field) {
      if (value < 1) {
        throw new IllegalArgumentException(field + " is " + value + "; it must be 1 or more");
      }
    }
  }
}
