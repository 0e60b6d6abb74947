package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.api.MemberRow;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.cli.http.Members;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Changes the members of a cluster as an operator does: it repeats a request until it succeeds.
 * Repeating does no harm, because a change that is made already succeeds at once. Peers have their
 * numbers in the cluster, see {@link HoldfastCluster#memberId}.
 */
public final class MemberAdmin {
  private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  private final HoldfastCluster cluster;

  /** Asks the peers of this cluster. */
  public MemberAdmin(ClusterUnderTest cluster) {
    this.cluster = HoldfastCluster.of(cluster);
  }

  /** Roles of the members by their numbers, as the leader knows them. */
  public Map<Integer, String> members() throws IOException, InterruptedException {
    Map<Integer, String> roles = new TreeMap<>();
    Response<MemberList> list = list();
    for (MemberRow row : list.reply().members()) {
      roles.put(Members.id(row), list.roleName(row.peer()));
    }
    return roles;
  }

  /** Adds the peer at a place as a learner. */
  public void add(int place) throws IOException, InterruptedException {
    String peer = Integer.toString(cluster.memberId(place));
    granted(
        "adding member " + peer,
        admin -> admin.addMember(peer, cluster.peerAddress(place), cluster.clientAddress(place)));
  }

  /** Stores the present addresses of the peer at a place. */
  public void move(int place) throws IOException, InterruptedException {
    String peer = Integer.toString(cluster.memberId(place));
    granted(
        "moving member " + peer,
        admin -> admin.moveMember(peer, cluster.peerAddress(place), cluster.clientAddress(place)));
  }

  /** The peer address that the leader has stored for a member; empty if it is none. */
  public Optional<String> peerAddress(int member) throws IOException, InterruptedException {
    return Members.named("peer-" + member, list().reply()).map(MemberRow::peerAddress);
  }

  /** Lets a learner vote, as soon as it has caught up. */
  public void promote(int member) throws IOException, InterruptedException {
    granted("promoting member " + member, admin -> admin.promote(Integer.toString(member)));
  }

  /** Sends one request for a demotion to the peer at a place, and ignores the outcome. */
  public void requestDemotion(int place, int member) {
    AdminClient admin = adminAt(place);
    FutureTask<?> request = new FutureTask<>(() -> admin.demote(Integer.toString(member)));
    Thread thread = new Thread(request, "chaos-demotion");
    thread.setDaemon(true);
    thread.start();
  }

  /** Makes a voter a learner. */
  public void demote(int member) throws IOException, InterruptedException {
    granted("demoting member " + member, admin -> admin.demote(Integer.toString(member)));
  }

  /** Removes a member for good. */
  public void remove(int member) throws IOException, InterruptedException {
    granted("removing member " + member, admin -> admin.removeMember(Integer.toString(member)));
  }

  /** Makes a voter lead. */
  public void transfer(int member) throws IOException, InterruptedException {
    granted(
        "the transfer to member " + member,
        admin -> admin.transferLeadership(Integer.toString(member)));
  }

  /** Saves what the cluster holds, as {@code holdfast snapshot save} does. */
  public void saveBackup(Path file) throws IOException, InterruptedException {
    try {
      new AdminClient(access().http(cluster.clientAddresses(), PATIENCE)).downloadBackup(file);
    } catch (Problem refused) {
      throw new IOException("no backup: " + refused.getMessage(), refused);
    }
  }

  /** The member that leads, by the leader's own word. */
  public Optional<Integer> leader() throws IOException, InterruptedException {
    return list().reply().members().stream().filter(MemberRow::leader).findFirst().map(Members::id);
  }

  private ClientAccess access() {
    return Keychain.of(cluster.clientAddress(1));
  }

  private AdminClient adminAt(int place) {
    return access().adminAt(cluster.clientAddress(place), ANSWER_PATIENCE);
  }

  private Response<MemberList> list() throws IOException, InterruptedException {
    return granted("listing the members", AdminClient::members);
  }

  private <T> T granted(String what, AdminClient.Call<T> call)
      throws IOException, InterruptedException {
    AtomicReference<String> last = new AtomicReference<>("no peer is running");
    return Poll.firstOrLast(
            PATIENCE, RETRY_INTERVAL, () -> askEach(call, last), Optional::isPresent)
        .orElseThrow(
            () ->
                new IOException(
                    what + " did not succeed within 120 s; the last response was: " + last));
  }

  private <T> Optional<T> askEach(AdminClient.Call<T> call, AtomicReference<String> refusal)
      throws InterruptedException {
    for (int peer : cluster.peers()) {
      if (cluster.condition(peer) == Condition.RUNNING) {
        try {
          return Optional.of(call.sendWith(adminAt(peer)));
        } catch (Problem refused) {
          refusal.set("peer " + peer + ": " + refused.getMessage());
        }
      }
    }
    return Optional.empty();
  }
}
