package io.holdfast.service.forward;

import io.holdfast.api.Limits;
import io.holdfast.api.PeerBuild;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which binary each member runs. Members announce theirs to each other periodically. An
 * announcement expires, because its sender may since have been rolled back to a release that sends
 * none. It is for display only: the feature level is agreed in Raft.
 *
 * <p>An announcement is framed as the response to a request that nobody sent. Every earlier release
 * drops that silently, whereas it would count a new kind of frame as unreadable.
 */
public final class PeerBuilds {
  /** The {@link ForwardFrame#origin} of announcements. */
  static final long ORIGIN = 0x6275_696c_6473_0001L;

  /**
   * Above the second after which an earlier release, which counts it as a sign of life, reconnects.
   */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(7);

  private final PeerContext context;
  private final Map<PeerId, Announcement> received = new TreeMap<>();
  private volatile @Nullable PeerBuild own;
  private long announcedNanos;

  public record Announcement(int supportedLevel, @Nullable PeerBuild build, long atNanos) {}

  public PeerBuilds(PeerContext context) {
    this.context = context;
  }

  public static boolean isAnnouncement(byte[] frame) {
    return ForwardCodec.isAnswersTo(ORIGIN, frame);
  }

  /** Until then this peer announces nothing. Any thread. */
  public void identify(PeerBuild build) {
    own = build;
  }

  /** What is known of a member, which may be this peer. */
  public Optional<Announcement> of(PeerId member) {
    return context.isSelf(member)
        ? Optional.of(new Announcement(Limits.FEATURE_LEVEL, own, context.nowNanos()))
        : Optional.ofNullable(received.get(member)).filter(this::isCurrent);
  }

  private boolean isCurrent(Announcement announcement) {
    return context.nowNanos() - announcement.atNanos() < LIFETIME_NANOS;
  }

  public void announceIfDue(Set<PeerId> members) {
    PeerBuild build = own;
    if (build == null || Math.abs(context.nowNanos() - announcedNanos) < INTERVAL_NANOS) {
      return;
    }
    announcedNanos = context.nowNanos();
    received.keySet().retainAll(members);
    if (!context.isMember()) {
      return;
    }
    byte[] body =
        new WireWriter(128)
            .u8(Limits.FEATURE_LEVEL)
            .utf(build.version())
            .utf(Objects.requireNonNullElse(build.commit(), ""))
            .toByteArray();
    byte[] frame =
        ForwardCodec.encode(
            new ForwardFrame.Answers(ORIGIN, List.of(new ForwardFrame.Answer(0, 0, body))));
    for (PeerId member : members) {
      if (!context.isSelf(member)) {
        context.node().sendApplication(member, frame);
      }
    }
  }

  /** Counts and drops an unreadable announcement. Later releases may append fields. */
  void received(PeerId from, ForwardFrame.Answer announcement) {
    try {
      WireReader in = new WireReader(Objects.requireNonNullElse(announcement.reply(), new byte[0]));
      int level = in.u8("level");
      String version = in.utf("version");
      String commit = in.utf("commit");
      PeerBuild build = new PeerBuild(version, commit.isEmpty() ? null : commit);
      received.put(from, new Announcement(level, build, context.nowNanos()));
    } catch (IllegalArgumentException unreadable) {
      context.metrics().add(PeerCounter.FORWARD_FRAMES_REFUSED);
    }
  }
}
