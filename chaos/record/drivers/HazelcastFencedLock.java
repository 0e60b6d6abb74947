import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import io.holdfast.chaos.kit.Driver;

/** Hazelcast's FencedLock. Smart routing would bypass the harness's proxies. */
class HazelcastFencedLock {
  public static void main(String[] args) throws Exception {
    Driver.serve(
        "hazelcast-fenced-lock",
        client -> {
          var config = new ClientConfig().setProperty("hazelcast.logging.type", "none");
          var network = config.getNetworkConfig().setAddresses(client.endpoints());
          network.setSmartRouting(false).setConnectionAttemptLimit(Integer.MAX_VALUE);
          var grid = HazelcastClient.newHazelcastClient(config);
          client.onClose(grid::shutdown);
          return (name, hold) -> {
            var lock = grid.getCPSubsystem().getLock(name);
            long fence = lock.tryLockAndGetFence();
            hold.token(fence);
            return fence == 0 ? null : lock::unlock;
          };
        });
  }
}
