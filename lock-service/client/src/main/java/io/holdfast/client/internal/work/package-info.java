/** Shared by the client and its integrations. Not for use by applications. */
@NullMarked
package io.holdfast.client.internal.work;

import org.jspecify.annotations.NullMarked;
