package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Sender;
import io.holdfast.server.transport.Greeting.Contact;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jgroups.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The links of peer 1, over connections that send nothing. */
class LinkWatchTest {
  private static final PeerId TWO = new PeerId(2);
  private static final PeerId THREE = new PeerId(3);
  private static final InetAddress HERE = InetAddresses.forString("127.0.0.2");
  private static final InetAddress ELSEWHERE = InetAddresses.forString("127.0.0.3");

  private final List<DialedAddress> dialed = new ArrayList<>();
  private final List<PeerConnection> closed = new ArrayList<>();
  private final PeerLink two = linkTo(TWO);
  private final PeerLink three = linkTo(THREE);
  private final CopyNotices notices = new CopyNotices(1, LinkTiming.DEFAULT);
  private final LinkWatch watch =
      new LinkWatch(
          new TransportSettings.Identity(TestPeer.CLUSTER, new PeerId(1), 1),
          () -> Map.of(TWO, two, THREE, three),
          closed::add,
          new Refusals(),
          notices);
  private boolean shakingHands;
  private boolean wrongCertificate;

  @ParameterizedTest
  @CsvSource({"0, 0, true", "5, 5, true", "5, 6, false", "0, 6, false", "5, 0, false"})
  void addressesAreTakenOnlyFromTheSameCluster(long own, long theirs, boolean taken) {
    watch.speaksAs(new Sender(new PeerId(1), 0, own, 0));
    ping();
    respond(
        new Greeting(TWO, 7, theirs, List.of(new Contact(THREE, 7, ELSEWHERE)), 0, 0, List.of()));
    assertThat(three.outbound().reportedHost()).isEqualTo(taken ? ELSEWHERE : null);
    assertThat(closed).isEmpty();

    respond(new Greeting(THREE, 7, theirs, List.of(), 0, 0, List.of()));
    assertThat(three.outbound().reportedHost()).isEqualTo(taken ? HERE : null);
    assertThat(closed).as("the connection to the wrong peer").hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void theHostOfAnotherPeerIsNotDialedForEveryMessage(boolean certificateTells) {
    wrongCertificate = certificateTells;
    long begunNanos = System.nanoTime();
    ping();
    if (!certificateTells) {
      respond(new Greeting(THREE, 7, 0, List.of(), 0, 0, List.of()));
    }
    await("the host is dialed again")
        .until(
            () -> {
              ping();
              return dialed.size() > 1;
            });
    assertThat(System.nanoTime() - begunNanos)
        .isGreaterThanOrEqualTo(HostChoice.WRONG_HOST_PAUSE_NANOS);
  }

  @Test
  void aWrongHostDoesNotDelayTheOthers() throws IOException {
    HostChoice hosts = new HostChoice(HERE.getHostAddress(), List.of(() -> HERE, () -> ELSEWHERE));
    hosts.wrong(HERE, 0);
    assertThatThrownBy(() -> hosts.next(false, 1)).isInstanceOf(ConnectException.class);
    assertThat(hosts.next(false, 1)).isEqualTo(ELSEWHERE);
    assertThat(hosts.next(false, HostChoice.WRONG_HOST_PAUSE_NANOS)).isEqualTo(HERE);
  }

  @Test
  void aSlowHandshakeDoesNotCountAsSilence() {
    shakingHands = true;
    ping();
    for (int check = 0; check < 5; check++) {
      two.outbound().complained();
      assertThat(two.check()).isNull();
    }
    shakingHands = false;
    two.outbound().complained();
    assertThat(two.check()).isNull();
  }

  @Test
  void aConnectionIsSilentOnceItsLastGreetingIsOld() {
    assertThat(two.mayDeliver()).isFalse();
    ping();
    await("no longer new").until(() -> !two.mayDeliver());
    Greeting greeting = new Greeting(TWO, 7, 0, List.of(), 1, 0, List.of());
    long minute = 60_000_000_000L;
    two.outbound().greeted(dialed.get(0), greeting, System.nanoTime() + minute);
    assertThat(two.mayDeliver()).isTrue();
    two.outbound().greeted(dialed.get(0), greeting, System.nanoTime() - minute);
    assertThat(two.mayDeliver()).isFalse();
  }

  private void ping() {
    two.write(new byte[0], 0, 0, 0);
  }

  private void respond(Greeting greeting) {
    watch.response(dialed.get(dialed.size() - 1), greeting.encode(TestPeer.CLUSTER));
  }

  private PeerLink linkTo(PeerId peer) {
    return new PeerLink(
        peer, HostAndPort.fromParts(HERE.getHostAddress(), 1), Mute::new, 1, LinkTiming.DEFAULT);
  }

  private final class Mute implements PeerConnection {
    private final DialedAddress address;

    Mute(DialedAddress address) {
      this.address = address;
    }

    @Override
    public PeerLink link() {
      return address.link();
    }

    @Override
    public Address peerAddress() {
      return address;
    }

    @Override
    public void open() throws IOException {
      dialed.add(address);
      if (wrongCertificate) {
        throw new SSLPeerUnverifiedException("another peer's certificate");
      }
    }

    @Override
    public boolean isShakingHands() {
      return shakingHands;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {}

    @Override
    public Taken offer(byte[] bytes, int length) {
      return Taken.ALL;
    }

    @Override
    public void finish() {}

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void disown() {}

    @Override
    public boolean isMissed() {
      return false;
    }

    @Override
    public void abort() {}
  }
}
