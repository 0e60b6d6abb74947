package io.holdfast.bench.worker;

import java.util.List;

/** A system whose members are plain processes. */
public interface MemberProcesses extends LockSystem {
  /** The processes. */
  Members members();

  @Override
  default List<Long> memberPids() {
    return members().pids();
  }

  @Override
  default void stop(int member) throws InterruptedException {
    members().stop(member);
  }

  @Override
  default void close() {
    members().close();
  }
}
