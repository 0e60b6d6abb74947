package io.holdfast.spring;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Stands for elections while the application runs, and tells its beans by {@link
 * LeadershipGrantedEvent} and {@link LeadershipLostEvent}. After a loss it stands again, as soon as
 * the listeners of both have returned. Safe for use by many threads.
 */
public final class HoldfastElections implements SmartLifecycle {
  /** How long a call waits for the outcome of this instance's first campaign. */
  private static final Duration FIRST_OUTCOME_TIMEOUT = Duration.ofSeconds(30);

  /** For how long after a loss calls wait for the outcome of the next campaign. */
  private static final Duration NEXT_OUTCOME_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<HoldfastClient> client;
  private final Announcer announcer;
  private final RunningCalls calls;
  private final Map<String, Standing> standings = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private volatile boolean running;

  /** Elections that are decided by a client's locks. */
  public HoldfastElections(Supplier<HoldfastClient> client, ApplicationEventPublisher publisher) {
    this(client, publisher, new RunningCalls(Duration.ZERO));
  }

  HoldfastElections(
      Supplier<HoldfastClient> client, ApplicationEventPublisher publisher, RunningCalls calls) {
    this.client = client;
    this.announcer = new Announcer(publisher);
    this.calls = calls;
  }

  /** Stands for an election, from now on or from the start of the application. */
  public void standFor(String election) {
    Standing standing = standings.computeIfAbsent(election, Standing::new);
    if (running) {
      standing.begin();
    }
  }

  /** Whether this instance certainly leads now. Never waits. */
  public boolean isLeader(String election) {
    return leadership(election).filter(Leadership::isLeader).isPresent();
  }

  /** The leadership of this instance, if it leads. */
  public Optional<Leadership> leadership(String election) {
    return term(election).map(term -> term.leadership);
  }

  private Optional<Term> term(String election) {
    return Optional.ofNullable(standings.get(election))
        .map(standing -> standing.term)
        .filter(term -> !term.over);
  }

  /**
   * Completes when this instance knows whether it leads. A call that comes before the application
   * has started begins the campaign. Fails if the first campaign has no outcome in time.
   */
  CompletableFuture<?> decision(String election) {
    return standings.computeIfAbsent(election, Standing::new).decision();
  }

  /** A share in the hold that makes this instance the leader, if it leads. */
  Optional<Hold> share(String election) {
    try {
      return term(election).map(Term::share);
    } catch (LeaseLostException lost) {
      return Optional.empty();
    }
  }

  LeaderLookup lookup(String election) {
    return new LeaderLookup(() -> client.get().reads().lockAsync(election));
  }

  @Override
  public void start() {
    running = true;
    started.complete(true);
    standings.values().forEach(Standing::begin);
  }

  /** Tells the beans, then resigns. The client is still open. */
  @Override
  public void stop() {
    running = false;
    standings.values().forEach(Standing::end);
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** One election. Listeners never run under its monitor. */
  private final class Standing {
    private final String election;
    private @Nullable Campaign campaign;
    private boolean open;

    /** Whether the last term has ended while the application was running. */
    private boolean lost;

    /** Tells the grants of a closed candidate from those of the current one. */
    private int round;

    private volatile @Nullable Term term;

    Standing(String election) {
      this.election = election;
    }

    synchronized void begin() {
      open = true;
      if (campaign == null) {
        int own = round;
        campaign = new Campaign(client.get(), election);
        if (lost) {
          campaign.giveUpAfter(NEXT_OUTCOME_TIMEOUT);
        }
        campaign.stand((won, decided) -> granted(own, won, decided));
      }
    }

    CompletableFuture<?> decision() {
      Campaign undecided;
      synchronized (this) {
        if (!started.isDone() || running) {
          begin();
        }
        undecided = term == null ? campaign : null;
      }
      return undecided == null
          ? CompletableFuture.allOf()
          : undecided.outcome(FIRST_OUTCOME_TIMEOUT);
    }

    private void granted(int own, Leadership won, Runnable decided) {
      Term former = term;
      Term next = new Term(this, won);
      boolean free = former == null || former.wasResigned();
      synchronized (this) {
        if (!open || own != round || !free || (term != null && term.over)) {
          return;
        }
        term = next;
      }
      decided.run();
      next.begin();
    }

    /** All listeners of a term have returned. A new candidate goes to the end of the queue. */
    synchronized void ended(Term ended) {
      if (term == ended) {
        withdraw();
        term = null;
        lost = open;
        if (open) {
          begin();
        }
      }
    }

    private void withdraw() {
      round++;
      if (campaign != null) {
        campaign.close();
        campaign = null;
      }
    }

    void end() {
      Term last;
      synchronized (this) {
        open = false;
        last = term;
        if (last == null) {
          withdraw();
          return;
        }
      }
      last.end(LossReason.CLOSED);
    }
  }

  /** The time from a grant until the listeners of the grant and of its end have returned. */
  private final class Term {
    private final Standing standing;
    private final Leadership leadership;
    private final Set<Hold> watching = ConcurrentHashMap.newKeySet();
    private volatile boolean over;
    private int announcements = 2;
    private @Nullable LeadershipLostEvent loss;
    private boolean overlapped;

    Term(Standing standing, Leadership leadership) {
      this.standing = standing;
      this.leadership = leadership;
    }

    void begin() {
      leadership.onLost(
          why -> {
            watching.forEach(Hold::lose);
            end(why);
          });
      if (started.isDone()) {
        announceGrant();
      } else { // The listeners are not registered yet, and may block when they are.
        CompletableFuture<Void> unused =
            started.thenRunAsync(
                this::announceGrant, new SimpleAsyncTaskExecutor("holdfast-election-"));
      }
    }

    private void announceGrant() {
      calls.add(this, Thread.currentThread());
      announcer.publish(new LeadershipGrantedEvent(standing.election, leadership), () -> !over);
      synchronized (this) {
        overlapped = over;
      }
      announced();
      calls.remove(this);
    }

    void end(LossReason why) {
      LeadershipLostEvent event =
          new LeadershipLostEvent(standing.election, leadership.token(), why);
      synchronized (this) {
        if (over) {
          return;
        }
        over = true;
        loss = event;
      }
      announcer.publish(event, () -> true);
      announced();
    }

    private void announced() {
      LeadershipLostEvent again;
      synchronized (this) {
        if (--announcements > 0) {
          return;
        }
        again = overlapped ? loss : null;
      }
      if (again != null) {
        // A listener of the grant may have started work after the first announcement.
        announcer.publish(again, () -> true);
      }
      standing.ended(this);
    }

    /** For a term whose hold has ended: a second release fails only if the lease was lost. */
    boolean wasResigned() {
      try {
        leadership.resign();
        return true;
      } catch (LeaseLostException lost) {
        return false;
      }
    }

    /** One loss listener serves all calls, because a lease keeps its listeners until it ends. */
    Hold share() {
      Lease lease = leadership.lease().share();
      return new Hold(
          List.of(new Hold.Part(lease, Duration.ZERO)),
          true,
          hold -> {
            watching.add(hold);
            hold.onReleased(() -> watching.remove(hold));
            if (!lease.isValid()) {
              hold.lose();
            }
          });
    }

    @Override
    public String toString() {
      return "a listener of election '" + standing.election + "'";
    }
  }
}
