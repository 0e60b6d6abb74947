/**
 * What the service and a peer's history of holds exchange: the events of the log, through {@link
 * io.holdfast.service.history.HoldFeed}, and the queries and pages that readers see. The history
 * itself needs threads and files, so it belongs to the server.
 *
 * <p>Nothing here affects the replicated state or a reply.
 */
@NullMarked
package io.holdfast.service.history;

import org.jspecify.annotations.NullMarked;
