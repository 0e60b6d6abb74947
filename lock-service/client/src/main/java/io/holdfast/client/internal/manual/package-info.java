/**
 * A runtime for tests. It is here because both the client's own tests and {@code holdfast-testing},
 * which depends on the client, use it.
 */
@NullMarked
package io.holdfast.client.internal.manual;

import org.jspecify.annotations.NullMarked;
