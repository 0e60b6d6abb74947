package io.holdfast.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jgroups.blocks.cs.NioServer;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.junit.jupiter.api.Test;

class LastingSelectorTest {
  @Test
  void aConnectionThatCannotBeAcceptedIsTriedAgain() throws Exception {
    InetAddress host = InetAddress.getLoopbackAddress();
    CountDownLatch tries = new CountDownLatch(3);
    try (NioServer server =
        new NioServer(new LastingSelector(), new DefaultSocketFactory(), host, 0, 0, null, 0, 0) {
          @Override
          protected void handleAccept(SelectionKey key) throws IOException {
            tries.countDown();
            throw new IOException("Too many open files");
          }
        }) {
      server.start();

      new Socket(host, ((IpAddress) server.localAddress()).getPort()).close();

      assertThat(tries.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
