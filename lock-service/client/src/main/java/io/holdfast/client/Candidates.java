package io.holdfast.client;

import io.holdfast.client.internal.session.SessionCore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client's candidates, which close with their session. Safe for use by many threads. */
final class Candidates {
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
  void close(@Nullable SessionCore session) {
    synchronized (this) {
      clientCloses |= session == null;
    }
    all().stream()
        .filter(it -> session == null || it.isIn(session))
        .forEach(Candidate::beginToClose);
  }
}
