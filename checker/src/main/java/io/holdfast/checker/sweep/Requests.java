package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.SharedHolds;
import io.holdfast.checker.sweep.Request.Role;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The operations of one lock, indexed for a sweep. */
final class Requests {
  /** What makes unanswered requests about one process interchangeable. */
  private record Effect(Role role, long token, long permits, boolean takesAll, boolean shared) {}

  /** Interchangeable unanswered requests. The earliest unused one is always used first. */
  static final class Pool {
    final List<Request> members = new ArrayList<>();

    /** The bit of its first member in {@link Spent}; the others follow. */
    int firstBit;

    /** False if it names a token that no hold in force can have. */
    boolean mayEnd(Object state) {
      return sample().token() == NONE || LockStates.mayHold(state, sample().token(), NONE);
    }

    Request sample() {
      return members.get(0);
    }
  }

  /** The unanswered requests about one process. */
  static final class Client {
    final long process;
    final List<Pool> grants = new ArrayList<>();
    final List<Pool> ends = new ArrayList<>();

    /** Its answers that need a hold whose grant had no answer, or rule out any hold. */
    private final NavigableMap<Integer, Request> claimsByReturn = new TreeMap<>();

    /** Position after which no operation about it is invoked or returns. */
    int finishedAt;

    /** Equal for clients whose unanswered requests have the same effects. */
    int type;

    private final Map<Effect, Pool> pools = new LinkedHashMap<>();

    private Client(long process) {
      this.process = process;
    }

    boolean isUntouched(Spent spent) {
      for (Pool pool : pools.values()) {
        if (spent.has(pool.firstBit)) {
          return false;
        }
      }
      return true;
    }
  }

  final LockKind kind;
  final List<Operation> operations;

  /** The answered requests, in the order of their invocations. */
  final List<Request> answered = new ArrayList<>();

  final List<Request> byReturn;

  /** Those with unanswered grants, in the order of the first. */
  final List<Client> granters = new ArrayList<>();

  /** Has the unanswered expiries that may end a hold of any process. */
  final Client anyone = new Client(NONE);

  /** One request for each token that an answer proves to have been granted, ascending. */
  final List<Request> proofs;

  final long[] provenTokens;

  /** By token, the last request to be invoked that needs that hold in force. */
  final Map<Long, Request> lastProofs = new HashMap<>();

  final int types;

  /** Every token that an operation mentions, ascending. */
  final long[] tokens;

  /** For each of {@link #proofs}, the return of the first exclusive grant from there on. */
  private final int[] nextExclusive;

  private final Map<Long, Client> clients = new LinkedHashMap<>();

  /** Indexes the relevant operations, given in the order of their invocations. */
  Requests(LockKind kind, List<Operation> operations) {
    this.kind = kind;
    this.operations = operations;
    clients.put(NONE, anyone);
    List<Request> all = operations.stream().map(it -> Request.of(kind, it)).toList();
    Map<Long, Request> proven = new HashMap<>();
    for (Request request : all) {
      Deadline.tick();
      if (request.role() == Role.GRANT && request.token() != NONE) {
        proven.putIfAbsent(request.token(), request);
      }
    }
    for (Request plain : all) {
      Deadline.tick();
      Request request = withHolder(plain, proven);
      add(request);
      boolean proves = !request.operation().isPending() && request.role() != Role.NOT_HELD;
      if (proves && request.token() != NONE) {
        proven.putIfAbsent(request.token(), request);
        lastProofs.put(request.token(), request);
      }
      Request proof = proven.get(request.token());
      boolean usesHold = request.role() == Role.END || request.role() == Role.HELD;
      boolean claims = proves && usesHold && (proof == null || proof.role() != Role.GRANT);
      boolean disclaims = request.role() == Role.NOT_HELD && request.token() == NONE;
      if (kind == LockKind.SHARED && (claims || disclaims)) {
        client(request.subject()).claimsByReturn.put(request.operation().returnedAt(), request);
      }
    }
    byReturn = new ArrayList<>(answered);
    byReturn.sort(Comparator.comparingInt(it -> it.operation().returnedAt()));
    proofs = proven.values().stream().sorted(Comparator.comparingLong(Request::token)).toList();
    provenTokens = proofs.stream().mapToLong(Request::token).toArray();
    tokens =
        all.stream()
            .mapToLong(Request::token)
            .filter(it -> it != NONE)
            .sorted()
            .distinct()
            .toArray();
    types = number();
    nextExclusive = new int[proofs.size() + 1];
    nextExclusive[proofs.size()] = Operation.NEVER;
    for (int i = proofs.size() - 1; i >= 0; i--) {
      Request proof = proofs.get(i);
      boolean excludes = proof.role() == Role.GRANT && !proof.isShared();
      nextExclusive[i] = excludes ? proof.operation().returnedAt() : nextExclusive[i + 1];
    }
  }

  /** A token is granted once, so what names it is about the process that was told it. */
  private static Request withHolder(Request request, Map<Long, Request> proven) {
    Request proof = request.subject() == NONE ? proven.get(request.token()) : null;
    return proof == null || proof.role() != Role.GRANT
        ? request
        : new Request(request.operation(), request.role(), proof.subject(), request.token());
  }

  private void add(Request request) {
    Operation operation = request.operation();
    Client client = clients.computeIfAbsent(request.subject(), Client::new);
    int last = operation.isPending() ? operation.invokedAt() : operation.returnedAt();
    client.finishedAt = Math.max(client.finishedAt, last);
    if (!operation.isPending()) {
      answered.add(request);
      return;
    }
    boolean grants = request.role() == Role.GRANT;
    Effect effect =
        new Effect(
            request.role(),
            request.token(),
            kind == LockKind.SEMAPHORE ? request.permits() : 1,
            operation.function().equals("expire")
                && (kind != LockKind.SEMAPHORE || request.takesAll()),
            request.isShared());
    Pool pool = client.pools.get(effect);
    if (pool == null) {
      pool = new Pool();
      client.pools.put(effect, pool);
      if (grants && client.grants.isEmpty()) {
        granters.add(client);
      }
      (grants ? client.grants : client.ends).add(pool);
    }
    pool.members.add(request);
  }

  /** Gives the pools their bits and the clients their types; the number of types. */
  private int number() {
    Map<Map<Effect, Integer>, Integer> known = new HashMap<>();
    int bits = 0;
    for (Client client : clients.values()) {
      Map<Effect, Integer> sizes = new HashMap<>();
      for (Map.Entry<Effect, Pool> entry : client.pools.entrySet()) {
        entry.getValue().firstBit = bits;
        bits += entry.getValue().members.size();
        sizes.put(entry.getKey(), entry.getValue().members.size());
      }
      client.type =
          Objects.requireNonNullElse(known.putIfAbsent(sizes, known.size()), known.size() - 1);
    }
    return known.size();
  }

  Client client(long process) {
    return Objects.requireNonNull(clients.get(process));
  }

  /**
   * The return of the claim that a shared hold may serve if it is granted to the client now, in
   * this state; {@link Operation#NEVER} if there is none.
   */
  int nextClaim(Client client, int now, Object state) {
    long token = LockStates.lastToken(state);
    int served = unclaimedHolds(client, state);
    for (Request next : client.claimsByReturn.tailMap(now, true).values()) {
      int invokedAt = next.operation().invokedAt();
      if (next.role() != Role.NOT_HELD) {
        if (served > 0) {
          served -= next.role() == Role.END ? 1 : 0;
          continue;
        }
        return invokedAt < nextExclusive[firstAbove(provenTokens, token)]
            ? next.operation().returnedAt()
            : Operation.NEVER;
      }
      if (invokedAt > now) {
        break;
      }
    }
    return Operation.NEVER;
  }

  /** How many holds the client has whose grants had no answer. */
  private int unclaimedHolds(Client client, Object state) {
    int count = 0;
    if (state instanceof SharedHolds lock) {
      for (SharedHolds.Hold hold : lock.holds()) {
        if (hold.process() == client.process) {
          int at =
              hold.least() < hold.most() ? -1 : Arrays.binarySearch(provenTokens, hold.least());
          count += at < 0 || proofs.get(at).role() != Role.GRANT ? 1 : 0;
        }
      }
    }
    return count;
  }

  /** The distance to the next proven token. */
  long gapAfter(long token) {
    int next = firstAbove(provenTokens, token);
    return next == provenTokens.length ? Long.MAX_VALUE : provenTokens[next] - token;
  }

  boolean hasTokens() {
    return tokens.length > 0;
  }

  /** How many tokens that an operation mentions are strictly between these. */
  int tokensBetween(long low, long high) {
    return Math.max(0, firstAbove(tokens, high - 1) - firstAbove(tokens, low));
  }

  static int firstAbove(long[] ascending, long value) {
    int place = Arrays.binarySearch(ascending, value);
    return place < 0 ? -place - 1 : place + 1;
  }
}
