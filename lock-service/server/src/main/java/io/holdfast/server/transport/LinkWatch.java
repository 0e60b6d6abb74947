package io.holdfast.server.transport;

import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Sender;
import io.holdfast.server.transport.Greeting.Contact;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this peer's {@link Greeting}, and reads those of the others: it closes connections that
 * lead to the wrong peer, and passes the addresses that it learns to their links. Any thread.
 */
final class LinkWatch {
  private static final Logger log = LoggerFactory.getLogger(JGroupsTransport.class);

  private final TransportSettings.Identity self;
  private final long epoch;
  private final Supplier<Map<PeerId, PeerLink>> links;
  private final Consumer<PeerConnection> closer;
  private final Refusals refusals;
  private final CopyNotices notices;
  private volatile long founding;
  private volatile long store = Member.UNKNOWN_STORE;

  LinkWatch(
      TransportSettings.Identity self,
      Supplier<Map<PeerId, PeerLink>> links,
      Consumer<PeerConnection> closer,
      Refusals refusals,
      CopyNotices notices) {
    this.self = self;
    this.epoch = self.epoch() == 0 ? 1 : self.epoch(); // 0 stands for a peer that has not greeted
    this.links = links;
    this.closer = closer;
    this.refusals = refusals;
    this.notices = notices;
  }

  /** Takes the identities of this peer's cluster and store, as its frames carry them. */
  void speaksAs(Sender sender) {
    if (founding != sender.founding() || store != sender.store()) {
      founding = sender.founding();
      store = sender.store();
    }
  }

  byte[] greeting(long ping) {
    List<PeerProcesses.Verdict> verdicts =
        links.get().values().stream().flatMap(it -> it.processes().verdicts().stream()).toList();
    List<Greeting.Copy> copies = notices.issue(verdicts, System.nanoTime());
    return new Greeting(self.peer(), epoch, founding, contacts(), ping, store, copies)
        .encode(self.clusterId());
  }

  private List<Contact> contacts() {
    return links.get().values().stream().flatMap(link -> link.contact().stream()).toList();
  }

  /** A packet has arrived on an outgoing connection. */
  void response(DialedAddress from, byte[] bytes) {
    Greeting greeting = Greeting.decode(self.clusterId(), bytes).orElse(null);
    if (greeting == null) {
      closeWrong(from, "another cluster or program");
      return;
    }
    // Two clusters may share an id. A peer that has joined none must not be led into the wrong one.
    boolean sharesAddresses = greeting.founding() == founding;
    if (!greeting.peer().equals(from.link().peer())) {
      if (sharesAddresses) {
        report(new Contact(greeting.peer(), greeting.epoch(), from.getIpAddress()));
      }
      closeWrong(from, greeting.peer());
    } else if (mayShareCluster(greeting)) {
      // Otherwise the connection stays unproven but open, so that Raft can report the conflict.
      if (!from.link()
          .processes()
          .greeted(greeting.epoch(), greeting.store(), from.getIpAddress())) {
        closeWrong(from, "a copy of " + greeting.peer());
        return;
      }
      long now = System.nanoTime();
      if (from.link().outbound().greeted(from, greeting, now)
          && notices.greeted(greeting.peer(), greeting.copies(), now)) {
        log.error(
            "{} ignores this process, because another one responds at the stored address of {}."
                + " Next step: stop the copy, or, if the peer has moved here, run 'holdfast member move'",
            greeting.peer(),
            self.peer());
      }
    }
    if (sharesAddresses && !greeting.peer().equals(self.peer())) {
      greeting.contacts().forEach(this::report);
    }
  }

  private boolean mayShareCluster(Greeting greeting) {
    long own = founding;
    return greeting.founding() == own || own == 0 || greeting.founding() == 0;
  }

  /** Whether the bytes are a greeting of the link's peer, and not of an ignored copy. */
  boolean isFrom(PeerLink link, byte[] bytes) {
    return Greeting.decode(self.clusterId(), bytes)
        .filter(it -> it.peer().equals(link.peer()) && mayShareCluster(it))
        .filter(it -> !link.processes().ignores(it.epoch()))
        .isPresent();
  }

  private void report(Contact contact) {
    PeerLink link = links.get().get(contact.peer());
    if (link != null && !link.processes().ignores(contact.epoch())) {
      link.outbound().report(contact);
    }
  }

  private void closeWrong(DialedAddress address, Object found) {
    refusals.wrongPeer(address.link(), address, found);
    PeerConnection wrong = address.link().detachWrong(address, found);
    if (wrong != null) {
      closer.accept(wrong);
    }
  }

  /** See {@link JGroupsTransport#reach}. */
  Reach reach(PeerId peer, long sinceNanos) {
    List<Contact> known = new ArrayList<>(contacts());
    for (PeerLink link : links.get().values()) {
      Optional<Greeting> greeting =
          link.contact().flatMap(it -> link.outbound().greetingSince(sinceNanos));
      List<Contact> theirs = greeting.map(Greeting::contacts).orElse(List.of());
      if (link.peer().equals(peer) && theirs.stream().anyMatch(this::isThisProcess)) {
        return Reach.MUTUAL;
      }
      known.addAll(theirs);
    }
    return known.stream().anyMatch(it -> it.peer().equals(peer)) ? Reach.PARTIAL : Reach.NONE;
  }

  private boolean isThisProcess(Contact contact) {
    return contact.peer().equals(self.peer()) && contact.epoch() == epoch;
  }
}
