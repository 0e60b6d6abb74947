package io.holdfast.server.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.server.transport.Greeting.Copy;
import io.holdfast.server.transport.PeerProcesses.Verdict;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Peer 1 observes two processes that have the same store. */
class CopyNoticesTest {
  private static final PeerId ONE = new PeerId(1);
  private static final long STORE = 33;
  private static final long ORIGINAL = 7;
  private static final long COPY = 8;

  private final CopyNotices observer = noticesOf(1);
  private final CopyNotices original = noticesOf(ORIGINAL);
  private final CopyNotices copy = noticesOf(0x1234_0000_0000L + COPY);

  @Test
  void aNoticeAppliesOnlyToTheProcessThatItNames() {
    List<Copy> notices = issue(COPY, ORIGINAL, 0);
    CopyNotices restarted = noticesOf(9);
    for (CopyNotices process : List.of(original, copy, restarted)) {
      process.greeted(ONE, notices, 0);
    }
    assertThat(copy.ignoredBy(STORE, 0)).containsOnlyKeys(ONE);
    assertThat(original.ignoredBy(STORE, 0)).isEmpty();
    assertThat(restarted.ignoredBy(STORE, 0)).isEmpty();
  }

  @Test
  void noProcessGivesWayToOneWithAnotherStore() {
    copy.greeted(ONE, issue(COPY, ORIGINAL, 0), 0);
    assertThat(copy.ignoredBy(STORE + 1, 0)).isEmpty();
  }

  @Test
  void theNextGreetingRenewsOrWithdrawsANotice() {
    assertThat(copy.greeted(ONE, issue(COPY, ORIGINAL, 0), 0)).as("news").isTrue();
    long later = SECONDS.toNanos(60);
    assertThat(copy.greeted(ONE, issue(COPY, ORIGINAL, later), later)).as("news").isFalse();
    assertThat(copy.ignoredBy(STORE, later)).containsOnlyKeys(ONE);

    copy.greeted(ONE, List.of(), later);
    assertThat(copy.ignoredBy(STORE, later)).isEmpty();
  }

  @Test
  void anObserverThatChangesSidesNeverCountsAgainstBothProcesses() {
    long transit = SECONDS.toNanos(3);
    copy.greeted(ONE, issue(COPY, ORIGINAL, 0), transit); // and it hears nothing more
    long now = transit;
    while (original.ignoredBy(STORE, now).isEmpty()) {
      now += SECONDS.toNanos(1);
      assertThat(now).isLessThan(SECONDS.toNanos(20));
      original.greeted(ONE, issue(ORIGINAL, COPY, now), now);
    }
    assertThat(copy.ignoredBy(STORE, now)).isEmpty();
  }

  @Test
  void aGreetingCarriesItsNotices() {
    Greeting greeting = new Greeting(ONE, 7, 5, List.of(), 2, 11, issue(COPY, ORIGINAL, 0));
    assertThat(greeting.copies()).hasSize(1);
    assertThat(Greeting.decode("orders", greeting.encode("orders"))).contains(greeting);
  }

  @Test
  void aGreetingWithoutNoticesFromAnEarlierReleaseIsRead() {
    String bytes = "a106b3a734b43e51000100000000000000070000000000000005000000000000000002";
    assertThat(Greeting.decode("orders", HexFormat.of().parseHex(bytes)))
        .contains(new Greeting(ONE, 7, 5, List.of(), 2, Member.UNKNOWN_STORE, List.of()));
  }

  private List<Copy> issue(long ignored, long kept, long nowNanos) {
    return observer.issue(List.of(new Verdict(ignored, kept, STORE)), nowNanos);
  }

  private static CopyNotices noticesOf(long epoch) {
    CopyNotices notices = new CopyNotices(epoch, LinkTiming.DEFAULT);
    notices.configured(
        new Placed(new EntryId(2, 9), Configuration.ofVoters(List.of(TestPeer.member(1, 1)))));
    return notices;
  }
}
