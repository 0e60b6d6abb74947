package io.holdfast.client.internal.routing;

import io.holdfast.api.LeaderHint;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.common.Credentials;
import io.holdfast.client.internal.routing.PeerConnection.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Runs the input lines of a trace through a search. search-traces/README.md has the format. */
final class SearchReplay {
  private static final long MILLI = 1_000_000;

  final Search search;
  final Endpoints endpoints;
  private final List<PeerConnection> connections = new ArrayList<>();
  private final List<String> output = new ArrayList<>();
  private SearchState state = SearchState.CONNECTING;
  private boolean isNeeded;
  private long deadline = SearchTimes.NEVER;

  SearchReplay(String header) {
    List<String> words = List.of(header.split(" ", -1));
    List<String> addresses = words.subList(3, words.size());
    long ttlMillis = Long.parseLong(words.get(1));
    long timeout = Long.parseLong(words.get(2)) * MILLI;
    CoreSettings settings =
        new CoreSettings(addresses, "", new Credentials(null), ttlMillis, 0, "", timeout);
    endpoints = new Endpoints(addresses, 0);
    search = new Search(endpoints, new SearchTimes(settings), () -> 1);
  }

  /** The trace with the output that the search gives for its input. */
  static List<String> rewrite(List<String> trace) {
    List<String> lines = new ArrayList<>();
    SearchReplay replay = null;
    for (String line : trace) {
      if (line.startsWith("client ")) {
        replay = new SearchReplay(line);
      } else if (replay != null && !line.isEmpty() && Character.isDigit(line.charAt(0))) {
        lines.addAll(replay.passTo(Long.parseLong(line.substring(0, line.indexOf(' ')))));
        lines.add(line);
        lines.addAll(replay.apply(line));
        continue;
      }
      if (!line.startsWith(" ")) {
        lines.add(line);
      }
    }
    return lines;
  }

  /** Runs the timers that are due until then. */
  List<String> passTo(long millis) {
    while (search.wakeAt() <= millis * MILLI) {
      advance(search.wakeAt());
    }
    return takeOutput();
  }

  List<String> apply(String line) {
    List<String> words = List.of(line.split(" ", -1));
    long now = Long.parseLong(words.get(0)) * MILLI;
    List<String> rest = words.subList(2, words.size());
    switch (words.get(1)) {
      case "need", "idle" -> {
        isNeeded = words.get(1).equals("need");
        deadline = rest.isEmpty() ? SearchTimes.NEVER : Long.parseLong(rest.get(0)) * MILLI;
      }
      case "members" -> endpoints.learn(rest);
      case "overloaded" -> search.overloaded(now);
      case "wait" -> {}
      default -> {
        PeerConnection connection = connections.get(Integer.parseInt(rest.get(0)) - 1);
        apply(words.get(1), connection, rest.subList(1, rest.size()), now);
      }
    }
    advance(now);
    return takeOutput();
  }

  private void apply(String event, PeerConnection connection, List<String> words, long now) {
    switch (event) {
      case "connected" -> connection.isConnected = true;
      case "welcome" -> search.welcomed(connection, words.get(0), leader(words, 1), now);
      case "send" -> connection.sent(kind(words), now);
      case "answer", "refuse" -> {
        connection.heard(now);
        search.answered(connection, kind(words), event.equals("refuse"), now);
        if (words.size() > 1) {
          search.leaderNamed(connection, leader(words, 1));
        }
      }
      case "serve" -> {
        for (int request = Integer.parseInt(words.get(0)); request > 0; request--) {
          connection.sent(Kind.QUORUM, now);
          connection.heard(now);
          search.answered(connection, Kind.QUORUM, false, now);
        }
      }
      case "leader" -> {
        connection.heard(now);
        search.leaderChanged(connection, leader(words, 0));
      }
      case "going-away" -> {
        connection.heard(now);
        search.sentAway(connection, now);
      }
      case "closed" -> search.closed(connection);
      default -> throw new IllegalArgumentException("unknown event " + event);
    }
  }

  private static Kind kind(List<String> words) {
    return Kind.valueOf(words.get(0).toUpperCase(Locale.ROOT));
  }

  private static @Nullable LeaderHint leader(List<String> words, int from) {
    return words.size() > from ? new LeaderHint(words.get(from), words.get(from + 1)) : null;
  }

  private void advance(long now) {
    String time = "  " + now / MILLI + " ";
    for (Search.Action action : search.advance(now, isNeeded, deadline)) {
      boolean isDial = action.verb() == Search.Verb.DIAL;
      if (isDial) {
        connections.add(action.connection());
      }
      output.add(
          time
              + action.verb().name().toLowerCase(Locale.ROOT)
              + " "
              + (connections.indexOf(action.connection()) + 1)
              + (isDial ? " " + action.connection().address : ""));
    }
    if (search.state() != state) {
      state = search.state();
      output.add(time + state);
    }
  }

  private List<String> takeOutput() {
    List<String> lines = List.copyOf(output);
    output.clear();
    return lines;
  }
}
