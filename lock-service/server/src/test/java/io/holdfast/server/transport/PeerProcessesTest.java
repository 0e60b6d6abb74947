package io.holdfast.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.holdfast.server.transport.PeerProcesses.Sender;
import io.holdfast.server.transport.TransportMetrics.Duplicate;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerProcessesTest {
  private static final InetAddress HOME = InetAddresses.forString("192.0.2.1");
  private static final InetAddress AWAY = InetAddresses.forString("192.0.2.9");
  private static final InetAddress NAT = InetAddresses.forString("192.0.2.200");
  private static final long ORIGINAL = 0x1234_0000_0007L;
  private static final long COPY = 8;
  private static final long STORE = 33;

  private Set<InetAddress> stored = Set.of(HOME);
  private final PeerProcesses processes = new PeerProcesses(() -> stored, LinkTiming.DEFAULT);

  @Test
  void theProcessThatDoesNotGreetAtTheStoredAddressIsIgnored() {
    runBoth();

    assertThat(send(COPY, AWAY)).isEqualTo(Sender.IGNORED);
    assertThat(processes.greeted(COPY, STORE, AWAY)).isFalse();
    assertThat(send(ORIGINAL, HOME)).isEqualTo(Sender.NEW);
    assertThat(duplicate()).contains(new Duplicate("stored", "192.0.2.9", true));
  }

  @Test
  void theSourceOfFramesDoesNotDecide() {
    repeat(
        () -> {
          send(ORIGINAL, NAT);
          processes.greeted(ORIGINAL, STORE, HOME);
          send(COPY, HOME);
        });

    assertThat(processes.ignores(COPY)).isTrue();
    assertThat(processes.ignores(ORIGINAL)).isFalse();
  }

  @Test
  void aCopyStaysIgnoredThroughManyRestartsOfTheOriginal() {
    runBoth();
    for (long epoch = 100; epoch < 100 + 3 * PeerProcesses.REMEMBERED_MAX; epoch++) {
      assertThat(send(epoch, HOME)).isEqualTo(Sender.NEW);
      processes.greeted(epoch, STORE, HOME);
    }
    repeat(() -> {});
    assertThat(duplicate()).as("while it is silent").isEmpty();

    repeat(() -> assertThat(send(COPY, AWAY)).isEqualTo(Sender.IGNORED));
    assertThat(duplicate()).isPresent();
  }

  @Test
  void anotherProcessAtTheHostOfACopyIsHeard() {
    runBoth();
    repeat(() -> assertThat(send(9, AWAY)).isNotEqualTo(Sender.IGNORED));
  }

  @Test
  void theRolesSwapWhenTheNameLeadsToTheCopy() {
    runBoth();
    stored = Set.of(AWAY);
    repeat(
        () -> {
          assertThat(processes.greeted(COPY, STORE, AWAY)).isTrue();
          send(ORIGINAL, HOME);
        });

    assertThat(duplicate()).contains(new Duplicate("stored", "192.0.2.1", true));
  }

  @Test
  void twoProcessesAreOnlyReportedIfBothOrNeitherIsAtTheStoredAddress() {
    for (Set<InetAddress> hosts : Set.of(Set.of(NAT), Set.of(HOME, AWAY))) {
      stored = hosts;
      runBoth();

      assertThat(processes.ignores(COPY) || processes.ignores(ORIGINAL)).isFalse();
      assertThat(duplicate()).contains(new Duplicate("192.0.2.1", "192.0.2.9", false));
    }
  }

  @Test
  void restartsWhoseFramesInterleaveAreNoCopy() {
    for (long epoch = 2; epoch < 50; epoch++) {
      for (int frame = 0; frame < 20; frame++) {
        assertThat(send(epoch, NAT)).isNotEqualTo(Sender.IGNORED);
        send(epoch - 1, NAT);
      }
      processes.greeted(epoch, STORE, HOME);
      processes.check();
      assertThat(duplicate()).isEmpty();
    }
  }

  @Test
  void lateFramesFromTheStoredAddressDoNotExcludeAPeerThatHasMoved() {
    processes.greeted(ORIGINAL, STORE, HOME);
    repeat(
        () -> {
          send(ORIGINAL, HOME);
          assertThat(send(COPY, AWAY)).isNotEqualTo(Sender.IGNORED);
        });
  }

  @Test
  void framesOfTheFirstFormatAreFromTheProcessThatGreets() {
    repeat(
        () -> {
          processes.greeted(ORIGINAL, STORE, HOME);
          send(0x48464C_0A_00000007L, NAT);
        });

    assertThat(duplicate()).isEmpty();
  }

  private void runBoth() {
    repeat(
        () -> {
          processes.greeted(ORIGINAL, STORE, HOME);
          send(COPY, AWAY);
        });
  }

  private void repeat(Runnable betweenChecks) {
    for (int check = 0; check < 30; check++) {
      betweenChecks.run();
      processes.check();
    }
  }

  private Sender send(long epoch, InetAddress from) {
    return processes.isSteady(epoch) ? Sender.KNOWN : processes.sent(epoch, from);
  }

  private Optional<Duplicate> duplicate() {
    return processes.duplicate("stored");
  }
}
