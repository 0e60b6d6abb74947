package io.holdfast.service.metrics;

/**
 * The requests of a peer's clients that were refused by one limit or a share of it.
 *
 * @param limit the {@code field} of the refusals
 * @param count since the peer started
 * @param client the principal or address that was refused last
 * @param message of the last refusal
 */
public record LimitRefusals(String limit, long count, String client, String message) {}
