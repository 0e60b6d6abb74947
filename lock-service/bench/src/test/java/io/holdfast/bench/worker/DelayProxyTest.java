package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "Linux, for 127.0.0.2 and /proc")
class DelayProxyTest {
  private static final Duration DELAY = Duration.ofMillis(20);
  private static final int MEMBER = 0;

  private final int port = Members.freePorts(1).get(0);
  private final ServerSocket member =
      new ServerSocket(port, 2, InetAddress.getByName(DelayProxy.BEHIND));
  private final DelayProxy proxy = new DelayProxy();

  DelayProxyTest() throws IOException {}

  @BeforeEach
  void forward() throws IOException {
    proxy.forward(MEMBER, port, Duration.ZERO);
  }

  @AfterEach
  void close() throws IOException {
    proxy.close();
    member.close();
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static void pass(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(7);
    assertThat(to.getInputStream().read()).isEqualTo(7);
  }

  @Test
  void bytesArriveLateInBothDirectionsAndBeforeTheClose() throws Exception {
    try (Socket from = connect()) {
      long began;
      try (Socket to = member.accept()) {
        proxy.setDelay(DELAY);
        began = System.nanoTime();
        from.getOutputStream().write(new byte[] {1, 2, 3});
        to.getOutputStream().write(to.getInputStream().readNBytes(3));
      }

      assertThat(from.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
      assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(2 * DELAY.toNanos());
      assertThat(proxy.takeDelays().getValueAtPercentile(1))
          .isGreaterThanOrEqualTo(DELAY.toNanos() / 1_000);
    }
  }

  @Test
  void aReceiverThatDoesNotReadHoldsUpNoOtherAndLosesNothing() throws Exception {
    byte[] sent = new byte[16 << 20];
    new Random(1).nextBytes(sent);
    try (Socket from = connect();
        Socket stalled = member.accept();
        Socket other = connect();
        Socket reading = member.accept()) {
      from.getOutputStream().write(sent);

      pass(other, reading);

      assertThat(Arrays.mismatch(stalled.getInputStream().readNBytes(sent.length), sent))
          .isEqualTo(-1);
    }
  }

  @Test
  void aLinkIsNearIfOneOfTheTwoMembersConnectedToTheOther() throws Exception {
    long self = ProcessHandle.current().pid();
    long other = ProcessHandle.current().parent().orElseThrow().pid();

    assertThat(isNear(Map.of(MEMBER, other, 1, self))).isTrue();
    assertThat(isNear(Map.of(MEMBER, other, 1, other))).as("from a third").isFalse();
    assertThat(isNear(Map.of(2, other, 1, self))).as("to a third").isFalse();
  }

  /** Whether a connection from this process is near, also after the delays are set again. */
  private boolean isNear(Map<Integer, Long> pids) throws IOException {
    proxy.setDelays(Duration.ZERO, Duration.ZERO, pids);
    try (Socket from = connect()) {
      try (Socket to = member.accept()) {
        pass(from, to);
        proxy.setDelays(Duration.ZERO, Duration.ZERO, pids);
        pass(to, from);
      }
      assertThat(from.getInputStream().read()).as("the close, behind all writes").isEqualTo(-1);
    }
    long near = proxy.takeNearDelays().getTotalCount();
    assertThat(new long[] {near, proxy.takeDelays().getTotalCount()})
        .containsExactlyInAnyOrder(0, 2);
    return near > 0;
  }
}
