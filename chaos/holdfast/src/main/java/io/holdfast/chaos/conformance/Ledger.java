package io.holdfast.chaos.conformance;

import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.client.LockInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What an application has asked of one client, for the comparison with the service's state. */
final class Ledger {
  private final StrictPeer peer;
  private final Set<String> locks = new TreeSet<>();

  /** Acquires and campaigns that are pending, or whose lease was not yet released. */
  private final List<Call> acquires = new ArrayList<>();

  private final List<Call> observations = new ArrayList<>();
  private final List<Call> releases = new ArrayList<>();
  private final List<Call> releasesOfInvalidLeases = new ArrayList<>();
  private final Set<Convergence.Hold> released = new HashSet<>();

  Ledger(StrictPeer peer) {
    this.peer = peer;
  }

  /** The lock is compared from now on. */
  void include(String lock) {
    locks.add(lock);
  }

  Set<String> locks() {
    return new TreeSet<>(locks);
  }

  Call acquiring(Call call) {
    include(call.lock());
    acquires.add(call);
    return call;
  }

  Call observing(Call call) {
    observations.add(call);
    return call;
  }

  List<Call> leases() throws InterruptedException {
    List<Call> leases = new ArrayList<>();
    for (Call acquire : acquires) {
      if (acquire.isGranted()) {
        leases.add(acquire);
      }
    }
    return leases;
  }

  List<Call> waits() {
    return acquires.stream().filter(Call::isPending).toList();
  }

  List<Call> observations() {
    return observations.stream().filter(Call::isPending).toList();
  }

  /** Releases a lease once, as an application does: whatever the outcome, it forgets the lease. */
  Call release(Call lease) throws InterruptedException {
    boolean valid = lease.remainingMillis() > 0;
    Call release = lease.release();
    acquires.remove(lease);
    released.add(new Convergence.Hold(lease.lock(), lease.token()));
    (valid ? releases : releasesOfInvalidLeases).add(release);
    return release;
  }

  /** For a time without faults. Waits until client and service agree. */
  void awaitConvergence() throws InterruptedException {
    Stage.await(this::difference);
    for (Call lease : leases()) {
      if (lease.remainingMillis() == 0) {
        release(lease);
      }
    }
    for (Call release : releases) {
      release.failure();
    }
    for (Call release : releasesOfInvalidLeases) {
      Violation.require(
          release.failure().isPresent(), "work reported success although its lease was invalid");
    }
    releases.clear();
    releasesOfInvalidLeases.clear();
  }

  /** Calls may end while it looks; the next look sees their effect. */
  private Optional<String> difference() throws InterruptedException {
    Set<Convergence.Hold> valid = new HashSet<>();
    for (Call lease : leases()) {
      if (lease.remainingMillis() > 0) {
        valid.add(new Convergence.Hold(lease.lock(), lease.token()));
      }
    }
    Convergence client =
        new Convergence(valid, released, waits().stream().map(Call::lock).toList());
    for (String lock : locks) {
      Optional<String> difference = client.difference(peer.witness().reads().lock(lock));
      if (difference.isPresent()) {
        return difference;
      }
    }
    return staleObservation();
  }

  private Optional<String> staleObservation() throws InterruptedException {
    List<Call> running = observations();
    for (Call observation : running) {
      List<LockInfo.Holder> holders = peer.witness().reads().lock(observation.lock()).holders();
      long leader = holders.isEmpty() ? 0 : holders.get(0).token();
      if (!observation.names(leader)) {
        return Optional.of(
            "an observation of '%s' reported %s, but the leader has the token %s"
                .formatted(observation.lock(), observation.events(), leader));
      }
    }
    long watches = peer.watches();
    return watches > running.size()
        ? Optional.of(
            "the service has %s watches for %s observations".formatted(watches, running.size()))
        : Optional.empty();
  }
}
