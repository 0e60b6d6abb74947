package io.holdfast.chaos.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.clients.Gate;
import io.holdfast.chaos.clients.Relay;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.holdfast.StreamDialect;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The network of one client under test. It recognises answers by their {@code result}, which is the
 * same over HTTP and over the stream protocol. Thread-safe.
 */
final class Wire implements AutoCloseable {
  private static final Rule PASS = (peer, direction, text) -> true;

  private final Relay relay;
  private final List<ServerSocket> proxies = new CopyOnWriteArrayList<>();
  private volatile Rule rule = PASS;

  /** As {@link Relay.Filter}, with the data as text. */
  @FunctionalInterface
  interface Rule {
    boolean passes(String peer, Direction direction, String text) throws InterruptedException;
  }

  /** An answer that the client never got. */
  static final class Dropped {
    private final AtomicReference<String> text = new AtomicReference<>("");

    boolean happened() {
      return !"".equals(text.get());
    }

    /** A number in the answer, once it has been dropped. */
    long field(String name) {
      Matcher field = Pattern.compile('"' + name + "\":(\\d+)").matcher(String.valueOf(text.get()));
      if (!field.find()) {
        throw new IllegalStateException("no " + name + " in " + text.get());
      }
      return Long.parseLong(field.group(1));
    }
  }

  Wire(List<String> peers) throws IOException {
    relay =
        Relay.to(
            peers,
            new StreamDialect(),
            (peer, direction, data) -> rule.passes(peer, direction, new String(data, ISO_8859_1)));
  }

  List<String> endpoints() {
    return relay.endpoints();
  }

  /** Replaces the rule. */
  void apply(Rule next) {
    rule = next;
  }

  void heal() {
    rule = PASS;
  }

  void disconnect() {
    relay.disconnect();
  }

  /** Breaks all connections and every new one. */
  void refuse() {
    rule = (peer, direction, text) -> false;
    relay.disconnect();
  }

  /** From now on the endpoints lead to another server. */
  void redirect(String address) {
    relay.redirect(address);
    relay.disconnect();
  }

  /** Further connections to this peer lead through a proxy, which is closed with the wire. */
  void via(String peer, ServerSocket proxy) {
    proxies.add(proxy);
    relay.redirect(peer, proxy.getInetAddress().getHostAddress() + ":" + proxy.getLocalPort());
  }

  /** Holds traffic in these directions back until the gate is opened. */
  Gate hold(Direction... directions) {
    Gate gate = new Gate();
    gate.shut();
    rule =
        (peer, direction, text) -> {
          if (List.of(directions).contains(direction)) {
            gate.pass();
          }
          return true;
        };
    return gate;
  }

  /** Lets all traffic pass, and notes whether a peer sends this text. */
  AtomicBoolean listenFor(String expected) {
    AtomicBoolean heard = new AtomicBoolean();
    rule =
        (peer, direction, text) -> {
          if (direction == Direction.TO_CLIENT && text.contains(expected)) {
            heard.set(true);
          }
          return true;
        };
    return heard;
  }

  /**
   * Drops the next answer or event with this result, and breaks its connection.
   *
   * @param thenRefuse whether all further traffic is dropped too, until {@link #heal}
   */
  Dropped drop(String result, boolean thenRefuse) {
    return drop(Pattern.compile(Pattern.quote('"' + result + '"')), thenRefuse);
  }

  /**
   * As {@link #drop}, but only a grant of this lock: a retry may still bring an earlier one again.
   */
  Dropped dropGrant(String lock, boolean thenRefuse) {
    String upToItsLock = "\"granted\"(?>.*?\"lock\":\")";
    return drop(Pattern.compile(upToItsLock + Pattern.quote(lock + '"')), thenRefuse);
  }

  private Dropped drop(Pattern answer, boolean thenRefuse) {
    Dropped dropped = new Dropped();
    rule =
        (peer, direction, text) -> {
          if (dropped.happened()) {
            return !thenRefuse;
          }
          Matcher found = answer.matcher(text);
          return direction != Direction.TO_CLIENT
              || !found.find()
              || !dropped.text.compareAndSet("", text.substring(found.start()));
        };
    return dropped;
  }

  @Override
  public void close() {
    relay.close();
    for (ServerSocket proxy : proxies) {
      try {
        proxy.close();
      } catch (IOException ignored) {
        // Nothing connects to it any more.
      }
    }
  }
}
