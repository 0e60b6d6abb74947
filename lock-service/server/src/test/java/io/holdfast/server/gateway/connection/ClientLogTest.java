package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.log.LoggedLines;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.EncoderException;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientLogTest {
  private static List<String> logged(Runnable work) {
    return LoggedLines.during("io.holdfast.gateway", work);
  }

  @Test
  void anErrorOnAConnectionIsLoggedButNotWhatAClientCanCause() {
    ClientLog log = new ClientLog();
    assertThat(logged(() -> log.connectionFailed(new DecoderException("Bearer secret")))).isEmpty();
    assertThat(logged(() -> log.connectionFailed(new NoSuchFieldError("ACCEPT_QUERY"))))
        .containsExactly("unexpected error on a client connection");
  }

  @Test
  void anErrorThatFailsAWriteIsLogged() {
    UnreadBytes unread = new UnreadBytes(1, unused -> {}, new ClientLog());
    Future<Void> write = Future.failedFuture(new EncoderException(new NoSuchMethodError()));
    assertThat(logged(() -> unread.track(1, write))).hasSize(1);
  }
}
