package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.fixtures.Browser;
import io.holdfast.server.security.Principals;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A real browser in front of three real peers, shared by the steps of one test factory. */
abstract class ConsoleFixture {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  static final int WIDTH = 1280;
  static final int HEIGHT = 860;
  static final String ADMIN_TOKEN = "S3cr3t";

  /** Its principal reads the prefixes {@code billing/} and {@code nightly/}, and nothing else. */
  static final String TEAM_TOKEN = "T3am";

  /** Its principal may read nothing. */
  static final String WRITER_TOKEN = "Wr1ter";

  static final String ADMIN =
      """
      {"name": "jo", "tokenSha256": ["%s"],
       "permissions": [{"prefix": "", "allow": ["acquire", "read", "admin"]}]}"""
          .formatted(Principals.hash(ADMIN_TOKEN));
  static final String TEAM =
      """
      {"name": "billing", "tokenSha256": ["%s"], "permissions": [
       {"prefix": "nightly/", "allow": ["read"]}, {"prefix": "billing/", "allow": ["read"]}]}"""
          .formatted(Principals.hash(TEAM_TOKEN));
  private static final String WRITER =
      """
      {"name": "writer", "tokenSha256": ["%s"],
       "permissions": [{"prefix": "", "allow": ["acquire"]}]}"""
          .formatted(Principals.hash(WRITER_TOKEN));

  @TempDir Path folder;
  LocalCluster cluster;
  HoldfastClient client;
  Browser browser;

  /** Starts everything, and leaves the browser at the form that asks for a token. */
  void start() throws Exception {
    ClusterPlan plan =
        ClusterPlan.onFreePorts("console", folder.resolve("data"), 3)
            .with(
                List.of(
                    "auth.enabled = true",
                    "auth.principals-file = " + principals(ADMIN, TEAM, WRITER)));
    cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    browser = Browser.start();
    cluster.awaitReady(PATIENCE);
    browser.visit(address(1), WIDTH, HEIGHT);
    client =
        HoldfastClient.builder()
            .endpoints(plan.clientAddresses().toArray(String[]::new))
            .bearerToken(ADMIN_TOKEN)
            .ownerName("settlement on app-1")
            .requestTimeout(PATIENCE)
            .listener(new ClientListener() {})
            .build();
  }

  @AfterEach
  void stopAll() {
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

  /** Replaces the file of principals, which the peers reload. */
  Path principals(String... entries) throws IOException {
    String json = Stream.of(entries).collect(Collectors.joining(",", "{\"principals\": [", "]}"));
    return Files.move(
        Files.writeString(folder.resolve("principals.new"), json),
        folder.resolve("principals.json"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  URI address(int peer) {
    return URI.create("http://" + cluster.plan().peer(peer).clientAddress() + "/console");
  }

  void submitToken(String token) {
    browser.page().fill("#token", token);
    click("main button");
  }

  /** Signs out if necessary, and in again. */
  void signInWith(String token) {
    browser.evaluate("document.querySelector('.me button')?.click()");
    submitToken(token);
    browser.await("document.querySelector('#top nav') !== null");
  }

  /** Opens a page, and waits until it has replaced the former one, and so taken the focus. */
  void go(String place) {
    if (!browser.evaluate("location.hash").equals(place)) {
      browser.evaluate("(document.activeElement.blur(), location.hash = '" + place + "')");
      browser.await("document.activeElement.id === 'main'");
    }
  }

  /** Makes the page believe that its tab is hidden or shown. A headless tab is always shown. */
  void hide(boolean hidden) {
    browser.evaluate(
        "Object.defineProperty(document, 'hidden', { value: %s, configurable: true })"
                .formatted(hidden)
            + ".dispatchEvent(new Event('visibilitychange'))");
  }

  void click(String selector) {
    browser.await("document.querySelector('" + selector + "') !== null");
    browser.evaluate("document.querySelector('" + selector + "').click()");
  }

  /** Presses the first button with these words. */
  void press(String words) {
    String button =
        "[...document.querySelectorAll('button')].find((each) => each.innerText === '"
            + words
            + "')";
    browser.await(button + " !== undefined");
    browser.evaluate(button + ".click()");
  }

  static String text(String selector) {
    return "(document.querySelector('" + selector + "')?.innerText ?? '')";
  }

  /** An expression for the texts of these columns of a table: a line for each row. */
  static String columns(String table, Integer... places) {
    return "[...document.querySelectorAll('[aria-label=%s] tbody tr')]".formatted(table)
        + ".map((row) => %s.map((at) => row.cells[at].innerText).join('|')).join('\\n')"
            .formatted(List.of(places));
  }

  /** Neither the page nor a table in it scrolls sideways or is cut off. */
  void assertFits(int width) {
    browser.resize(width, HEIGHT);
    assertThat(
            browser.evaluate(
                """
                [...document.querySelectorAll('html, .card')]
                  .filter((each) => each.scrollWidth > each.clientWidth)
                  .map((each) => `${each.localName} needs ${each.scrollWidth}`)"""))
        .as("%s at %d pixels", browser.page().url(), width)
        .isEmpty();
  }
}
