package io.holdfast.server.transport;

import com.google.common.net.HostAndPort;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.spi.LinkState;
import io.holdfast.server.transport.Greeting.Contact;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Everything about one other peer: where it is, the outgoing connection, what is in flight, what
 * was counted.
 *
 * <p>Threads: the sender reserves room, and writes if nothing else is in flight; the bundler thread
 * of this peer, and no other, connects, and writes whatever has to wait; any thread may drop the
 * link. A drop starts a new generation and throws the frames of older ones away: megabytes of stale
 * messages would delay the first answer of a peer that comes back.
 */
final class PeerLink {
  /** Frames in flight; the bundler's queue has this capacity and can therefore not overflow. */
  static final int FRAMES_IN_FLIGHT_MAX = 16_384;

  /**
   * A sender writes frames up to this length itself; longer ones, such as snapshots, would take too
   * much of its time.
   */
  private static final int AT_ONCE_BYTES_MAX = 64 << 10;

  /** An empty packet asks for a {@link Greeting}. */
  private static final byte[] PING = {};

  private static final String NO_RESPONSE = "connected, but no member of this cluster responds";

  private static final int DEFAULT_PORT = 7_800;

  /** A dead peer costs at most one connect in this time. */
  private static final long CONNECT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A refused certificate costs both sides a handshake, and stays refused for a while. */
  private static final long REFUSED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Makes connections, unopened. */
  @FunctionalInterface
  interface Connector {
    PeerConnection create(DialedAddress address) throws Exception;
  }

  private final PeerId peer;
  private final Address destination;
  private final HostAndPort address;
  private final Connector connector;
  private final int inFlightBytesMax;

  private final AtomicReference<@Nullable PeerConnection> connection = new AtomicReference<>();
  private final AtomicLong generation = new AtomicLong();
  private final AtomicLong inFlightBytes = new AtomicLong();
  private final AtomicLong inFlightFrames = new AtomicLong();
  private final LongAdder sentFrames = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder droppedBacklog = new LongAdder();
  private final LongAdder droppedUnreachable = new LongAdder();
  private final LongAdder droppedStale = new LongAdder();
  private final LongAdder droppedCut = new LongAdder();
  private final LongAdder opened = new LongAdder();
  private final InboundHalf inbound = new InboundHalf();
  private final OutboundHalf outbound;
  private final LinkTiming timing;
  private final LinkFailures failures;
  private final HostChoice hosts;
  private final PeerProcesses processes;
  private final DuplicateWatch duplicates;
  private final AtomicReference<@Nullable DialedAddress> refusedAt = new AtomicReference<>();

  private volatile long connectNotBeforeNanos = System.nanoTime();

  private volatile long openedAtNanos;
  private volatile long establishedAtNanos;

  /**
   * @param address as the configuration knows it; every connect resolves its host anew, because a
   *     new container may get another address
   */
  PeerLink(
      PeerId peer,
      HostAndPort address,
      Connector connector,
      int inFlightBytesMax,
      LinkTiming timing) {
    this.peer = peer;
    this.address = address;
    this.connector = connector;
    this.inFlightBytesMax = inFlightBytesMax;
    this.destination = addressOf(peer);
    this.timing = timing;
    this.failures = new LinkFailures(peer + " at " + address, timing);
    this.outbound = new OutboundHalf(timing, failures);
    this.hosts =
        new HostChoice(address.getHost(), List.of(this::heardHost, outbound::reportedHost));
    this.processes = new PeerProcesses(hosts::named, timing);
    this.duplicates = new DuplicateWatch(this, hosts);
  }

  private @Nullable InetAddress heardHost() {
    return processes.ignores(inbound.epoch()) ? null : inbound.host();
  }

  /**
   * @throws IllegalArgumentException if the text is not host:port or host
   */
  static HostAndPort parse(String address) {
    return HostAndPort.fromString(address).withDefaultPort(DEFAULT_PORT);
  }

  /** The channel address of a peer: its id, which outlives processes and network addresses. */
  static Address addressOf(PeerId peer) {
    return new UUID(0, peer.value());
  }

  PeerId peer() {
    return peer;
  }

  Address destination() {
    return destination;
  }

  HostAndPort address() {
    return address;
  }

  long generation() {
    return generation.get();
  }

  InboundHalf inbound() {
    return inbound;
  }

  OutboundHalf outbound() {
    return outbound;
  }

  PeerProcesses processes() {
    return processes;
  }

  DuplicateWatch duplicates() {
    return duplicates;
  }

  Optional<TransportMetrics.Duplicate> duplicate() {
    return processes.duplicate(address.toString());
  }

  long openedAtNanos() {
    return openedAtNanos;
  }

  /** Where the peer responds; empty without an open connection on which it does. */
  Optional<Contact> contact() {
    PeerConnection current = connection.get();
    return current == null || current.isClosed() ? Optional.empty() : outbound.contact(peer);
  }

  /** A ping for the bundler; null if its queue is full. */
  @Nullable FrameMessage acceptPing() {
    if (inFlightFrames.getAndIncrement() >= FRAMES_IN_FLIGHT_MAX) {
      release(0, 1);
      return null;
    }
    return new FrameMessage(this, PING, generation.get(), false);
  }

  /** Wraps the frame for sending. Returns null, and counts that, if too much is in flight. */
  @Nullable FrameMessage accept(byte[] frame) {
    long bytesBefore = inFlightBytes.getAndAdd(frame.length);
    long framesBefore = inFlightFrames.getAndIncrement();
    if (framesBefore >= FRAMES_IN_FLIGHT_MAX
        || (bytesBefore > 0 && bytesBefore + frame.length > inFlightBytesMax)) {
      release(frame.length, 1);
      droppedBacklog.increment();
      return null;
    }
    return new FrameMessage(this, frame, generation.get(), framesBefore == 0);
  }

  /**
   * Writes as much of a frame as the kernel takes now, if nothing else is in flight: then no other
   * thread is needed. Never waits and never connects.
   *
   * @return whether the frame has left; if not, the bundler goes on with it
   */
  boolean writeAtOnce(FrameMessage frame) {
    PeerConnection current = connection.get();
    if (!frame.isAlone() || frame.getLength() > AT_ONCE_BYTES_MAX || current == null) {
      return false;
    }
    try {
      switch (current.offer(frame.getArray(), frame.getLength())) {
        case ALL -> {
          sentFrames.increment();
          sentBytes.add(frame.getLength());
          release(frame.getLength(), 1);
          return true;
        }
        case BEGUN -> frame.begunOn(current);
        case NOTHING -> {}
      }
    } catch (Exception e) {
      forget(current, e); // the bundler connects anew
    }
    return false;
  }

  /** Finishes a frame that its sender began to write. Bundler thread only. */
  void finish(FrameMessage frame, PeerConnection begunOn) {
    try {
      begunOn.finish();
      sentFrames.increment();
      sentBytes.add(frame.getLength());
    } catch (Exception e) {
      droppedUnreachable.increment();
      forget(begunOn, e);
      keepInterrupt(e);
    }
  }

  private void forget(PeerConnection broken, Exception cause) {
    if (connection.compareAndSet(broken, null)) {
      failures.failed(causeOf(cause) + " (" + broken.peerAddress() + ")", System.nanoTime());
    }
    broken.abort();
  }

  private static void keepInterrupt(Exception e) {
    if (e instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
  }

  /** The channel did not take the frame. */
  void unsent(FrameMessage frame) {
    droppedUnreachable.add(frame.isPing() ? 0 : 1);
    release(frame.getLength(), 1);
  }

  /** Gives back the room of frames that were written or thrown away. */
  void release(long bytes, int frames) {
    inFlightBytes.addAndGet(-bytes);
    inFlightFrames.addAndGet(-frames);
  }

  /** Bundler thread only. */
  void ping(FrameMessage ping) {
    if (ping.isCurrent()) {
      write(PING, 0, 0, 0);
    }
  }

  /** Connects if need be and returns when the kernel has the bytes. Bundler thread only. */
  void write(byte[] bytes, int offset, int length, int frames) {
    try {
      write(connected(), bytes, offset, length);
      sentFrames.add(frames);
      sentBytes.add(length);
    } catch (Exception e) {
      droppedUnreachable.add(frames);
      PeerConnection failed = connection.getAndSet(null);
      if (failed != null) {
        failed.abort();
      }
      if (failed != null || e instanceof UnknownHostException) {
        String where = failed == null ? "" : " (" + failed.peerAddress() + ")";
        failures.failed(causeOf(e) + where, System.nanoTime());
      }
      keepInterrupt(e);
    }
  }

  private void write(PeerConnection open, byte[] bytes, int offset, int length) throws Exception {
    if (length == 0) {
      outbound.pinged(System.nanoTime());
    }
    open.write(bytes, offset, length);
  }

  private String causeOf(Exception e) {
    if (e instanceof SocketTimeoutException) {
      return "connect timed out after "
          + timing.connectMillis()
          + " ms; the host is down, firewalled, or too distant for raft.election-timeout-min-millis";
    }
    return e.getClass().getSimpleName() + (e.getMessage() == null ? "" : ": " + e.getMessage());
  }

  private PeerConnection connected() throws Exception {
    PeerConnection current = connection.get();
    if (current != null && !current.isClosed()) {
      return current;
    }
    long now = System.nanoTime();
    if (now - connectNotBeforeNanos < 0) {
      throw new ConnectException(peer + " is in reconnect backoff");
    }
    connectNotBeforeNanos = now + CONNECT_PAUSE_NANOS;
    long connectGeneration = generation.get();
    InetAddress host = hosts.next(outbound.end(), now);
    DialedAddress dialed = new DialedAddress(this, host, address.getPort());
    PeerConnection fresh;
    try {
      fresh = connector.create(dialed);
    } catch (IOException noSocket) {
      failures.failed(causeOf(noSocket), now);
      throw noSocket;
    }
    outbound.dialing(dialed);
    // Published before it is open, so that a drop can end a connect that hangs.
    openedAtNanos = now;
    establishedAtNanos = now;
    connection.set(fresh);
    if (generation.get() != connectGeneration) {
      throw new IOException(peer + " was dropped while connecting");
    }
    try {
      fresh.open();
    } catch (SSLPeerUnverifiedException e) {
      hosts.wrong(host, System.nanoTime());
      throw e;
    }
    establishedAtNanos = System.nanoTime();
    write(fresh, PING, 0, 0);
    opened.increment();
    return fresh;
  }

  /**
   * A secured connection that reached the other side has broken. A refusal of either certificate
   * shows as various errors, even after the handshake, but always before a greeting.
   */
  void securedBroke(DialedAddress at) {
    if (outbound.greetingSince(openedAtNanos).isEmpty()) {
      connectNotBeforeNanos = System.nanoTime() + REFUSED_PAUSE_NANOS;
      refusedAt.set(at);
    }
  }

  /** Where a secured connection was refused since the previous call, if one was. */
  @Nullable DialedAddress takeRefusal() {
    return refusedAt.getAndSet(null);
  }

  /**
   * Counts one check, except during a handshake, when the peer cannot respond yet. Returns the
   * connection, for the caller to abort, if it has failed.
   */
  @Nullable PeerConnection check() {
    processes.check();
    outbound.forgetReportIf(contact -> processes.ignores(contact.epoch()));
    PeerConnection current = connection.get();
    if (current != null && current.isShakingHands()) {
      return System.nanoTime() - openedAtNanos >= timing.handshakeNanos()
          ? detach(current.peerAddress(), "the TLS handshake timed out")
          : null;
    }
    return outbound.check() && current != null ? detach(current.peerAddress(), NO_RESPONSE) : null;
  }

  /**
   * As {@link #detach(Address, String)}, for a connection on which another peer or program
   * responds.
   */
  @Nullable PeerConnection detachWrong(DialedAddress dialed, Object found) {
    hosts.wrong(dialed.getIpAddress(), System.nanoTime());
    return detach(dialed, dialed + " belongs to " + found);
  }

  /** Returns the connection to this address, for the caller to abort, unless it was replaced. */
  @SuppressWarnings("ReferenceEquality") // Each connection has its own address object.
  private @Nullable PeerConnection detach(Address dialed, String cause) {
    PeerConnection current = connection.get();
    if (current == null
        || current.peerAddress() != dialed
        || !connection.compareAndSet(current, null)) {
      return null;
    }
    generation.incrementAndGet();
    failures.failed(cause, System.nanoTime());
    current.disown();
    return current;
  }

  /**
   * Starts a new generation and returns the connection, if there is one, for the caller to abort.
   * Keeps a connection during its handshake, which has its own deadline.
   */
  @Nullable PeerConnection detachSilent() {
    PeerConnection current = connection.get();
    if (current == null || current.isShakingHands()) {
      generation.incrementAndGet();
      return null;
    }
    return detach(current.peerAddress(), NO_RESPONSE);
  }

  /** Whether the peer has greeted lately, or the connection is too new for a greeting. */
  boolean mayDeliver() {
    PeerConnection current = connection.get();
    long now = System.nanoTime();
    return current != null
        && !current.isShakingHands()
        && (TimeUnit.NANOSECONDS.toMillis(now - establishedAtNanos) < timing.connectMillis()
            || outbound.greetingSince(now - timing.raft().silenceNanos()).isPresent());
  }

  LinkState state() {
    return new LinkState(roundTripMicros(), failures.lasting(System.nanoTime()));
  }

  private long roundTripMicros() {
    return contact().isPresent() ? outbound.roundTripMicros() : -1;
  }

  /** As {@link #detachSilent}, even during a handshake. */
  @Nullable PeerConnection detach() {
    generation.incrementAndGet();
    PeerConnection detached = connection.getAndSet(null);
    if (detached != null) {
      detached.disown();
    }
    return detached;
  }

  /** Forgets the connection if it is the current one. */
  void closed(PeerConnection ended) {
    if (connection.compareAndSet(ended, null)) {
      failures.failed(
          "the other end closed the connection; its log may say why", System.nanoTime());
    }
  }

  /** Whether the outgoing connection was made before the peer's former process was last heard. */
  boolean connectedBefore(long nanos) {
    return connection.get() != null && openedAtNanos - nanos < 0;
  }

  void countStale() {
    droppedStale.increment();
  }

  void countCut() {
    droppedCut.increment();
  }

  TransportMetrics.Peer metrics() {
    return new TransportMetrics.Peer(
        new TransportMetrics.Sent(sentFrames.sum(), sentBytes.sum(), inFlightBytes.get()),
        new TransportMetrics.Dropped(
            droppedBacklog.sum(), droppedUnreachable.sum(), droppedStale.sum(), droppedCut.sum()),
        inbound.received(),
        new TransportMetrics.Connections(opened.sum(), inbound.lost(), inbound.restarts()),
        inbound.epoch(),
        roundTripMicros());
  }

  @Override
  public String toString() {
    return peer + " at " + address;
  }
}
