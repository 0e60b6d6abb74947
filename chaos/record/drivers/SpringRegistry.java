import io.holdfast.chaos.kit.Driver;
import java.time.Duration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** Spring Integration's RedisLockRegistry. */
class SpringRegistry {
  public static void main(String[] args) throws Exception {
    Driver.serve(
        "spring-integration",
        client -> {
          var server = new RedisStandaloneConfiguration(client.host(), client.port());
          var timeout = Duration.ofMillis(client.timeoutMillis());
          var pool = JedisClientConfiguration.builder().readTimeout(timeout).usePooling().build();
          var connections = new JedisConnectionFactory(server, pool);
          connections.afterPropertiesSet();
          client.onClose(connections::destroy);
          var registry = new RedisLockRegistry(connections, "locks", client.ttlMillis());
          return (name, hold) -> {
            var lock = registry.obtain(name);
            return lock.tryLock() ? lock::unlock : null;
          };
        });
  }
}
