package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Adds Holdfast's clients to the environment of a real cluster. */
record RealClients(Environment base) implements HoldfastEnvironment {
  @Override
  public long nowNanos() {
    return base.nowNanos();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    base.after(delayNanos, task);
  }

  @Override
  public RandomGenerator random() {
    return base.random();
  }

  @Override
  public List<String> endpoints() {
    return base.endpoints();
  }

  @Override
  public TestClient newClient(ClientOptions options) {
    return new RealTestClient(endpoints(), options, this::execute);
  }

  @Override
  public Optional<HttpCaller> http() {
    return Optional.of(new RealHttpCaller(endpoints(), this::execute));
  }

  @Override
  public Optional<Threads> threads() {
    return Optional.of(
        new Threads() {
          @Override
          public Thread start(String name, Runnable work) {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            thread.start();
            return thread;
          }

          @Override
          public HoldfastClient newClient(UnaryOperator<ClientBuilder> options) {
            return options.apply(Keychain.clientOf(endpoints())).build();
          }
        });
  }

  private void execute(Runnable task) {
    base.after(0, task);
  }
}
