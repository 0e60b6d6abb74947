package io.holdfast.shedlock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** Each test begins when the leader has just been killed. Takes minutes, so it runs at night. */
@Tag("nightly")
@Tag("slow")
class ShedLockFailOverIT extends ShedLockSuite {
  private int killed;

  @BeforeEach
  void kill() throws InterruptedException {
    killed = killTheLeader();
  }

  @AfterEach
  void restart() throws InterruptedException {
    restart(killed);
  }
}
