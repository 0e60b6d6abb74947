package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A data directory, a backup and a chaos run: how a build writes them, and what it reads. */
final class StoredData {
  private static final String CLUSTER = "stored";
  private static final String BACKUP = "backup";
  private static final String RUN = "run";
  private static final String DATA = "data";

  /** The same locks are stored under both: the first in a snapshot, the second in the log. */
  private static final List<String> PREFIXES = List.of("snapshot/", "log/");

  private static final String FORCED = "{'requestId':'forced in %s'}";
  private static final String PERIOD = "'period':'2026-06-02T01:00:00Z'";

  private StoredData() {}

  /** Writes all three into {@code stored}. The peer ends by SIGKILL. */
  static void write(Path stored, Path scratch) throws Exception {
    PeerPlan plan =
        Peer.configure(
                CLUSTER, scratch, 1, "snapshot.log-entries = 100", "snapshot.entries-kept = 10")
            .get(0);
    try (Peer peer = new Peer(plan, Peer.OWN_CLASS_PATH)) {
      peer.awaitReady();
      fill(peer, PREFIXES.get(0));
      long session = peer.openSession();
      peer.await(
          "it has a snapshot",
          () -> {
            long token = peer.on("churn", "acquire", session, "").json().required("token").asLong();
            peer.on("churn", "release", session, "'token':" + token);
            try (Stream<Path> files = Files.list(plan.dataDirectory())) {
              return files.anyMatch(it -> it.getFileName().toString().matches("snap-.*\\.db"));
            }
          });
      fill(peer, PREFIXES.get(1));
      Commands.run("snapshot save --timeout 5m -e " + peer.address(), stored.resolve(BACKUP))
          .succeeded();
    }
    Files.move(plan.dataDirectory(), stored.resolve(DATA));
    Path runs = scratch.resolve("runs");
    Commands.run(
            "chaos run --on simulation --workload fenced-lock,semaphore --faults partition"
                + " --time-limit 10s --every 3s --rate 10 --seed 7 --out",
            runs)
        .succeeded();
    try (Stream<Path> files = Files.walk(runs)) {
      Path run = files.filter(it -> it.endsWith("run.json")).findFirst().orElseThrow().getParent();
      Files.createDirectory(stored.resolve(RUN));
      try (Stream<Path> parts = Files.list(run)) {
        for (Path part : parts.filter(it -> it.toString().matches(".*\\.jsonl?")).toList()) {
          Files.copy(part, stored.resolve(RUN).resolve(part.getFileName()));
        }
      }
    }
  }

  private static void fill(Peer peer, String prefix) throws Exception {
    long one = peer.openSession();
    long other = peer.openSession();
    String waits = "'waitMillis':-1,'requestId':";
    expect(200, peer.on(prefix + "queue", "acquire", one, "'owner':'Büro'"));
    expect(202, peer.on(prefix + "queue", "acquire", other, waits + "'first'"));
    expect(202, peer.on(prefix + "queue", "acquire", peer.openSession(), waits + "'second'"));
    expect(200, peer.on(prefix + "queue", "publish", one, "'owner':'Büro','token':1,'value':'値'"));
    for (long session : List.of(one, other)) {
      expect(200, peer.on(prefix + "shared", "acquire", session, "'mode':'shared'"));
      String permits = "'mode':'semaphore','limit':5,'permits':2";
      expect(200, peer.on(prefix + "semaphore", "acquire", session, permits));
    }
    String both = "{'session':%d,'locks':['%sx','%sy']}".formatted(other, prefix, prefix);
    expect(200, peer.post("/v1/acquire-all", both));
    expect(200, peer.on(prefix + "idle", "acquire", one, "'requestId':'idle'"));
    expect(200, peer.on(prefix + "idle", "release", one, "'token':1"));
    expect(200, peer.on(prefix + "forced", "acquire", one, ""));
    expect(200, forceRelease(peer, prefix));
    expect(200, peer.post("/v1/locks/" + prefix + "forced/force-release", "{'now':true}"));
    expect(200, peer.on(prefix + "forced", "acquire", other, ""));
    for (String job : List.of("succeeded", "failed", "running")) {
      expect(200, peer.on(prefix + job, "acquire", one, PERIOD));
    }
    for (String outcome : List.of("succeeded", "failed")) {
      expect(
          200, peer.on(prefix + outcome, "release", one, "'token':1,'outcome':'" + outcome + "'"));
    }
  }

  private static Peer.Answer forceRelease(Peer peer, String prefix) throws Exception {
    return peer.post("/v1/locks/" + prefix + "forced/force-release", FORCED.formatted(prefix));
  }

  private static void expect(int status, Peer.Answer answer) {
    if (answer.status() != status) {
      throw new AssertionError("expected status " + status + ": " + answer);
    }
  }

  /** Opens all three, and changes them on the way. */
  static Facts read(Path stored, Path scratch) throws Exception {
    Facts facts = new Facts();
    PeerPlan reopened = reopen(stored, scratch);
    Commands.run("snapshot save --data-dir", reopened.dataDirectory(), scratch.resolve("rescued"))
        .succeeded();
    PeerPlan restored = Peer.configure("restored", scratch.resolve("restored"), 1).get(0);
    Path backup = stored.resolve(BACKUP);
    Commands.run("snapshot restore --config", restored.configurationFile(), backup).succeeded();
    try (Peer directory = new Peer(reopened, Peer.OWN_CLASS_PATH);
        Peer fromBackup = new Peer(restored, Peer.OWN_CLASS_PATH)) {
      JsonNode content = Commands.run("snapshot inspect --json", backup).succeeded().json().get(0);
      facts.addValues("backup", without("file", content));
      readRun(stored.resolve(RUN), facts);
      readDirectory(directory, facts);
      readRestored(fromBackup, facts);
    }
    return facts;
  }

  /** Prepares a peer for the stored data directory. */
  static PeerPlan reopen(Path stored, Path scratch) throws IOException {
    PeerPlan plan = Peer.configure(CLUSTER, scratch.resolve("reopened"), 1).get(0);
    Files.move(stored.resolve(DATA), plan.dataDirectory());
    return plan;
  }

  static void readDirectory(Peer peer, Facts facts) throws Exception {
    peer.awaitReady();
    facts.addValues("sessions", peer.get("/v1/sessions").json().required("sessions"));
    for (JsonNode row : peer.get("/v1/locks").json().required("locks")) {
      String lock = row.required("lock").asText();
      addLock(facts, "lock " + lock, peer, lock);
    }
    for (String prefix : PREFIXES) {
      facts.addValues("repeated forced release of " + prefix, forceRelease(peer, prefix).json());
      addLock(facts, "then " + prefix + "forced", peer, prefix + "forced");
      long holder =
          peer.get("/v1/locks/" + prefix + "queue").json().at("/holders/0/session").asLong();
      Peer.Answer repeated = peer.on(prefix + "idle", "acquire", holder, "'requestId':'idle'");
      facts.add("repeated acquire of " + prefix, "token " + repeated.json().path("token"));
      Peer.Answer next = peer.on(prefix + "idle", "acquire", holder, "");
      facts.add("next acquire of " + prefix, "token " + next.json().path("token"));
      expect(200, peer.on(prefix + "queue", "release", holder, "'owner':'Büro','token':1"));
      JsonNode queue = peer.get("/v1/locks/" + prefix + "queue").json();
      facts.add("next in " + prefix + "queue", "session " + queue.at("/holders/0/session"));
    }
    for (JsonNode job : peer.get("/v1/jobs").json().required("jobs")) {
      facts.addValues("job " + job.required("lock").asText(), without("overdue", job));
    }
    repeatPeriods(peer, "period", facts);
  }

  private static void repeatPeriods(Peer peer, String subject, Facts facts) throws Exception {
    for (JsonNode job : peer.get("/v1/jobs").json().required("jobs")) {
      String lock = job.required("lock").asText();
      ObjectNode answer = (ObjectNode) peer.on(lock, "acquire", peer.openSession(), PERIOD).json();
      facts.addValues(subject + " of " + lock, answer.retain("result", "reason", "attempt"));
    }
  }

  /** Leaves out the index of the read, which a later build's own entries move. */
  private static void addLock(Facts facts, String subject, Peer peer, String lock)
      throws Exception {
    facts.addValues(subject, without("index", peer.get("/v1/locks/" + lock).json()));
  }

  private static JsonNode without(String field, JsonNode object) {
    return ((ObjectNode) object).without(field);
  }

  private static void readRestored(Peer peer, Facts facts) throws Exception {
    peer.awaitReady();
    facts.add("restored", "sessions " + peer.get("/v1/sessions").json().required("sessions"));
    for (JsonNode row : peer.get("/v1/locks").json().required("locks")) {
      facts.add("restored", "lock " + row.required("lock"));
    }
    long token =
        peer.on("log/queue", "acquire", peer.openSession(), "").json().path("token").asLong();
    facts.add("restored", "a held lock is free, with a token above 2^32: " + (token > 1L << 32));
    repeatPeriods(peer, "restored period", facts);
  }

  private static void readRun(Path run, Facts facts)
      throws IOException, ReflectiveOperationException {
    facts.add("chaos check", "exit " + Commands.run("chaos check", run).exit());
    facts.add("chaos check", "report " + Files.exists(run.resolve("report.html")));
    JsonNode record = new ObjectMapper().readTree(run.resolve("run.json").toFile());
    facts.add("chaos run", "conclusion " + record.required("conclusion"));
    facts.addValues("chaos run, settings", without("facts", record.required("settings")));
    for (JsonNode judged : record.required("judged")) {
      facts.add("chaos run", judged.required("rule") + " is " + judged.required("conclusion"));
    }
  }
}
