package io.holdfast.chaos.hold;

import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.workload.WorkloadContext;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@linkplain Scene scenes} of a run. Thread-safe. */
public final class Scenes {
  /** Their name among the checks of a run. */
  public static final String NAME = "fault-scenes";

  /** The beginning of their locks' names. */
  public static final String PREFIX = NAME + "/";

  /**
   * The mark of a played scene in which every peer answered. It names the beginning of the scene's
   * locks.
   */
  static final String ANSWERED_MARK = "scene";

  /** The mark of any other played scene. */
  static final String UNANSWERED_MARK = "scene-unanswered";

  /** Opens clients that stay at one peer. */
  @FunctionalInterface
  public interface Clients {
    /** Opens one at the peer with this number. */
    LockDriver pinnedTo(int peer, ClientOptions options);
  }

  private final WorkloadContext context;
  private final Clients clients;
  private final Set<Scene> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger played = new AtomicInteger();
  private final AtomicBoolean isPossible = new AtomicBoolean();

  /** No scene is open yet. */
  public Scenes(WorkloadContext context, Clients clients) {
    this.context = context;
    this.clients = clients;
  }

  /** The leader if it is known, and otherwise each peer in turn. */
  public int presumedLeader(Optional<Integer> known) {
    return known.orElse(opened.get() % context.environment().endpoints().size() + 1);
  }

  /** Begins to prepare a scene. The caller must end it with {@link Scene#faultEnded}. */
  public Scene open(int leader) {
    String name = Integer.toString(opened.incrementAndGet());
    ClientOptions options = context.options(name, context.load().sessionTtl());
    Scene scene = new Scene(context, name, leader, peer -> clients.pinnedTo(peer, options));
    open.add(scene);
    var unusedProof = scene.prepared().thenAccept(it -> isPossible.compareAndSet(false, it));
    var unusedCount = scene.played().thenAccept(it -> played.addAndGet(it ? 1 : 0));
    var unusedRemoval = scene.closed().thenRun(() -> open.remove(scene));
    context.environment().after(0, scene::start);
    return scene;
  }

  /** Whether a scene has been prepared. A driver may be unable to use a single peer. */
  public boolean isPossible() {
    return isPossible.get();
  }

  /** The number of scenes that got to their last step. */
  public int played() {
    return played.get();
  }

  /** Ends the open scenes. Unlike the other methods, this one is called on the loop. */
  public CompletableFuture<Void> finish() {
    open.forEach(Scene::stop);
    return CompletableFuture.allOf(
        open.stream().map(Scene::closed).toArray(CompletableFuture[]::new));
  }
}
