package io.holdfast.locks;

import io.holdfast.api.JobRecord;

/** A lock that has a record of periods, at one moment. */
public record JobView(LockView lock, JobRecord record) {}
