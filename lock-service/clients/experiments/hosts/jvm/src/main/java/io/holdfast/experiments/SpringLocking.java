package io.holdfast.experiments;

import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.HoldfastGuards;
import io.holdfast.spring.HoldfastLock;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** The row of {@link HoldfastLock}, whose time limits are constants. */
final class SpringLocking implements Locking {
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  static class Guarded {
    @HoldfastLock(value = "{*names}", waitFor = "30d")
    public void patiently(List<String> names, Callable<?> work) throws Exception {
      work.call();
    }

    @HoldfastLock(value = "{*names}", waitFor = "10ms")
    public void withLimit(List<String> names, Callable<?> work) throws Exception {
      work.call();
    }

    @HoldfastLock(value = "{*names}", waitFor = "30d", maxHold = "5ms")
    public void withMaxHold(List<String> names, Callable<?> work) throws Exception {
      work.call();
    }
  }

  SpringLocking(HoldfastClient client) {
    context.register(HoldfastGuards.class, Guarded.class);
    context.registerBean(HoldfastClient.class, () -> client);
    // So that the client is closed while a guarded method still runs.
    System.setProperty("spring.lifecycle.timeout-per-shutdown-phase", "100ms");
    DefaultLifecycleProcessor shutdown = new DefaultLifecycleProcessor();
    shutdown.setTimeoutPerShutdownPhase(100);
    context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> shutdown);
    context.refresh();
  }

  @Override
  public void under(List<String> names, Terms terms, Callable<?> work) throws Exception {
    Guarded guarded = context.getBean(Guarded.class);
    switch (terms.way()) {
      case CANCEL, NEVER -> guarded.patiently(names, work);
      case LIMIT -> guarded.withLimit(names, work);
      case EXPIRE -> guarded.withMaxHold(names, work);
    }
  }

  @Override
  public void close() {
    context.close();
  }
}
