/** Lets a follower catch up over a link with a limited rate and a delay, in network namespaces. */
@NullMarked
package io.holdfast.bench.links;

import org.jspecify.annotations.NullMarked;
