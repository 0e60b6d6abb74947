package io.holdfast.cli.admin;

import io.holdfast.api.LeaderHint;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply.ClusterState;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToLongFunction;

/** What every member of a cluster says of itself, found from any one of them. */
final class ClusterStatus {
  /** A member may name others that the first ones did not know yet. */
  private static final int ROUNDS_MAX = 3;

  private final AdminClient admin;
  private final List<Answer> answers = new ArrayList<>();

  /**
   * What came back from one address.
   *
   * @param response how the peer sees the cluster; empty if it did not tell
   * @param ready whether it serves
   * @param state that it is ready, or why it does not serve or answer
   */
  record Answer(
      URI endpoint, Optional<Response<ClusterState>> response, boolean ready, String state) {
    private Answer(URI endpoint, boolean ready, String failure) {
      this(endpoint, Optional.empty(), ready, failure);
    }

    Optional<ClusterState> cluster() {
      return response.map(Response::reply);
    }

    Optional<String> peer() {
      return cluster().map(ClusterState::peer);
    }

    private Optional<LeaderHint> leader() {
      return cluster().map(ClusterState::leader);
    }

    private boolean leads() {
      return peer().isPresent() && leader().map(LeaderHint::peer).equals(peer());
    }
  }

  /**
   * A member, or another peer that was asked.
   *
   * @param member what the cluster says of it, if it is a member
   * @param answer what it says itself; empty if no peer knows an address of it
   */
  record Row(Optional<PeerRow> member, Optional<Answer> answer) {
    String peer() {
      return member.map(PeerRow::peer).or(() -> answer.flatMap(Answer::peer)).orElse("?");
    }
  }

  private ClusterStatus(AdminClient admin) {
    this.admin = admin;
  }

  /** Asks the endpoints, and the members that they name. */
  static ClusterStatus ask(AdminClient admin) throws InterruptedException {
    ClusterStatus status = new ClusterStatus(admin);
    List<URI> unasked = admin.endpoints();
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
        String shortage = admin.at(endpoint).readiness().shortage();
        state = shortage == null ? "ready" : "ready, but " + shortage;
      } catch (Problem notReady) {
        if (notReady.kind() == Problem.Kind.OUTCOME_UNKNOWN) {
          return new Answer(endpoint, false, notReady.detail());
        }
        ready = false;
        state = notReady.detail();
      }
      try {
        Response<ClusterState> view = admin.at(endpoint).cluster();
        return new Answer(endpoint, Optional.of(view), ready, state);
      } catch (Problem untold) {
        return new Answer(endpoint, ready, String.valueOf(untold.getMessage()));
      }
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  private List<URI> unaskedMembers() {
    return members().stream()
        .filter(member -> answerOf(member).isEmpty())
        .flatMap(member -> addressOf(member).stream())
        .toList();
  }

  private Optional<Answer> answerOf(PeerRow member) {
    String name = member.peer();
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

  private Optional<URI> addressOf(PeerRow member) {
    return Optional.ofNullable(member.clientAddress()).map(admin::endpointOf);
  }

  /** {@code localhost} and {@code 127.0.0.1} are one address. */
  private static boolean isSame(URI one, URI other) {
    return new InetSocketAddress(one.getHost(), one.getPort())
        .equals(new InetSocketAddress(other.getHost(), other.getPort()));
  }

  /** The answer of the newest leader: it alone knows how far behind the others are. */
  Optional<Answer> leaderView() {
    return answers.stream().filter(Answer::leads).max(by(ClusterState::term));
  }

  /** Who leads, as far as a peer that is ready says. */
  Optional<String> leader() {
    return leaderView()
        .or(() -> answers.stream().filter(Answer::ready).max(by(ClusterState::term)))
        .flatMap(Answer::leader)
        .map(LeaderHint::peer);
  }

  private static Comparator<Answer> by(ToLongFunction<ClusterState> number) {
    return Comparator.comparingLong(
        answer -> answer.cluster().map(number::applyAsLong).orElse(-1L));
  }

  private Optional<Response<ClusterState>> newestView() {
    return leaderView()
        .or(() -> answers.stream().max(by(ClusterState::commitIndex)))
        .flatMap(Answer::response);
  }

  private List<PeerRow> members() {
    return newestView().map(view -> view.reply().peers()).orElse(List.of());
  }

  /** The role of the member of a row, as its cluster names it. */
  String roleName(PeerRow member) {
    return newestView().orElseThrow().roleName(member.peer());
  }

  /** Every member, then every other address that was asked. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    List<Answer> others = new ArrayList<>(answers);
    for (PeerRow member : members()) {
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
    List<Answer> views =
        answers.stream().filter(it -> it.ready() && it.leader().isPresent()).toList();
    return views.stream()
        .filter(one -> views.stream().anyMatch(other -> areRivals(one, other)))
        .map(view -> view.leader().orElseThrow().clientAddress())
        .distinct()
        .toList();
  }

  boolean isSplit() {
    return !rivalLeaders().isEmpty();
  }

  private static boolean areRivals(Answer one, Answer other) {
    return !one.leader().equals(other.leader())
        && !knowsLeaderOf(one, other)
        && !knowsLeaderOf(other, one);
  }

  private static boolean knowsLeaderOf(Answer view, Answer other) {
    String address = other.leader().orElseThrow().clientAddress();
    return view.cluster().orElseThrow().peers().stream()
        .anyMatch(peer -> address.equals(peer.clientAddress()));
  }

  /** Whether any peer has told who the members are. */
  boolean knowsMembers() {
    return !members().isEmpty();
  }

  boolean isAnswered() {
    return answers.stream().anyMatch(answer -> answer.cluster().isPresent() || answer.ready());
  }
}
