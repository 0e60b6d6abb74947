package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What the history of a lock tells about its grants of unknown outcome. */
final class LockHindsight {
  /** Stands for every process of which nothing but one grant of unknown outcome can matter. */
  static final long STRANGER = Long.MIN_VALUE + 1;

  /** What one process did. */
  private static final class Client {
    private final Set<Long> tokens = new HashSet<>();
    private final Set<Long> repeated = new HashSet<>();
    private int unanswered;
    private int unansweredGrants;
    private int lastGrant = -1;
    private int last = -1;
    private boolean isNamed;

    /** How much it holds for certain, if the grants of unknown outcome are not counted. */
    private long balance;
  }

  private final Map<Long, Client> clients = new HashMap<>();

  private LockHindsight(List<Operation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      Client client = client(operation.process());
      client.last = i;
      if (operation.isPending()) {
        client.unanswered++;
      }
      if (isGrant(operation)) {
        if (operation.outcome() == Outcome.UNKNOWN) {
          client.lastGrant = i;
          client.unansweredGrants++;
        } else if (operation.outcome() == Outcome.OK) {
          long token = tokenOf(operation.output());
          if (!client.tokens.add(token)) {
            client.repeated.add(token);
          }
        }
      }
    }
  }

  /**
   * A process whose last request was an acquire without an answer, and which no later operation
   * names, can as well be any other such process.
   */
  static List<Operation> withoutNames(List<Operation> operations) {
    LockHindsight hindsight = new LockHindsight(operations);
    for (Operation operation : operations) {
      if (operation.output() instanceof LockValue told && told.owner() != NONE) {
        Client owner = hindsight.client(told.owner());
        owner.isNamed |= !owner.tokens.contains(told.token());
      }
      if (isExpiry(operation) && expired(operation) != NONE) {
        hindsight.client(expired(operation)).isNamed = true;
      }
    }
    List<Operation> result = new ArrayList<>(operations);
    for (Client client : hindsight.clients.values()) {
      boolean isStranger =
          client.last >= 0
              && client.last == client.lastGrant
              && client.unanswered == 1
              && !client.isNamed;
      if (isStranger) {
        Operation grant = operations.get(client.last);
        result.set(client.last, copy(grant, STRANGER, grant.output(), Operation.NEVER));
      }
    }
    return result;
  }

  /**
   * If a process was seen with a token that no answer ever told it, and it has one acquire without
   * an answer, then that one got the token.
   */
  static List<Operation> withTokens(List<Operation> operations, IntPredicate certain) {
    LockHindsight hindsight = new LockHindsight(operations);
    List<Operation> result = new ArrayList<>(operations);
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (operation.outcome() != Outcome.OK || !certain.test(i)) {
        continue;
      }
      boolean isRead = operation.function().equals("read");
      boolean isHolders =
          operation.function().equals("release") || operation.function().equals("keepAlive");
      if (isRead && operation.output() instanceof LockValue told && told.owner() != NONE) {
        hindsight.tell(result, told.owner(), told.token(), operation);
      } else if (isHolders) {
        hindsight.tell(result, operation.process(), tokenOf(operation.input()), operation);
      }
    }
    return result;
  }

  private void tell(List<Operation> result, long process, long token, Operation teller) {
    Client client = client(process);
    if (token > 0 && !client.tokens.contains(token) && client.unansweredGrants == 1) {
      Operation grant = result.get(client.lastGrant);
      if (teller.returnedAt() < grant.returnedAt() && teller.returnedAt() > grant.invokedAt()) {
        LockValue told = LockValue.token(token);
        result.set(client.lastGrant, copy(grant, process, told, teller.returnedAt()));
      }
    }
  }

  /**
   * If a process gave back more than it was told to have, its one acquire without an answer had
   * taken effect.
   *
   * @param amount how much an acquire takes and a release gives back
   */
  static List<Operation> withReleases(
      List<Operation> operations, IntPredicate certain, ToLongFunction<Operation> amount) {
    LockHindsight hindsight = new LockHindsight(operations);
    List<Operation> result = new ArrayList<>(operations);
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (operation.outcome() != Outcome.OK) {
        continue;
      }
      Client client = hindsight.client(operation.process());
      if (isGrant(operation)) {
        client.balance += amount.applyAsLong(operation);
      } else if (operation.function().equals("release") && certain.test(i)) {
        client.balance -= amount.applyAsLong(operation);
        if (client.balance < 0 && client.unansweredGrants == 1) {
          Operation grant = result.get(client.lastGrant);
          if (grant.isPending() && grant.invokedAt() < operation.returnedAt()) {
            Operation done = copy(grant, grant.process(), grant.output(), operation.returnedAt());
            result.set(client.lastGrant, done);
          }
        }
      }
    }
    return result;
  }

  /**
   * The {@linkplain Hindsight#lastChances last chances}, where {@linkplain #progress progress} is
   * by tokens: a grant comes before its token is passed, and what speaks of a hold before it is
   * over.
   *
   * @param sharesHolds whether an earlier hold may outlast a later one
   */
  static long[] lastChances(List<Operation> operations, boolean sharesHolds) {
    LockHindsight hindsight = new LockHindsight(operations);
    long[] chances = new long[operations.size()];
    for (int i = 0; i < chances.length; i++) {
      Operation operation = operations.get(i);
      boolean grants = isGrant(operation);
      boolean reads = operation.function().equals("read");
      long token = tokenOf(grants || reads ? operation.output() : operation.input());
      boolean isOpen = operation.outcome() == Outcome.FAIL || token <= 0;
      if (isOpen) {
        chances[i] = Long.MAX_VALUE;
      } else if (grants && !hindsight.mayRepeat(operation)) {
        chances[i] = progress(token, true) - 1;
      } else {
        chances[i] = sharesHolds && grants ? Long.MAX_VALUE : progress(token, true);
      }
    }
    return chances;
  }

  /** The progress of a lock whose last grant had this token, or a greater one. */
  static long progress(long token, boolean isHeld) {
    return 2 * token + (isHeld ? 0 : 1);
  }

  /** Whether the answer may repeat that of another request of the same process. */
  private boolean mayRepeat(Operation grant) {
    Client client = client(grant.process());
    return client.unansweredGrants > 0 || client.repeated.contains(tokenOf(grant.output()));
  }

  static boolean isGrant(Operation operation) {
    return operation.function().equals("acquire") || operation.function().equals("tryAcquire");
  }

  static boolean isExpiry(Operation operation) {
    return operation.function().equals("expire");
  }

  /** The process whose hold an {@code expire} ends; {@link LockValue#NONE} for any holder. */
  static long expired(Operation operation) {
    return operation.input() instanceof LockValue lock ? lock.owner() : NONE;
  }

  private Client client(long process) {
    return clients.computeIfAbsent(process, key -> new Client());
  }

  private static Operation copy(
      Operation operation, long process, @Nullable Object output, int returnedAt) {
    return new Operation(
        operation.id(),
        process,
        operation.function(),
        operation.key(),
        operation.input(),
        output,
        operation.outcome(),
        operation.invokedAt(),
        returnedAt,
        operation.invokedNanos(),
        Long.MAX_VALUE);
  }
}
