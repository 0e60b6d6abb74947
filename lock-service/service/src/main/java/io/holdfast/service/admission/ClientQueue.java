package io.holdfast.service.admission;

import io.holdfast.service.call.ClientChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client that wait for their turn, in the order of their arrival, except that a
 * request overtakes all but a few session openings. A fleet often counts as one client, and its
 * releases must not wait for thousands of new sessions.
 */
final class ClientQueue {
  /** So many openings keep their place, so that a flood of other requests does not starve them. */
  static final int OPENINGS_AHEAD_MAX = 64;

  /**
   * @param channel whose request it is; null for one of another peer, or if the client is gone
   * @param isRead whether it is in vain if the client is gone
   */
  record Waiting(
      @Nullable ClientChannel channel, boolean isRead, boolean opensSession, Runnable serve) {}

  private final Queue<Waiting> ordered = new ArrayDeque<>();

  /** Each joins the end of {@link #ordered} when an opening leaves that. */
  private final Queue<Waiting> furtherOpenings = new ArrayDeque<>(0);

  private int openingsAhead;
  private int withoutChannel;

  void add(Waiting request) {
    withoutChannel += request.channel() == null ? 1 : 0;
    place(request);
  }

  private void place(Waiting request) {
    if (!request.opensSession()) {
      ordered.add(request);
    } else if (openingsAhead < OPENINGS_AHEAD_MAX) {
      openingsAhead++;
      ordered.add(request);
    } else {
      furtherOpenings.add(request);
    }
  }

  Waiting remove() {
    Waiting next = ordered.remove();
    withoutChannel -= next.channel() == null ? 1 : 0;
    if (next.opensSession()) {
      openingsAhead--;
      if (!furtherOpenings.isEmpty()) {
        place(furtherOpenings.remove());
      }
    }
    return next;
  }

  /** Replaces each request in its place, or drops it if the replacement is null. */
  void replaceAll(Function<Waiting, @Nullable Waiting> replace) {
    List<Waiting> all = new ArrayList<>(ordered);
    all.addAll(furtherOpenings);
    ordered.clear();
    furtherOpenings.clear();
    openingsAhead = 0;
    withoutChannel = 0;
    for (Waiting request : all) {
      Waiting replacement = replace.apply(request);
      if (replacement != null) {
        add(replacement);
      }
    }
  }

  int size() {
    return ordered.size() + furtherOpenings.size();
  }

  /** The requests of other peers, and those whose connection has closed. */
  int withoutChannel() {
    return withoutChannel;
  }

  boolean isEmpty() {
    return ordered.isEmpty();
  }
}
