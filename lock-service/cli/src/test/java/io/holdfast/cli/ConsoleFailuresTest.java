package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.microsoft.playwright.Route;
import io.holdfast.cli.cluster.PeerProcess;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.Session;
import io.holdfast.fixtures.Browser;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** The console with long lists, at every width, and while peers and credentials fail. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("nightly")
@Tag("slow")
class ConsoleFailuresTest extends ConsoleFixture {
  private static final int FAILING_JOBS = 58;
  private static final int GOOD_JOBS = 50;
  private static final Duration LONG_TTL = Duration.ofMinutes(10);

  /** The number of signs on the page and in its header that have the colour of good news. */
  private static final String GREEN =
      """
      [...document.querySelectorAll('.good')].filter((each) =>
        getComputedStyle(each).getPropertyValue('--good')
          === getComputedStyle(document.body).getPropertyValue('--good')).length""";

  @TestFactory
  List<DynamicTest> inARealBrowser() {
    return Browser.ifInstalled(
        dynamicTest("a removed principal gets the form, and can return", this::removedPrincipal),
        dynamicTest("the pages of jobs have each once, trouble first", this::pagesOfJobs),
        dynamicTest("every page fits every width, for every principal", this::everyPageFits),
        dynamicTest("a page reads again after a gap in its watch", this::gapInTheWatch),
        dynamicTest("a lock's page misses nothing when its peer is killed", this::killedPeer),
        dynamicTest("nothing is green while the peers hang", this::hangingPeers),
        dynamicTest("a page says that there is no leader, however long that takes", this::noLeader),
        dynamicTest(
            "a restarted peer invents no grants, and names a maximum hold", this::restarted));
  }

  private void removedPrincipal() throws Exception {
    start();
    client.lock("billing/run").sessionTtl(LONG_TTL).acquire();
    signInWith(TEAM_TOKEN);
    browser.await(text("main") + ".includes('billing/run')");
    principals(ADMIN);
    browser.await(text("main") + ".includes('Invalid token')");
    assertThat(browser.evaluate(text("body"))).doesNotContain("billing");

    principals(ADMIN, TEAM);
    browser.await(
        "(window.probe ??= setInterval(() => fetch('v1/whoami', { headers: { authorization: 'Bearer "
            + TEAM_TOKEN
            + "' } }).then((it) => { window.isBack = it.ok; }), 200)) && window.isBack");
    browser.evaluate("clearInterval(window.probe)");
    signInWith(TEAM_TOKEN);
    browser.await(text("main") + ".includes('billing/run')");

    go("#/lock/nightly/export");
    browser.await(text(".headline") + ".startsWith('Free')");
    principals(ADMIN, TEAM.replace("nightly/", "weekly/"));
    browser.await(text("main") + ".includes('Permission denied')");
    assertThat(browser.evaluate(text("main"))).doesNotContain("Free", "Retrying");
    principals(ADMIN, TEAM);
    browser.await(text(".headline") + ".startsWith('Free')");
  }

  private void pagesOfJobs() throws Exception {
    JobPeriod daily = JobPeriod.every("1d", ZoneId.of("Europe/Berlin"));
    JobPeriod longAgo = daily.at(Instant.parse("2025-03-03T12:00:00Z"));
    for (int i = 0; i < FAILING_JOBS + GOOD_JOBS; i++) {
      String job = (i % 3 == 0 ? "billing/" : "nightly/") + "job-" + i;
      if (i < FAILING_JOBS) {
        client.lock(job).oncePer(longAgo).acquire(PATIENCE).lease().release();
      } else {
        client.lock(job).oncePer(daily).runIfFree(lease -> {});
      }
    }
    String jobs = columns("Jobs", 0, 1);
    for (String token : List.of(ADMIN_TOKEN, TEAM_TOKEN)) {
      signInWith(token);
      go("#/jobs");
      List<String> rows = new ArrayList<>();
      for (int page = 1; page <= 3; page++) {
        browser.await(jobs + " !== ''");
        rows.addAll(browser.evaluate(jobs).lines().toList());
        String next = browser.evaluate("document.querySelector('a[href*=after]')?.hash ?? ''");
        assertThat(next.isEmpty()).isEqualTo(page == 3);
        go(next.isEmpty() ? "#/locks" : next);
      }
      assertThat(rows).doesNotHaveDuplicates().hasSize(FAILING_JOBS + GOOD_JOBS);
      assertThat(rows.subList(0, FAILING_JOBS)).allMatch(row -> row.endsWith("|failing"));
    }
  }

  /** Leaves its pictures in {@code target/console}. */
  private void everyPageFits() throws Exception {
    Session blocker = client.newSession(LONG_TTL);
    Session reader = client.newSession(LONG_TTL);
    for (int i = 0; i < 4; i++) {
      client.lock("billing/ledger").owner("import-" + i).acquire().release();
    }
    blocker.lock("billing/exchange-rates").owner("refresh").acquire();
    blocker.lock("billing/ledger").shared().owner("refresh").acquire();
    reader.lock("billing/ledger").shared().owner("monthly-report").acquire();
    var unusedReader = reader.lock("billing/exchange-rates").owner("monthly-report").acquireAsync();
    var unusedWriter = client.lock("billing/ledger").owner("import-4").acquireAsync();
    Queues.await(client, "billing/ledger", 1);
    Queues.await(client, "billing/exchange-rates", 1);
    for (String token : List.of(TEAM_TOKEN, ADMIN_TOKEN)) {
      signInWith(token);
      for (String page :
          List.of(
              "locks",
              "lock/billing/ledger",
              "lock/billing/run",
              "jobs?q=8",
              "job/billing/job-0",
              "waits",
              "sessions",
              "session/" + reader.id(),
              "cluster")) {
        go("#/" + page);
        browser.await("document.querySelector('main :is(table, .waits, .notice)') !== null");
        browser.await("!" + text("main") + ".includes('Loading...')");
        IntStream.of(360, 761, 1001, 1080, 1201).forEach(this::assertFits);
        for (int width : new int[] {390, 900, 1400}) {
          assertFits(width);
          String who = token.equals(ADMIN_TOKEN) ? "admin" : "team";
          String file = "%s-%s-%d.png".formatted(who, page.replaceAll("\\W", "-"), width);
          browser.screenshot(Path.of("target", "console", file));
        }
      }
    }
  }

  /** The page's polling is switched off, so only the return of the watch can cause a read. */
  private void gapInTheWatch() throws Exception {
    browser.evaluate(
        """
        (() => {
          const real = setTimeout;
          window.setTimeout = (work, millis) => (millis > 3000 ? 0 : real(work, millis));
        })()""");
    browser.page().route("**/v1/watch*", Route::abort);
    go("#/lock/gap");
    browser.await(text(".headline") + ".startsWith('Free')");
    client.lock("gap").sessionTtl(LONG_TTL).acquire();
    browser.page().unrouteAll();
    browser.await(text(".headline") + ".startsWith('Held')");
    browser.page().reload();
  }

  private void killedPeer() throws Exception {
    Session session = client.newSession(LONG_TTL);
    Lease first = session.lock("deploy").owner("A").acquire();
    go("#/lock/deploy");
    browser.await(text("#history") + ".includes('still held')");
    cluster.peer(1).orElseThrow().kill();
    first.release();
    session.lock("deploy").owner("B").acquire().release();
    session.lock("deploy").owner("C").acquire();
    browser.await(text("#history") + ".includes('(C)')");
    assertThat(browser.evaluate(columns("Holds", 0, 4)).lines())
        .containsExactly(
            "settlement on app-1 (C)|still held",
            "settlement on app-1 (B)|released",
            "settlement on app-1 (A)|released");
    cluster.start(1).awaitReady(PATIENCE);
  }

  /** They stop between two requests of one read, whose first part is old when the read ends. */
  private void hangingPeers() throws Exception {
    go("#/cluster");
    browser.await(GREEN + " === 4");
    try {
      List<Route> ofPageAndHeader = new ArrayList<>();
      browser.page().route("**/v1/members", ofPageAndHeader::add);
      browser.page().waitForCondition(() -> ofPageAndHeader.size() == 2);
      signalAll("STOP");
      browser.page().unrouteAll();
      browser.await(text("main") + ".includes('Waiting for a response')");
      browser.await(GREEN + " === 0");
      browser.await(
          "(window.green ||= %s, %s.split('No peer is reachable').length === 3)"
              .formatted(GREEN, text("body")));
      assertThat(browser.evaluate("window.green")).isEqualTo("0");
      assertThat(browser.evaluate(text("body"))).doesNotContain("healthy");
    } finally {
      signalAll("CONT");
    }
    browser.await(GREEN + " === 4");
  }

  /** Each read first waits for the two other peers, so its data is outdated when it arrives. */
  private void noLeader() throws Exception {
    browser.visit(address(1), WIDTH, HEIGHT);
    go("#/lock/deploy");
    browser.await(text(".health") + " === 'All peers healthy'");
    try {
      cluster.peer(2).orElseThrow().signal("STOP");
      cluster.peer(3).orElseThrow().signal("STOP");
      browser.await(text("main .outdated") + ".match(/^No leader[^]*Showing data from/) !== null");
      assertThat(browser.evaluate(text(".headline"))).contains("(C)");
      browser.screenshot(Path.of("target", "console", "no-leader.png"));
    } finally {
      signalAll("CONT");
    }
  }

  /** Peer 1 has replayed more than a hundred grants, and has seen none since. */
  private void restarted() throws Exception {
    go("#/cluster");
    browser.await(text("figure") + ".startsWith('Grants per minute')");
    assertThat(browser.evaluate("document.querySelector('.bars').ariaLabel")).contains("peak 0 ");
    client.lock("overrun").sessionTtl(LONG_TTL).maxHold(Duration.ofSeconds(1)).acquire();
    go("#/lock/overrun");
    browser.await(columns("Holds", 4) + " === 'maximum hold'");
  }

  private void signalAll(String signal) throws Exception {
    for (PeerProcess peer : cluster.alive()) {
      peer.signal(signal);
    }
  }
}
