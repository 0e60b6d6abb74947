package io.holdfast.raft.driver;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import java.util.Optional;

/**
 * Passes everything on. A subclass looks at what it wants to see before the next listener does.
 *
 * @param <R> the result of a command
 */
public abstract class ForwardingListener<R> implements NodeListener<R> {
  private final NodeListener<R> next;

  protected ForwardingListener(NodeListener<R> next) {
    this.next = next;
  }

  @Override
  public void applied(EntryId id, R result) {
    next.applied(id, result);
  }

  @Override
  public void roleChanged(Role role, long term, Optional<PeerId> leader) {
    next.roleChanged(role, term, leader);
  }

  @Override
  public void leaderReady(long term, long nowNanos) {
    next.leaderReady(term, nowNanos);
  }

  @Override
  public void applicationMessage(PeerId from, byte[] payload) {
    next.applicationMessage(from, payload);
  }

  @Override
  public boolean isPeriodic(byte[] payload) {
    return next.isPeriodic(payload);
  }

  @Override
  public void restored(EntryId snapshotLast) {
    next.restored(snapshotLast);
  }

  @Override
  public void degraded(String reason) {
    next.degraded(reason);
  }

  @Override
  public void membersChanged(Configuration newest) {
    next.membersChanged(newest);
  }

  @Override
  public void waiting(String why) {
    next.waiting(why);
  }

  @Override
  public void rolledBack(long attested) {
    next.rolledBack(attested);
  }

  @Override
  public void gaveUpStore() {
    next.gaveUpStore();
  }

  @Override
  public void leaderHeardInQuarantine(PeerId leader, long term) {
    next.leaderHeardInQuarantine(leader, term);
  }

  @Override
  public void leaderDisconnected(PeerId leader) {
    next.leaderDisconnected(leader);
  }

  @Override
  public void catchingUp(CatchUp progress) {
    next.catchingUp(progress);
  }

  @Override
  public void foreignCluster(PeerId from) {
    next.foreignCluster(from);
  }

  @Override
  public void stalled(long gapNanos) {
    next.stalled(gapNanos);
  }
}
