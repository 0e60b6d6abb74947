package io.holdfast.service.metrics;

import io.holdfast.api.JobState;
import io.holdfast.locks.JobHandle;
import io.holdfast.locks.JobHealth;
import io.holdfast.locks.LockStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * One pass over all jobs that finds those in trouble, in slices that keep the event loop's turns
 * short. The result depends only on the replicated records and the clock, and every peer sweeps, so
 * a new leader reports what the old one did.
 */
final class JobSweep {

  private final List<Tally> tallies =
      Arrays.stream(JobState.values()).filter(JobState::isTrouble).map(Tally::new).toList();
  private String after = "";

  /** Judges the next slice, and returns whether it was the last. */
  boolean advance(LockStateMachine machine, long wallMillis, int jobsMax) {
    Iterator<JobHandle> jobs = machine.jobs().handles("", after);
    for (int left = jobsMax; left > 0 && jobs.hasNext(); left--) {
      JobHealth job = jobs.next().health(wallMillis);
      after = job.lock().value();
      if (job.state().isTrouble()) {
        tallies.forEach(tally -> tally.offer(job));
      }
    }
    return !jobs.hasNext();
  }

  List<JobTrouble> found() {
    return tallies.stream().map(it -> new JobTrouble(it.state, it.count, it.names)).toList();
  }

  private static final class Tally {
    private final JobState state;
    private final List<String> names = new ArrayList<>();
    private int count;

    Tally(JobState state) {
      this.state = state;
    }

    void offer(JobHealth job) {
      if (state == JobState.MISSED ? job.hasMissed() : job.state() == state) {
        count++;
        if (names.size() < JobTrouble.NAMES_MAX) {
          names.add(job.lock().value());
        }
      }
    }
  }
}
