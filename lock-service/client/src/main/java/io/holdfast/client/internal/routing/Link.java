package io.holdfast.client.internal.routing;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries requests to one cluster and answers back, over the line that the {@link Search} chooses.
 */
public final class Link implements Connections.User, OpenCalls.Carrier {
  private static final long MEMBERS_NANOS = 60_000_000_000L;

  /** Decides whether the client needs a connection, and receives its events. */
  public interface Owner {
    /** Whether sessions or watches need a connection even without calls. */
    boolean wantsConnection();

    /** When the first session needs its keep-alive answered, from now. */
    long nanosLeft(long nowNanos);

    /** A line is ready; open calls are sent after this returns. */
    void ready();

    /** A peer has refused the client's credentials. There is no line in use. */
    void refused(Reply.Failed refusal);

    /** Withdraws all standbys, because no retry will help them. */
    void stopStandbys(CallFailure why);

    /** An event came. */
    void event(Event event);

    /** Another cluster answers from now on. There is no line in use. */
    void leaveCluster(String why);
  }

  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final CoreListener listener;
  private final Owner owner;
  private final Troubles troubles;
  private final CertificateRefusals certificateRefusals;
  private final OpenCalls calls;
  private final Connections connections;
  private final Deadlines deadlines;
  private @Nullable Cancellable lookForMembers;

  /** The identity of the cluster that the sessions and watches belong to, or null. */
  private @Nullable String cluster;

  public Link(
      ClientRuntime runtime,
      Connector connector,
      CoreSettings settings,
      CoreListener listener,
      Owner owner) {
    this.runtime = runtime;
    this.settings = settings;
    this.listener = listener;
    this.owner = owner;
    this.troubles = new Troubles(listener, settings.requestTimeoutNanos());
    this.certificateRefusals = new CertificateRefusals(settings.endpoints());
    this.calls = new OpenCalls(runtime, settings, this);
    this.connections = new Connections(runtime, connector, settings, troubles, this);
    this.deadlines = new Deadlines(runtime, connections::watch);
  }

  public boolean isReady() {
    return readyLine() != null;
  }

  /** A TTL within the bounds that the peer announced. */
  public long allowedTtl(long millis) {
    Line line = readyLine();
    return line == null ? millis : line.allowedTtl(millis);
  }

  /** The feature level of the connected peer. */
  public int level() {
    Line line = readyLine();
    return line == null ? 0 : line.level();
  }

  /** The identity of the cluster that answers; null until it is known. */
  public @Nullable String cluster() {
    return cluster;
  }

  public boolean isOverloaded() {
    return troubles.isOverloaded(runtime.nanoTime());
  }

  public boolean mayBeOverloaded() {
    return connections.mayBeOverloaded();
  }

  /** Why no peer serves, in brackets after a space; empty if one does. */
  @Override
  public String trouble() {
    return troubles.inBrackets(runtime.nanoTime());
  }

  /** Takes a call until it has an answer, its caller runs out of time, or it is forgotten. */
  public void submit(Call call) {
    calls.submit(call);
    connectIfWanted();
  }

  /** Schedules the task by which a caller gives up. */
  public Cancellable deadline(long delayNanos, Runnable task) {
    return deadlines.schedule(delayNanos, task);
  }

  /** Gives a call up without completing it. */
  public void forget(Call call) {
    calls.forget(call);
  }

  /** Sends a waiting request again, to learn whether it still waits. */
  public void repeat(Call call) {
    calls.repeat(call);
  }

  public void sendHeldBack(Call call) {
    calls.sendHeldBack(call);
  }

  /** Whether a call is still on its way. */
  public boolean isOpen(Call call) {
    return calls.isOpen(call);
  }

  /**
   * Sends a request once, on the line in use; no answer comes if the line breaks.
   *
   * @return false if there is no line
   */
  public boolean sendOnce(Request request, Consumer<Reply> answer) {
    return calls.sendOnce(request, answer);
  }

  @Override
  public @Nullable Line readyLine() {
    return connections.used();
  }

  @Override
  public void sent() {
    connections.watch();
  }

  /** Connects if there is a need for it. */
  public void connectIfWanted() {
    connections.watch();
  }

  /** Moves to a new line to the same peer. */
  public void renew() {
    connections.renew();
  }

  /** Ends the line in use, and with it all that the peer keeps for it. */
  public void disconnect(String why) {
    Line line = connections.used();
    if (line != null) {
      line.die(why, null);
    }
  }

  public void close() {
    connections.close();
    stopLookingForMembers();
    calls.stop();
    calls.interrupted();
    calls.failAll(CallFailure.closed());
  }

  /** Sends no call any more. */
  public void stop() {
    connections.stop();
    calls.stop();
  }

  /** Ends everything without sending anything. Called again until it returns normally. */
  public void abandon(CallFailure failure) {
    stop();
    connections.close();
    calls.interrupted();
    calls.abandon(failure);
  }

  @Override
  public boolean needsService() {
    return !calls.isEmpty() || owner.wantsConnection();
  }

  @Override
  public long nanosLeft(long nowNanos) {
    return Math.min(
        owner.nanosLeft(nowNanos),
        Math.min(calls.nanosLeft(nowNanos), deadlines.nanosLeft(nowNanos)));
  }

  /**
   * Ends a line that leads, or may lead, to another cluster, before anything is sent on it. Only a
   * configured address moves the client to another cluster, and only while no peer of its own
   * serves it: a learned address, or one that a name once had, may have been given to a stranger.
   */
  @Override
  public boolean admits(Line line) {
    String own = cluster;
    String named = line.cluster();
    if (own != null && named == null) {
      line.die("the peer does not know its cluster yet", null);
      return false;
    }
    if (own == null || own.equals(named)) {
      return true;
    }
    String why = line.address + " belongs to cluster " + named + ", not to " + own;
    if (connections.isServed()
        || line.atFormerAddress
        || !settings.endpoints().contains(line.address)) {
      line.die(why, null);
      return false;
    }
    connections.startOverAt(line, why);
    cluster = named;
    owner.leaveCluster(why);
    calls.leaveCluster(CallFailure.sessionLost(why));
    return line.isReady();
  }

  @Override
  public void use(Line line, @Nullable Line failed) {
    cluster = cluster == null ? line.cluster() : cluster;
    if (failed != null) {
      listener.disconnected(failed.address, "it did not serve; moving to " + line.address);
    }
    certificateRefusals.clear();
    listener.connected(line.address);
    owner.ready();
    calls.sendAll();
    askForMembers();
  }

  /** Asks for the members, now and regularly while the line lasts. */
  private void askForMembers() {
    stopLookingForMembers();
    boolean asked =
        sendOnce(
            new Request.Cluster(),
            reply -> {
              if (reply instanceof Reply.ClusterState state) {
                List<String> members =
                    state.peers().stream()
                        .flatMap(peer -> Optional.ofNullable(peer.clientAddress()).stream())
                        .toList();
                if (!members.isEmpty()) {
                  connections.learn(members);
                }
              }
            });
    lookForMembers = asked ? runtime.schedule(MEMBERS_NANOS, this::askForMembers) : null;
  }

  private void stopLookingForMembers() {
    if (lookForMembers != null) {
      lookForMembers.cancel();
    }
  }

  @Override
  public void answer(long id, Reply reply) {
    calls.answered(id, reply);
  }

  @Override
  public void event(Line line, Event event) {
    if (event instanceof Event.LeaderChanged changed) {
      cluster = cluster == null ? line.cluster() : cluster;
      if (changed.leader() != null) {
        calls.retryNow();
      }
    } else if (!(event instanceof Event.GoingAway)) {
      owner.event(event);
    }
  }

  @Override
  public void interrupted() {
    calls.interrupted();
  }

  @Override
  public void disconnected(Line line, String reason) {
    listener.disconnected(line.address, reason);
    if (!isReady() && certificateRefusals.areConclusiveAfter(line)) {
      owner.stopStandbys(
          CallFailure.unavailable("a certificate is refused at every endpoint" + trouble()));
    }
  }

  @Override
  public void refused(Reply.Failed refusal) {
    calls.refuseAll(refusal);
    owner.refused(refusal);
  }
}
