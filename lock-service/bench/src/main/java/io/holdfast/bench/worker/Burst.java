package io.holdfast.bench.worker;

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
    String firstError) {
  /** Clients that hold a lease from before the burst until after it. */
  public static final int BYSTANDERS = 20;

  Line toLine() {
    return Line.of("burst")
        .with("hosts", hosts)
        .with("jobsRun", jobsRun)
        .with("repeats", repeats)
        .with("failedHosts", failedHosts)
        .with("p50Millis", p50Millis)
        .with("lastMillis", lastMillis)
        .with("connections", connections)
        .with("lostLeases", lostLeases)
        .with("elections", elections)
        .with("serverCpuMillis", serverCpuMillis)
        .with("clientCpuMillis", clientCpuMillis)
        .with("firstError", firstError);
  }

  /** Reads a worker's answer. */
  public static Burst fromLine(Line line) {
    return new Burst(
        line.integer("hosts"),
        line.integer("jobsRun"),
        line.integer("repeats"),
        line.integer("failedHosts"),
        line.real("p50Millis"),
        line.real("lastMillis"),
        line.number("connections"),
        line.integer("lostLeases"),
        line.number("elections"),
        line.real("serverCpuMillis"),
        line.real("clientCpuMillis"),
        line.text("firstError"));
  }
}
