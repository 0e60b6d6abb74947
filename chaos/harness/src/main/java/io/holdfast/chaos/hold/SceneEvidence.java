package io.holdfast.chaos.hold;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What a history shows of its {@linkplain Scene scenes}. */
public final class SceneEvidence {
  private final History history;

  /** The beginning of the lock names of each scene. */
  private final List<String> played;

  private SceneEvidence(History history, String mark) {
    this.history = history;
    this.played =
        history.marks().stream()
            .filter(it -> it.function().equals(mark))
            .map(Mark::detail)
            .toList();
  }

  /** Of the played scenes in which every peer answered. */
  public SceneEvidence(History history) {
    this(history, Scenes.ANSWERED_MARK);
  }

  /** Of the other played scenes. */
  public static SceneEvidence ofUnanswered(History history) {
    return new SceneEvidence(history, Scenes.UNANSWERED_MARK);
  }

  /** Whether a lock belongs to the script of a scene, and does not only connect a client. */
  public static boolean isScripted(String lock) {
    return lock.startsWith(Scenes.PREFIX) && !lock.contains(Scene.WARM_UP);
  }

  /** Whether any scene got as far as a write. */
  public static boolean isPresent(History history) {
    return history.keys().stream().anyMatch(SceneEvidence::isScripted);
  }

  /**
   * The locks that were read in a played scene whose first read was sent between these times: that
   * of the old leader's newest write, and that of its successor's first.
   *
   * @param lastNanos by when the latter must have been read
   */
  public Optional<List<String>> readLocks(long fromNanos, long toNanos, long lastNanos) {
    return played.stream()
        .filter(locks -> isFirstReadBetween(locks + Scene.FIRST, fromNanos, lastNanos))
        .flatMap(
            locks ->
                history.keys().stream()
                    .filter(it -> it.startsWith(locks + Scene.NEWEST))
                    .filter(it -> isFirstReadBetween(it, fromNanos, toNanos))
                    .map(newest -> List.of(newest, locks + Scene.FIRST)))
        .findFirst();
  }

  private boolean isFirstReadBetween(String lock, long fromNanos, long toNanos) {
    int keyId = history.keys().indexOf(lock);
    return keyId >= 0
        && Arrays.stream(history.operationsOfKey(keyId))
            .filter(id -> history.operation(id).function().equals("read"))
            .mapToLong(history::invokedNanos)
            .min()
            .stream()
            .anyMatch(it -> fromNanos <= it && it <= toNanos);
  }
}
