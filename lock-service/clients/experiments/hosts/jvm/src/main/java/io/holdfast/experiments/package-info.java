/** The Java and Spring host of the experiments on clients. It starts in {@link Host}. */
@NullMarked
package io.holdfast.experiments;

import org.jspecify.annotations.NullMarked;
