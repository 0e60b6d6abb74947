/**
 * The replicated state machine: sessions, locks, queues, fencing tokens and jobs, and the rules
 * that change them. Start with {@link io.holdfast.locks.LockStateMachine}, which applies commands,
 * takes snapshots and restores them.
 *
 * <p>The state is a pure function of the log: no clock, no random source, no hash order. Two peers
 * that applied one command differently would each grant the lock to another client. For the same
 * reason a changed rule waits for a feature level, until every peer knows it. {@code Rules} names
 * what each level decides differently.
 *
 * <p>The mutable state is package-private, so that only an apply can change it. All code that
 * touches it therefore lives here, in four groups:
 *
 * <ul>
 *   <li><b>Applying.</b> {@code SessionCommands}, {@code LockCommands} and {@code AdminCommands}
 *       have one method for each command. {@code Acquiring} decides between a grant, a queue and a
 *       refusal, {@code DeadlockSearch} finds cycles, and {@code ApplyStep} makes each change to
 *       {@code State}.
 *   <li><b>Snapshots.</b> {@code StateView} writes {@code SnapshotFormat} while commands go on.
 *       {@code StateBuilder} reads it, and {@code Invariants} checks the result.
 *   <li><b>Reading.</b> {@link io.holdfast.locks.LockQueries} and the other query classes copy from
 *       the state into the records of {@link io.holdfast.locks.view}.
 *   <li><b>The leader's policy.</b> {@link io.holdfast.locks.OvertakingPolicy} reads the state to
 *       choose what the leader proposes. It decides nothing during an apply, so it may use a clock,
 *       and may change without a feature level.
 * </ul>
 *
 * <p>This package uses {@code view}, {@code codec} and {@code command}, in this order, and none of
 * them uses it.
 */
@NullMarked
package io.holdfast.locks;

import org.jspecify.annotations.NullMarked;
