package io.holdfast.locks.view;

import io.holdfast.api.JobRecord;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import java.util.List;

/**
 * A lock that has a record of periods, at one moment.
 *
 * @param periods oldest first, up to the last granted one
 */
public record JobView(
    LockView lock, JobRecord record, JobTiming timing, List<PeriodEntry> periods) {}
