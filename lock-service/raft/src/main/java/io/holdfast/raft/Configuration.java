package io.holdfast.raft;

import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Who takes part in the cluster. While {@code outgoingVoters} is not empty the configuration is
 * joint: elections and commitment need a majority of {@code voters} and a majority of {@code
 * outgoingVoters} (Raft paper §6).
 *
 * @param members every peer named by one of the three sets, and no other
 * @param learners peers that receive the log and count in no majority (thesis §4.2.1). While the
 *     configuration is joint, an outgoing voter may be named here too: it is a learner afterwards
 * @param staged the learners that shall become voters as soon as they have caught up
 * @param retired identities of former members: none is ever used again, so that no message or file
 *     of a removed peer can pass for its successor's
 * @param founding the identity of the cluster, drawn at random when it was founded; 0 for clusters
 *     that were founded before there were identities, and {@link #RESTORED} in a backup that was
 *     restored and founds a cluster next
 */
public record Configuration(
    SortedMap<PeerId, Member> members,
    SortedSet<PeerId> voters,
    SortedSet<PeerId> outgoingVoters,
    SortedSet<PeerId> learners,
    SortedSet<PeerId> staged,
    SortedSet<PeerId> retired,
    long founding) {
  /** The {@link #founding} of a restored backup. */
  public static final long RESTORED = -1;

  private static final int FORMAT_VERSION = 1;

  /** The format of configurations with staged or retired peers; the others keep the first. */
  private static final int FORMAT_VERSION_STAGED = 2;

  /** The format of configurations with an identity of the cluster or of stores. */
  private static final int FORMAT_VERSION_FOUNDED = 3;

  public Configuration {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    outgoingVoters = Collections.unmodifiableSortedSet(new TreeSet<>(outgoingVoters));
    learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
    staged = Collections.unmodifiableSortedSet(new TreeSet<>(staged));
    retired = Collections.unmodifiableSortedSet(new TreeSet<>(retired));
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a configuration needs at least one voter");
    }
    SortedSet<PeerId> named = new TreeSet<>(voters);
    named.addAll(outgoingVoters);
    named.addAll(learners);
    if (!named.equals(members.keySet())) {
      throw new IllegalArgumentException(
          "members " + members.keySet() + " differ from the peers named in the sets " + named);
    }
    for (PeerId learner : learners) {
      if (voters.contains(learner)) {
        throw new IllegalArgumentException(learner + " cannot be both a voter and a learner");
      }
    }
    if (!learners.containsAll(staged)) {
      throw new IllegalArgumentException("only learners can be staged, not all of " + staged);
    }
    if (members.containsKey(HardState.NOBODY)) {
      throw new IllegalArgumentException(
          HardState.NOBODY + " is reserved; choose a lower identity");
    }
    for (PeerId former : retired) {
      if (members.containsKey(former)) {
        throw new IllegalArgumentException(former + " cannot be both a member and retired");
      }
    }
  }

  /** A configuration of a cluster without an identity, without staged or retired peers. */
  public Configuration(
      SortedMap<PeerId, Member> members,
      SortedSet<PeerId> voters,
      SortedSet<PeerId> outgoingVoters,
      SortedSet<PeerId> learners) {
    this(members, voters, outgoingVoters, learners, new TreeSet<>(), new TreeSet<>(), 0);
  }

  /** A configuration in which every member votes. */
  public static Configuration ofVoters(Collection<Member> voters) {
    SortedMap<PeerId, Member> members = new TreeMap<>();
    for (Member member : voters) {
      if (members.put(member.id(), member) != null) {
        throw new IllegalArgumentException(member.id() + " is listed twice");
      }
    }
    return new Configuration(
        members, new TreeSet<>(members.keySet()), new TreeSet<>(), new TreeSet<>());
  }

  /** The same members in a cluster with another identity. */
  public Configuration withFounding(long newFounding) {
    return new Configuration(
        members, voters, outgoingVoters, learners, staged, retired, newFounding);
  }

  /** The same configuration, in which a member has another store. */
  public Configuration withStore(PeerId peer, long store) {
    SortedMap<PeerId, Member> changed = new TreeMap<>(members);
    changed.put(peer, member(peer).withStore(store));
    return new Configuration(changed, voters, outgoingVoters, learners, staged, retired, founding);
  }

  /** Whether the configuration names this store as the peer's. */
  public boolean names(PeerId peer, long store) {
    Member member = members.get(peer);
    return member != null && member.store() == store;
  }

  public boolean isJoint() {
    return !outgoingVoters.isEmpty();
  }

  public boolean isVoter(PeerId peer) {
    return voters.contains(peer) || outgoingVoters.contains(peer);
  }

  /** Whether the peer receives the log and counts in no majority, not even while joint. */
  public boolean isLearner(PeerId peer) {
    return learners.contains(peer) && !isVoter(peer);
  }

  /**
   * The joint configuration on the way from this one to another (Raft paper §6): decisions need
   * both majorities, and every voter of today still counts.
   *
   * @throws IllegalStateException if this configuration is joint already
   */
  public Configuration jointWith(Configuration target) {
    if (isJoint()) {
      throw new IllegalStateException("a joint configuration must be left before the next change");
    }
    SortedMap<PeerId, Member> both = new TreeMap<>(target.members);
    for (PeerId voter : voters) {
      both.putIfAbsent(voter, member(voter));
    }
    SortedSet<PeerId> gone = new TreeSet<>(target.retired);
    gone.removeAll(both.keySet());
    return new Configuration(
        both, target.voters, voters, target.learners, target.staged, gone, founding);
  }

  /**
   * The configuration that follows a joint one: outgoing voters that are not named as learners are
   * retired.
   *
   * @throws IllegalStateException if this configuration is not joint
   */
  public Configuration leaveJoint() {
    if (!isJoint()) {
      throw new IllegalStateException("the configuration is not joint");
    }
    SortedMap<PeerId, Member> staying = new TreeMap<>(members);
    SortedSet<PeerId> gone = new TreeSet<>(retired);
    for (PeerId outgoing : outgoingVoters) {
      if (!voters.contains(outgoing) && !learners.contains(outgoing)) {
        staying.remove(outgoing);
        gone.add(outgoing);
      }
    }
    return new Configuration(staying, voters, new TreeSet<>(), learners, staged, gone, founding);
  }

  /**
   * @throws IllegalArgumentException if the peer is not a member
   */
  public Member member(PeerId peer) {
    Member member = members.get(peer);
    if (member == null) {
      throw new IllegalArgumentException(peer + " is not a member of " + members.keySet());
    }
    return member;
  }

  /** The canonical bytes: equal configurations give equal bytes. */
  public byte[] encode() {
    int version = formatVersion();
    WireWriter out = new WireWriter(64 * members.size()).u8(version).int32(members.size());
    for (Member member : members.values()) {
      out.int16(member.id().value()).utf(member.peerAddress()).utf(member.clientAddress());
      if (version >= FORMAT_VERSION_FOUNDED) {
        out.int64(member.store());
      }
    }
    writeIds(out, voters);
    writeIds(out, outgoingVoters);
    writeIds(out, learners);
    if (version >= FORMAT_VERSION_STAGED) {
      writeIds(out, staged);
      writeIds(out, retired);
    }
    if (version >= FORMAT_VERSION_FOUNDED) {
      out.int64(founding);
    }
    return out.toByteArray();
  }

  /**
   * @throws IllegalArgumentException if the bytes are not an encoded configuration
   */
  public static Configuration decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    int version = in.u8("configuration version");
    if (version < FORMAT_VERSION || version > FORMAT_VERSION_FOUNDED) {
      throw new IllegalArgumentException(
          "configuration format version "
              + version
              + " is newer than this binary, which supports "
              + FORMAT_VERSION_FOUNDED
              + "; start the version that wrote it, or a later one");
    }
    int count = in.int32("members");
    SortedMap<PeerId, Member> members = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      PeerId id = new PeerId(in.int16("member"));
      String peerAddress = in.utf("peerAddress");
      String clientAddress = in.utf("clientAddress");
      long store = version < FORMAT_VERSION_FOUNDED ? 0 : in.int64("store");
      members.put(id, new Member(id, peerAddress, clientAddress, store));
    }
    Configuration decoded =
        new Configuration(
            members,
            readIds("voters", in),
            readIds("outgoingVoters", in),
            readIds("learners", in),
            version < FORMAT_VERSION_STAGED ? new TreeSet<>() : readIds("staged", in),
            version < FORMAT_VERSION_STAGED ? new TreeSet<>() : readIds("retired", in),
            version < FORMAT_VERSION_FOUNDED ? 0 : in.int64("founding"));
    in.end("configuration");
    return decoded;
  }

  /** Whether a later version encoded the bytes, in a format that {@link #decode} rejects. */
  public static boolean hasNewerFormat(byte[] bytes) {
    return bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) > FORMAT_VERSION_FOUNDED;
  }

  /** The oldest format that can express everything, so that older programs can read it. */
  private int formatVersion() {
    if (founding != 0 || members.values().stream().anyMatch(member -> member.store() != 0)) {
      return FORMAT_VERSION_FOUNDED;
    }
    return staged.isEmpty() && retired.isEmpty() ? FORMAT_VERSION : FORMAT_VERSION_STAGED;
  }

  private static void writeIds(WireWriter out, SortedSet<PeerId> ids) {
    out.int32(ids.size());
    for (PeerId id : ids) {
      out.int16(id.value());
    }
  }

  private static SortedSet<PeerId> readIds(String field, WireReader in) {
    int count = in.int32(field);
    SortedSet<PeerId> ids = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      ids.add(new PeerId(in.int16(field)));
    }
    return ids;
  }
}
