package io.holdfast.bench.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.worker.Members;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class DelayProxyTest {
  private static final Duration DELAY = Duration.ofMillis(20);

  @Test
  void bytesArriveLateInBothDirectionsAndBeforeTheClose() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket target = new ServerSocket(0, 1, loopback);
        DelayProxy proxy = new DelayProxy(DELAY);
        Socket near =
            new Socket(
                loopback,
                proxy.forward(Members.address(0), Members.address(target.getLocalPort())))) {
      long began;
      try (Socket far = target.accept()) {
        began = System.nanoTime();
        near.getOutputStream().write(new byte[] {1, 2, 3});
        far.getOutputStream().write(far.getInputStream().readNBytes(3));
      }

      assertThat(near.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
      assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(2 * DELAY.toNanos());
      Histogram micros = proxy.takeDelays();
      assertThat(micros.getValueAtPercentile(1)).isGreaterThanOrEqualTo(DELAY.toNanos() / 1_000);
    }
  }
}
