package io.holdfast.cli.lease;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.CleanUp;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.StopSignals;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of {@code holdfast acquire}, which are <b>withdrawn on every exit without a printed
 * grant</b>. Nobody else knows them, so a later grant would block the lock for a whole TTL.
 *
 * <p>A session that was opened here is closed. In any other, only this request or its grant ends.
 * After a signal, the methods do not return: the process is about to die of it.
 */
final class PendingAcquire {
  /** A print blocks while a pipe is full, which must not keep a signal from ending the process. */
  private static final long PRINT_SECONDS_MAX = 1;

  private final Connection connection;
  private final AdminClient admin;
  private final PrintWriter err;
  private final Runnable hook = this::onSignal;

  /** Held while the grant is printed, so that a signal does not withdraw a printed one. */
  private final ReentrantLock printing = new ReentrantLock();

  private volatile boolean signalled;
  private volatile boolean settled;

  /** The session, if it is opened here; 0 if that has failed. */
  private volatile @Nullable CompletableFuture<Long> ownSession;

  private volatile AdminClient.@Nullable Acquire sent;

  /** False while the service has said of every attempt that it had no effect. */
  private volatile boolean mayBeGranted;

  PendingAcquire(Connection connection, AdminClient admin, PrintWriter err) {
    this.connection = connection;
    this.admin = admin;
    this.err = err;
    if (!StopSignals.add(hook)) {
      signalled = true;
    }
  }

  long openSession(Duration ttl, String description) throws InterruptedException {
    CompletableFuture<Long> opening = new CompletableFuture<>();
    ownSession = opening;
    long session = 0;
    try {
      if (!signalled) {
        session = admin.openSession(ttl, description).session();
      }
    } finally {
      opening.complete(session);
    }
    stayIfSignalled();
    return session;
  }

  /** Sends the acquire, or resumes its wait. */
  Response<Reply> send(AdminClient.Acquire acquire) throws InterruptedException {
    boolean wasQueued = mayBeGranted;
    mayBeGranted = true;
    sent = acquire;
    stayIfSignalled(); // Either the hook sees the request, or it is not sent.
    try {
      Response<Reply> answer = admin.acquire(acquire);
      mayBeGranted = !(answer.reply() instanceof Reply.Busy);
      stayIfSignalled(); // The withdrawal is answered as if the lock were busy.
      return answer;
    } catch (Problem problem) {
      mayBeGranted = wasQueued || problem.mayHaveTakenEffect();
      throw problem;
    }
  }

  /**
   * Prints the grant, which then belongs to the caller.
   *
   * @param print returns whether the output was written
   */
  boolean handOver(BooleanSupplier print) throws InterruptedException {
    printing.lock();
    try {
      if (!signalled && print.getAsBoolean()) {
        settled = true;
        return true;
      }
    } finally {
      printing.unlock();
    }
    stayIfSignalled();
    return false;
  }

  /** Call it on every way out. */
  void end() throws InterruptedException {
    withdraw();
    if (!StopSignals.remove(hook)) {
      signalled = true;
    }
    stayIfSignalled();
  }

  private void stayIfSignalled() throws InterruptedException {
    if (signalled) {
      new CountDownLatch(1).await();
    }
  }

  private void onSignal() {
    signalled = true;
    try {
      if (printing.tryLock(PRINT_SECONDS_MAX, TimeUnit.SECONDS)) {
        printing.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    withdraw();
  }

  /** A second caller waits for the first. */
  private synchronized void withdraw() {
    CompletableFuture<Long> own = ownSession;
    // A session without a request blocks nobody, so it is no reason to advise the user.
    AdminClient.Acquire pending = mayBeGranted ? sent : null;
    if (settled || (own == null && pending == null)) {
      return;
    }
    settled = true;
    Optional<String> failure = CleanUp.attempt(() -> undo(own, pending));
    if (failure.isPresent() && pending != null) {
      advise(own != null, pending, failure.get());
    }
  }

  private void undo(@Nullable CompletableFuture<Long> own, AdminClient.@Nullable Acquire acquire)
      throws InterruptedException {
    // The peer of the acquire may hang. A new client first looks for one that answers.
    AdminClient fresh = connection.admin(CleanUp.TIME_MAX);
    if (own != null && own.join() != 0) {
      close(fresh, own.join());
    } else if (acquire != null) {
      fresh.withdraw(acquire.lock(), acquire.session(), acquire.owner(), acquire.requestId());
    }
  }

  private static void close(AdminClient admin, long session) throws InterruptedException {
    try {
      admin.closeSession(session);
    } catch (Problem problem) {
      if (!problem.code().equals("session-expired")) {
        throw problem;
      }
    }
  }

  private void advise(boolean hasOwnSession, AdminClient.Acquire acquire, String why) {
    String session = Long.toString(acquire.session());
    String command =
        hasOwnSession
            ? connection.commandLine("end-sessions", "--now", session)
            : WithdrawCommand.commandLine(acquire, connection);
    String problem =
        "the request for %s was not withdrawn (%s), and may still be granted to session %s"
            .formatted(acquire.lock(), why, session);
    err.println("holdfast: " + CleanUp.advice(problem, command));
  }
}
