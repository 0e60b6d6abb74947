/** Measures a cluster with very many sessions or held locks. */
@NullMarked
package io.holdfast.bench.scale;

import org.jspecify.annotations.NullMarked;
