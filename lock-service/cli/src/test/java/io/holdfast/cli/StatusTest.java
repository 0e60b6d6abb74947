package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.cli.common.ExitCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code holdfast status} says of a cluster in each state, asked of one peer. */
@Timeout(60)
class StatusTest {
  private static final int PEERS = 3;
  private static final long HEARD = 20;

  private final List<Peer> peers = new ArrayList<>();
  private final StringWriter out = new StringWriter();

  /** Answers as a peer would. */
  private final class Peer {
    private final HttpServer server;
    private final String name;
    private String obstacle = "";
    private String shortage = "";
    private boolean member = true;
    private boolean knowsLeader = true;
    private long applied = 100;
    private long matchIndex = 1;
    private String role = "follower";
    private boolean alone;
    private boolean refuses;
    private long silentMillis = HEARD;
    private int supportedLevel = 8;
    private int enabledLevel = 8;
    private String build = ",'version':'1.0','commit':'0123456789abcdef-dirty'";

    Peer(int number) throws IOException {
      name = "peer-" + number;
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext(
          "/health/ready",
          exchange ->
              answer(
                  exchange,
                  obstacle.isEmpty() ? 200 : 503,
                  obstacle.isEmpty()
                      ? "{'status':'up','detail':'follows peer-1'" + shortage + "}"
                      : "{'code':'unavailable','detail':'" + obstacle + "'}"));
      server.createContext(
          "/v1/cluster",
          exchange ->
              answer(
                  exchange,
                  refuses ? 401 : 200,
                  refuses ? "{'code':'unauthorized','detail':'wrong token'}" : cluster()));
      server.start();
    }

    String address() {
      return "127.0.0.1:" + server.getAddress().getPort();
    }

    private String cluster() {
      Peer leads = alone ? this : peers.get(0);
      String leader =
          "'leader':{'peer':'%s','clientAddress':'%s'},".formatted(leads.name, leads.address());
      return "{'result':'cluster','peer':'%s',%s'term':4,'commitIndex':100,'appliedIndex':%d,'enabledLevel':%d,'peers':[%s]}"
          .formatted(
              name,
              knowsLeader ? leader : "",
              applied,
              enabledLevel,
              peers.stream()
                  .filter(it -> alone ? it == this : it.member)
                  .map(Peer::row)
                  .collect(Collectors.joining(",")));
    }

    private String row() {
      return "{'peer':'%s','clientAddress':'%s','role':'%s','matchIndex':%d,'lag':%d,'silentMillis':%d,'supportedLevel':%d%s}"
          .formatted(
              name,
              address(),
              name.equals("peer-1") ? "leader" : role,
              matchIndex,
              100 - applied,
              silentMillis,
              supportedLevel,
              build);
    }

    private static void answer(HttpExchange exchange, int status, String json) throws IOException {
      byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    }
  }

  @BeforeEach
  void start() throws IOException {
    for (int number = 1; number <= PEERS; number++) {
      peers.add(new Peer(number));
    }
  }

  @AfterEach
  void stop() {
    peers.forEach(peer -> peer.server.stop(0));
  }

  private int askSecondPeer() {
    return ask(peers.get(1).address());
  }

  private int ask(String endpoints) {
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .execute("status", "--timeout=5s", "--endpoints=" + endpoints);
  }

  private String lineOf(String peer) {
    return out.toString().lines().filter(line -> line.startsWith(peer)).findFirst().orElse("");
  }

  @Test
  void everyMemberIsShownWhoeverIsAsked() {
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-1")).matches("peer-1 .* leader +4 +100 +100 +0 +ready");
    assertThat(lineOf("peer-3")).matches("peer-3 .* follower +4 +100 +100 +0 +ready");
    assertThat(out.toString()).contains("leader: peer-1");
  }

  @Test
  void eachPeerShowsItsRoundTripsAndFailingLinks() {
    peers.get(1).build += ",'roundTripMicros':200440";
    peers.get(2).build += ",'linkFailure':'connect timed out'";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(out.toString().lines())
        .contains(
            "round trip from peer-1: 200.4 ms to peer-2",
            "no link from peer-2 to peer-3: connect timed out");
  }

  @Test
  void buildsAndLevelsFollowTheLeader() {
    askSecondPeer();
    assertThat(out.toString())
        .contains(
            "leader: peer-1\nfeature level: 8 in force\nbuild of peer-1:  version 1.0  commit"
                + " 01234567-dirty  supported level 8  in force 8\n");
  }

  @Test
  void aMemberOfAnEarlierReleaseAndOneThatIsDownHoldTheLevelBack() throws IOException {
    peers.forEach(peer -> peer.enabledLevel = 6);
    peers.get(1).supportedLevel = 6;
    peers.get(1).build = "";
    peers.get(2).silentMillis = 9_000;
    peers.get(2).server.stop(0);

    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("feature level"))
        .endsWith(
            "6 in force; level 8 is held back by peer-2 (supports 6), peer-3 (does not respond)");
    assertThat(lineOf("build of peer-2"))
        .matches(".* version unknown +commit unknown +supported level 6 +in force 6");
    assertThat(lineOf("build of peer-3")).endsWith("in force unknown");

    StringWriter json = new StringWriter();
    Main.commandLine()
        .setOut(new PrintWriter(json, true))
        .execute("status", "--json", "--endpoints=" + peers.get(0).address());
    JsonNode status = new ObjectMapper().readTree(json.toString());
    assertThat(status.path("levelHeldBackBy")).hasToString("[\"peer-2\",\"peer-3\"]");
    assertThat(status.path("enabledLevel").asInt()).isEqualTo(6);
    assertThat(status.at("/peers/0/commit").asText()).isEqualTo("0123456789abcdef-dirty");
    assertThat(status.at("/peers/1/commit").isNull()).isTrue();
    assertThat(status.at("/peers/1/supportedLevel").asInt()).isEqualTo(6);
  }

  @Test
  void aMemberThatIsDownHoldsNothingBackOnceTheLevelIsInForce() {
    peers.get(2).silentMillis = 9_000;
    peers.get(2).server.stop(0);
    askSecondPeer();
    assertThat(lineOf("feature level")).isEqualTo("feature level: 8 in force");
  }

  @Test
  void aPeerThatRunsShortIsReadyAndSaysWhatIsMissing() {
    peers.get(0).shortage = ",'shortage':'the disk is nearly full'";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-1")).endsWith(" ready, but the disk is nearly full");
  }

  @Test
  void lagIsUnknownUntilANewLeaderHasHeardWhatThePeerHolds() {
    peers.get(2).matchIndex = 0;
    askSecondPeer();
    assertThat(lineOf("peer-3")).matches(".* 100 +\\? +ready");
  }

  @Test
  void jsonHasEachPeersAnswerOrFailure() throws IOException {
    peers.get(2).refuses = true;
    String endpoints = peers.get(2).address() + "," + peers.get(1).address();
    Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .execute("status", "--json", "--endpoints=" + endpoints);

    JsonNode listed = new ObjectMapper().readTree(out.toString()).path("peers");
    assertThat(listed.at("/2/endpoint").asText()).isEqualTo(peers.get(2).address());
    assertThat(listed.at("/2/state").asText()).contains("wrong token");
    assertThat(listed.at("/1/cluster/peer").asText()).isEqualTo("peer-2");
  }

  @Test
  void aRoleOfANewerVersionIsShownByItsName() {
    peers.get(2).role = "witness";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-3")).matches("peer-3 .* witness .* ready");
  }

  @Test
  void aWrongTokenIsNoOutage() {
    peers.get(1).refuses = true;
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.REFUSED);
    assertThat(out.toString())
        .contains("wrong token", "no peer reported a leader")
        .doesNotContain("no leader");
  }

  @Test
  void twoClustersAreNotShownAsOneThatIsWell() {
    peers.get(2).alone = true;
    peers.get(2).member = false;
    assertThat(ask(peers.get(1).address() + "," + peers.get(2).address()))
        .isEqualTo(ExitCodes.REFUSED);
    assertThat(out.toString())
        .contains(
            "two clusters responded, with leaders at "
                + peers.get(0).address()
                + " and "
                + peers.get(2).address());
  }

  @Test
  void peerThatIsBehindSaysHowFar() {
    Peer late = peers.get(2);
    late.applied = 30;
    late.obstacle = "follows peer-1, but has applied 30 of 90 log entries";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-3")).matches("peer-3 .* 100 +30 +70 +" + late.obstacle);
  }

  @Test
  void lagOfAPeerThatTheLeaderDoesNotHearIsUnknown() {
    Peer cutOff = peers.get(2);
    cutOff.silentMillis = 40_594;
    cutOff.obstacle = "follows peer-1, but no read has completed for 40 s";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-3")).matches("peer-3 .* \\? +" + cutOff.obstacle);
  }

  @Test
  void degradedPeerGivesItsReason() {
    peers.get(2).obstacle = "degraded: no space left on device";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-3")).endsWith("degraded: no space left on device");
  }

  @Test
  void removedPeerIsNoMember() {
    Peer removed = peers.get(1);
    removed.member = false;
    removed.obstacle = "is not a member of the cluster";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-2")).contains("no member").endsWith(removed.obstacle);
    assertThat(lineOf("peer-3")).endsWith("ready");
  }

  @Test
  void peerThatIsGoneIsShownWithItsAddress() {
    peers.get(2).silentMillis = 9_000;
    peers.get(2).server.stop(0);
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.OK);
    assertThat(lineOf("peer-3"))
        .matches("peer-3 .* \\? +\\? +\\? +\\? +cannot connect to " + peers.get(2).address());
  }

  @Test
  void clusterWithoutALeaderSaysWhatIsMissing() {
    for (Peer peer : peers) {
      peer.knowsLeader = false;
      peer.obstacle = "has no leader";
    }
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.REFUSED);
    assertThat(lineOf("peer-3")).endsWith("has no leader");
    assertThat(out.toString())
        .contains("no leader: nothing can be acquired until a majority is up");
  }

  @Test
  void aLeaderThatOnlyARemovedPeerRemembersIsNotShownAsOne() {
    peers.get(0).server.stop(0);
    peers.get(2).server.stop(0);
    peers.get(1).member = false;
    peers.get(1).obstacle = "is not a member of the cluster";
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.REFUSED);
    assertThat(lineOf("peer-1")).matches("peer-1 .* unknown .* cannot connect to .*");
  }

  @Test
  void nobodyThereIsNoStatementAboutTheCluster() {
    peers.get(1).server.stop(0);
    assertThat(askSecondPeer()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(out.toString())
        .contains("no peer answers", "cannot connect to " + peers.get(1).address())
        .doesNotContain("no leader", "no member");
  }
}
