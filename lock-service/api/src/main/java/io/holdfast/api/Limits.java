package io.holdfast.api;

/**
 * The bounds of the protocol, in one place. A peer may have narrower bounds and names them in its
 * answer to {@code hello}. It never accepts more than these.
 */
public final class Limits {
  /** The only protocol version there is. */
  public static final int PROTOCOL_VERSION = 1;

  /** The highest level of a {@link Feature}, which is that of this version. */
  public static final int FEATURE_LEVEL = 11;

  /** The lowest level that a peer must support for this version to work with it. */
  public static final int FEATURE_LEVEL_MIN = 10;

  /**
   * How long a try, or a shorter wait, is queued while the cached holds in its way are recalled.
   */
  public static final long RECALL_WAIT_MILLIS = 200;

  /** Most cached holds that an acquire names in {@code using}. */
  public static final int USING_MAX = 16;

  /** Request keys of a session that are refused as too old after their answers were dropped. */
  public static final int FORGOTTEN_KEYS_MAX = 16_384;

  /** Most lost holds that a keep-alive lists. */
  public static final int LOST_HOLDS_MAX = 100;

  /** Longest frame body on the stream, in bytes. */
  public static final int FRAME_BYTES_MAX = 1 << 20;

  /** Most requests, replies or events in one frame. */
  public static final int MESSAGES_PER_FRAME_MAX = 4_096;

  /** Deepest nesting of objects and arrays in a message. */
  public static final int NESTING_MAX = 8;

  /** Longest body of an HTTP request, in bytes. */
  public static final int HTTP_BODY_BYTES_MAX = 512 << 10;

  /** Longest lock name, in bytes of UTF-8. */
  public static final int LOCK_NAME_BYTES_MAX = 512;

  /** Longest owner of a lock, in bytes of UTF-8. */
  public static final int OWNER_BYTES_MAX = 1_024;

  /** Longest name of a waiter, in bytes of UTF-8. */
  public static final int WAITER_BYTES_MAX = 64;

  /** Longest description of a session's owner, in bytes of UTF-8. */
  public static final int SESSION_OWNER_BYTES_MAX = 16 << 10;

  /** Longest nonce of {@code openSession}, in bytes of UTF-8. */
  public static final int NONCE_BYTES_MAX = 64;

  /** Longest request id in its textual form, in bytes of UTF-8. */
  public static final int REQUEST_KEY_BYTES_MAX = 64;

  /** Longest published value, in bytes of UTF-8. */
  public static final int VALUE_BYTES_MAX = 64 << 10;

  /** Longest bearer token, in bytes of UTF-8. */
  public static final int BEARER_TOKEN_BYTES_MAX = 8 << 10;

  /** Longest name a client or peer gives itself, in bytes of UTF-8. */
  public static final int LABEL_BYTES_MAX = 256;

  /** Longest message, field, value or reason of an error or event, in bytes of UTF-8. */
  public static final int TEXT_BYTES_MAX = 4 << 10;

  /** Shortest session TTL a peer can be configured to accept. */
  public static final long TTL_MILLIS_MIN = 200;

  /** Longest session TTL: one day. */
  public static final long TTL_MILLIS_MAX = 24L * 60 * 60 * 1000;

  /** Longest bounded wait: one day. A longer one is asked for as {@link #WAIT_FOR_EVER}. */
  public static final long WAIT_MILLIS_MAX = 24L * 60 * 60 * 1000;

  /** The longest bound of a hold: a year. */
  public static final long HOLD_MILLIS_MAX = 365L * 24 * 60 * 60 * 1000;

  /** The longest time for which a lock can stay taken after its holder is done: one day. */
  public static final long KEEP_MILLIS_MAX = 24L * 60 * 60 * 1000;

  /** The {@code waitMillis} of a wait without a time limit. */
  public static final long WAIT_FOR_EVER = -1;

  /** Most permits of a semaphore. */
  public static final int PERMITS_MAX = Integer.MAX_VALUE;

  /** Most locks in one all-or-nothing acquire. */
  public static final int LOCKS_PER_ACQUIRE_MAX = 256;

  /** Most rows in one page of a listing. */
  public static final int PAGE_ROWS_MAX = 1_000;

  /** Rows in a page of a listing when the request names no number. */
  public static final int PAGE_ROWS_DEFAULT = 100;

  /** Most holders or waiters that a reply lists by name. */
  public static final int HOLDERS_LISTED_MAX = 1_000;

  /** Most holds of a session that the answer to an attach tells. */
  public static final int HOLDS_TOLD_MAX = 1_000;

  /** Most peers in a cluster's description. */
  public static final int PEERS_MAX = 64;

  /**
   * A session that never exists. A keep-alive for it is a probe: the answer {@code session-expired}
   * needs a quorum and no permission, so it shows that the peer serves.
   */
  public static final long PROBE_SESSION = (1L << 53) - 1;

  /** The owner of a hold when the request names none. */
  public static final String OWNER_DEFAULT = "main";

  private Limits() {}
}
