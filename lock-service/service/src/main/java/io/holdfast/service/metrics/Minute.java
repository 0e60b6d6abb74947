package io.holdfast.service.metrics;

/**
 * What the whole cluster did in one minute, as one peer saw it.
 *
 * @param grants locks granted
 * @param waits requests that joined a queue
 * @param sessionsExpired sessions that ended because they were silent
 * @param medianMicros within this time the peer answered half of its clients' changes; -1 if they
 *     asked for none
 * @param slowMicros within this time it answered 99 of 100
 */
public record Minute(
    long grants, long waits, long sessionsExpired, long medianMicros, long slowMicros) {}
