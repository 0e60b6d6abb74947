/**
 * The HTTP API: routes, JSON bodies, long polls, server-sent events, and the pages for health and
 * metrics. Start with {@link io.holdfast.server.gateway.http.HttpHandler}, which finds a request's
 * {@code Endpoint}. {@code StreamHandler} turns a request for an upgrade into a stream.
 *
 * <p>Each request is an {@link io.holdfast.server.gateway.http.HttpCall}, which ends exactly once:
 * with an answer, an error or a closed connection. An exception becomes the answer, because a call
 * that never ended would keep its share of the limits, and its client would wait for ever.
 */
@NullMarked
package io.holdfast.server.gateway.http;

import org.jspecify.annotations.NullMarked;
