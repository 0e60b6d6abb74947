/**
 * The commands that inspect and administer a cluster: its status, members and snapshots, and the
 * locks, sessions and job records in it. Each has one class, such as {@link
 * io.holdfast.cli.admin.StatusCommand}, which parses options and prints.
 *
 * <p>They decide nothing that the cluster must enforce, and learn its state afresh at each start.
 * So an interrupted procedure, such as the {@code Replacement} of a member, can be run again, and
 * does not leave the cluster halfway.
 */
@NullMarked
package io.holdfast.cli.admin;

import org.jspecify.annotations.NullMarked;
