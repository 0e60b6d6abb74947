/** PostgreSQL's advisory locks, and a table of leases in it, as two of the systems compared. */
@NullMarked
package io.holdfast.bench.rivals.postgres;

import org.jspecify.annotations.NullMarked;
