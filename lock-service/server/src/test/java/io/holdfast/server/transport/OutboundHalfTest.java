package io.holdfast.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.Greeting.Contact;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutboundHalfTest {
  private static final int NEVER = 100;
  private static final PeerId PEER = new PeerId(2);
  private static final InetAddress HERE = InetAddresses.forString("127.0.0.2");
  private static final InetAddress ELSEWHERE = InetAddresses.forString("127.0.0.3");
  private static final Greeting GREETING = new Greeting(PEER, 7, 0, List.of(), 0, 0, List.of());

  private final PeerLink link =
      new PeerLink(
          PEER,
          HostAndPort.fromParts("127.0.0.2", 1),
          address -> {
            throw new IOException("nothing is sent here");
          },
          1,
          LinkTiming.DEFAULT);
  private final DialedAddress dialed = new DialedAddress(link, HERE, 1);
  private final OutboundHalf half = link.outbound();

  @BeforeEach
  void dial() {
    half.dialing(dialed);
  }

  @Test
  void aPeerThatStopsGreetingLosesItsConnection() {
    half.greeted(dialed, GREETING, 0);
    assertThat(checksUntilClosed(() -> {})).isEqualTo(7);
    assertThat(half.contact(PEER)).isEmpty();
  }

  @Test
  void repliesKeepAConnectionWhosePingsWaitBehindABacklog() {
    half.greeted(dialed, GREETING, 0);
    assertThat(checksUntilClosed(half::replied)).isEqualTo(NEVER);
  }

  @Test
  void anEarlierReleaseKeepsItsConnectionButIsProvenOnlyByReplies() {
    assertThat(checksUntilClosed(() -> half.report(new Contact(PEER, 0, ELSEWHERE))))
        .isEqualTo(NEVER);
    assertThat(half.contact(PEER)).isEmpty();
    half.replied();
    assertThat(half.check()).isFalse();
    assertThat(half.contact(PEER)).contains(new Contact(PEER, 0, HERE));
  }

  @Test
  void aSilentConnectionIsClosedIfThePeerGreetsElsewhere() {
    assertThat(checksUntilClosed(() -> half.report(new Contact(PEER, 7, ELSEWHERE)))).isEqualTo(3);
  }

  @Test
  void aSilentConnectionIsClosedIfThePeerKeepsSayingThatItHearsNothing() {
    assertThat(checksUntilClosed(half::complained)).isEqualTo(3);
  }

  @Test
  void noReportTakesAConnectionFromAPeerThatGreetsOnIt() {
    Runnable both =
        () -> {
          half.report(new Contact(PEER, 8, ELSEWHERE));
          half.greeted(dialed, GREETING, 0);
        };
    assertThat(checksUntilClosed(both)).isEqualTo(NEVER);
  }

  @Test
  void aGreetingOnAFormerConnectionProvesNothing() {
    half.dialing(new DialedAddress(link, HERE, 1));
    half.greeted(dialed, GREETING, 0);
    assertThat(half.contact(PEER)).isEmpty();
  }

  private int checksUntilClosed(Runnable beforeEach) {
    int checks = 0;
    do {
      beforeEach.run();
    } while (++checks < NEVER && !half.check());
    return checks;
  }
}
