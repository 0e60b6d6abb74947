package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.StreamSupport;

/** What every member of a cluster says of itself, found from any one of them. */
final class ClusterStatus {
  /** A member may name others that the first ones did not know yet. */
  private static final int ROUNDS_MAX = 3;

  /** After this time the leader's knowledge of a peer is old. */
  private static final long SILENT_MILLIS_MAX = 2_000;

  private final HttpApi http;
  private final List<Answer> answers = new ArrayList<>();

  /**
   * What came back from one address.
   *
   * @param cluster how the peer sees the cluster; empty if it did not tell
   * @param ready whether it serves
   * @param state that it is ready, or why it does not serve or answer
   */
  record Answer(URI endpoint, Optional<JsonNode> cluster, boolean ready, String state) {
    Optional<String> peer() {
      return cluster.map(it -> it.path("peer").asText());
    }

    private boolean leads() {
      return cluster
          .filter(it -> it.path("leader").path("peer").asText("none").equals(peer().orElse("")))
          .isPresent();
    }

    private long number(String field) {
      return cluster.map(it -> it.path(field).asLong()).orElse(-1L);
    }
  }

  /**
   * A member, or another peer that was asked.
   *
   * @param member what the cluster says of it, if it is a member
   * @param answer what it says itself; empty if no peer knows an address of it
   */
  record Row(Optional<JsonNode> member, Optional<Answer> answer) {
    String peer() {
      return member
          .map(it -> it.path("peer").asText())
          .or(() -> answer.flatMap(Answer::peer))
          .orElse("?");
    }
  }

  private ClusterStatus(HttpApi http) {
    this.http = http;
  }

  /** Whether the leader has heard a member lately. */
  static boolean isHeard(JsonNode member) {
    long silentMillis = member.path("silentMillis").asLong(-1);
    return silentMillis >= 0 && silentMillis <= SILENT_MILLIS_MAX;
  }

  /**
   * How far a member is behind; a new leader cannot tell until the member has said what it holds.
   */
  static String lagOf(JsonNode member) {
    boolean isKnown = isHeard(member) && member.path("matchIndex").asLong() > 0;
    return isKnown ? member.path("lag").asText() : "?";
  }

  /** Asks the endpoints, and the members that they name. */
  static ClusterStatus ask(HttpApi http) throws InterruptedException {
    ClusterStatus status = new ClusterStatus(http);
    List<URI> unasked = http.endpoints();
    for (int round = 0; round < ROUNDS_MAX && !unasked.isEmpty(); round++) {
      status.answers.addAll(status.answersOf(unasked));
      unasked = status.unaskedMembers();
    }
    return status;
  }

  /** All at once, so that one silent peer costs its time only once. */
  private List<Answer> answersOf(List<URI> endpoints) throws InterruptedException {
    List<CompletableFuture<Answer>> asked =
        endpoints.stream()
            .map(
                endpoint ->
                    CompletableFuture.supplyAsync(
                        () -> answerOf(endpoint), task -> new Thread(task, "status").start()))
            .toList();
    List<Answer> answers = new ArrayList<>();
    for (CompletableFuture<Answer> one : asked) {
      answers.add(one.join());
    }
    return answers;
  }

  private Answer answerOf(URI endpoint) {
    try {
      boolean ready = true;
      String state;
      try {
        JsonNode shortage = get(endpoint, "/health/ready").path("shortage");
        state = shortage.isMissingNode() ? "ready" : "ready, but " + shortage.asText();
      } catch (Problem notReady) {
        if (notReady.kind() == Problem.Kind.OUTCOME_UNKNOWN) {
          return new Answer(endpoint, Optional.empty(), false, notReady.detail());
        }
        ready = false;
        state = notReady.detail();
      }
      try {
        return new Answer(endpoint, Optional.of(get(endpoint, "/v1/cluster")), ready, state);
      } catch (Problem untold) {
        return new Answer(endpoint, Optional.empty(), ready, String.valueOf(untold.getMessage()));
      }
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  private JsonNode get(URI endpoint, String path) throws InterruptedException {
    return http.callOne(endpoint, "GET", path, null);
  }

  private List<URI> unaskedMembers() {
    return members().stream()
        .filter(member -> answerOf(member).isEmpty())
        .flatMap(member -> addressOf(member).stream())
        .toList();
  }

  private Optional<Answer> answerOf(JsonNode member) {
    String name = member.path("peer").asText();
    return answers.stream()
        .filter(answer -> answer.peer().filter(name::equals).isPresent())
        .findFirst()
        .or(
            () ->
                addressOf(member)
                    .flatMap(
                        address ->
                            answers.stream()
                                .filter(it -> it.cluster().isEmpty())
                                .filter(it -> isSame(it.endpoint(), address))
                                .findFirst()));
  }

  private Optional<URI> addressOf(JsonNode member) {
    String scheme = http.endpoints().get(0).getScheme();
    return Optional.ofNullable(member.path("clientAddress").asText(null))
        .map(address -> URI.create(scheme + "://" + address));
  }

  /** {@code localhost} and {@code 127.0.0.1} are one address. */
  private static boolean isSame(URI one, URI other) {
    return new InetSocketAddress(one.getHost(), one.getPort())
        .equals(new InetSocketAddress(other.getHost(), other.getPort()));
  }

  /** The answer of the newest leader: it alone knows how far behind the others are. */
  Optional<JsonNode> leaderView() {
    return answers.stream()
        .filter(Answer::leads)
        .max(Comparator.comparingLong(answer -> answer.number("term")))
        .flatMap(Answer::cluster);
  }

  /** Who leads, as far as a peer that is ready says. */
  Optional<String> leader() {
    return leaderView()
        .map(view -> view.path("peer").asText())
        .or(
            () ->
                answers.stream()
                    .filter(Answer::ready)
                    .max(Comparator.comparingLong(answer -> answer.number("term")))
                    .flatMap(Answer::cluster)
                    .map(view -> view.path("leader").path("peer").asText(null)));
  }

  private List<JsonNode> members() {
    Optional<JsonNode> newest =
        leaderView()
            .or(
                () ->
                    answers.stream()
                        .max(Comparator.comparingLong(answer -> answer.number("commitIndex")))
                        .flatMap(Answer::cluster));
    return newest
        .map(view -> StreamSupport.stream(view.path("peers").spliterator(), false).toList())
        .orElse(List.of());
  }

  /** The answers of the addresses that the user gave, in their order. */
  List<Answer> ofEndpoints() {
    return answers.subList(0, http.endpoints().size());
  }

  /** Every member, then every other address that was asked. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    List<Answer> others = new ArrayList<>(answers);
    for (JsonNode member : members()) {
      Optional<Answer> answer = answerOf(member);
      rows.add(new Row(Optional.of(member), answer));
      answer.ifPresent(
          its ->
              others.removeIf(
                  it ->
                      (it.peer().isPresent() && it.peer().equals(its.peer()))
                          || isSame(it.endpoint(), its.endpoint())));
    }
    others.forEach(other -> rows.add(new Row(Optional.empty(), Optional.of(other))));
    return rows;
  }

  /** The addresses of leaders that serve although neither is a member for the other. */
  List<String> rivalLeaders() {
    List<JsonNode> views =
        answers.stream()
            .filter(Answer::ready)
            .flatMap(it -> it.cluster().stream())
            .filter(view -> view.path("leader").hasNonNull("clientAddress"))
            .toList();
    return views.stream()
        .filter(one -> views.stream().anyMatch(other -> areRivals(one, other)))
        .map(view -> view.path("leader").path("clientAddress").asText())
        .distinct()
        .toList();
  }

  boolean isSplit() {
    return !rivalLeaders().isEmpty();
  }

  private static boolean areRivals(JsonNode one, JsonNode other) {
    return !one.path("leader").equals(other.path("leader"))
        && !knowsLeaderOf(one, other)
        && !knowsLeaderOf(other, one);
  }

  private static boolean knowsLeaderOf(JsonNode view, JsonNode other) {
    return view.path("peers")
        .findValues("clientAddress")
        .contains(other.path("leader").path("clientAddress"));
  }

  /** Whether any peer has told who the members are. */
  boolean knowsMembers() {
    return !members().isEmpty();
  }

  boolean isAnswered() {
    return answers.stream().anyMatch(answer -> answer.cluster().isPresent() || answer.ready());
  }
}
