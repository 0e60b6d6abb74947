package example;

import io.holdfast.checker.Recorder;
import io.holdfast.checker.model.Models;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingCluster;
import org.junit.jupiter.api.Test;

/** Is Curator's lock held by one client at a time, also while a server of ZooKeeper dies? */
class ZooKeeperLockTest {
  @Test
  void theLockIsHeldByOneClientAtATime() throws Exception {
    Recorder recorder = new Recorder();
    try (TestingCluster servers = new TestingCluster(3)) {
      servers.start();
      // Each client has one round, so an exception ends its session and frees the lock.
      recorder.repeat(4, 1, (client, round) -> {
        try (CuratorFramework zooKeeper =
            CuratorFrameworkFactory.newClient(servers.getConnectString(), new RetryOneTime(1_000))) {
          zooKeeper.start();
          InterProcessMutex lock = new InterProcessMutex(zooKeeper, "/lock");
          for (int hold = 0; hold < 25; hold++) {
            recorder.run("acquire", lock::acquire);
            recorder.run("release", lock::release);
            if (client == 0 && hold == 12) {
              recorder.fault("kill");
              servers.killServer(servers.getInstances().iterator().next());
            }
          }
        }
      });
    }
    recorder.assertLinearizable(Models.named("reentrant-mutex"));
  }
}
