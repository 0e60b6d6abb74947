import io.holdfast.chaos.kit.Driver;
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson's RLock with its watchdog. A hold relies only on its first lease. */
class RedissonTry {
  public static void main(String[] args) throws Exception {
    Driver.serve(
        "redisson",
        client -> {
          var config = new Config().setNettyThreads(1).setLockWatchdogTimeout(client.ttlMillis());
          config.setCodec(StringCodec.INSTANCE);
          var server = config.useSingleServer().setAddress("redis://" + client.endpoints().get(0));
          server.setConnectionMinimumIdleSize(1);
          var redisson = Redisson.create(config);
          client.onClose(redisson::shutdown);
          return (name, hold) -> {
            var lock = redisson.getLock(name);
            return lock.tryLock() ? lock::unlock : null;
          };
        },
        Driver.Option.CANCEL);
  }
}
