package io.holdfast.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeedProbeTest {
  /** In this seed it fetches the log one small batch after the other. */
  private static final long SLOW_LEARNER = 2013;

  /** In this seed a leader cannot commit while its clients retry. */
  private static final long REFUSED_PROPOSALS = 41;

  /** In this seed the retries of an outage take half a minute to commit. */
  private static final long BACKLOG = 9457;

  /** In this seed the majority needs a peer that lacks 800 entries. */
  private static final long SLOW_VOTER = 8250;

  @Test
  void aBacklogMayWaitForAVoterThatFetchesTheLog() {
    assertThat(new SeedProbe().apply("APPLICATIONS", SLOW_VOTER)).isNull();
  }

  @Test
  void theLastAcquiresWaitForABacklog() {
    assertThat(new SeedProbe().apply("APPLICATIONS", BACKLOG)).isNull();
  }

  @Test
  void refusedProposalsTakeNoMemoryAndNothingOfAShare() {
    assertThat(new SeedProbe().apply("APPLICATIONS", REFUSED_PROPOSALS)).isNull();
  }

  @Test
  void aNewMemberMayTakeLongToFetchTheLogOverASlowDisk() {
    assertThat(new SeedProbe().apply("APPLICATIONS", SLOW_LEARNER)).isNull();
  }
}
