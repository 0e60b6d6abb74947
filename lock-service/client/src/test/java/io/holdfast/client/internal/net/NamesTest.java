package io.holdfast.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class NamesTest {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final Names.Lookup FAILING =
      host -> {
        throw new UnknownHostException(host);
      };

  private final AtomicReference<Names.Lookup> server =
      new AtomicReference<>(host -> new InetAddress[] {HERE});
  private final Names names = new Names(host -> server.get().addressesOf(host));

  @Test
  void aNameKeepsItsAddressWhileTheServerFails() throws Exception {
    assertThat(names.addressesOf("peer").current()).isTrue();
    server.set(FAILING);

    assertThat(names.addressesOf("peer")).isEqualTo(new Names.Found(List.of(HERE), false));
    assertThatThrownBy(() -> names.addressesOf("other")).isInstanceOf(UnknownHostException.class);
  }

  @Test
  void aNameKeepsItsAddressWhileTheServerHangs() throws Exception {
    names.addressesOf("peer");
    CompletableFuture<InetAddress[]> late = new CompletableFuture<>();
    server.set(host -> late.join());

    assertThat(names.addressesOf("peer").addresses()).containsExactly(HERE);
    late.complete(new InetAddress[] {HERE});
  }

  @Test
  void anExpectedNameIsLookedUpBeforeItIsNeeded() throws Exception {
    CompletableFuture<String> asked = new CompletableFuture<>();
    server.set(
        host -> {
          asked.complete(host);
          return new InetAddress[] {HERE};
        });
    names.expect(Set.of("peer", "127.0.0.1"));
    assertThat(asked.join()).isEqualTo("peer");
    server.set(FAILING);

    assertThat(names.addressesOf("peer").addresses()).containsExactly(HERE);
    names.expect(Set.of());
    assertThatThrownBy(() -> names.addressesOf("peer")).isInstanceOf(UnknownHostException.class);
  }
}
