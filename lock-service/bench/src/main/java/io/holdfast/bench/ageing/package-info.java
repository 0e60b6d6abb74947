/** Ages a cluster by counts instead of time, and compares it with a new one. */
@NullMarked
package io.holdfast.bench.ageing;

import org.jspecify.annotations.NullMarked;
