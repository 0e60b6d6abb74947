package io.holdfast.bench.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.http.ClientAccess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Three members of a system. The third is at the far end of the {@link Link}, and follows. */
abstract class LinkedCluster implements LockSystem {
  static final int FAR = 3;

  /** The random data in each entry that {@link #writeEntry} makes. */
  static final int ENTRY_BYTES = 10_000;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Setup.LinkShape shape;
  private final Link link;
  private final ClientAccess access;
  private final HttpClient http;
  private final List<ChildProcess> members = new ArrayList<>();

  /** Builds the link, which is not shaped yet. */
  LinkedCluster(Setup setup, ClientAccess access) throws IOException, InterruptedException {
    this.shape = Objects.requireNonNull(setup.link());
    this.link = new Link(Objects.requireNonNull(launcher().getParent()));
    this.access = access;
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    access.tls().ifPresent(builder::sslContext);
    this.http = builder.build();
  }

  abstract int defaultElectionMillis();

  abstract List<String> command(int member, Path directory) throws IOException;

  /** Responds with 200 once a member serves. */
  abstract String readyPath();

  abstract void writeEntry() throws IOException, InterruptedException;

  /** Writes until only a snapshot can serve a member that has missed it, and returns its size. */
  abstract long outrunLog() throws IOException, InterruptedException;

  abstract long appliedIndex(int member) throws IOException, InterruptedException;

  abstract boolean hasReceivedSnapshot() throws IOException, InterruptedException;

  static Path launcher() {
    return Path.of(System.getProperty("holdfast.launcher"));
  }

  final Link link() {
    return link;
  }

  final Setup.LinkShape shape() {
    return shape;
  }

  /**
   * The length of the log that the follower misses: four seconds of the link, and 16 MB at most.
   */
  final int entries() {
    return (int) Math.max(1, Math.min(500L * shape.kilobits(), 16_000_000) / ENTRY_BYTES);
  }

  /** The shortest election timeout, as operations.md advises. The longest is twice that. */
  final int electionMillis() {
    return shape.delayMillis() > 100 ? 6 * shape.delayMillis() : defaultElectionMillis();
  }

  final LockSystem started(Path directory) throws IOException, InterruptedException {

    for (int member = 1; member <= FAR; member++) {
      List<String> command = new ArrayList<>(member == FAR ? Link.AT_FAR_END : List.of());
      command.addAll(command(member, directory));
      members.add(
          new ChildProcess(
              "member " + member,
              new ProcessBuilder(command),
              directory.resolve(member + ".log"),
              ChildProcess.Logged.ALL));
      if (member > 1) {
        awaitReady(member);
      }
    }
    awaitReady(1);
    return this;
  }

  private void awaitReady(int member) throws InterruptedException {
    members.get(member - 1).await("it serves", TIMEOUT, () -> get(member, readyPath()).length > 0);
  }

  static String peerAddress(int member) {
    return (member == FAR ? Link.FAR : Link.NEAR) + ":" + (7_800 + member);
  }

  /** Clients do not use the link. */
  static String clientHost(int member) {
    return member == FAR ? Link.FAR_DIRECT : Link.NEAR;
  }

  static int clientPort(int member) {
    return 7_070 + member;
  }

  final byte[] get(int member, String path) throws IOException, InterruptedException {
    return send(request(member, path));
  }

  final JsonNode getJson(int member, String path) throws IOException, InterruptedException {
    return JSON.readTree(get(member, path));
  }

  final JsonNode post(int member, String path, Map<String, ?> body)
      throws IOException, InterruptedException {
    return JSON.readTree(
        send(
            request(member, path)
                .header("content-type", "application/json")
                .POST(BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))));
  }

  final boolean hasCounted(int member, String metric) throws IOException, InterruptedException {
    return new String(get(member, "/metrics"), UTF_8)
        .lines()
        .anyMatch(
            line ->
                line.startsWith(metric)
                    && Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 0);
  }

  private HttpRequest.Builder request(int member, String path) {
    URI uri = access.endpoint(clientHost(member) + ":" + clientPort(member)).resolve(path);
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(TIMEOUT);
    access.token().ifPresent(token -> request.header("authorization", "Bearer " + token));
    return request;
  }

  private byte[] send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<byte[]> response = http.send(request.build(), BodyHandlers.ofByteArray());
    if (response.statusCode() / 100 != 2) {
      throw new IOException(response + ": " + new String(response.body(), UTF_8));
    }
    return response.body();
  }

  @Override
  public final List<Long> memberPids() {
    return members.stream().map(ChildProcess::pid).toList();
  }

  @Override
  public final Clients open(int count) {
    throw new UnsupportedOperationException("the part links has no clients");
  }

  @Override
  public final void close() {
    ChildProcess.stopAll(members);
  }
}
