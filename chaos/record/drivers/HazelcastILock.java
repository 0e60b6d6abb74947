import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import io.holdfast.chaos.kit.Driver;

/** Hazelcast's ILock. Smart routing would bypass the harness's proxies. */
class HazelcastILock {
  public static void main(String[] args) throws Exception {
    Driver.serve(
        "hazelcast-ilock",
        client -> {
          var config = new ClientConfig().setProperty("hazelcast.logging.type", "none");
          var network = config.getNetworkConfig().setAddresses(client.endpoints());
          network.setSmartRouting(false).setConnectionAttemptLimit(Integer.MAX_VALUE);
          var grid = HazelcastClient.newHazelcastClient(config);
          client.onClose(grid::shutdown);
          return (name, hold) -> {
            var lock = grid.getLock(name);
            return lock.tryLock() ? lock::unlock : null;
          };
        });
  }
}
