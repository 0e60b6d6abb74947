package io.holdfast.api;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The wire names of the enums, each mapped to its constant. */
final class WireNames {
  static final Map<String, LockMode> MODES = map(LockMode.values());
  static final Map<String, LockOrder> LOCK_ORDERS = map(LockOrder.values());
  static final Map<String, ReplyKind> KINDS = map(ReplyKind.values(), ReplyKind::wireName);
  static final Map<String, Reply.CancelOutcome> CANCEL_OUTCOMES = map(Reply.CancelOutcome.values());
  static final Map<String, PeerRole> ROLES = map(PeerRole.values());
  static final Map<String, MemberRole> MEMBER_ROLES = map(MemberRole.values());
  static final Map<String, Event.Type> EVENTS = map(Event.Type.values(), Event.Type::wireName);
  static final Map<String, WaitEnd> WAIT_ENDS = map(WaitEnd.values());
  static final Map<String, Event.Revocation> REVOCATIONS =
      map(Event.Revocation.values(), Event.Revocation::wireName);
  static final Map<String, SessionEnd> SESSION_ENDS = map(SessionEnd.values());
  static final Map<String, Event.Cause> CAUSES = map(Event.Cause.values());
  static final Map<String, Event.Change> CHANGES = map(Event.Change.values());
  static final Map<String, Skip.Reason> SKIP_REASONS = map(Skip.Reason.values());
  static final Map<String, JobState> JOB_STATES = map(JobState.values());
  static final Map<String, PeriodOutcome> PERIOD_OUTCOMES = map(PeriodOutcome.values());
  static final Map<String, RunOutcome> RUN_OUTCOMES = map(RunOutcome.values());
  static final Map<String, RunOutcome> REPORTED =
      map(
          Arrays.stream(RunOutcome.values())
              .filter(RunOutcome::isReported)
              .toArray(RunOutcome[]::new));

  private WireNames() {}

  private static <E extends WireNamed> Map<String, E> map(E[] constants) {
    return map(constants, WireNamed::wireName);
  }

  private static <E> Map<String, E> map(E[] constants, Function<E, String> wireName) {
    Map<String, E> byName = new LinkedHashMap<>();
    for (E constant : constants) {
      byName.put(wireName.apply(constant), constant);
    }
    return byName;
  }
}
