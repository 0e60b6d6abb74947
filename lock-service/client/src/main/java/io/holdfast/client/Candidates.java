package io.holdfast.client;

import io.holdfast.client.internal.SessionCore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's candidates, whose work must stop before their session closes. Safe for use by many
 * threads.
 */
final class Candidates {
  /**
   * Work that has been notified of its end.
   *
   * @param done completes when none of it runs under a hold
   * @param nanosLeft how long a caller should wait for that
   */
  record Stopping(CompletableFuture<?> done, long nanosLeft) {}

  private final Set<Candidate> open = new LinkedHashSet<>();
  private boolean clientCloses;

  /** Returns false if the client is closing. */
  synchronized boolean add(Candidate candidate) {
    return !clientCloses && open.add(candidate);
  }

  synchronized void remove(Candidate candidate) {
    open.remove(candidate);
  }

  synchronized List<Candidate> all() {
    return List.copyOf(open);
  }

  /** Closes the candidates of a session, or with null those of the whole client. */
  Stopping close(@Nullable SessionCore session) {
    synchronized (this) {
      clientCloses |= session == null;
    }
    List<Term> terms =
        all().stream()
            .filter(it -> session == null || it.isIn(session))
            .flatMap(it -> it.withdraw().stream())
            .toList();
    return new Stopping(
        CompletableFuture.allOf(
            terms.stream().map(Term::vacate).toArray(CompletableFuture<?>[]::new)),
        terms.stream().mapToLong(Term::stopNanosLeft).max().orElse(0));
  }
}
