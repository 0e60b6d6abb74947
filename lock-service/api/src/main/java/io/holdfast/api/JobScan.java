package io.holdfast.api;

import java.util.Map;

/**
 * How far a request with a {@link JobFilter} has got.
 *
 * @param nowMillis the answering peer's wall clock
 * @param after where the request for further rows continues; empty if there are none
 * @param counts on request, the jobs that were looked at and match the search, by state
 * @param countAfter where the request for further counts continues; empty if all are counted
 */
public record JobScan(
    long nowMillis, String after, Map<JobState, Integer> counts, String countAfter) {}
