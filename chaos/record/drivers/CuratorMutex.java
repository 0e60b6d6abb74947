import io.holdfast.chaos.kit.Driver;
import io.holdfast.chaos.kit.Driver.Option;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.RetryNTimes;

/** Curator's InterProcessMutex, or its semaphore of one lease. A hold lasts as its session does. */
class CuratorMutex {
  private static final int SESSION_MILLIS_MAX = 10_000;

  /** The semaphore's first requests count as waiting, so it cannot succeed without a wait. */
  private static final int WAIT_MILLIS_MIN = 200;

  public static void main(String[] args) throws Exception {
    Driver.serve(
        "curator",
        client -> {
          int sessionMillis = (int) Math.min(client.ttlMillis(), SESSION_MILLIS_MAX);
          var curator =
              CuratorFrameworkFactory.newClient(
                  client.endpoints().get(0), sessionMillis, sessionMillis, new RetryNTimes(3, 100));
          curator.start();
          client.onClose(curator);
          return (name, hold) -> {
            String path = "/" + name;
            InterProcessLock lock =
                args[0].equals("semaphore")
                    ? new InterProcessSemaphoreMutex(curator, path)
                    : new InterProcessMutex(curator, path);
            var session = curator.getZookeeperClient().getZooKeeper();
            hold.ttlMillis(sessionMillis);
            // Any response shows that the session, and so the lock's node, was still there.
            hold.renew(() -> session.exists("/", false) != null);
            long waitMillis = Math.max(WAIT_MILLIS_MIN, hold.waitMillis());
            return lock.acquire(waitMillis, TimeUnit.MILLISECONDS) ? lock::release : null;
          };
        },
        Option.WAIT,
        Option.CANCEL,
        Option.MANY_LOCKS);
  }
}
