package io.holdfast.experiments;

import io.holdfast.client.Candidate;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;

/** Runs one of the two election recipes of the Java page. */
final class JavaElections {
  private final HoldfastClient client = HoldfastClient.fromEnvironment();
  private volatile Runnable resign = () -> {};

  void serve(String row, String electionCase) {
    if (row.equals("java-start-stop")) {
      startAndStop(new TaskThread(electionCase));
    } else if (electionCase.equals("returns")) { // The recipe's loop never does.
      obey(client.election("poller").lead(me -> Tasks.runUntilDone(me.token())));
    } else {
      loop();
    }
  }

  private void loop() {
    Candidate candidate = client.election("poller").lead(me -> {   // runs on its own thread in each term
      while (me.isLeader()) {
        poll(me.token());
        Thread.sleep(100);
      }
    });
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));
    obey(candidate);
  }

  private void poll(long token) {
    resign = CurrentLease.get()::release;
    Tasks.run(token);
  }

  private void startAndStop(TaskThread scheduler) {
    Candidate candidate = client.election("scheduler").lead(
        me -> scheduler.start(me.token(), me::close),   // it calls me.close() if it fails later
        me -> scheduler.stop());                        // must wait until the work has stopped
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));
    resign = scheduler::resign;
    obey(candidate);
  }

  private void obey(Candidate candidate) {
    Tasks.obey(() -> resign.run(), candidate::close);
  }
}
