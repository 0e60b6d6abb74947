package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.MemberAdmin;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A change of members under load, by the calls of an operator. Removed numbers are never used
 * again, so the peer that comes back at the same place is a new one.
 *
 * @param done a description with a placeholder for the peer
 */
record MembershipNemesis(String name, String description, String done, Change change)
    implements Nemesis {
  private static final long READY_MILLIS_MAX = 90_000;
  static final String VOTER = "voter";
  private static final String LEARNER = "learner";

  static List<Nemesis> all() {
    return List.of(
        new MembershipNemesis(
            "member-remove",
            "Removes one peer or the leader from the cluster, then adds and promotes a "
                + "replacement.",
            "removed %s from the members",
            MembershipNemesis::remove),
        new MembershipNemesis(
            "member-replace",
            "Permanently kills one peer or the leader, removes it, then adds and promotes a"
                + " replacement with an empty disk.",
            "replaced %s by a new peer",
            MembershipNemesis::replace),
        new MembershipNemesis(
            "member-demote",
            "Makes one voter or the leader a learner, and later a voter again.",
            "demoted %s to learner",
            MembershipNemesis::demote),
        new MembershipNemesis(
            "transfer",
            "Transfers leadership to each voter in turn.",
            "transferred leadership to each peer in turn",
            MembershipNemesis::transfer));
  }

  /** Changes the members. */
  @FunctionalInterface
  interface Change {
    /**
     * @return how the change was seen in the list of members
     */
    String make(HoldfastCluster cluster, Targets targets)
        throws NemesisException, IOException, InterruptedException;
  }

  @Override
  public Scope scope() {
    return Scope.MEMBERS;
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest given, RandomGenerator choices)
      throws InterruptedException {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER));
    int place = targets.peers().get(0);
    int before = cluster.memberId(place);
    Made.Proof proof = Made.Proof.now(name, () -> change.make(cluster, targets));
    String who = targets.describe() + (before == place ? "" : ", now with ID " + before);
    return new Made(String.format(done, who), proof, () -> endWithVoter(cluster, place));
  }

  /** Makes sure that a voter runs at the place in the end. */
  private static void endWithVoter(HoldfastCluster cluster, int place)
      throws IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    Map<Integer, String> members = admin.members();
    if (!members.containsKey(cluster.memberId(place))) {
      newcomer(cluster, place);
    } else if (!VOTER.equals(members.get(cluster.memberId(place)))) {
      cluster.start(place);
      admin.promote(cluster.memberId(place));
    }
  }

  private static String remove(HoldfastCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    int member = cluster.memberId(targets.peers().get(0));
    admin.remove(member);
    return seenGone(admin.members(), member);
  }

  private static String seenGone(Map<Integer, String> members, int member) throws NemesisException {
    if (members.containsKey(member)) {
      throw new NemesisException("peer " + member + " is still a member: " + members);
    }
    return "the members are " + members;
  }

  /**
   * Remove the dead peer first: then two of three voters must be up for the rest, not three of
   * four.
   */
  private static String replace(HoldfastCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    int place = targets.peers().get(0);
    int member = cluster.memberId(place);
    cluster.kill(place);
    admin.remove(member);
    int fresh = newcomer(cluster, place);
    if (!Readiness.await(cluster, place, READY_MILLIS_MAX)) {
      throw new NemesisException("the new peer " + fresh + " was not ready within 90 s");
    }
    Map<Integer, String> members = admin.members();
    if (!VOTER.equals(members.get(fresh))) {
      throw new NemesisException("peer " + fresh + " is not a voter: " + members);
    }
    return "the new peer " + fresh + " is ready; " + seenGone(members, member);
  }

  /**
   * Ends the peer at the place and adds a new one.
   *
   * @return its number
   */
  private static int newcomer(HoldfastCluster cluster, int place)
      throws IOException, InterruptedException {
    if (cluster.condition(place) != Condition.DOWN) {
      cluster.kill(place);
    }
    cluster.renew(place);
    cluster.start(place);
    MemberAdmin admin = new MemberAdmin(cluster);
    admin.add(place);
    int fresh = cluster.memberId(place);
    admin.promote(fresh);
    return fresh;
  }

  private static String demote(HoldfastCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    int member = cluster.memberId(targets.peers().get(0));
    admin.demote(member);
    Map<Integer, String> members = admin.members();
    if (!LEARNER.equals(members.get(member))) {
      throw new NemesisException("peer " + member + " is not a learner: " + members);
    }
    return "the members are " + members;
  }

  /** The order does not matter, because every voter has its turn. */
  private static String transfer(HoldfastCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    List<Integer> seen = new ArrayList<>();
    for (int place : cluster.peers()) {
      int member = cluster.memberId(place);
      admin.transfer(member);
      if (admin.leader().equals(Optional.of(member))) {
        seen.add(member);
      }
    }
    if (seen.isEmpty()) {
      throw new NemesisException("no peer became leader after the transfer");
    }
    return "peers " + seen + " each became leader after a transfer";
  }
}
