package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.Route.FulfillOptions;
import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.http.HttpApi;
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
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** An operator with a real browser in front of three real peers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class ConsoleTest extends ConsoleFixture {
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

  private Session holder;

  @TestFactory
  List<DynamicTest> inARealBrowser() {
    return Browser.ifInstalled(
        dynamicTest("an operator signs in", this::signIn),
        dynamicTest("names are text, whatever they hold", this::hostileNames),
        dynamicTest("a stuck lock among thousands is found and freed", this::freeStuckLock),
        dynamicTest("a forced release revokes what was shown, once", this::forceByToken),
        dynamicTest("a retry without a token spares the successor", this::forceWithoutToken),
        dynamicTest("a session is ended", this::endSession),
        dynamicTest("a silent client is not said to be alive", this::silentClient),
        dynamicTest("a cached lock is not said to be in use", this::cachedLock),
        dynamicTest("jobs are listed, and one is reset", this::jobs),
        dynamicTest("a kept lock shows its client and its end", this::keptLock),
        dynamicTest("every holder of a shared lock is explained", this::sharedLock),
        dynamicTest("a deadlock is found behind many holders", this::sharedDeadlock),
        dynamicTest("a hidden tab misses nothing, and invents no wait", this::hiddenTab),
        dynamicTest("the history has the command's rows, page by page", this::historyPages),
        dynamicTest("a history says what it lacks", this::incompleteHistory),
        dynamicTest("a slow history delays nothing, and keeps ranges apart", this::slowHistory),
        dynamicTest("a range that is over is not searched at each event", this::settledHistory),
        dynamicTest("addresses and Back lead where they say", this::addresses),
        dynamicTest("a principal with prefixes is never refused", this::prefixes),
        dynamicTest("the next principal sees nothing of a search", this::searchAfterSignOut),
        dynamicTest("every peer's build is shown", this::builds),
        dynamicTest("another peer leads", this::handLeadershipOver),
        dynamicTest("a peer is added and removed", this::changeMembers),
        dynamicTest("who holds up whom is drawn", this::waits),
        dynamicTest("all people can use every page", this::accessible),
        dynamicTest("the page goes on when its peer is killed", this::killedPeer));
  }

  private void signIn() throws Exception {
    start();
    submitToken("\u201c" + ADMIN_TOKEN + "\u201d");
    browser.await(text("main") + ".includes('such as a curly quote')");
    submitToken("wrong");
    browser.await(text("main") + ".includes('Invalid token. Check')");
    submitToken(ADMIN_TOKEN);
    browser.await(text("main h1") + " === 'Locks'");
    assertThat(browser.evaluate("document.cookie + location.href + localStorage.length"))
        .doesNotContain(ADMIN_TOKEN)
        .endsWith("0");
  }

  private void cachedLock() throws Exception {
    try (Session session = client.newSession()) {
      session.lock("reused").cached().acquire();
      go("#/lock/reused");
      browser.await(text(".headline") + ".startsWith('Cached by settlement on app-1')");
      assertThat(browser.evaluate(text(".holder"))).contains("It may not be in use");
      go("#/session/" + session.id());
      browser.await(text("main") + ".includes('(cached)')");
    }
  }

  private void jobs() throws Exception {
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

  private void keptLock() throws Exception {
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

  private void builds() throws Exception {
    go("#/cluster");
    browser.await(text("tbody") + ".split('" + Version.current() + "').length === 4");
    browser.await(
        text("main") + ".includes('Feature level " + Limits.FEATURE_LEVEL + " is in force')");
    IntStream.of(390, 761, 900, WIDTH).forEach(this::assertFits);
    browser.screenshot(Path.of("target", "console-cluster.webp"));
  }

  private void hostileNames() throws Exception {
    for (String name : HOSTILE) {
      client.lock(name).owner(name).acquire();
    }
    go("#/locks?order=held");
    browser.await("document.querySelectorAll('tbody tr').length === " + HOSTILE.size());
    IntStream.of(360, 820, 2560, WIDTH).forEach(this::assertFits);
    assertThat(browser.evaluate("document.querySelectorAll('main img, main script').length"))
        .isEqualTo("0");
    assertThat(browser.evaluate("document.title")).isEqualTo("Locks - Holdfast");
    assertThat(browser.evaluate(text("main"))).contains(HOSTILE.get(0), "payU+202Etxt.exe");
    click("tbody tr a");
    browser.await(text("h1") + ".startsWith('<img')");
  }

  private void freeStuckLock() throws Exception {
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
    assertThat(trail).contains("stuck since noon").doesNotContain(ADMIN_TOKEN);
  }

  private void forceByToken() throws Exception {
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
      loseResponse();
      click("dialog .danger");
      browser.await(
          text("#news") + ".includes('(second). The next waiter is granted in at most 5 min')");
      browser.await(text(".headline") + ".startsWith('Revoked from')");

      beginForce("handed");
      click("#option");
      loseResponse();
      click("#option");
      click("dialog .danger");
      browser.await(text("dialog") + ".includes('The earlier attempt may have taken effect')");
      press("Cancel");
      browser.await(text(".headline") + ".startsWith('Free')");
    }
  }

  /** The cluster refuses tokens as it does with an older peer, and the first attempt is lost. */
  private void forceWithoutToken() throws Exception {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    FulfillOptions refusal = new FulfillOptions().setStatus(400).setBody("{\"field\": \"token\"}");
    browser
        .page()
        .route(
            "**/force-release*",
            route -> {
              if (route.request().postData().contains("token")) {
                route.fulfill(refusal);
              } else if (isFirst.getAndSet(false)) {
                route.abort();
              } else {
                route.resume();
              }
            });
    try (Session session = client.newSession()) {
      Lease first = session.lock("mixed").owner("first").acquire();
      go("#/lock/mixed");
      beginForce("mixed");
      click("dialog .danger");
      browser.await(text("dialog") + ".includes('The outcome is unknown')");
      first.release();
      Lease second = session.lock("mixed").owner("second").acquire();
      click("dialog .danger");
      browser.await("!" + text("dialog") + ".match(/Working|outcome is unknown/)");
      assertThat(client.check("mixed", second.token())).isTrue();
      assertThat(browser.evaluate(text("dialog"))).contains("the holder has changed");
      press("Cancel");

      browser.await(text(".headline") + ".includes('(second)')");
      beginForce("mixed");
      click("dialog .danger");
      browser.await(text("#news") + ".includes('revoked from settlement on app-1 (second)')");
      assertThat(client.check("mixed", second.token())).isFalse();
    } finally {
      browser.page().unrouteAll();
    }
  }

  /** Confirms the dialog. The request takes effect, but the body of its response is lost. */
  private void loseResponse() {
    browser.evaluate(
        """
        (() => {
          const real = window.fetch;
          window.fetch = async (url, options) => {
            const response = await real(url, options);
            if (options?.method !== 'POST') return response;
            window.fetch = real;
            return new Response('{"resu');
          };
        })()""");
    click("dialog .danger");
    browser.await(text("dialog") + ".includes('The outcome is unknown')");
  }

  private void sharedLock() throws Exception {
    try (Session first = client.newSession();
        Session second = client.newSession();
        Session third = client.newSession()) {
      first.lock("catalog").shared().owner("first").acquire();
      second.lock("catalog").shared().owner("second").acquire();
      third.lock("catalog/index").owner("third").acquire();
      second.lock("catalog/index").acquireAsync();
      Queues.await(client, "catalog/index", 1);
      go("#/lock/catalog");
      browser.await(
          text(".chain") + ".match(/second.*catalog.index[^]*third.*is not waiting/) !== null");
      assertThat(browser.evaluate(text("main")).split("expires in", -1)).hasSize(3);
      browser.page().route("**/v1/sessions/*", unanswered -> {});
      press("End session " + second.id() + "...");
      assertThat(browser.evaluate(text("dialog"))).contains("It loses 1 lock: catalog");
      press("Cancel");
    } finally {
      browser.page().unrouteAll();
    }
  }

  /** Ten readers wait for a chain of three sessions, whose last waits for the readers' lock. */
  private void sharedDeadlock() throws Exception {
    List<Session> sessions = new ArrayList<>();
    while (sessions.size() < 13) {
      sessions.add(client.newSession());
    }
    List<Session> readers = sessions.subList(3, 13);
    List<String> ring = List.of("ring/x", "ring/y", "ring/z", "ring/shared");
    for (Session reader : readers) {
      reader.lock("ring/shared").shared().acquire();
    }
    for (int at = 2; at >= 0; at--) {
      sessions.get(at).lock(ring.get(at)).acquire();
      sessions.get(at).lock(ring.get(at + 1)).acquireAsync();
      Queues.await(client, ring.get(at + 1), 1);
    }
    int waiting = 0;
    // First only the last reader closes the cycle, and then every one.
    for (List<Session> more : List.of(readers.subList(9, 10), readers.subList(0, 9))) {
      more.forEach(reader -> reader.lock("ring/x").acquireAsync());
      waiting += more.size();
      Queues.await(client, "ring/x", waiting);
      go("#/sessions");
      go("#/lock/ring/shared");
      browser.await(text(".headline") + ".startsWith('Held')");
      assertThat(browser.evaluate(text("main")))
          .contains("Possible deadlock")
          .containsOnlyOnce("waiting for ring/z");
    }
    sessions.forEach(Session::close);
  }

  private void hiddenTab() throws Exception {
    try (Session other = client.newSession();
        Session session = client.newSession()) {
      Lease first = other.lock("deploy").owner("A").acquire();
      go("#/lock/deploy");
      browser.await(text("#history") + ".includes('still held')");
      assertThat(session.lock("deploy").owner("B").tryAcquire(Duration.ofMillis(50))).isEmpty();
      hide(true);
      first.release();
      session.lock("deploy").owner("B").acquire().release();
      session.lock("deploy").owner("C").acquire();
      hide(false);
      browser.await(text("#history") + ".includes('(C)')");
      assertThat(browser.evaluate(columns("Holds", 0, 4, 6)).lines())
          .containsExactly(
              "settlement on app-1 (C)|still held|",
              "settlement on app-1 (B)|released|",
              "settlement on app-1 (A)|released|");
    }
  }

  private void historyPages() throws Exception {
    for (int i = 0; i < 30; i++) {
      client.lock("paged").acquire().release();
    }
    go("#/lock/paged");
    String rows = columns("Holds", 1, 2, 3, 4);
    browser.await(rows + ".startsWith('30|')");
    String newest = browser.evaluate(rows);
    press("Older");
    browser.await(rows + ".startsWith('5|')");
    List<String> shown = (newest + "\n" + browser.evaluate(rows)).lines().toList();
    assertThat(shown).hasSize(30).containsExactlyInAnyOrderElementsOf(rowsOfCommand("paged"));
    press("Newer");
    browser.await(rows + ".startsWith('30|')");

    browser.page().fill("#until", "2020-01-01T00:00");
    press("Show");
    browser.await(text("#history") + ".includes('No hold is on record in this range')");
    assertThat(browser.page().url()).endsWith("?until=2020-01-01T00%3A00%3A59.999Z");
    String since = shown.get(3).split("\\|", -1)[1].replace(' ', 'T') + "Z";
    go("#/lock/paged?since=" + since);
    browser.await(rows + ".startsWith('30|')");
    assertThat(browser.evaluate(rows).lines())
        .hasSizeBetween(4, 24)
        .containsExactlyInAnyOrderElementsOf(rowsOfCommand("paged", "--since", since));
  }

  /** The responses are those of a peer that lags and has lost holds, and then of an older one. */
  private void incompleteHistory() {
    String lagging =
        """
        {"index": 1, "holds": [{"token": 7, "session": 3, "owner": "main"}],
         "missing": [{"message": "Some holds were evicted."}]}""";
    Page page = browser.page();
    page.route("**/v1/history/lags*", it -> it.fulfill(new FulfillOptions().setBody(lagging)));
    page.route("**/v1/history/old*", it -> it.fulfill(new FulfillOptions().setStatus(404)));
    go("#/lock/lags");
    browser.await(text("#history") + ".includes('Some holds were evicted.')");
    assertThat(browser.evaluate(columns("Holds", 1, 2, 3, 4, 6)))
        .isEqualTo("7|unknown|unknown|unknown|unknown");
    go("#/lock/old");
    browser.await(text("#history") + ".includes('older version')");
    assertThat(browser.evaluate(text(".headline"))).startsWith("Free");
    page.unrouteAll();
  }

  private void slowHistory() {
    List<Route> asked = new ArrayList<>();
    Page page = browser.page();
    page.route("**/v1/history/**", asked::add);
    go("#/lock/paged");
    browser.await(text(".headline") + ".startsWith('Free')");
    assertThat(browser.evaluate(text("#history"))).endsWith("Loading...");
    page.waitForCondition(() -> asked.size() == 1);

    page.fill("#until", "2020-01-01T00:00");
    press("Show");
    page.waitForCondition(() -> asked.size() == 2);
    String empty = "{\"holds\": [], \"missing\": [], \"next\": \"9-0-0\"}";
    asked.get(0).fulfill(new FulfillOptions().setBody(empty));
    page.waitForCondition(() -> asked.size() == 3);
    assertThat(asked.get(1).request().url()).contains("until").doesNotContain("cursor");
    assertThat(asked.get(2).request().url()).contains("cursor").doesNotContain("until");
    asked.get(2).resume();
    asked.get(1).resume();
    browser.await(text("#history") + ".includes('No hold is on record in this range')");

    page.fill("#until", "");
    press("Show");
    String untilRead = browser.evaluate(text("#history"));
    page.unrouteAll();
    assertThat(untilRead).endsWith("Loading...");
  }

  private void settledHistory() throws Exception {
    go("#/lock/settled?until=2020-01-01T00:00:00Z");
    browser.await(text("#history") + ".includes('No hold is on record in this range')");
    Lease lease = client.lock("settled").acquire();
    browser.await(text(".headline") + ".startsWith('Held')");
    lease.release();
    browser.await(text(".headline") + ".startsWith('Free')");
    assertThat(browser.complaints()).filteredOn(it -> it.contains("history/settled")).hasSize(1);
  }

  /** The token, times and cause of each hold that {@code holdfast history} prints. */
  private List<String> rowsOfCommand(String... arguments) throws Exception {
    Path token = Files.writeString(folder.resolve("token"), ADMIN_TOKEN);
    List<String> line = new ArrayList<>(List.of("history", "--auth-token-file", token.toString()));
    line.addAll(List.of("-e", address(1).getAuthority()));
    line.addAll(List.of(arguments));
    try (RunningCommand command = new RunningCommand(line)) {
      assertThat(command.awaitExit()).as(command.output()).isZero();
      return Pattern.compile("(?m)^ *(\\d+) +(\\S+)Z +(\\S+)Z +(\\w+)")
          .matcher(command.output())
          .results()
          .map(row -> String.join("|", row.group(1), row.group(2), row.group(3), row.group(4)))
          .map(row -> row.replace('T', ' '))
          .toList();
    }
  }

  private void addresses() throws Exception {
    go("#/lock/" + STUCK);
    browser.await(text("h1") + " === '" + STUCK + "'");
    go("#/session/999999");
    browser.await(text("main") + ".includes('session 999999 is not open')");
    assertThat(browser.evaluate(text("main"))).doesNotContain("ended");
    go("#/cluster");
    click(".skip");
    assertThat(browser.evaluate("location.hash + ' ' + document.activeElement.id"))
        .isEqualTo("#/cluster main");

    client.lock(" padded ").acquire();
    go("#/lock/%20padded%20");
    press("Force release...");
    browser.page().goBack();
    browser.await("document.querySelector('dialog') === null");
    browser.page().goForward();
    beginForce(" padded ");
    click("dialog .danger");
    browser.await(text("#news") + ".includes('was revoked')");

    Response watch = browser.page().waitForResponse("**/v1/watch*", () -> go("#/locks"));
    assertThat(watch.status()).isEqualTo(200);
  }

  private void prefixes() throws Exception {
    try (Session first = client.newSession();
        Session second = client.newSession()) {
      first.lock("billing/run").acquire();
      first.lock("nightly/export").acquire().release(Duration.ofMinutes(30));
      second.lock("nightly/export").acquireAsync();
      Queues.await(client, "nightly/export", 1);
      signInWith(TEAM_TOKEN);
      browser.await(columns("Locks", 0) + " === 'nightly/export\\nbilling/run'");
      assertThat(browser.evaluate("document.querySelector('a[href*=session]')")).isEqualTo("null");
      go("#/jobs");
      browser.await(columns("Jobs", 0) + " === 'nightly/invoices\\nnightly/report'");
      go("#/waits");
      browser.await(text("main") + ".includes('nightly/export: 1 waiter, kept')");
    } finally {
      signInWith(ADMIN_TOKEN);
    }
  }

  /** The text does not begin with the prefix, so the search needs no read besides its listing. */
  private void searchAfterSignOut() {
    go("#/locks?prefix=jobs/&q=9999");
    browser.await(text("tbody") + ".includes('jobs/9999')");
    signInWith(WRITER_TOKEN);
    browser.await("document.querySelector('main :is(table, .notice)') !== null");
    String seen = browser.evaluate(text("main"));
    signInWith(ADMIN_TOKEN);
    assertThat(seen).contains("Permission denied").doesNotContain("jobs/9999");
  }

  private void beginForce(String lock) throws Exception {
    press("Force release...");
    browser.page().fill("#reason", "a test");
    browser.page().fill("#typed", lock);
  }

  private void enqueue(int from, int to) throws InterruptedException {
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

  private void endSession() throws Exception {
    holder.lock("reports/nightly").acquire();
    go("#/session/" + holder.id());
    browser.await(text("main") + ".includes('reports/nightly')");
    click(".danger");
    browser.await(text("dialog") + ".includes('It loses 1 lock: reports/nightly')");
    browser.type("its machine is gone");
    browser.evaluate("document.getElementById('typed').focus()");
    browser.type(Long.toString(holder.id()));
    browser.press("Enter");
    browser.await(text("main") + ".includes('ended (')");
    assertThat(client.reads().lock("reports/nightly").holders()).allMatch(LockInfo.Holder::kept);

    go("#/lock/reports%2Fnightly");
    browser.await(columns("Holds", 1, 4) + " === '1|session closed'");
  }

  private void silentClient() throws Exception {
    HttpApi http =
        new HttpApi(
            List.of(URI.create("http://" + address(1).getAuthority())),
            PATIENCE,
            ADMIN_TOKEN,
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

  private void handLeadershipOver() throws Exception {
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

  private void changeMembers() throws Exception {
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
  private void waits() throws Exception {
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
                  const wanted = { ...lock('z', 1, 3), holders: [{ session: 1 }, { session: 2 }] };
                  const [twice] = trees([lock('x', 1, 2), wanted]);
                  return `${circle.hasCircle} ${circle.holdsUp} ${twice.holdsUp}`;
                })
                """))
        .isEqualTo("true 2 2");
    List.of(first, second, third).forEach(Session::close);
  }

  private void accessible() throws Exception {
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
    assertThat(browser.complaints().stream().filter(this::isForeign)).isEmpty();
  }

  /** In the dark only the colours are others. */
  private void assertNoViolation(String page, boolean dark) throws Exception {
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
  private boolean isForeign(String complaint) {
    return !complaint.contains(address(1).getAuthority());
  }

  private void killedPeer() throws Exception {
    go("#/cluster");
    browser.await(text("main tbody") + ".includes('peer-1')");
    cluster.peer(1).orElseThrow().kill();
    browser.await(text("main") + ".includes('peer-1 is not responding')");
    go("#/lock/" + STUCK.replace("/", "%2F"));
    browser.await(text(".headline") + ".startsWith('Held by settlement on app-1 (settlement-8)')");

    for (int peer : new int[] {2, 3}) {
      browser.visit(address(peer), WIDTH, HEIGHT);
      signInWith(TEAM_TOKEN);
      go("#/cluster");
      // One look at the whole page. After a stall, another peer may serve it, or a new leader may
      // restart its count of silence.
      browser.await(
          """
          ((rows, states, bar, main) => rows.includes('serves this page|leader')
            ? states.startsWith('unresponsive') && bar.includes('peer-1 is not responding')
              && main.includes('One more failure')
            : rows.includes('|leader') && states.startsWith('unknown')
              && bar !== 'Checking peers...' && !main.includes('One more failure'))(%s, %s, %s, %s)"""
              .formatted(
                  columns("Peers", 0, 1), columns("Peers", 2), text(".health"), text("main")));
      assertThat(browser.evaluate("document.querySelector('.health.good')")).isEqualTo("null");
    }
  }
}
