package io.holdfast.chaos.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The states of a peer over the time of a run, from samples.
 *
 * @param segments in order of time, without overlap
 */
record PeerLane(int peer, List<Segment> segments) {
  private static final long FIRST_ROUND_MILLIS_MAX = 500;

  /**
   * A time in which its state did not change.
   *
   * @param state leader, follower, candidate, running, paused, down, silent or removed
   * @param term the peer's term, 0 if unknown
   */
  record Segment(long fromMillis, long toMillis, String state, long term) {
    boolean isOutage() {
      return state.equals("paused") || state.equals("down") || state.equals("silent");
    }
  }

  long longestOutageMillis() {
    long longest = 0;
    long current = 0;
    for (Segment segment : segments) {
      current = segment.isOutage() ? current + segment.toMillis() - segment.fromMillis() : 0;
      longest = Math.max(longest, current);
    }
    return longest;
  }

  /** Reads the samples of a run. Without samples there are no lanes. */
  static List<PeerLane> read(Path samples, long endMillis) throws IOException {
    Map<Integer, List<Segment>> byPeer = new TreeMap<>();
    List<JsonNode> lines = RunFolder.readLines(samples);
    // The peers of a system that reports no roles are not unresponsive.
    String withoutRole = lines.stream().anyMatch(it -> it.has("role")) ? "silent" : "running";
    for (JsonNode sample : lines) {
      List<Segment> segments =
          byPeer.computeIfAbsent(sample.path("peer").asInt(), peer -> new ArrayList<>());
      add(segments, sample, state(sample, withoutRole));
    }
    List<PeerLane> lanes = new ArrayList<>();
    byPeer.forEach((peer, segments) -> lanes.add(new PeerLane(peer, closed(segments, endMillis))));
    return lanes;
  }

  /** A sample is valid until the next one. */
  private static void add(List<Segment> segments, JsonNode sample, String state) {
    long at = sample.path("atMillis").asLong();
    long term = sample.path("term").asLong();
    if (!segments.isEmpty()) {
      Segment last = segments.remove(segments.size() - 1);
      segments.add(new Segment(last.fromMillis(), at, last.state(), last.term()));
      if (last.state().equals(state) && last.term() == term) {
        return;
      }
    }
    // The first round of samples stands for the start; a peer that joins later starts later.
    long from = segments.isEmpty() && at < FIRST_ROUND_MILLIS_MAX ? 0 : at;
    segments.add(new Segment(from, at, state, term));
  }

  private static List<Segment> closed(List<Segment> segments, long endMillis) {
    Segment last = segments.remove(segments.size() - 1);
    segments.add(
        new Segment(
            last.fromMillis(), Math.max(last.toMillis(), endMillis), last.state(), last.term()));
    return segments;
  }

  private static String state(JsonNode sample, String withoutRole) {
    return switch (sample.path("condition").asText()) {
      case "PAUSED" -> "paused";
      case "DOWN" -> "down";
      case "REMOVED" -> "removed";
      default ->
          switch (sample.path("role").asText("")) {
            case "leader" -> "leader";
            case "follower", "learner" -> "follower";
            case "candidate" -> "candidate";
            case "" -> withoutRole;
            default -> "running";
          };
    };
  }
}
