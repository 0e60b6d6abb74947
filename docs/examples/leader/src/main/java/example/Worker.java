package example;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;

/** Start it on several machines: one works, the others wait to take over. */
public final class Worker {
  private static final String DEV_CLUSTER = "localhost:7070,localhost:7071,localhost:7072";

  public static void main(String[] args) throws InterruptedException {
    HoldfastClient holdfast = HoldfastClient.connect(args.length > 0 ? args[0] : DEV_CLUSTER);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(holdfast::close)); // stops the work, then hands over
    System.out.println("waiting to lead");
    holdfast.election("example/worker").lead(Worker::lead).awaitClosed();
  }

  /** Runs in each term, and is interrupted at its end. If it throws, another process takes over. */
  private static void lead(Leadership leadership) throws InterruptedException {
    System.out.println("leading under token " + leadership.token());
    try {
      for (int task = 1; leadership.isLeader(); task++) {
        System.out.println("task " + task);
        Thread.sleep(1000);
      }
    } finally {
      System.out.println("no longer leading");
    }
  }

  private Worker() {}
}
