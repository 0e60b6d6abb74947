package io.holdfast.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobRow;
import io.holdfast.api.LockMode;
import io.holdfast.api.LockOrder;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.api.SessionRow;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests of commands, pods, faults and benchmarks, with their replies as records. A call
 * throws {@link Problem} if the service refuses, cannot be reached, or omits a required field. Safe
 * for use by several threads.
 *
 * <p>A peer is given by its number or its name, such as {@code 4} or {@code peer-4}. A reason goes
 * to the audit trail.
 */
public final class AdminClient {
  private static final int PAGE_ROWS = 500;

  /** The longest that the service holds one request of a waiting acquire. */
  private static final long POLL_MILLIS_MAX = 30_000;

  /** Above every token that a cluster grants. */
  private static final long NO_TOKEN = Long.MAX_VALUE;

  /** The hold has ended, or {@code cancel} repeats the refusal that the acquire got. */
  private static final Set<String> NOTHING_HELD =
      Set.of("session-expired", "not-holder", "kind-mismatch", "limit-mismatch", "deadlock");

  /** Many sessions need several entries of the log. */
  private static final Duration ALL_OF_A_PRINCIPAL = Duration.ofMinutes(5);

  private final HttpApi http;
  private final @Nullable URI only;

  /** A request that can be sent with any client. */
  @FunctionalInterface
  public interface Call<T> {
    T sendWith(AdminClient admin) throws InterruptedException;
  }

  /** The state of a peer that is ready, with the resource that it is short of, if any. */
  public record Readiness(@Nullable String shortage) {}

  /** Equal on peers at the same applied index. */
  public record Digest(long appliedIndex, String digest) {
    public Digest {
      Objects.requireNonNull(digest, "digest is missing");
    }
  }

  /**
   * @param delayMillis as in {@link Reply.SessionClosed}; the longest of all
   */
  public record SessionsEnded(long sessions, @Nullable Long delayMillis) {
    public SessionsEnded plus(SessionsEnded more) {
      return new SessionsEnded(
          sessions + more.sessions,
          delayMillis == null || more.delayMillis == null
              ? null
              : Long.valueOf(Math.max(delayMillis, more.delayMillis)));
    }
  }

  /** A new cluster, whose tokens are all above the floor. */
  public record Initialized(long tokenFloor) {}

  /**
   * An acquire. Sending it again resumes the same wait.
   *
   * @param limit of a semaphore, of which one permit is acquired
   */
  public record Acquire(
      String lock,
      long session,
      UUID requestId,
      String owner,
      long waitMillis,
      LockMode mode,
      int limit) {}

  /** A client that fails over between the endpoints. */
  public AdminClient(HttpApi http) {
    this(http, null);
  }

  private AdminClient(HttpApi http, @Nullable URI only) {
    this.http = http;
    this.only = only;
  }

  /** A client for peers without TLS and authentication, at these {@code host:port}. */
  public static AdminClient plain(List<String> addresses, Duration timeout) {
    List<URI> endpoints = addresses.stream().map(it -> URI.create("http://" + it)).toList();
    return new AdminClient(new HttpApi(endpoints, timeout, null, Optional.empty()));
  }

  /** As {@link #plain}, but sends each request once, to one peer. */
  public static AdminClient plainAt(String address, Duration timeout) {
    AdminClient client = plain(List.of(address), timeout);
    return client.at(client.endpoints().get(0));
  }

  /** A client with the same credentials that sends each request once, to one peer. */
  public AdminClient at(URI endpoint) {
    return new AdminClient(http, endpoint);
  }

  public List<URI> endpoints() {
    return only == null ? http.endpoints() : List.of(only);
  }

  /** Where this client reaches a member's {@code host:port}. */
  public URI endpointOf(String clientAddress) {
    return URI.create(endpoints().get(0).getScheme() + "://" + clientAddress);
  }

  /** The cluster as the responding peer sees it. */
  public Response<Reply.ClusterState> cluster() throws InterruptedException {
    return get("/v1/cluster", Reply.ClusterState.class);
  }

  /** Bootstraps a cluster whose peers are all empty. */
  public Response<Initialized> initialize(@Nullable String reason) throws InterruptedException {
    return post(withReason("/v1/cluster/init", reason), HttpApi.object(), Initialized.class);
  }

  /** Throws a {@link Problem} with the reason if the peer is not ready. */
  public Readiness readiness() throws InterruptedException {
    return get("/health/ready", Readiness.class).reply();
  }

  /** Whether the first endpoint responds and is ready. */
  public boolean isReady() throws InterruptedException {
    return http.page(endpoints().get(0), "/health/ready").isPresent();
  }

  /** The metrics of the first endpoint; empty if it does not respond or publishes none. */
  public Optional<Metrics> metrics() throws InterruptedException {
    return http.page(endpoints().get(0), "/metrics").map(Metrics::new);
  }

  public Digest digest() throws InterruptedException {
    return get("/v1/digest", Digest.class).reply();
  }

  /** Writes a backup to a file, which is incomplete if the transfer breaks off. */
  public void downloadBackup(Path target) throws InterruptedException, IOException {
    http.download("/v1/snapshot", target);
  }

  /** The members as the leader knows them. */
  public Response<MemberList> members() throws InterruptedException {
    return get("/v1/members", MemberList.class);
  }

  /** Adds a learner. */
  public Response<MemberList> addMember(String peer, String peerAddress, String clientAddress)
      throws InterruptedException {
    ObjectNode body = addresses(peerAddress, clientAddress).put("peer", peer);
    return post("/v1/members", body, MemberList.class);
  }

  public Response<MemberList> moveMember(String peer, String peerAddress, String clientAddress)
      throws InterruptedException {
    return post(
        memberPath(peer) + "/move", addresses(peerAddress, clientAddress), MemberList.class);
  }

  public Response<MemberList> promote(String peer) throws InterruptedException {
    return post(memberPath(peer) + "/promote", HttpApi.object(), MemberList.class);
  }

  public Response<MemberList> demote(String peer) throws InterruptedException {
    return post(memberPath(peer) + "/demote", HttpApi.object(), MemberList.class);
  }

  public Response<MemberList> removeMember(String peer) throws InterruptedException {
    return delete(memberPath(peer), MemberList.class);
  }

  /**
   * @param peer null for the most up-to-date voter
   */
  public Response<Reply.Transferred> transferLeadership(@Nullable String peer)
      throws InterruptedException {
    ObjectNode body = peer == null ? HttpApi.object() : HttpApi.object().put("peer", peer);
    return post("/v1/cluster/transfer", body, Reply.Transferred.class);
  }

  public Reply.SessionOpened openSession(Duration ttl, String owner) throws InterruptedException {
    ObjectNode body = HttpApi.object().put("nonce", UUID.randomUUID().toString());
    body.put("ttlMillis", ttl.toMillis()).put("owner", owner);
    return post("/v1/sessions", body, Reply.SessionOpened.class).reply();
  }

  public Response<Reply.KeptAlive> keepAlive(long session) throws InterruptedException {
    return post("/v1/sessions/" + session + "/keepalive", null, Reply.KeptAlive.class);
  }

  /** Closes a session of the caller's own, whose work has ended. Its locks are free at once. */
  public void closeSession(long session) throws InterruptedException {
    delete("/v1/sessions/" + session, Reply.SessionClosed.class);
  }

  /**
   * Ends another client's session.
   *
   * @param now as in {@link #forceRelease}
   */
  public SessionsEnded endSession(long session, boolean now, @Nullable String reason)
      throws InterruptedException {
    String path = "/v1/sessions/" + session;
    Response<Reply.SessionClosed> closed =
        unlessUnknown(
            () ->
                delete(
                    withReason(path + (now ? "?now=true" : "?revoke=true"), reason),
                    Reply.SessionClosed.class),
            () -> delete(withReason(path, reason), Reply.SessionClosed.class));
    return new SessionsEnded(1, closed.reply().delayMillis());
  }

  /** The same for all sessions of a principal. */
  public SessionsEnded endSessionsOf(String principal, boolean now, @Nullable String reason)
      throws InterruptedException {
    String path = "/v1/sessions?principal=" + HttpApi.encode(principal);
    Attempt<SessionsEnded> plain = () -> endAll(path, reason);
    return now ? unlessUnknown(() -> endAll(path + "&now=true", reason), plain) : plain.make();
  }

  private SessionsEnded endAll(String path, @Nullable String reason) throws InterruptedException {
    return call("DELETE", withReason(path, reason), null, ALL_OF_A_PRINCIPAL, SessionsEnded.class)
        .reply();
  }

  private interface Attempt<T> {
    T make() throws InterruptedException;
  }

  /** A peer of an older version does not know {@code now} and {@code revoke}, and never delays. */
  private static <T> T unlessUnknown(Attempt<T> request, Attempt<T> withoutField)
      throws InterruptedException {
    try {
      return request.make();
    } catch (Problem problem) {
      if (!problem.code().equals(ErrorCode.UNKNOWN_FIELD.wireName())) {
        throw problem;
      }
      return withoutField.make();
    }
  }

  /** Passes on every session, page by page. */
  public void eachSession(Consumer<Response<SessionRow>> each) throws InterruptedException {
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      Response<Reply.SessionPage> page =
          page("/v1/sessions?", after.get(), Reply.SessionPage.class);
      List<SessionRow> rows = page.reply().sessions();
      passOn(rows, page.body().path("sessions"), each);
      after = next(page.reply().more(), rows, row -> Long.toString(row.session()));
    }
  }

  /** Passes on every lock with this prefix, page by page. */
  public void eachLock(String prefix, Consumer<Response<LockRow>> each)
      throws InterruptedException {
    String path = "/v1/locks?prefix=" + HttpApi.encode(prefix) + "&";
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      Response<Reply.LockPage> page = page(path, after.get(), Reply.LockPage.class);
      List<LockRow> rows = page.reply().locks();
      passOn(rows, page.body().path("locks"), each);
      after = next(page.reply().more(), rows, LockRow::lock);
    }
  }

  /** Passes on every job with this prefix, page by page. */
  public void eachJob(String prefix, Consumer<Response<JobRow>> each) throws InterruptedException {
    String path = "/v1/jobs?prefix=" + HttpApi.encode(prefix) + "&";
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      Response<Reply.JobPage> page = page(path, after.get(), Reply.JobPage.class);
      List<JobRow> rows = page.reply().jobs();
      passOn(rows, page.body().path("jobs"), each);
      after = next(page.reply().more(), rows, JobRow::lock);
    }
  }

  /** One job with its periods. A name is the first of those that have it as their prefix. */
  public Optional<JobRow> job(String lock) throws InterruptedException {
    String path = "/v1/jobs?max=1&state=all&prefix=" + HttpApi.encode(lock);
    return get(path, Reply.JobPage.class).reply().jobs().stream()
        .filter(row -> row.lock().equals(lock))
        .findFirst();
  }

  /** Whether any job has this prefix. */
  public boolean hasJobs(String prefix) throws InterruptedException {
    return !get("/v1/jobs?max=1&prefix=" + HttpApi.encode(prefix), Reply.JobPage.class)
        .reply()
        .jobs()
        .isEmpty();
  }

  /** Passes on the jobs that a filter finds, with their periods. */
  public void eachJob(String prefix, JobFilter filter, Consumer<Response<JobRow>> each)
      throws InterruptedException {
    String search =
        filter.search().isEmpty() ? "" : "search=" + HttpApi.encode(filter.search()) + "&";
    String path =
        "/v1/jobs?prefix=" + HttpApi.encode(prefix) + "&state=" + filter.state() + "&" + search;
    String after = "";
    do {
      Response<Reply.JobPage> page = page(path, after, Reply.JobPage.class);
      passOn(page.reply().jobs(), page.body().path("jobs"), each);
      after = Objects.requireNonNull(page.reply().scan(), "the peer ignored the filter").after();
    } while (!after.isEmpty());
  }

  /** Marks the period with this instant as done; for null, the newest bad one. */
  public Response<Reply.JobRepaired> repairJob(
      String lock, @Nullable String period, @Nullable String reason) throws InterruptedException {
    String path = withReason("/v1/jobs/" + HttpApi.encodeName(lock) + "/repair", reason);
    return post(path, withRequestId().put("period", period), Reply.JobRepaired.class);
  }

  /**
   * Removes a batch of records; {@code after} is empty at first, and then as the last reply says.
   */
  public Response<Reply.JobsRetired> retireJobs(
      String prefix, String after, @Nullable String reason) throws InterruptedException {
    ObjectNode body =
        withRequestId().put("prefix", prefix).put("after", after.isEmpty() ? null : after);
    return post(withReason("/v1/retire-jobs", reason), body, Reply.JobsRetired.class);
  }

  /** Removes the record of a job's periods. */
  public Response<Reply.JobReset> resetJob(String lock, @Nullable String reason)
      throws InterruptedException {
    String path = withReason("/v1/jobs/" + HttpApi.encodeName(lock) + "/reset", reason);
    return post(path, withRequestId(), Reply.JobReset.class);
  }

  /** The first locks with this prefix in an order. */
  public List<LockRow> firstLocks(String prefix, LockOrder order, int max)
      throws InterruptedException {
    String query =
        "?order=" + order.wireName() + "&max=" + max + "&prefix=" + HttpApi.encode(prefix);
    return get("/v1/locks" + query, Reply.LockPage.class).reply().locks();
  }

  public Response<Reply.LockState> lock(String lock) throws InterruptedException {
    return get(HttpApi.lockPath(lock), Reply.LockState.class);
  }

  /**
   * A page of the holds that overlap a range of time. Null leaves that end of the range open.
   *
   * @param cursor that of the page before; null for the first
   */
  public Response<LockHistory> history(
      String lock, @Nullable Instant since, @Nullable Instant until, @Nullable String cursor)
      throws InterruptedException {
    String query =
        "?max=1000"
            + (since == null ? "" : "&since=" + since)
            + (until == null ? "" : "&until=" + until)
            + (cursor == null ? "" : "&cursor=" + HttpApi.encode(cursor));
    String path = "/v1/history/" + HttpApi.encodeName(lock) + query;
    try {
      return get(path, LockHistory.class);
    } catch (Problem problem) {
      throw problem.code().equals(ErrorCode.NOT_FOUND.wireName())
          ? new Problem(
              Problem.Kind.REFUSED,
              "the peer runs an older version without a history of holds; pass only upgraded peers"
                  + " with --endpoints")
          : problem;
    }
  }

  /** The reply is {@link Reply.Granted}, {@link Reply.Busy} or {@link Reply.Queued}. */
  public Response<Reply> acquire(Acquire acquire) throws InterruptedException {
    ObjectNode body = HttpApi.object().put("session", acquire.session());
    body.put("requestId", acquire.requestId().toString());
    body.put("owner", acquire.owner()).put("waitMillis", acquire.waitMillis());
    if (acquire.mode() != LockMode.EXCLUSIVE) {
      body.put("mode", acquire.mode().wireName());
    }
    if (acquire.mode() == LockMode.SEMAPHORE) {
      body.put("limit", acquire.limit()).put("permits", 1);
    }
    long waitMillis = acquire.waitMillis() < 0 ? POLL_MILLIS_MAX : acquire.waitMillis();
    Duration longest = Duration.ofMillis(Math.min(waitMillis, POLL_MILLIS_MAX));
    return call("POST", HttpApi.lockPath(acquire.lock()) + "/acquire", body, longest, Reply.class);
  }

  /**
   * Undoes one acquire, whether it is still in flight, queued or granted. The session's other
   * requests and holds stay. May be repeated.
   */
  public void withdraw(String lock, long session, String owner, UUID requestId)
      throws InterruptedException {
    try {
      if (useUp(requestId, lock, session, owner)) {
        return;
      }
      ObjectNode body = withRequestId(requestId).put("session", session);
      String path = HttpApi.lockPath(lock) + "/cancel";
      for (Grant late : post(path, body, Reply.WaitCancelled.class).reply().grants()) {
        release(late.lock(), session, owner, late.token());
      }
    } catch (Problem problem) {
      if (!NOTHING_HELD.contains(problem.code())) {
        throw problem;
      }
    }
  }

  /**
   * A cancellation can overtake its acquire. So this first takes the id for a release that changes
   * nothing, after which a late acquire is refused.
   *
   * @return false if the acquire has run already
   */
  private boolean useUp(UUID requestId, String lock, long session, String owner)
      throws InterruptedException {
    try {
      release(requestId, lock, session, owner, NO_TOKEN);
      return true;
    } catch (Problem problem) {
      return switch (problem.code()) {
        case "not-holder", "request-too-old" -> true;
        case "invalid-request" -> false;
        default -> throw problem;
      };
    }
  }

  public Response<Reply.Released> release(String lock, long session, String owner, long token)
      throws InterruptedException {
    return release(UUID.randomUUID(), lock, session, owner, token);
  }

  private Response<Reply.Released> release(
      UUID requestId, String lock, long session, String owner, long token)
      throws InterruptedException {
    ObjectNode body = withRequestId(requestId).put("session", session);
    body.put("owner", owner).put("token", token);
    return post(HttpApi.lockPath(lock) + "/release", body, Reply.Released.class);
  }

  /**
   * Revokes holds, which keep the lock for the TTL of their sessions or until their work has ended.
   *
   * @param token of the only hold to revoke; null for all
   * @param now whether to free the lock at once, although work may still run under it
   */
  public Response<Reply.ForceReleased> forceRelease(
      String lock, @Nullable Long token, boolean now, @Nullable String reason)
      throws InterruptedException {
    String path = withReason(HttpApi.lockPath(lock) + "/force-release", reason);
    ObjectNode body = token == null ? withRequestId() : withRequestId().put("token", token);
    Attempt<Response<Reply.ForceReleased>> plain =
        () -> post(path, body, Reply.ForceReleased.class);
    return now
        ? unlessUnknown(
            () -> post(path, body.deepCopy().put("now", true), Reply.ForceReleased.class), plain)
        : plain.make();
  }

  public Response<Reply.Resized> resize(String semaphore, int limit) throws InterruptedException {
    ObjectNode body = withRequestId().put("limit", limit);
    return post(HttpApi.lockPath(semaphore) + "/resize", body, Reply.Resized.class);
  }

  public Response<Reply.Forgotten> forget(String lock) throws InterruptedException {
    return delete(HttpApi.lockPath(lock), Reply.Forgotten.class);
  }

  /**
   * Opens a stream of server-sent events about the locks with this prefix.
   *
   * @param from log index of the first event; 0 for now
   * @param lastEventId resumes behind this event
   */
  public InputStream watch(String prefix, long from, Optional<String> lastEventId)
      throws InterruptedException {
    String path = "/v1/watch?prefix=" + HttpApi.encode(prefix) + (from > 0 ? "&from=" + from : "");
    return http.events(path, lastEventId);
  }

  private <T> Response<T> page(String path, String after, Class<T> type)
      throws InterruptedException {
    String position = after.isEmpty() ? "" : "&after=" + HttpApi.encode(after);
    return get(path + "max=" + PAGE_ROWS + position, type);
  }

  private static <T> void passOn(List<T> rows, JsonNode bodies, Consumer<Response<T>> each) {
    for (int i = 0; i < rows.size(); i++) {
      each.accept(new Response<>(rows.get(i), bodies.path(i)));
    }
  }

  private static <T> Optional<String> next(boolean more, List<T> rows, Function<T, String> key) {
    return more && !rows.isEmpty()
        ? Optional.of(key.apply(rows.get(rows.size() - 1)))
        : Optional.empty();
  }

  private static String memberPath(String peer) {
    return "/v1/members/" + HttpApi.encode(peer);
  }

  private static ObjectNode addresses(String peerAddress, String clientAddress) {
    return HttpApi.object().put("peerAddress", peerAddress).put("clientAddress", clientAddress);
  }

  private static ObjectNode withRequestId() {
    return withRequestId(UUID.randomUUID());
  }

  private static ObjectNode withRequestId(UUID id) {
    return HttpApi.object().put("requestId", id.toString());
  }

  private static String withReason(String path, @Nullable String reason) {
    return reason == null
        ? path
        : path + (path.contains("?") ? "&" : "?") + "reason=" + HttpApi.encode(reason);
  }

  private <T> Response<T> get(String path, Class<T> type) throws InterruptedException {
    return call("GET", path, null, Duration.ZERO, type);
  }

  private <T> Response<T> post(String path, @Nullable JsonNode body, Class<T> type)
      throws InterruptedException {
    return call("POST", path, body, Duration.ZERO, type);
  }

  private <T> Response<T> delete(String path, Class<T> type) throws InterruptedException {
    return call("DELETE", path, null, Duration.ZERO, type);
  }

  private <T> Response<T> call(
      String method, String path, @Nullable JsonNode body, Duration longest, Class<T> type)
      throws InterruptedException {
    JsonNode response =
        only == null
            ? http.call(method, path, body, longest)
            : http.callOne(only, method, path, body);
    Problem.Kind failure =
        method.equals("GET") ? Problem.Kind.REFUSED : Problem.Kind.OUTCOME_UNKNOWN;
    return new Response<>(Replies.read(response, type, failure), response);
  }
}
