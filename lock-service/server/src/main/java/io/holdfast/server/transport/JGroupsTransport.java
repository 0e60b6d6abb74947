package io.holdfast.server.transport;

import com.google.common.net.HostAndPort;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.raft.message.CodecException;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LinkState;
import io.holdfast.raft.spi.Transport;
import io.holdfast.server.security.CertificateExpiry;
import java.io.IOException;
import java.net.ConnectException;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jgroups.JChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport of a real peer: a JGroups channel whose stack is a single protocol, TCP. Raft needs
 * no view, no order and no retransmission, and every protocol that offers them can stall: what is
 * left is a bundler thread for each receiver, one connection for each direction, and frames.
 *
 * <p>For any thread. {@link #send} gives a frame to the kernel if it takes it at once and nothing
 * waits before it, puts it into the queue of its receiver otherwise, and returns; if a receiver
 * does not read, only its own messages are lost.
 */
public final class JGroupsTransport implements Transport {
  private static final Logger log = LoggerFactory.getLogger(JGroupsTransport.class);

  private final LinkTiming timing;
  private final TransportSettings settings;
  private final PeerId self;
  private final FrameCodec codec;
  private final Refusals refusals = new Refusals();
  private final FrameBundler bundler = new FrameBundler(refusals);
  private final CopyNotices notices;
  private final LinkWatch watch;
  private final ExecutorService closer =
      Executors.newSingleThreadExecutor(daemon("peer-connection-closer"));
  private final ScheduledExecutorService checker =
      Executors.newSingleThreadScheduledExecutor(daemon("peer-link-checker"));
  private final ScheduledExecutorService prober =
      Executors.newSingleThreadScheduledExecutor(daemon("peer-link-prober"));

  private volatile Map<PeerId, PeerLink> links = Map.of();
  private volatile boolean closed;
  private volatile @Nullable Running running;

  /** What exists from start to close. */
  private record Running(
      FrameStack stack,
      FrameInbox inbox,
      JChannel channel,
      @Nullable PeerCertificates certificates) {}

  /** A transport whose deadlines follow from this timing. */
  public JGroupsTransport(TransportSettings settings, Timing timing) {
    this.timing = new LinkTiming(timing);
    this.settings = settings;
    TransportSettings.Identity identity = settings.identity();
    this.self = identity.peer();
    this.codec = new FrameCodec(identity.clusterId(), self, identity.epoch());
    this.notices = new CopyNotices(identity.epoch(), this.timing);
    this.watch = new LinkWatch(identity, () -> links, this::abort, refusals, notices);
  }

  private static ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /**
   * @throws IllegalStateException if the address cannot be listened on, or the TLS files cannot be
   *     used; the text names them
   */
  @Override
  public synchronized void start(Listener listener) {
    if (running != null || closed) {
      throw new IllegalStateException("the transport was already started");
    }
    try {
      PeerCertificates certificates =
          settings.tls().isPresent() ? new PeerCertificates(settings.tls().get()) : null;
      FrameInbox inbox =
          new FrameInbox(
              codec,
              settings.filter(),
              new LinkTable(),
              certificates == null ? (source, peer) -> true : certificates::mayBe,
              refusals,
              listener);
      ConnectionEvents events = new ConnectionEvents(inbox, watch);
      FrameStack stack =
          certificates == null
              ? new ClearStack(events, refusals)
              : new TlsStack(certificates, events, refusals);
      FrameStack.configure(stack.protocol(), settings.listen(), bundler, timing);
      JChannel channel = new JChannel(stack.protocol());
      FrameStack.setAddresses(stack.protocol(), settings.listen());
      channel.addAddressGenerator(() -> PeerLink.addressOf(self)).setName(self.toString());
      running = new Running(stack, inbox, channel, certificates);
      channel.connect(settings.identity().clusterId());
      repeat(checker, this::checkLinks);
      repeat(prober, () -> links.values().forEach(link -> link.duplicates().check(this::abort)));
      if (certificates != null) {
        KeyTrial trial = new KeyTrial(certificates, watch, timing);
        repeat(prober, () -> links.values().forEach(trial::check));
      }
    } catch (Exception e) {
      close();
      throw new IllegalStateException(
          "cannot listen for peers on " + settings.listen() + tlsFiles() + ": " + e, e);
    }
  }

  private void repeat(ScheduledExecutorService thread, Runnable check) {
    Runnable logged =
        () -> {
          try {
            check.run();
          } catch (RuntimeException | Error error) {
            refusals.error(error); // If it were thrown, the executor would cancel all checks.
          }
        };
    var unused =
        thread.scheduleWithFixedDelay(
            logged, LinkTiming.CHECK_MILLIS, LinkTiming.CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Reads certificate, key and authorities again, for new connections. Does nothing without TLS.
   *
   * @throws IOException if a file cannot be used; its old content stays in force
   */
  public void reloadCertificates() throws IOException, GeneralSecurityException {
    Running current = running;
    if (current != null && current.certificates() != null) {
      current.certificates().reload(settings.identity().peer());
    }
  }

  /** Why the other peers may refuse the certificate that is in use. Blocks for a moment. */
  public Optional<String> certificateFlaw() throws GeneralSecurityException {
    Running current = running;
    return current == null || current.certificates() == null
        ? Optional.empty()
        : current.certificates().flaw(settings.identity().peer());
  }

  private String tlsFiles() {
    return settings.tls().map(tls -> " with " + tls).orElse("");
  }

  /** The port of this transport; the system chose it if port 0 was configured. */
  public int port() {
    Running current = running;
    if (current == null) {
      throw new IllegalStateException("the transport is not started");
    }
    return current.stack().port();
  }

  @Override
  public synchronized void connect(Collection<Member> peers) {
    Map<PeerId, PeerLink> former = links;
    Map<PeerId, PeerLink> next = new HashMap<>();
    for (Member member : peers) {
      if (!member.id().equals(self)) {
        PeerLink link = linkTo(member, former.get(member.id()));
        if (link != null) {
          next.put(member.id(), link);
        }
      }
    }
    links = Map.copyOf(next);
    former.forEach(
        (peer, link) -> {
          if (next.get(peer) != link) {
            abort(link.detach());
          }
          if (!next.containsKey(peer)) {
            bundler.forget(link.destination());
          }
        });
  }

  private @Nullable PeerLink linkTo(Member member, @Nullable PeerLink former) {
    try {
      HostAndPort address = PeerLink.parse(member.peerAddress());
      return former != null && former.address().equals(address)
          ? former
          : new PeerLink(
              member.id(), address, this::newConnection, settings.inFlightBytesMax(), timing);
    } catch (IllegalArgumentException e) {
      log.error(
          "{} cannot be reached: its peer address '{}' is not host:port; change the configuration",
          member.id(),
          member.peerAddress());
      return null;
    }
  }

  private PeerConnection newConnection(DialedAddress address) throws Exception {
    Running current = running;
    if (closed || current == null) {
      throw new ConnectException("the transport is closed");
    }
    return current.stack().create(address);
  }

  @Override
  public void send(Sender from, List<PeerId> receivers, Message message) {
    if (receivers.isEmpty()) {
      return;
    }
    watch.speaksAs(from);
    byte[] frame;
    try {
      frame = codec.encode(from, receivers, message);
    } catch (CodecException e) {
      refusals.unencodable(message, e);
      return;
    }
    Map<PeerId, PeerLink> current = links;
    for (PeerId receiver : receivers) {
      PeerLink link = current.get(receiver);
      if (link == null) {
        refusals.sentToStranger(receiver);
      } else if (settings.filter().dropsTo(receiver)) {
        link.countCut();
      } else {
        enqueue(link, frame);
      }
    }
  }

  private void enqueue(PeerLink link, byte[] frame) {
    FrameMessage message = link.accept(frame);
    Running current = running;
    if (message == null || current == null || link.writeAtOnce(message)) {
      return;
    }
    queue(current, message);
  }

  private static void queue(Running current, FrameMessage message) {
    try {
      current.channel().send(message);
    } catch (Exception e) {
      message.link().unsent(message); // the channel is closed
    }
  }

  /** Under the monitor, so that a link that was removed or closed does not connect again. */
  private synchronized void checkLinks() {
    Running current = running;
    if (closed || current == null) {
      return;
    }
    for (PeerLink link : links.values()) {
      abort(link.check());
      FrameMessage ping = link.acceptPing();
      if (ping != null) {
        queue(current, ping);
      }
    }
  }

  /**
   * What responses prove about the connections with a peer.
   *
   * @param sinceNanos earlier reports of other peers do not count
   */
  public Reach reach(PeerId peer, long sinceNanos) {
    return watch.reach(peer, sinceNanos);
  }

  @Override
  public long handshakeNanosMax() {
    return settings.tls().isPresent()
        ? timing.handshakeNanos()
        : timing.connectBeyondElectionNanos();
  }

  @Override
  public void drop(PeerId peer) {
    PeerLink link = links.get(peer);
    if (link != null) {
      abort(link.detachSilent());
    }
  }

  @Override
  public boolean dropIfSilent(PeerId peer) {
    PeerLink link = links.get(peer);
    if (link != null && link.mayDeliver()) {
      return false;
    }
    drop(peer);
    return true;
  }

  @Override
  public void configured(Placed newest) {
    notices.configured(newest);
  }

  @Override
  public NavigableMap<PeerId, Placed> ignoredAsCopyBy(long store) {
    return notices.ignoredBy(store, System.nanoTime());
  }

  @Override
  public LinkState linkTo(PeerId peer) {
    PeerLink link = links.get(peer);
    return link == null ? LinkState.UNKNOWN : link.state();
  }

  /** Closing an encrypted connection may take a while, so another thread does it. */
  private void abort(@Nullable PeerConnection connection) {
    if (connection != null) {
      try {
        closer.execute(connection::abort);
      } catch (RejectedExecutionException e) {
        connection.abort(); // the transport is being closed
      }
    }
  }

  public TransportMetrics metrics() {
    Map<PeerId, TransportMetrics.Peer> peers = new HashMap<>();
    Map<PeerId, TransportMetrics.Duplicate> duplicates = new HashMap<>();
    links.forEach(
        (peer, link) -> {
          peers.put(peer, link.metrics());
          link.duplicate().ifPresent(found -> duplicates.put(peer, found));
        });
    Running current = running;
    return new TransportMetrics(
        peers,
        refusals.refusedFrames(),
        refusals.brokenConnections(),
        bundler.drops(),
        refusals.unencodable(),
        refusals.sentToStrangers(),
        current == null ? 0 : current.inbox().fromStrangers(),
        refusals.listenerFailures(),
        current == null || current.certificates() == null
            ? CertificateExpiry.NONE
            : current.certificates().expirySeconds(),
        duplicates);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    checker.shutdown();
    prober.shutdown();
    for (PeerLink link : links.values()) {
      PeerConnection connection = link.detach();
      if (connection != null) {
        connection.abort();
      }
    }
    if (running != null) {
      running.stack().closeIncoming();
      running.channel().close();
    }
    closer.shutdown();
  }

  /** The links as the inbox sees them. */
  private final class LinkTable implements FrameInbox.Links {
    @Override
    public @Nullable PeerLink find(PeerId peer) {
      return closed ? null : links.get(peer);
    }

    @Override
    public void replace(PeerLink link) {
      log.info("{} has restarted; replacing its connection", link.peer());
      abort(link.detach());
    }
  }
}
