/** The settings of a client. */
export interface ClientOptions {
  /** `host:port` of one or more peers; the default port is 7070. The client learns the others. */
  endpoints: readonly string[];
  /** How long a dead process keeps its locks; 10,000 by default. */
  ttlMillis?: number | undefined;
  /** How long a request is retried; 10,000 by default. */
  timeoutMillis?: number | undefined;
  /** How operators see this client; by default the process id and the host. */
  owner?: string | undefined;
  /** A bearer token. */
  token?: string | undefined;
  /** A file with the bearer token. Like the other files, it is reread for each connection. */
  tokenFile?: string | undefined;
  /** Turns TLS on with the CAs that Node trusts. */
  tls?: boolean | undefined;
  /** A PEM file. Turns TLS on, and trusts only these CAs. */
  caFile?: string | undefined;
  /** A PEM file with a client certificate. It needs `keyFile`, and TLS. */
  certificateFile?: string | undefined;
  /** A PEM file with the certificate's unencrypted key. */
  keyFile?: string | undefined;
  /**
   * False starts no worker thread, for a platform that forbids them. Work that blocks the event loop
   * for a TTL then loses its lock.
   */
  renewInWorker?: boolean | undefined;
  /** Receives warnings, such as the cause of a loss; `console.warn` by default. */
  onWarning?: ((message: string) => unknown) | undefined;
  /** Is called when the session, and so every lease, is lost. The next acquire opens a new one. */
  onSessionLost?: (() => unknown) | undefined;
}

/** The options of every acquire. */
export interface WaitOptions {
  /** How long to wait for the lock. 0 tries once; the default is `Infinity`. */
  waitMillis?: number | undefined;
  /**
   * Cancels the wait: the call rejects with the signal's reason. After the grant it releases nothing,
   * but tells a job to stop through `lease.signal`, unless the reason is a `TimeoutError`.
   */
  signal?: AbortSignal | undefined;
  /** A label of the hold that operators see. */
  owner?: string | undefined;
  /** After this time the lease is lost and the lock released, even if the work hangs. */
  maxHoldMillis?: number | undefined;
}

/** The options of a lock. */
export interface LockOptions extends WaitOptions {
  /** `exclusive` by default. */
  mode?: "exclusive" | "shared" | "semaphore" | undefined;
  /** The number of permits that a semaphore has. Its first acquire sets it. */
  limit?: number | undefined;
  /** The number of permits to acquire; 1 by default. */
  permits?: number | undefined;
  /** What `read` shows while this exclusive hold lasts, such as a leader's address. */
  value?: string | undefined;
}

/** The options of a job. Exactly one of `cron`, `every` and `period` names its period. */
export interface JobOptions extends WaitOptions {
  /** A crontab schedule of five fields, such as `0 3 * * *`. */
  cron?: string | undefined;
  /** The length of a period, such as `15m` or `1d`. */
  every?: string | undefined;
  /** When the period begins, from your own scheduler. */
  period?: Date | undefined;
  /** The time zone of `cron` or `every`, such as `Europe/Berlin`. */
  zone?: string | undefined;
  /** With `every`, when in the period the job is due, such as `3h`. */
  offset?: string | undefined;
  /** With `cron` or `every`, when the job was started; by default the time of the call. */
  at?: Date | undefined;
  /** Makes the wait cover an unavailable service as well as a busy lock. */
  standBy?: boolean | undefined;
  /** The period counts as done after so many attempts; 1 means at most once. */
  maxAttempts?: number | undefined;
  /** How long after a failure no host gets the period. */
  retryDelayMillis?: number | undefined;
  /** How long after its due time the job counts as late; 5 minutes by default. */
  lateAfterMillis?: number | undefined;
}
