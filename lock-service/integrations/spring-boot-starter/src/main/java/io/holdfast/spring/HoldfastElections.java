package io.holdfast.spring;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.LeaseLostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Stands for elections while the application runs, and tells its beans by {@link
 * LeadershipGrantedEvent} and {@link LeadershipLostEvent}. After a loss or a resignation it stands
 * again, as soon as the listeners of both have returned. Safe for use by many threads.
 */
public final class HoldfastElections implements SmartLifecycle {
  /** How long a call waits for the outcome of this instance's first campaign. */
  private static final Duration FIRST_OUTCOME_TIMEOUT = Duration.ofSeconds(30);

  /** For how long after a loss calls wait for the outcome of the next campaign. */
  private static final Duration NEXT_OUTCOME_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<HoldfastClient> client;
  private final AnnouncedTerm.Application application;
  private final Map<String, Standing> standings = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private volatile boolean running;

  HoldfastElections(
      Supplier<HoldfastClient> client, ApplicationEventPublisher publisher, RunningCalls calls) {
    this.client = client;
    this.application =
        new AnnouncedTerm.Application(new Announcer(publisher), calls, started, () -> running);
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
    return leadership(election).isPresent();
  }

  /** The leadership of this instance, if it leads. */
  public Optional<Leadership> leadership(String election) {
    return term(election).map(AnnouncedTerm::leadership);
  }

  private Optional<AnnouncedTerm> term(String election) {
    return Optional.ofNullable(standings.get(election))
        .map(standing -> standing.term)
        .filter(AnnouncedTerm::isCurrent);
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
      return term(election).map(AnnouncedTerm::share);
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

  /** One election. */
  private final class Standing {
    private final String election;
    private @Nullable Campaign campaign;
    private volatile @Nullable AnnouncedTerm term;

    Standing(String election) {
      this.election = election;
    }

    /** Returns the campaign, unless the application has stopped. */
    synchronized Optional<Campaign> begin() {
      if (campaign == null && (running || !started.isDone())) {
        Campaign next = new Campaign(client.get(), election);
        campaign = next;
        next.lead(won -> granted(next, won));
      }
      return Optional.ofNullable(campaign);
    }

    CompletableFuture<?> decision() {
      return begin()
          .<CompletableFuture<?>>map(it -> it.outcome(FIRST_OUTCOME_TIMEOUT))
          .orElseGet(CompletableFuture::allOf);
    }

    private synchronized AnnouncedTerm granted(Campaign winner, Leadership won) {
      AnnouncedTerm next =
          new AnnouncedTerm(application, won, () -> winner.reopenFor(NEXT_OUTCOME_TIMEOUT));
      if (winner.equals(campaign)) {
        term = next;
      }
      return next;
    }

    void end() {
      Campaign last;
      synchronized (this) {
        last = campaign;
        campaign = null;
        Optional.ofNullable(term).ifPresent(AnnouncedTerm::markOver);
      }
      if (last != null) {
        last.close();
      }
      AnnouncedTerm ending = term;
      if (ending != null) {
        // The end follows an interrupted listener of the grant, and needs the beans.
        application.calls().await(ending::equals);
      }
    }
  }
}
