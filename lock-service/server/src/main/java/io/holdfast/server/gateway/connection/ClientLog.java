package io.holdfast.server.gateway.connection;

import com.google.common.base.Throwables;
import io.holdfast.server.log.RepeatedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the gateway logs about its clients: as warnings, because an operator should look at them,
 * and rarely, because a client must not be able to fill the log. Credentials and bodies never
 * appear.
 */
public final class ClientLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");

  private final RepeatedEvent malformed = new RepeatedEvent();
  private final RepeatedEvent slow = new RepeatedEvent();
  private final RepeatedEvent hoarding = new RepeatedEvent();
  private final RepeatedEvent connections = new RepeatedEvent();
  private final RepeatedEvent watches = new RepeatedEvent();
  private final RepeatedEvent excessWatches = new RepeatedEvent();
  private final RepeatedEvent overloaded = new RepeatedEvent();
  private final RepeatedEvent delayed = new RepeatedEvent();
  private final RepeatedEvent unauthorized = new RepeatedEvent();
  private final RepeatedEvent broken = new RepeatedEvent();

  /**
   * How a client broke the protocol, in our own words: the client's bytes may contain its token,
   * and so may a library's exception about them. The client itself gets more details.
   */
  public enum Fault {
    HTTP("it sent a malformed or oversized HTTP request"),
    UPGRADE("an upgrade to a stream failed"),
    WEB_SOCKET("it violated the WebSocket protocol"),
    PINGS("it sent more than " + ConnectionState.PINGS_PER_SECOND_MAX + " pings in a second"),
    REQUEST("a request on a stream was not well-formed");

    private final String words;

    Fault(String words) {
      this.words = words;
    }
  }

  public void malformed(String from, Fault fault) {
    malformed.happened(
        more -> LOG.warn("client {} violated the protocol: {}{}", from, fault.words, others(more)));
  }

  public void slow(String from, long unreadBytes) {
    slow.happened(
        more ->
            LOG.warn(
                "client {} was disconnected: it left more than {} bytes unread (limit.unread-bytes){}",
                from,
                unreadBytes,
                others(more)));
  }

  void hoarding(String from) {
    hoarding.happened(
        more ->
            LOG.warn(
                "client {} was disconnected: limit.client-bytes was reached, and it had"
                    + " the most incomplete requests or unread responses{}",
                from,
                others(more)));
  }

  void tooManyConnections(String from) {
    connections.happened(
        more ->
            LOG.warn(
                "client {} was refused: limit.connections is reached, or one client's share of"
                    + " it{}",
                from,
                others(more)));
  }

  public void tooManyWatches(String from) {
    watches.happened(
        more ->
            LOG.warn(
                "client {} was refused a watch: limit.watches-per-connection is reached{}",
                from,
                others(more)));
  }

  public void excessWatches(String from) {
    excessWatches.happened(
        more ->
            LOG.warn(
                "client {} has more watches than limit.watches-per-connection, because it sent"
                    + " them together; further ones are refused{}",
                from,
                others(more)));
  }

  public void overloaded(String what) {
    overloaded.happened(more -> LOG.warn("requests are refused: {}{}", what, others(more)));
  }

  void delayed(int waiting) {
    delayed.happened(
        more ->
            LOG.warn(
                "the cluster is overloaded: a new connection waited for more than a second, and {}"
                    + " are waiting; established clients are served first{}",
                waiting,
                others(more)));
  }

  void unauthorized(String from) {
    unauthorized.happened(
        more -> LOG.warn("client {} has no valid credentials{}", from, others(more)));
  }

  /** An error of the gateway itself. */
  public void broken(String where, Throwable fault) {
    broken.happened(more -> LOG.error("unexpected error {}{}", where, others(more), fault));
  }

  /**
   * A connection or a write failed. An exception is the client's doing and may quote its bytes; an
   * {@link Error} is this process's, such as a library of the wrong version.
   */
  public void connectionFailed(Throwable fault) {
    Throwables.getCausalChain(fault).stream()
        .filter(Error.class::isInstance)
        .findFirst()
        .ifPresent(error -> broken("on a client connection", error));
  }

  private static String others(long more) {
    return more == 0 ? "" : " (and " + more + " similar)";
  }
}
