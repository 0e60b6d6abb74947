package io.holdfast.server.transport;

import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.Greeting.Contact;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the latest outgoing connection to one peer. Only a response proves that it
 * leads to the peer: a greeting, or a reply to a Raft request. Under its own monitor.
 *
 * <p>Time is counted in checks, so that a pause of this process is not taken for the other's
 * silence.
 */
final class OutboundHalf {
  /** A peer that has greeted on a connection may be silent for this many checks. */
  private final int silentChecksMax;

  /** The same for any connection, if there is other evidence against it. */
  private final int doubtedChecksMax;

  private final LinkFailures failures;
  private RoundTrips roundTrips = new RoundTrips();
  private @Nullable DialedAddress dialed;
  private @Nullable Greeting greeting;
  private long greetedAtNanos;
  private boolean responded;
  private int silentChecks;
  private int complainedChecks;
  private @Nullable Contact reported;
  private int reportAgeChecks;

  private volatile boolean replied;
  private volatile boolean complained;

  OutboundHalf(LinkTiming timing, LinkFailures failures) {
    this.doubtedChecksMax = timing.silenceChecks();
    this.silentChecksMax = 3 * doubtedChecksMax;
    this.failures = failures;
  }

  /** Returns whether the peer responded on the previous connection, which is forgotten. */
  synchronized boolean end() {
    boolean hadResponded = responded || replied;
    dialed = null;
    greeting = null;
    roundTrips = new RoundTrips();
    responded = false;
    replied = false;
    return hadResponded;
  }

  synchronized void dialing(DialedAddress address) {
    dialed = address;
    replied = false;
    silentChecks = 0;
    complainedChecks = 0;
  }

  /** A reply to a Raft request has arrived. */
  void replied() {
    if (!replied) {
      replied = true;
      failures.responded();
    }
  }

  /** The peer says that it hears nothing from this one. */
  void complained() {
    complained = true;
  }

  /** Returns false for a late greeting, whose connection has been replaced. */
  @SuppressWarnings("ReferenceEquality") // Each connection has its own address object.
  synchronized boolean greeted(DialedAddress address, Greeting received, long nowNanos) {
    if (address != dialed) {
      return false;
    }
    greeting = received;
    greetedAtNanos = nowNanos;
    responded = true;
    silentChecks = 0;
    roundTrips.answered(received.ping(), nowNanos);
    failures.responded();
    return true;
  }

  synchronized void pinged(long nowNanos) {
    roundTrips.pinged(nowNanos);
  }

  /** -1 if unknown. */
  synchronized long roundTripMicros() {
    return roundTrips.medianMicros();
  }

  /** The peer has responded on a connection that is not this link's. */
  synchronized void report(Contact contact) {
    reported = contact;
    reportAgeChecks = 0;
  }

  synchronized void forgetReportIf(Predicate<Contact> isWrong) {
    if (reported != null && isWrong.test(reported)) {
      reported = null;
    }
  }

  synchronized @Nullable InetAddress reportedHost() {
    return reported == null ? null : reported.host();
  }

  /**
   * Counts one check, and returns whether to close the connection. Silence alone does not close one
   * that has never had a greeting: it may lead to another cluster of the same id, which Raft must
   * be able to report.
   */
  synchronized boolean check() {
    responded |= replied;
    silentChecks = replied ? 0 : Math.min(silentChecks, silentChecksMax) + 1;
    complainedChecks = complained && !replied ? complainedChecks + 1 : 0;
    reportAgeChecks = Math.min(reportAgeChecks, doubtedChecksMax) + 1;
    replied = false;
    complained = false;
    boolean doubted = complainedChecks > doubtedChecksMax || greetsElsewhere();
    return doubted
        ? silentChecks > doubtedChecksMax
        : greeting != null && silentChecks > silentChecksMax;
  }

  private boolean greetsElsewhere() {
    return reported != null
        && dialed != null
        && reported.greets()
        && reportAgeChecks <= doubtedChecksMax
        && !reported.host().equals(dialed.getIpAddress());
  }

  /** Empty unless the peer has responded lately. */
  synchronized Optional<Contact> contact(PeerId peer) {
    return dialed == null || !responded || silentChecks > silentChecksMax
        ? Optional.empty()
        : Optional.of(
            new Contact(peer, greeting == null ? 0 : greeting.epoch(), dialed.getIpAddress()));
  }

  synchronized Optional<Greeting> greetingSince(long nanos) {
    return Optional.ofNullable(greetedAtNanos - nanos >= 0 ? greeting : null);
  }
}
