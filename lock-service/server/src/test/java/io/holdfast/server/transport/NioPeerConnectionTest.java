package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.fixtures.Waits;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.PeerConnection.Taken;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.Test;

class NioPeerConnectionTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void aPingAndAFrameDoNotMixWhileTheKernelIsFull() throws Exception {
    byte[] frame = new byte[8 << 20];
    Arrays.fill(frame, (byte) 7);
    TCP protocol = new TCP();
    protocol.setBindAddr(LOOPBACK).setThreadFactory(new LastingSelector());
    try (SelectorServer server = new SelectorServer(protocol, source -> new SlowPacket(() -> {}));
        ServerSocket receiver = new ServerSocket(0, 1, LOOPBACK)) {
      server.sendBufferSize(64 << 10);
      server.start();
      PeerConnection connection = connect(server, receiver.getLocalPort());
      try (Socket socket = receiver.accept()) {
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        connection.write(frame, 0, 0);
        await("the frame is begun")
            .until(() -> connection.offer(frame, frame.length) == Taken.BEGUN);
        assertThat(connection.offer(frame, 1)).isEqualTo(Taken.NOTHING);
        FutureTask<Boolean> ping =
            new FutureTask<>(
                () -> {
                  connection.write(frame, 0, 0);
                  return true;
                });
        new Thread(ping).start();

        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.readInt()).isZero();
        assertThat(Arrays.mismatch(in.readNBytes(in.readInt()), frame)).isNegative();
        assertThat(in.readInt()).isZero();
        assertThat(ping.get(Waits.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
      } finally {
        connection.abort();
      }
    }
  }

  private static PeerConnection connect(SelectorServer server, int port) throws Exception {
    PeerLink link =
        new PeerLink(
            new PeerId(2),
            HostAndPort.fromParts(LOOPBACK.getHostAddress(), port),
            address -> {
              throw new IOException("the link is not used");
            },
            1,
            LinkTiming.DEFAULT);
    PeerConnection connection = new NioPeerConnection(new IpAddress(LOOPBACK, port), server, link);
    connection.open();
    return connection;
  }
}
