import io.holdfast.chaos.kit.Driver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryOneTime;

/** Curator's LeaderLatch. A hold is the leadership of one node; a later node is another term. */
class CuratorLatch {
  private static final int SESSION_MILLIS_MAX = 10_000;

  public static void main(String[] args) throws Exception {
    Driver.serve(
        "curator",
        client -> {
          int sessionMillis = (int) Math.min(client.ttlMillis(), SESSION_MILLIS_MAX);
          var curator =
              CuratorFrameworkFactory.newClient(
                  client.endpoints().get(0), sessionMillis, sessionMillis, new RetryOneTime(100));
          curator.start();
          client.onClose(curator);
          return (name, hold) -> {
            var latch = new LeaderLatch(curator, "/" + name);
            curator.createContainers("/" + name);
            if (!latch.getParticipants().isEmpty()) {
              return null;
            }
            latch.start();
            if (!latch.await(1, TimeUnit.SECONDS)) {
              latch.close();
              throw new TimeoutException("another candidate may lead");
            }
            String node = latch.getOurPath();
            // A client notices a silent server when a third of its session is left.
            hold.remainingMillis(
                () ->
                    latch.hasLeadership() && node.equals(latch.getOurPath())
                        ? sessionMillis / 6
                        : 0);
            return () -> {
              latch.close();
              if (curator.checkExists().forPath(node) != null) {
                throw new TimeoutException("the node is not deleted yet");
              }
            };
          };
        });
  }
}
