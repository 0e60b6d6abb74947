package io.holdfast.chaos.sim.plan;

import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.service.settings.Authority;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.EnumMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Who the clients of a run are, and the limits that they meet.
 *
 * @param principals whether clients have principals; otherwise their addresses tell them apart
 * @param clientsPerAccount how many clients have the same principal or address
 * @param sharePercent the part of a limit that one account may use
 * @param limits those that differ from the defaults
 */
public record Tenancy(
    boolean principals, int clientsPerAccount, int sharePercent, Map<Limit, Long> limits) {
  private static final String ADMINISTRATOR = "admin";

  /** The longest TTL that a simulated client asks for. */
  public static final long TTL_CEILING_MILLIS = 4_000;

  /** For clients that do not expect limits. */
  public static final Tenancy UNLIMITED = new Tenancy(false, 1, 100, Map.of());

  private static final long FEW_KEYS = 16;

  /** Enough for the requests that a probe repeats. */
  private static final long FEW_ANSWERS = 4;

  /**
   * @param fewLocks whether the run has a tiny limit of locks, which leaves no room for shares
   */
  public static Tenancy draw(RandomGenerator random, boolean fewLocks) {
    Map<Limit, Long> limits = new EnumMap<>(Limit.class);
    boolean shares = SeededRandom.chance(random, 0.5) && !fewLocks;
    int clientsPerAccount = SeededRandom.oneOf(random, 1, 1, 2);
    if (shares) {
      // One per cent of each limit is a share of 1 to 6, and the limit itself is out of reach.
      limits.put(Limit.LOCKS, 100L * SeededRandom.oneOf(random, 1, 2, 2, 3));
      limits.put(Limit.WAITERS_PER_LOCK, 100L * SeededRandom.oneOf(random, 1, 2));
      limits.put(Limit.HOLDERS_PER_LOCK, 100L * SeededRandom.oneOf(random, 1, 2));
      limits.put(Limit.SESSIONS, 100L * clientsPerAccount * SeededRandom.oneOf(random, 2, 3, 6));
    }
    if (SeededRandom.chance(random, 0.15)) {
      limits.put(Limit.HOLDS_PER_SESSION, SeededRandom.oneOf(random, 2L, 3L));
      limits.put(Limit.WAITS_PER_SESSION, 1L);
    }
    if (SeededRandom.chance(random, 0.3)) {
      limits.put(Limit.TTL_CEILING_MILLIS, TTL_CEILING_MILLIS);
    }
    if (SeededRandom.chance(random, 0.5)) {
      limits.put(Limit.CACHED_KEYS, FEW_KEYS);
    }
    boolean principals = SeededRandom.chance(random, 0.3);
    if (SeededRandom.chance(random, 0.1)) {
      limits.put(Limit.CACHED_ANSWERS, FEW_ANSWERS);
      limits.put(Limit.ENDED_SESSIONS, 1L);
    }
    return new Tenancy(principals, clientsPerAccount, shares ? 1 : 100, limits);
  }

  /** The same for clients whose TTL is above {@link #TTL_CEILING_MILLIS}. */
  public Tenancy withoutTtlCeiling() {
    Map<Limit, Long> others = new EnumMap<>(Limit.class);
    others.putAll(limits);
    others.remove(Limit.TTL_CEILING_MILLIS);
    return new Tenancy(principals, clientsPerAccount, sharePercent, others);
  }

  /** The principal of the administrator's requests; empty in a run without principals. */
  public String administrator() {
    return principals ? ADMINISTRATOR : "";
  }

  public long limit(Limit limit) {
    return limits.getOrDefault(limit, limit.defaultValue());
  }

  public String address(int client) {
    return "host-" + client / clientsPerAccount;
  }

  /** Empty if clients need no credentials. */
  public String principal(int client) {
    return principals ? "team-" + client / clientsPerAccount : "";
  }

  /** The name under which the service counts what a client has. */
  public String account(int client) {
    return principals ? principal(client) : address(client);
  }

  public PeerServiceSettings applyTo(PeerServiceSettings settings) {
    Map<Limit, Long> all = new EnumMap<>(Limit.class);
    all.putAll(settings.limits());
    all.putAll(limits);
    return settings
        .withLimits(all)
        .withAuthority(principals ? new OneAdministrator() : Authority.ANYBODY, sharePercent);
  }

  private static final class OneAdministrator implements Authority {
    @Override
    public Reply.@Nullable Failed refusal(String principal, Request request) {
      return null;
    }

    @Override
    public boolean isAdministrator(String principal) {
      return principal.equals(ADMINISTRATOR);
    }

    @Override
    public void lockTaken(
        LockName lock, Holder holder, String principal, long index, boolean replayed) {
      // The simulation has no audit log.
    }
  }
}
