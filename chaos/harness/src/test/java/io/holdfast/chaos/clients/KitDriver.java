package io.holdfast.chaos.clients;

import io.holdfast.chaos.kit.Client;
import io.holdfast.chaos.kit.Driver;
import io.holdfast.chaos.kit.Hold;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/** For {@link DriverKitTest}: locks in memory, whose names select their behaviour. */
final class KitDriver {
  private static final Map<String, ReentrantLock> LOCKS = new ConcurrentHashMap<>();
  private static final Set<Client> REFUSED = ConcurrentHashMap.newKeySet();

  private KitDriver() {}

  public static void main(String[] args) throws IOException {
    Driver.serve(
        "memory",
        KitDriver::connect,
        switch (args.length == 0 ? "" : args[0]) {
          case "opt-in" ->
              new Driver.Option[] {
                Driver.Option.WAIT, Driver.Option.CANCEL, Driver.Option.MANY_LOCKS
              };
          case "opt-out" -> new Driver.Option[] {Driver.Option.NO_MANY_LOCKS};
          default -> new Driver.Option[0];
        });
  }

  private static Driver.Locks connect(Client client) throws IOException {
    System.out.println("a library's banner");
    if (client.host().equals("flaky") && REFUSED.add(client)) {
      throw new IOException("port " + client.port());
    }
    client.onClose(LOCKS::clear);
    return KitDriver::tryLock;
  }

  private static AutoCloseable tryLock(String name, Hold hold) throws Exception {
    if (name.equals("broken badly")) {
      throw new AssertionError(name);
    }
    if (name.startsWith("broken")) {
      throw new IOException(name);
    }
    ReentrantLock lock = LOCKS.computeIfAbsent(name, unused -> new ReentrantLock());
    hold.token(Long.MAX_VALUE);
    if (name.startsWith("waits")) {
      hold.token(hold.waitMillis());
    }
    switch (name) {
      case "blocks" -> Thread.sleep(Long.MAX_VALUE);
      case "ignores" -> {
        if (!lock.tryLock()) {
          return null;
        }
        return () -> {
          // As a library's request does, this fails on an interrupted thread.
          Thread.sleep(1);
          lock.unlock();
        };
      }
      case "down" -> throw new Driver.Unavailable(name);
      case "lost" -> hold.lose();
      case "counted" -> hold.remainingMillis(() -> 42);
      case "brief" -> hold.ttlMillis(150);
      case "renewed", "revoked" -> {
        hold.ttlMillis(150);
        hold.renew(() -> name.equals("renewed") && lock.isHeldByCurrentThread());
      }
      default -> {}
    }
    if (name.startsWith("thread")) {
      hold.token(Thread.currentThread().getId());
    }
    AutoCloseable unlock = name.equals("stolen") ? hold::lose : lock::unlock;
    return lock.tryLock() ? unlock : null;
  }
}
