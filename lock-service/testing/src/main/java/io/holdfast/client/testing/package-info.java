/** The test support of the first release. New tests use {@link io.holdfast.testing}. */
@NullMarked
package io.holdfast.client.testing;

import org.jspecify.annotations.NullMarked;
