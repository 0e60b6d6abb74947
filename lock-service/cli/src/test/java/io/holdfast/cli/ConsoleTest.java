package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.LockInfo;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Session;
import io.holdfast.fixtures.Browser;
import io.holdfast.server.Version;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator with a real browser in front of three real peers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class ConsoleTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int WIDTH = 1280;
  private static final int HEIGHT = 860;

  /** On the page of the documents, if they are to be written anew. */
  private static final Path PICTURE =
      Boolean.getBoolean("holdfast.docs.write")
          ? Path.of("..", "..", "docs", "images", "console.webp")
          : Path.of("target", "console.webp");

  private static final int OTHER_LOCKS = 10_000;
  private static final int LOCKS_AT_ONCE = 50;
  private static final int QUEUE = 40;

  /** The queue in the manual's picture. */
  private static final int SHORT_QUEUE = 3;

  private static final String STUCK = "orders/eu/settlement";
  private static final List<String> HOSTILE =
      List.of(
          "<img src=x onerror=document.title=1>",
          "pay\u202Etxt.exe",
          "a\u200Bb",
          "'\"--><script>document.title=1</script>",
          "x".repeat(255));

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static HoldfastClient client;
  private static Browser browser;
  private static Session holder;

  @TestFactory
  List<DynamicTest> inARealBrowser() {
    return Browser.ifInstalled(
        dynamicTest("an operator signs in", ConsoleTest::signIn),
        dynamicTest("names are text, whatever they hold", ConsoleTest::hostileNames),
        dynamicTest("a stuck lock among thousands is found and freed", ConsoleTest::freeStuckLock),
        dynamicTest("a forced release revokes what was shown, once", ConsoleTest::forceByToken),
        dynamicTest("a session is ended", ConsoleTest::endSession),
        dynamicTest("a silent client is not said to be alive", ConsoleTest::silentClient),
        dynamicTest("a cached lock is not said to be in use", ConsoleTest::cachedLock),
        dynamicTest("jobs are listed, and one is reset", ConsoleTest::jobs),
        dynamicTest("a kept lock shows its client and its end", ConsoleTest::keptLock),
        dynamicTest("every peer's build is shown", ConsoleTest::builds),
        dynamicTest("another peer leads", ConsoleTest::handLeadershipOver),
        dynamicTest("a peer is added and removed", ConsoleTest::changeMembers),
        dynamicTest("who holds up whom is drawn", ConsoleTest::waits),
        dynamicTest("all people can use every page", ConsoleTest::accessible),
        dynamicTest("the page goes on when its peer is killed", ConsoleTest::killedPeer));
  }

  @AfterAll
  static void stopAll() {
    if (browser != null) {
      browser.close();
    }
    if (client != null) {
      client.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  private static void signIn() throws Exception {
    Path principals = folder.resolve("principals.json");
    Files.writeString(
        principals,
        """
        {"principals": [{"name": "jo", "tokenSha256": ["%s"],
          "permissions": [{"prefix": "", "allow": ["acquire", "read", "admin"]}]}]}
        """
            .formatted(hash("S3cr3t")));
    ClusterPlan plan =
        ClusterPlan.onFreePorts("console", folder.resolve("data"), 3)
            .with(List.of("auth.enabled = true", "auth.principals-file = " + principals));
    cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    browser = Browser.start();
    cluster.awaitReady(PATIENCE);
    browser.visit(address(""), WIDTH, HEIGHT);
    client =
        HoldfastClient.builder()
            .endpoints(plan.clientAddresses().toArray(String[]::new))
            .bearerToken("S3cr3t")
            .ownerName("settlement on app-1")
            .requestTimeout(PATIENCE)
            .listener(new ClientListener() {})
            .build();

    browser.type("wrong");
    click("main button");
    browser.await(text("main") + ".includes('Invalid token')");
    browser.type("S3cr3t");
    click("main button");
    browser.await(text("main h1") + " === 'Locks'");
    assertThat(browser.evaluate("document.cookie + location.href + localStorage.length"))
        .doesNotContain("S3cr3t")
        .endsWith("0");
  }

  private static void cachedLock() throws Exception {
    try (Session session = client.newSession()) {
      session.lock("reused").cached().acquire();
      go("#/lock/reused");
      browser.await(text(".headline") + ".startsWith('Cached by settlement on app-1')");
      assertThat(browser.evaluate(text(".holder"))).contains("It may not be in use");
      go("#/session/" + session.id());
      browser.await(text("main") + ".includes('(cached)')");
    }
  }

  private static void jobs() throws Exception {
    JobPeriod nightly = JobPeriod.every("1d", ZoneId.of("Europe/Berlin")).offset("3h");
    JobPeriod longAgo = nightly.at(Instant.parse("2025-03-03T12:00:00Z"));
    client.lock("nightly/backup").oncePer(nightly).runIfFree(lease -> {});
    client.lock("nightly/invoices").oncePer(longAgo).acquire(PATIENCE).lease().release();
    client.lock("nightly/report").oncePer(longAgo).runIfFree(lease -> {});
    PeriodLock report = client.lock("nightly/report").oncePer(nightly);
    Lease running = report.acquire(PATIENCE).lease();
    var standby =
        client.lock("nightly/report").owner("second").oncePer(nightly).acquireAsync(PATIENCE);
    Queues.await(client, "nightly/report", 1);

    go("#/jobs");
    browser.await(text("#summary") + " === '2 of 3 jobs in trouble: 1 failing, 1 missed.'");
    browser.screenshot(Path.of("target", "console-jobs.webp"));
    assertThat(browser.evaluate(text("tbody tr")))
        .contains("nightly/invoices", "failing", "every 1d, offset 3h");
    assertThat(browser.evaluate("document.querySelector('.strip').ariaLabel"))
        .matches("Oldest first: failed, [0-9,]+ periods missed, pending");
    click("tbody a");
    browser.await(text("main") + ".includes('Overdue since')");
    assertThat(browser.evaluate(text("main")))
        .contains("never", "2025-03-03 03:00:00 Europe/Berlin", "failed, took", "periods missed")
        .contains("attempt 1", "settlement on app-1");
    go("#/jobs?state=trouble&q=P");
    browser.await(text("#summary") + " === '1 of 2 jobs in trouble: 1 missed.'");
    assertThat(browser.evaluate(text("tbody"))).doesNotContain("backup");
    click("tbody a");
    browser.await(text("main") + ".includes('Standing by')");
    assertThat(browser.evaluate(text("main")))
        .contains("succeeded, took", "running", "settlement on app-1 (second)")
        .doesNotContain("Reset");
    running.succeed();
    assertThat(standby.get().status()).isEqualTo(PeriodResult.Status.DONE);

    go("#/job/nightly%2Fbackup");
    browser.await(text("dl") + ".includes('nightly/backup')");
    press("Reset...");
    browser.type("retired");
    click("dialog .danger");
    browser.await(text("dialog") + ".includes('does not match')");
    browser.type("nightly/backup");
    click("dialog .danger");
    browser.await(text("main") + ".includes('no record of periods')");
    assertThat(client.reads().job("nightly/backup")).isEmpty();
  }

  private static void keptLock() throws Exception {
    try (Session session = client.newSession()) {
      session.lock("kept").acquire().release(Duration.ofMinutes(30));
    }
    go("#/lock/kept");
    browser.await(
        text(".headline")
            + ".match(/^Released by settlement on app-1 .* another (2.|30) min/) !== null");
    go("#/locks?prefix=kept");
    browser.await(
        text("tbody") + ".match(/by settlement on app-1 .*, ends in (2.|30) min/) !== null");
  }

  private static void builds() throws Exception {
    go("#/cluster");
    browser.await(text("tbody") + ".split('" + Version.current() + "').length === 4");
    browser.await(
        text("main") + ".includes('Feature level " + Limits.FEATURE_LEVEL + " is in force')");
    browser.screenshot(Path.of("target", "console-cluster.webp"));
  }

  private static void hostileNames() throws Exception {
    for (String name : HOSTILE) {
      client.lock(name).owner(name).acquire();
    }
    go("#/locks?order=held");
    browser.await("document.querySelectorAll('tbody tr').length === " + HOSTILE.size());
    for (int width : new int[] {360, 820, WIDTH, 2560}) {
      browser.resize(width, HEIGHT);
      assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
          .as("width %d", width)
          .isEqualTo("true");
    }
    browser.resize(WIDTH, HEIGHT);
    assertThat(browser.evaluate("document.querySelectorAll('main img, main script').length"))
        .isEqualTo("0");
    assertThat(browser.evaluate("document.title")).isEqualTo("Locks - Holdfast");
    assertThat(browser.evaluate(text("main"))).contains(HOSTILE.get(0), "payU+202Etxt.exe");
    click("tbody tr a");
    browser.await(text("h1") + ".startsWith('<img')");
  }

  private static void freeStuckLock() throws Exception {
    holder = client.newSession();
    Lease stuck = holder.lock(STUCK).owner("settlement-7").acquire();
    client.lock(STUCK).owner("settlement-8").acquireAsync();
    Queues.await(client, STUCK, 1);
    enqueue(1, SHORT_QUEUE);
    go("#/locks");
    browser.await(text("tbody tr") + ".includes('" + STUCK + "')");
    click("tbody tr a");
    browser.await(text("main") + ".includes('settlement-" + (SHORT_QUEUE + 7) + "')");
    browser.await(text(".holder") + ".includes('expires in')");
    browser.screenshot(PICTURE);
    enqueue(SHORT_QUEUE, QUEUE);
    // One session may hold 10,000 locks, and the client's own holds some already.
    List<Session> workers = List.of(client.newSession(), client.newSession());
    CompletableFuture.allOf(
            IntStream.range(0, OTHER_LOCKS / LOCKS_AT_ONCE)
                .mapToObj(batch -> workers.get(batch % 2).locks(jobs(batch)).acquireAsync())
                .toArray(CompletableFuture[]::new))
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    go("#/locks");
    browser.await(text("#summary") + ".includes('The cluster has ')");
    assertThat(browser.evaluate(text(".cluster-name"))).isEqualTo("console");
    browser.page().fill("#search", "EU/settle");
    browser.await(text("#summary") + ".startsWith('1 match in 10,006 locks')");
    assertThat(browser.evaluate(text("tbody"))).contains(STUCK);
    go("#/locks");
    browser.await("document.querySelectorAll('tbody tr').length > 1");
    browser.await(text("tbody tr") + ".includes('" + QUEUE + "')");
    click("tbody tr a");
    browser.await(text("h1") + " === '" + STUCK + "'");
    browser.await(
        text(".holder")
            + ".match(/(last keep-alive .* ago|no keep-alive seen for .*), expires in/) !== null");
    browser.await(text(".holder") + ".includes('settlement on app-1 (settlement-7)')");
    click(".holder .danger");
    browser.await(text("dialog") + ".includes('(settlement-8) is next in the queue')");
    browser.type("stuck since noon");
    click("dialog .danger");
    browser.await(text("dialog") + ".includes('does not match')");
    assertThat(stuck.isValid()).isTrue();
    browser.type(STUCK);
    click("dialog .danger");
    browser.await(
        text("#news") + ".includes('was revoked from settlement on app-1 (settlement-7)')");
    browser.await(text(".headline") + ".startsWith('Held by settlement on app-1 (settlement-8)')");

    LockInfo now = client.reads().lock(STUCK);
    assertThat(now.token()).isEqualTo(stuck.token() + 1);
    StringBuilder trail = new StringBuilder();
    for (ClusterPlan.PeerPlan peer : cluster.plan().peers()) {
      trail.append(Files.readString(peer.logFile()));
    }
    assertThat(trail).contains("stuck since noon").doesNotContain("S3cr3t");
  }

  private static void forceByToken() throws Exception {
    try (Session session = client.newSession(Duration.ofMinutes(5))) {
      Lease first = session.lock("handed").owner("first").acquire();
      go("#/lock/handed");
      beginForce("handed");
      first.release();
      Lease second = session.lock("handed").owner("second").acquire();
      click("dialog .danger");
      browser.await(text("dialog") + ".includes('the holder has changed')");
      assertThat(client.check("handed", second.token())).isTrue();
      press("Cancel");

      browser.await(text(".headline") + ".includes('(second)')");
      beginForce("handed");
      browser.evaluate(
          """
          (() => {
            const real = window.fetch;
            window.fetch = async (url, options) => {
              const response = await real(url, options);
              if (options?.method === 'POST') {
                window.fetch = real;
                throw new TypeError('the response was lost');
              }
              return response;
            };
            return '';
          })()""");
      click("dialog .danger");
      browser.await(text("dialog") + ".includes('The outcome is unknown')");
      click("dialog .danger");
      browser.await(
          text("#news") + ".includes('(second). The next waiter is granted in at most 5 min')");
      browser.await(text(".headline") + ".startsWith('Revoked from')");

      beginForce("handed");
      click("#option");
      click("dialog .danger");
      browser.await(text(".headline") + ".startsWith('Free')");
    }
  }

  private static void beginForce(String lock) throws Exception {
    press("Force release...");
    browser.page().fill("#reason", "a test");
    browser.page().fill("#typed", lock);
  }

  private static void enqueue(int from, int to) throws InterruptedException {
    for (int i = from; i < to; i++) {
      client.lock(STUCK).owner("settlement-" + (i + 8)).acquireAsync();
    }
    Queues.await(client, STUCK, to);
  }

  private static String[] jobs(int batch) {
    return IntStream.range(batch * LOCKS_AT_ONCE, (batch + 1) * LOCKS_AT_ONCE)
        .mapToObj(number -> "jobs/" + number)
        .toArray(String[]::new);
  }

  private static void endSession() throws Exception {
    holder.lock("reports/nightly").acquire();
    go("#/session/" + holder.id());
    browser.await(text("main") + ".includes('reports/nightly')");
    click(".danger");
    browser.await(text("dialog") + ".includes('It loses 1 lock: reports/nightly')");
    browser.type("its machine is gone");
    browser.evaluate("document.getElementById('typed').focus()");
    browser.type(Long.toString(holder.id()));
    browser.press("Enter");
    browser.await(text("main") + ".includes('This session has ended')");
    assertThat(client.reads().lock("reports/nightly").holders()).allMatch(LockInfo.Holder::kept);

    go("#/lock/reports%2Fnightly");
    browser.await(
        "/^settlement on app-1[^]*Token 1, from [-\\d :]+UTC until [-\\d :]+UTC: session closed/.test("
            + text(".holds li")
            + ")");
  }

  private static void silentClient() throws Exception {
    HttpApi http =
        new HttpApi(
            List.of(URI.create("http://" + address("").getAuthority())),
            PATIENCE,
            "S3cr3t",
            Optional.empty());
    ObjectNode opening =
        HttpApi.object().put("ttlMillis", 3_600_000).put("owner", "invoicer on app-2");
    long session =
        http.call("POST", "/v1/sessions", opening, Duration.ZERO).path("session").asLong();
    http.call(
        "POST",
        "/v1/locks/invoices/acquire",
        HttpApi.object().put("session", session),
        Duration.ZERO);
    go("#/lock/invoices");
    browser.await(text(".holder") + ".includes('no keep-alive seen for')");
    assertThat(browser.evaluate(text(".holder"))).containsPattern("expires in (59 min|1 h)");
    assertThat(browser.evaluate(text(".headline")))
        .startsWith("Held by invoicer on app-2")
        .doesNotContain("main");
    assertThat(browser.evaluate("document.querySelector('.holder .good')")).isEqualTo("null");

    http.call("POST", "/v1/sessions/" + session + "/keepalive", HttpApi.object(), Duration.ZERO);
    go("#/session/" + session);
    browser.await(text("main") + ".includes('last keep-alive')");
  }

  private static void handLeadershipOver() throws Exception {
    go("#/cluster");
    browser.await(leader() + " !== ''");
    String before = browser.evaluate(leader());
    press("Make leader...");
    browser.await(text("dialog") + ".includes('No client loses a lock')");
    browser.type("its machine is to be restarted");
    browser.press("Enter");
    browser.await(text("#news") + ".includes('is being transferred')");
    browser.await("!['', '" + before + "'].includes(" + leader() + ")");
  }

  /** The peer that leads, as the page says it. */
  private static String leader() {
    return "([...document.querySelectorAll('main tbody tr')]"
        + ".find((row) => row.cells[1].innerText === 'leader')?.querySelector('.name').innerText ?? '')";
  }

  private static void changeMembers() throws Exception {
    press("Add a peer...");
    for (String field : List.of("peer=4", "peerAddress=127.0.0.1:1", "clientAddress=127.0.0.1:2")) {
      browser.evaluate("document.getElementById('" + field.split("=")[0] + "').focus()");
      browser.type(field.split("=")[1]);
    }
    browser.evaluate("document.getElementById('reason').focus()");
    browser.type("more room");
    browser.press("Enter");
    browser.await(text("main tbody") + ".includes('peer-4')");
    press("Promote...");
    browser.type("it should be refused");
    browser.press("Enter");
    browser.await(text("dialog") + ".includes('Nothing was changed')");
    press("Cancel");
    click("[aria-label=\"Remove peer-4\"]");
    browser.type("it never came");
    browser.evaluate("document.getElementById('typed').focus()");
    browser.type("peer-4");
    browser.press("Enter");
    browser.await("!" + text("main tbody") + ".includes('peer-4')");
  }

  /**
   * A chain of three programs, of which the last has a thread that waits for another of its own.
   */
  private static void waits() throws Exception {
    Session first = client.newSession();
    Session second = client.newSession();
    Session third = client.newSession();
    first.lock("chain/a").owner("first").acquire();
    second.lock("chain/b").owner("second").acquire();
    second.lock("chain/a").owner("second").acquireAsync();
    third.lock("chain/b").owner("third").acquireAsync();
    third.lock("chain/c").owner("third").acquire();
    third.lock("chain/c").owner("another thread of the third").acquireAsync();
    go("#/waits?lock=chain%2Fa");
    browser.await(text(".card h2") + ".includes('(first) blocks 3 requests')");
    browser.await("document.querySelectorAll('.waits .node').length === 7");
    browser.await("document.querySelector('.waits .bad') === null");
    for (int width : new int[] {360, WIDTH}) {
      browser.resize(width, HEIGHT);
      assertThat(
              browser.evaluate(
                  "[...document.querySelectorAll('.waits')].every((w) => w.scrollWidth <= w.clientWidth)"))
          .as("the graph fits %d pixels", width)
          .isEqualTo("true");
    }
    assertThat(
            browser.evaluate(
                """
                import('./console/waits.js').then(({ trees }) => {
                  const lock = (name, holder, waiter) => ({ lock: name, waiting: 1,
                    holders: [{ session: holder, owner: '' }], waiters: [{ session: waiter, owner: '' }] });
                  const [circle] = trees([lock('x', 1, 2), lock('y', 2, 1)]);
                  return `${circle.hasCircle} ${circle.holdsUp}`;
                })
                """))
        .isEqualTo("true 2");
    List.of(first, second, third).forEach(Session::close);
  }

  private static void accessible() throws Exception {
    Path jar = Path.of("target", "accessibility", "axe.jar");
    try (ZipFile zip = new ZipFile(jar.toFile());
        InputStream in = zip.getInputStream(zip.getEntry("axe.min.js"))) {
      browser.evaluate("(() => {" + new String(in.readAllBytes(), UTF_8) + "})()");
    }
    String session = Long.toString(client.lock("seen").acquire().session());
    for (boolean dark : new boolean[] {false, true}) {
      browser.dark(dark);
      for (Map.Entry<String, String> page :
          Map.of(
                  "locks?prefix=orders",
                  "Locks",
                  "lock/" + STUCK.replace("/", "%2F"),
                  STUCK,
                  "jobs",
                  "Jobs",
                  "job/nightly%2Finvoices",
                  "nightly/invoices",
                  "waits",
                  "Wait graph",
                  "sessions",
                  "Sessions",
                  "session/" + session,
                  "Session " + session,
                  "cluster",
                  "Cluster")
              .entrySet()) {
        go("#/" + page.getKey());
        browser.await(
            "document.title === '"
                + page.getValue()
                + " - Holdfast' && document.querySelector('main table, main .waits') !== null");
        assertNoViolation(page.getKey(), dark);
      }
      go("#/lock/" + STUCK.replace("/", "%2F"));
      press("Force release...");
      assertNoViolation("a dialog", dark);
      press("Cancel");
    }
    browser.dark(false);
    assertThat(browser.complaints().stream().filter(ConsoleTest::isForeign)).isEmpty();
  }

  /** In the dark only the colours are others. */
  private static void assertNoViolation(String page, boolean dark) throws Exception {
    assertThat(
            browser.evaluate(
                "axe.run("
                    + (dark ? "{ runOnly: ['color-contrast'] }" : "")
                    + ").then((r) => JSON.stringify(r.violations.map((v) =>"
                    + " [v.id, v.nodes.map((n) => n.target.join())])))"))
        .as(page)
        .isEqualTo("[]");
  }

  /** All that the page asked for came from its own peer. */
  private static boolean isForeign(String complaint) {
    return !complaint.contains(address("").getAuthority());
  }

  private static void killedPeer() throws Exception {
    go("#/cluster");
    browser.await(text("main tbody") + ".includes('peer-1')");
    cluster.peer(1).orElseThrow().kill();
    browser.await(text("main") + ".includes('peer-1 is not responding')");
    go("#/lock/" + STUCK.replace("/", "%2F"));
    browser.await(text(".headline") + ".startsWith('Held by settlement on app-1 (settlement-8)')");
  }

  private static URI address(String place) {
    return URI.create("http://" + cluster.plan().clientAddresses().get(0) + "/console" + place);
  }

  private static void go(String place) throws Exception {
    browser.evaluate("location.hash = '" + place + "'");
  }

  private static void click(String selector) throws Exception {
    browser.await("document.querySelector('" + selector + "') !== null");
    browser.evaluate("document.querySelector('" + selector + "').click()");
  }

  /** Presses the first button with these words. */
  private static void press(String words) throws Exception {
    String button =
        "[...document.querySelectorAll('button')].find((each) => each.innerText === '"
            + words
            + "')";
    browser.await(button + " !== undefined");
    browser.evaluate(button + ".click()");
  }

  private static String text(String selector) {
    return "(document.querySelector('" + selector + "')?.innerText ?? '')";
  }

  private static String hash(String token) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
  }
}
