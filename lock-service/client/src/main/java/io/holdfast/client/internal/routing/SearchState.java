package io.holdfast.client.internal.routing;

import org.jspecify.annotations.Nullable;

/** The states of the {@link Search}, and its transitions. */
enum SearchState {
  /** No connection is in use. The client dials, and uses the first peer that welcomes it. */
  CONNECTING,
  /** The peer in use has only welcomed the client, so the other attempts stay open. */
  UNPROVEN,
  /** The peer in use serves. */
  SERVING,
  /** An answer is overdue. The client probes the peer in use. */
  PROBING,
  /** The probe is overdue too. The client goes on probing, and dials other connections. */
  SEARCHING,
  /** The peer in use has sent the client away. The client dials other connections. */
  DRAINING;

  /** What happens to the connection in use. */
  enum Signal {
    /** An attempt has become the connection in use. */
    MOVED,
    /** The peer has served. */
    SERVED,
    /** The time that the state allows for an answer has passed. */
    TIMEOUT,
    /** The peer has sent the client away, or has served shortly after doing so. */
    SENT_AWAY,
    /** No call, session or watch needs a peer. */
    IDLE,
    /** The connection has ended. */
    LOST
  }

  /** A row for each state and a column for each signal. Null keeps the state. */
  private static final @Nullable SearchState[][] TRANSITIONS = {
    // spotless:off
    //                MOVED     SERVED   TIMEOUT    SENT_AWAY  IDLE     LOST
    /* CONNECTING */ {UNPROVEN, null,    null,      null,      null,    null},
    /* UNPROVEN   */ {UNPROVEN, SERVING, PROBING,   DRAINING,  SERVING, CONNECTING},
    /* SERVING    */ {UNPROVEN, null,    PROBING,   DRAINING,  null,    CONNECTING},
    /* PROBING    */ {UNPROVEN, SERVING, SEARCHING, DRAINING,  SERVING, CONNECTING},
    /* SEARCHING  */ {UNPROVEN, SERVING, null,      DRAINING,  SERVING, CONNECTING},
    /* DRAINING   */ {UNPROVEN, SERVING, SEARCHING, null,      null,    CONNECTING},
    // spotless:on
  };

  @SuppressWarnings("EnumOrdinal") // The table is in this file.
  SearchState after(Signal signal) {
    SearchState next = TRANSITIONS[ordinal()][signal.ordinal()];
    return next == null ? this : next;
  }

  /** Whether the client probes the peer in use. */
  boolean probes() {
    return this == PROBING || this == SEARCHING;
  }

  /** Whether the client dials, provided that it needs a peer. */
  boolean dials() {
    return this == CONNECTING || this == SEARCHING || this == DRAINING;
  }
}
