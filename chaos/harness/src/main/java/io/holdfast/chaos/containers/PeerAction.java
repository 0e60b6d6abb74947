package io.holdfast.chaos.containers;

import io.holdfast.chaos.nemesis.Made;
import java.io.IOException;
import java.util.List;

/** One peer's part of a fault, or of its healing. */
@FunctionalInterface
interface PeerAction {
  void on(int peer) throws IOException, InterruptedException;

  /**
   * Injects a fault into all of the peers or, if that fails, into none.
   *
   * @param undo must also work on a peer whose injection has failed at any point
   * @return heals it
   */
  static Made.Cure injectAll(List<Integer> peers, PeerAction inject, PeerAction undo)
      throws IOException, InterruptedException {
    int begun = 0;
    try {
      for (int peer : peers) {
        begun++;
        inject.on(peer);
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      undoAfter(failure, peers.subList(0, begun), undo);
      throw failure;
    }
    return () -> undoAll(peers, undo);
  }

  /** Undoes a failed injection, without hiding why it failed. */
  static void undoAfter(Exception failure, List<Integer> peers, PeerAction undo)
      throws InterruptedException {
    try {
      undoAll(peers, undo);
    } catch (IOException | RuntimeException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
  }

  /** Goes on with the other peers if it fails on one. */
  static void undoAll(List<Integer> peers, PeerAction undo)
      throws IOException, InterruptedException {
    if (!peers.isEmpty()) {
      try {
        undo.on(peers.get(0));
      } finally {
        undoAll(peers.subList(1, peers.size()), undo);
      }
    }
  }
}
