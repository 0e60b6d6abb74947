package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Waits;
import io.holdfast.testing.InMemoryHoldfast;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@Tag("slow")
class LeaderlessSkipsTest {
  static class Reports {
    @LeaderOnly("reports")
    public String write() {
      return "written";
    }
  }

  @Test
  void eachSkipDuringAnOutageIsAWarning() throws Exception {
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient rival = holdfast.newClient();
        Lease unused = rival.lock("reports").acquire();
        LogLines log = new LogLines();
        var context = new AnnotationConfigApplicationContext()) {
      HoldfastClient client = holdfast.newClient();
      context.register(HoldfastGuards.class, Reports.class);
      context.registerBean(HoldfastClient.class, () -> client);
      context.refresh();
      Reports reports = context.getBean(Reports.class);
      assertThat(reports.write()).isNull();
      assertThat(context.getBean(HoldfastElections.class).lookup("reports").doubt().get())
          .isEmpty();

      holdfast.cutOff(client);
      Waits.await("a warning").until(() -> reports.write() == null && warnings(log) > 0);
      long before = warnings(log);
      assertThat(reports.write()).isNull();
      Waits.await("another warning").until(() -> warnings(log) > before);
      holdfast.heal(client);
    }
  }

  private static long warnings(LogLines log) {
    return log.lines().stream()
        .filter(it -> it.matches("WARNING .* known to lead election 'reports': .*unavailable.*"))
        .count();
  }
}
