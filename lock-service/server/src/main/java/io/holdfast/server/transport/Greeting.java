package io.holdfast.server.transport;

import com.google.common.hash.Hashing;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The response to a ping: who listens at the other end of a connection, and where it reaches the
 * other peers. A ping is an empty packet. The greeting returns on the same connection, so a peer
 * accepts addresses only over connections that it has opened itself. Big-endian:
 *
 * <pre>
 * digest     8  of SHA-256 over the cluster id and all bytes that follow
 * peer       2
 * epoch      8
 * founding   8
 * contacts   a count, then for each: peer (2), epoch (8), IP address (a length and 4 or 16 bytes)
 * ping       8  absent in earlier releases, like the following
 * store      8
 * copies     a count, then for each: process (8), store (8), and the configuration's term (8),
 *            index (8) and encoding (a length and the bytes)
 * </pre>
 *
 * <p>Later releases may append fields. The digest replaces the frames' cluster fingerprint, which
 * must not be disclosed to every program that connects.
 *
 * @param founding the identity of the peer's cluster; 0 while it is unknown
 * @param ping which ping of the connection this answers, from 1; 0 if none or unknown
 * @param store the identity of the peer's store, or {@link Member#UNKNOWN_STORE}
 */
record Greeting(
    PeerId peer,
    long epoch,
    long founding,
    List<Contact> contacts,
    long ping,
    long store,
    List<Copy> copies) {
  private static final int DIGEST_BYTES = 8;
  private static final int CONTACTS_MAX = 1_024;
  private static final int CONTACT_BYTES_MIN = 15;
  private static final int HOST_BYTES_MAX = 16;
  private static final int COPIES_MAX = CONTACTS_MAX * (PeerProcesses.REMEMBERED_MAX + 1);
  private static final int COPY_BYTES_MIN = 33;

  /**
   * A peer that responds at a host.
   *
   * @param epoch of its greeting; 0 while it has responded only to Raft's requests
   */
  record Contact(PeerId peer, long epoch, InetAddress host) {
    boolean greets() {
      return epoch != 0;
    }
  }

  /**
   * A process that the peer ignores; see {@link CopyNotices}.
   *
   * @param process see {@link PeerProcesses#idOf}
   * @param store of the process at the member's stored address
   * @param members the newest configuration of the peer
   */
  record Copy(long process, long store, Placed members) {
    private void write(WireWriter out) {
      out.int64(process).int64(store).int64(members.entry().term()).int64(members.entry().index());
      out.bytes(members.configuration().encode());
    }

    private static Copy read(WireReader in) {
      long process = in.int64("copy");
      long store = in.int64("copied store");
      EntryId entry = new EntryId(in.int64("term"), in.int64("index"));
      byte[] configuration = in.bytes("configuration", in.remaining());
      return new Copy(process, store, new Placed(entry, Configuration.decode(configuration)));
    }
  }

  byte[] encode(String clusterId) {
    WireWriter out = new WireWriter(128).raw(new byte[DIGEST_BYTES]);
    out.int16(peer.value()).int64(epoch).int64(founding).number(contacts.size());
    for (Contact contact : contacts) {
      out.int16(contact.peer().value()).int64(contact.epoch()).bytes(contact.host().getAddress());
    }
    out.int64(ping).int64(store).number(copies.size());
    copies.forEach(copy -> copy.write(out));
    byte[] bytes = out.toByteArray();
    System.arraycopy(digest(clusterId, bytes), 0, bytes, 0, DIGEST_BYTES);
    return bytes;
  }

  /** Empty if the bytes are not a greeting of this cluster. */
  static Optional<Greeting> decode(String clusterId, byte[] bytes) {
    if (bytes.length < DIGEST_BYTES
        || !Arrays.equals(bytes, 0, DIGEST_BYTES, digest(clusterId, bytes), 0, DIGEST_BYTES)) {
      return Optional.empty();
    }
    try {
      WireReader in = new WireReader(bytes, DIGEST_BYTES, bytes.length - DIGEST_BYTES);
      PeerId peer = new PeerId(in.int16("peer"));
      long epoch = in.int64("epoch");
      long founding = in.int64("founding");
      List<Contact> contacts = new ArrayList<>();
      for (int left = in.count("contacts", CONTACTS_MAX, CONTACT_BYTES_MIN); left > 0; left--) {
        contacts.add(
            new Contact(
                new PeerId(in.int16("contact")),
                in.int64("contact epoch"),
                InetAddress.getByAddress(in.bytes("contact host", HOST_BYTES_MAX))));
      }
      long ping = in.remaining() < Long.BYTES ? 0 : in.int64("ping");
      long store = Member.UNKNOWN_STORE;
      List<Copy> copies = new ArrayList<>();
      if (in.remaining() > Long.BYTES) {
        store = in.int64("store");
        for (int left = in.count("copies", COPIES_MAX, COPY_BYTES_MIN); left > 0; left--) {
          copies.add(Copy.read(in));
        }
      }
      return Optional.of(new Greeting(peer, epoch, founding, contacts, ping, store, copies));
    } catch (IllegalArgumentException | UnknownHostException malformed) {
      return Optional.empty();
    }
  }

  private static byte[] digest(String clusterId, byte[] greeting) {
    return Hashing.sha256()
        .newHasher()
        .putString(clusterId, StandardCharsets.UTF_8)
        .putBytes(greeting, DIGEST_BYTES, greeting.length - DIGEST_BYTES)
        .hash()
        .asBytes();
  }
}
