package io.holdfast.bench.worker;

import java.io.Serializable;

/**
 * What happened when many new clients started at one instant.
 *
 * @param jobsRun of one for each host
 * @param repeats runs of a job after its first
 * @param failedHosts whose client reported an error at any step, or did not end in time
 * @param p50Millis from that instant to the start of the jobs that ran; NaN if none did
 * @param lastMillis the same for the last of them
 * @param connections TCP connections that were opened on this machine meanwhile
 * @param lostLeases of the bystanders
 * @param elections by how much the cluster's term rose
 * @param firstError empty if no host or bystander failed
 */
public record Burst(
    int hosts,
    int jobsRun,
    int repeats,
    int failedHosts,
    double p50Millis,
    double lastMillis,
    long connections,
    int lostLeases,
    long elections,
    double serverCpuMillis,
    double clientCpuMillis,
    String firstError)
    implements Serializable {
  /** Clients that hold a lease from before the burst until after it. */
  public static final int BYSTANDERS = 20;
}
