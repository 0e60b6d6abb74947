package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.cluster.Logs;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * At most one peer leads in a term (election safety, figure 3 of the Raft paper). The leaders are
 * known from the peers' answers and from their logs, which miss no leader, however short its time.
 */
final class TermLeaders {
  static final String WORKLOAD = "cluster";

  private static final String RULE = "one leader a term";
  private static final Pattern PEER_FOLDER = Pattern.compile("peer-(\\d+)");

  /** By term, by peer: how it is known. */
  private final Map<Long, Map<Integer, String>> leaders = new TreeMap<>();

  /** By term: when a sample first showed a leader. */
  private final Map<Long, Long> sampledMillis = new TreeMap<>();

  private TermLeaders() {}

  static Check.Result check(Check.StoredRun run) throws IOException {
    Optional<SystemUnderTest> system = run.subject().system();
    return Check.Result.of(
        system.isEmpty() ? List.of() : judge(run.folder(), system.get()).stream().toList());
  }

  /** Judges a run; empty if no leader is known. */
  static Optional<Judged> judge(RunFolder folder, SystemUnderTest system) throws IOException {
    TermLeaders known = new TermLeaders();
    if (system.hasAtomicStatus()) {
      known.readSamples(folder.samples());
    }
    Optional<Pattern> logLine = system.leaderLogLine();
    if (logLine.isPresent()) {
      known.readLogs(folder.peers(), logLine.get());
    }
    if (known.leaders.isEmpty()) {
      return Optional.empty();
    }
    String file = folder.path().relativize(folder.samples()).toString();
    return Optional.of(Check.verdict(WORKLOAD, RULE, known.leaders.size(), file, known.findings()));
  }

  private void readSamples(Path samples) throws IOException {
    for (JsonNode sample : RunFolder.readLines(samples)) {
      if (sample.path("role").asText().equals("leader") && sample.path("term").asLong() > 0) {
        sampledMillis.putIfAbsent(sample.path("term").asLong(), sample.path("atMillis").asLong());
        note(
            sample.path("term").asLong(),
            sample.path("peer").asInt(),
            "reported it at " + sample.path("atMillis").asLong() + " ms");
      }
    }
  }

  private void readLogs(Path peers, Pattern logLine) throws IOException {
    if (!Files.isDirectory(peers)) {
      return;
    }
    try (Stream<Path> folders = Files.list(peers)) {
      for (Path own : folders.sorted().toList()) {
        Matcher number = PEER_FOLDER.matcher(own.getFileName().toString());
        Path log = own.resolve("peer.log");
        if (number.matches() && Files.exists(log)) {
          readLog(Integer.parseInt(number.group(1)), log, logLine);
        }
      }
    }
  }

  private void readLog(int peer, Path log, Pattern logLine) throws IOException {
    for (String line : Logs.read(log).lines().toList()) {
      Matcher leads = logLine.matcher(line);
      if (leads.matches()) {
        note(Long.parseLong(leads.group(2)), peer, "logged it at " + leads.group(1));
      }
    }
  }

  private void note(long term, int peer, String how) {
    leaders.computeIfAbsent(term, any -> new TreeMap<>()).putIfAbsent(peer, how);
  }

  private List<Finding> findings() {
    return leaders.entrySet().stream()
        .filter(term -> term.getValue().size() > 1)
        .map(term -> finding(term.getKey(), term.getValue()))
        .toList();
  }

  private Finding finding(long term, Map<Integer, String> peers) {
    String who =
        peers.entrySet().stream()
            .map(leader -> "peer " + leader.getKey() + " (" + leader.getValue() + ")")
            .collect(Collectors.joining(" and "));
    String text =
        "term %d had %d leaders: %s. A majority elected each, so a peer voted twice"
            .formatted(term, peers.size(), who);
    long millis = sampledMillis.getOrDefault(term, -1L);
    return new Finding("cluster: " + RULE, millis, millis, null, text);
  }
}
