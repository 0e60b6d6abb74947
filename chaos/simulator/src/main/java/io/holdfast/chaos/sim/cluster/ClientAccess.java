package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Permission;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the gateways of the peers refuse to one client process. */
public final class ClientAccess {
  private record Withdrawal(String token, Predicate<ServicePeer> peers) {}

  private final List<Withdrawal> withdrawals = new ArrayList<>();
  private int generation;
  private boolean restricted;
  private long refusals;

  /** The newest bearer token. */
  public String token() {
    return "token-" + generation;
  }

  /** These peers refuse the newest token from now on. */
  public void withdraw(Predicate<ServicePeer> peers) {
    withdrawals.add(new Withdrawal(token(), peers));
  }

  /** Issues a token that every peer accepts. */
  public String issue() {
    generation++;
    return token();
  }

  /** Denies the {@code read} permission, and omits the list of holds as for a large session. */
  public void restrict() {
    restricted = true;
  }

  /** Accepts the newest token everywhere, with all permissions. */
  public void restore() {
    withdrawals.removeIf(it -> it.token().equals(token()));
    restricted = false;
  }

  public boolean isLimited() {
    return restricted || withdrawals.stream().anyMatch(it -> it.token().equals(token()));
  }

  public boolean wasEverRefused() {
    return refusals > 0;
  }

  /** How many of its requests were refused so far. */
  public long refusals() {
    return refusals;
  }

  Reply.@Nullable Failed refusal(ServicePeer peer, Request request) {
    Reply.Failed refusal = null;
    if (request instanceof Request.Hello hello
        && withdrawals.stream()
            .anyMatch(it -> it.token().equals(hello.token()) && it.peers().test(peer))) {
      refusal = Reply.Failed.of(ErrorCode.UNAUTHORIZED, "invalid credentials");
    } else if (restricted && request.op().permission() == Permission.READ) {
      refusal = Reply.Failed.of(ErrorCode.FORBIDDEN, "no read permission");
    }
    refusals += refusal == null ? 0 : 1;
    return refusal;
  }

  Reply shown(Reply reply) {
    return restricted && reply instanceof Reply.Attached attached
        ? new Reply.Attached(attached.session(), null)
        : reply;
  }
}
