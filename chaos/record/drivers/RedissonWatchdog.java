import io.holdfast.chaos.kit.Driver;
import java.util.concurrent.atomic.AtomicLong;
import org.redisson.Redisson;
import org.redisson.RedissonLock;
import org.redisson.api.RFuture;
import org.redisson.config.Config;

/** Redisson's RLock. A hold counts from the start of the watchdog's last successful renewal. */
class RedissonWatchdog {
  public static void main(String[] args) throws Exception {
    Driver.serve(
        "redisson",
        client -> {
          var config = new Config().setNettyThreads(1).setLockWatchdogTimeout(client.ttlMillis());
          var server = config.useSingleServer().setAddress("redis://" + client.endpoints().get(0));
          server.setConnectionMinimumIdleSize(1);
          var redisson = (Redisson) Redisson.create(config);
          client.onClose(redisson::shutdown);
          return (name, hold) -> {
            var sent = new AtomicLong(millis());
            hold.remainingMillis(() -> sent.get() + client.ttlMillis() * 95 / 100 - millis());
            var lock =
                new RedissonLock(redisson.getConnectionManager().getCommandExecutor(), name) {
                  @Override
                  protected RFuture<Boolean> renewExpirationAsync(long thread) {
                    long now = millis();
                    var renewal = super.renewExpirationAsync(thread);
                    renewal.thenAccept(renewed -> sent.set(renewed ? now : sent.get()));
                    return renewal;
                  }
                };
            return lock.tryLock() ? lock::unlock : null;
          };
        });
  }

  private static long millis() {
    return System.nanoTime() / 1_000_000;
  }
}
