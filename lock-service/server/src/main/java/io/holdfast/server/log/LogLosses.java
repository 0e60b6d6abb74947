package io.holdfast.server.log;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** What the log of this process could not deliver. It needs no logging library. Any thread. */
public final class LogLosses {
  static final AtomicLong LINES = new AtomicLong();
  static final AtomicLong AUDIT_FAILURES = new AtomicLong();
  static final AtomicBoolean AUDIT_FILE_FAILING = new AtomicBoolean();

  private LogLosses() {}

  /** Lines of the main log that were dropped, including audit records. */
  public static long droppedLines() {
    return LINES.get();
  }

  /** Failures to open the audit file, or to queue or write a record. */
  public static long auditFailures() {
    return AUDIT_FAILURES.get();
  }

  /** Whether the last attempt to open or write the audit file failed. */
  public static boolean isAuditFileFailing() {
    return AUDIT_FILE_FAILING.get();
  }
}
