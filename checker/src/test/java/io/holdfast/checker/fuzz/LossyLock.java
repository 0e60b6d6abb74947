package io.holdfast.checker.fuzz;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Histories of a lock or a semaphore of three permits whose clients often get no answer. A request
 * without an answer has taken effect, takes effect much later, or never does.
 */
public final class LossyLock {
  private static final int LIMIT = 3;

  /** How service and clients differ from the plainest ones. */
  public enum Trait {
    /**
     * A client without an answer is replaced by a new process; otherwise it releases and goes on.
     */
    CLIENTS_DIE,
    /** The service ends holds with {@code expire}. */
    EXPIRY,
    /** An {@code expire} does not say which hold it ended. */
    ANONYMOUS_EXPIRY,
    /** Tokens grow by up to a thousand. */
    SPARSE_TOKENS,
    /** A read-write lock tells no tokens. */
    NO_TOKENS,
    /** Requests are for one or two permits. */
    MIXED_PERMITS
  }

  /** What the service does wrong. The history may still be valid. */
  public enum Fault {
    NONE,
    /** At the end, more new clients are granted than the lock allows. */
    SURPLUS_GRANT,
    /** Once in the second half it grants a request that must wait. */
    EARLY_GRANT,
    /** Once in the second half it refuses a request that it must accept. */
    FALSE_REFUSAL,
    /** Once in the second half it forgets a hold. */
    LOST_HOLD
  }

  /**
   * What to generate.
   *
   * @param lostPercent share of the requests that get no answer
   */
  public record Setup(
      String model, Set<Trait> traits, int clients, int operations, int lostPercent) {
    /** The history of this seed. */
    public History history(Fault fault, long seed) {
      return new LossyLock(this, fault, seed).run();
    }
  }

  private record Hold(long process, long token, boolean shared, long permits) {}

  private static final class Client {
    private long process;
    private @Nullable Call open;

    /** What it holds or may hold. */
    private @Nullable Hold hold;
  }

  private static final class Call {
    private final Hold about;
    private final boolean releases;
    private boolean waits;
    private boolean isLost;
    private boolean hasArrived;
    private boolean isOk;
    private long token = NONE;

    Call(Hold about, boolean releases) {
      this.about = about;
      this.releases = releases;
    }
  }

  private final Setup setup;
  private final SplittableRandom random;
  private final HistoryBuilder builder = new HistoryBuilder();
  private final List<Client> clients = new ArrayList<>();
  private final List<Hold> holds = new ArrayList<>();
  private final List<Call> adrift = new ArrayList<>();
  private Fault fault;
  private long now;
  private long processes;
  private long lastToken;
  private int asked;

  private LossyLock(Setup setup, Fault fault, long seed) {
    this.setup = setup;
    this.fault = fault;
    random = new SplittableRandom(seed);
    for (int i = 0; i < setup.clients(); i++) {
      Client client = new Client();
      client.process = processes++;
      clients.add(client);
    }
  }

  private History run() {
    while (asked < setup.operations() || clients.stream().anyMatch(it -> it.open != null)) {
      Client client = clients.get(random.nextInt(clients.size()));
      Call open = client.open;
      if (open == null) {
        ask(client);
      } else if (open.hasArrived || (open.isLost && mayDrift(open))) {
        complete(client, open);
      } else {
        arrive(open);
      }
      if (!adrift.isEmpty() && random.nextInt(10) == 0) {
        Call late = adrift.remove(random.nextInt(adrift.size()));
        if (mustArrive(late) || (random.nextInt(4) == 0 && mayArrive(late))) {
          arrive(late);
        }
      }
      if (has(Trait.EXPIRY) && !holds.isEmpty() && asked < setup.operations()) {
        expire(holds.get(random.nextInt(holds.size())));
      }
    }
    for (int i = 0; fault == Fault.SURPLUS_GRANT && i <= (isSemaphore() ? LIMIT : 1); i++) {
      builder.invoke(processes, "acquire", "", input(new Hold(0, NONE, false, 1)), now++);
      builder.ok(processes++, hasTokens() ? LockValue.token(++lastToken) : null, now++);
    }
    return builder.build();
  }

  private boolean mayDrift(Call call) {
    return !mayArrive(call) || random.nextBoolean();
  }

  /** Without expiry a dead client would hold for ever. */
  private boolean mayArrive(Call call) {
    return call.releases || !call.isLost || has(Trait.EXPIRY) || !has(Trait.CLIENTS_DIE);
  }

  private boolean mustArrive(Call call) {
    return call.releases && has(Trait.CLIENTS_DIE) && !has(Trait.EXPIRY);
  }

  private void ask(Client client) {
    if (asked == setup.operations()) {
      return;
    }
    asked++;
    Hold hold = client.hold;
    Call call;
    if (hold == null) {
      boolean shared = setup.model().equals("rw-lock") && random.nextInt(3) > 0;
      long permits = has(Trait.MIXED_PERMITS) ? 1 + random.nextInt(2) : 1;
      call = new Call(new Hold(client.process, NONE, shared, permits), false);
      call.waits = random.nextInt(3) > 0;
      builder.invoke(
          client.process, call.waits ? "acquire" : "tryAcquire", "", input(call.about), now++);
    } else {
      call = new Call(hold, true);
      Object input =
          isSemaphore()
              ? LockValue.permits(hold.permits())
              : hold.token() == NONE ? null : LockValue.token(hold.token());
      builder.invoke(client.process, "release", "", input, now++);
    }
    call.isLost = random.nextInt(100) < setup.lostPercent();
    client.open = call;
  }

  private @Nullable LockValue input(Hold wanted) {
    if (isSemaphore()) {
      return new LockValue(NONE, NONE, NONE, null, wanted.permits(), LIMIT);
    }
    return setup.model().equals("rw-lock")
        ? LockValue.mode(wanted.shared() ? "shared" : "exclusive")
        : null;
  }

  private void complete(Client client, Call call) {
    client.open = null;
    Hold about = call.about;
    if (call.isLost) {
      builder.info(client.process, now++);
      if (!call.hasArrived) {
        adrift.add(call);
      }
      client.hold = has(Trait.CLIENTS_DIE) ? null : about;
      client.process = has(Trait.CLIENTS_DIE) ? processes++ : client.process;
    } else if (call.isOk) {
      builder.ok(client.process, call.token == NONE ? null : LockValue.token(call.token), now++);
      client.hold =
          call.releases
              ? null
              : new Hold(about.process(), call.token, about.shared(), about.permits());
    } else {
      builder.fail(client.process, null, now++);
      // Its own late request may be in the way.
      boolean cleansUp = !call.releases && !has(Trait.CLIENTS_DIE) && random.nextInt(8) == 0;
      client.hold = cleansUp ? about : null;
    }
  }

  private void arrive(Call call) {
    if (!holds.isEmpty() && strikes(Fault.LOST_HOLD, call)) {
      holds.remove(0);
    }
    call.hasArrived = true;
    if (call.releases) {
      call.isOk = has(call.about) && !strikes(Fault.FALSE_REFUSAL, call) && release(call.about);
    } else if (fits(call.about) || strikes(Fault.EARLY_GRANT, call)) {
      if (call.waits || !holds.isEmpty() || !strikes(Fault.FALSE_REFUSAL, call)) {
        grant(call);
      }
    } else {
      call.hasArrived = !call.waits || random.nextInt(4) == 0;
    }
  }

  private boolean strikes(Fault kind, Call call) {
    if (fault != kind || call.isLost || 2 * asked < setup.operations()) {
      return false;
    }
    fault = Fault.NONE;
    return true;
  }

  private boolean fits(Hold wanted) {
    if (isSemaphore()) {
      return holds.size() + wanted.permits() <= LIMIT;
    }
    boolean reentrant = setup.model().startsWith("reentrant");
    return holds.stream()
        .allMatch(
            it ->
                (wanted.shared() && it.shared())
                    || (reentrant && it.process() == wanted.process()));
  }

  private void grant(Call call) {
    Hold about = call.about;
    if (holds.isEmpty() || !setup.model().startsWith("reentrant")) {
      lastToken += has(Trait.SPARSE_TOKENS) ? 1 + random.nextInt(1000) : 1;
    }
    call.isOk = true;
    call.token = hasTokens() ? lastToken : NONE;
    for (int i = 0; i < about.permits(); i++) {
      holds.add(new Hold(about.process(), call.token, about.shared(), 1));
    }
  }

  private List<Hold> matching(Hold about) {
    return holds.stream()
        .filter(it -> it.process() == about.process() || setup.model().equals("mutex"))
        .filter(it -> about.token() == NONE || about.token() == it.token())
        .toList();
  }

  private boolean has(Hold about) {
    return matching(about).size() >= about.permits();
  }

  private boolean release(Hold about) {
    matching(about).stream().limit(about.permits()).forEach(holds::remove);
    return true;
  }

  private void expire(Hold hold) {
    boolean isAlive = clients.stream().anyMatch(it -> it.process == hold.process());
    if (random.nextInt(isAlive ? 200 : 8) > 0) {
      return;
    }
    asked++;
    holds.removeAll(setup.model().equals("rw-lock") ? List.of() : matching(hold));
    holds.remove(hold);
    Object input =
        has(Trait.ANONYMOUS_EXPIRY) || (!hasTokens() && setup.model().equals("rw-lock"))
            ? null
            : hasTokens() ? LockValue.token(hold.token()) : LockValue.holder(NONE, hold.process());
    builder.invoke(-1, "expire", "", input, now++);
    if (random.nextInt(100) < setup.lostPercent()) {
      builder.info(-1, now++);
    } else {
      builder.ok(-1, null, now++);
    }
  }

  private boolean has(Trait trait) {
    return setup.traits().contains(trait);
  }

  private boolean isSemaphore() {
    return setup.model().equals("semaphore");
  }

  private boolean hasTokens() {
    return setup.model().endsWith("lock") && !has(Trait.NO_TOKENS);
  }
}
