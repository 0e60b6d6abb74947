package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class ShortagesTest {
  private static final long ENOUGH = 1L << 40;

  @Test
  void whatIsShortIsNamedBeforeItIsUsedUp() {
    assertThat(Shortages.of(50, ENOUGH, ENOUGH)).isEmpty();
    assertThat(Shortages.of(86, ENOUGH, ENOUGH)).get().asString().contains("heap");
    assertThat(Shortages.of(50, 1 << 20, ENOUGH)).get().asString().contains("data.dir");
    assertThat(Shortages.of(50, ENOUGH, 31)).get().asString().contains("file descriptors");
  }

  @Test
  void aCountThatFailsForLackOfADescriptorMeansThatNoneIsFree() {
    Object starved =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {UnixOperatingSystemMXBean.class},
            (proxy, method, arguments) -> {
              throw new InternalError("errno: 24");
            });

    assertThat(Shortages.freeDescriptors((UnixOperatingSystemMXBean) starved)).isZero();
  }
}
