package io.holdfast.service.leader;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.MemberRole;
import io.holdfast.api.MemberRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.driver.MembershipCallback;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.driver.TransferCallback;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.CallSink;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.MemberChecks;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the administrators of the cluster: lists the members, changes them, and hands leadership
 * over. If the change is committed already, the request succeeds, so that a request with an unknown
 * outcome can be repeated.
 */
final class MembershipRequests {
  /** A name or IPv4 address, or an IPv6 address in brackets; then the port. */
  private static final Pattern ADDRESS =
      Pattern.compile("([^:/\\s\\[\\]]+|\\[[0-9a-fA-F:.]+]):(?<port>[0-9]{1,5})");

  private static final int PORT_MAX = 65_535;

  private final PeerContext context;
  private final CallSink sink;
  private final BiConsumer<Call, Runnable> confirmer;

  /**
   * @param confirmer does something once a quorum round has confirmed that this peer leads
   */
  MembershipRequests(PeerContext context, CallSink sink, BiConsumer<Call, Runnable> confirmer) {
    this.context = context;
    this.sink = sink;
    this.confirmer = confirmer;
  }

  void serve(Call call) {
    confirmer.accept(
        call,
        () -> {
          try {
            confirmed(call);
          } catch (Commands.RefusedException refused) {
            finish(call, refused.reply());
          }
        });
  }

  private void confirmed(Call call) {
    Request request = call.request();
    if (request instanceof Request.Members) {
      finish(call, list());
    } else if (request instanceof Request.Transfer transfer) {
      transfer(call, transfer.peer() == null ? mostUpToDate() : peer(transfer.peer()));
    } else if (request instanceof Request.AddMember add) {
      Member member = at(peer(add.peer()), add.peerAddress(), add.clientAddress());
      change(call, it -> has(it, member), MembershipChange.addLearner(member));
    } else if (request instanceof Request.MoveMember move) {
      move(call, at(member(move.peer()), move.peerAddress(), move.clientAddress()));
    } else if (request instanceof Request.PromoteMember promote) {
      PeerId peer = member(promote.peer());
      change(call, it -> it.voters().contains(peer), MembershipChange.promote(peer));
    } else if (request instanceof Request.DemoteMember demote) {
      PeerId peer = member(demote.peer());
      change(call, it -> it.isLearner(peer), MembershipChange.demote(peer));
    } else if (request instanceof Request.RemoveMember remove) {
      PeerId named = peer(remove.peer());
      PeerId peer = configuration().retired().contains(named) ? named : member(remove.peer());
      change(call, it -> it.retired().contains(peer), MembershipChange.remove(peer));
    } else {
      throw new IllegalStateException(request.op() + " does not concern the members");
    }
  }

  private static Member at(PeerId peer, String peerAddress, String clientAddress) {
    return new Member(
        peer, address("peerAddress", peerAddress), address("clientAddress", clientAddress));
  }

  private static boolean has(Configuration configuration, Member member) {
    Member known = configuration.members().get(member.id());
    return known != null && known.hasAddressesOf(member);
  }

  /** Followers answer a moved leader at its new address, so the leader leaves that to another. */
  private void move(Call call, Member to) {
    if (context.founding() == 0) { // and so its members send no introductions
      finish(call, refusal(null, "the upgrade is complete once every member responds; retry then"));
    } else if (MemberChecks.cutsOff(context, call.request())) {
      handOver(call, mostUpToDate(), () -> offerAgain(call));
    } else {
      change(call, it -> has(it, to), MembershipChange.move(to));
    }
  }

  /**
   * The newest configuration alone proves nothing: until it is committed, another leader may
   * discard it, and the peers that it removes may be needed for an election.
   */
  private void change(Call call, Predicate<Configuration> isSo, MembershipChange change) {
    if (Stream.of(committed(), configuration()).allMatch(it -> isSo.test(it) && !it.isJoint())) {
      finish(call, list());
      return;
    }
    call.setMayHaveEffect(true);
    context.noteNodeAsked();
    context
        .node()
        .changeMembership(
            change,
            new MembershipCallback() {
              @Override
              public void changed(Configuration inForce) {
                finish(call, list());
              }

              @Override
              public void failed(ProposalFailure why) {
                MembershipRequests.this.failed(call, why);
              }
            });
  }

  /** A refused addition names the field {@code peer} only if that id can never be used again. */
  private @Nullable PeerId retiredPeer(Request request) {
    return request instanceof Request.AddMember add
        ? MemberChecks.peerOf(add.peer())
            .filter(id -> configuration().retired().contains(id))
            .orElse(null)
        : null;
  }

  private void failed(Call call, ProposalFailure why) {
    if (why instanceof ProposalFailure.OutcomeUnknown unknown) {
      finish(call, Refusals.outcomeUnknown(unknown.reason()));
    } else if (why instanceof ProposalFailure.Refused refused) {
      finish(call, refusal(retiredPeer(call.request()), refused.reason()));
    } else if (why instanceof ProposalFailure.Busy busy) {
      finish(call, refusal(null, busy.reason() + "; retry when it has finished"));
    } else {
      offerAgain(call);
    }
  }

  private void offerAgain(Call call) {
    call.setMayHaveEffect(false);
    sink.notTaken(call, ErrorCode.NO_LEADER);
  }

  private void transfer(Call call, PeerId to) {
    Runnable done = () -> finish(call, new Reply.Transferred(to.toString()));
    if (context.isSelf(to)) {
      done.run();
    } else {
      handOver(call, to, done);
    }
  }

  private void handOver(Call call, PeerId to, Runnable then) {
    call.setMayHaveEffect(true);
    context.noteNodeAsked();
    context
        .node()
        .transferLeadership(
            to,
            new TransferCallback() {
              @Override
              public void handedOver() {
                then.run();
              }

              @Override
              public void failed(String reason) {
                finish(call, refusal(to, "leadership was not transferred: " + reason));
              }
            });
  }

  private PeerId mostUpToDate() {
    return context
        .node()
        .core()
        .successor()
        .orElseThrow(
            () ->
                new Commands.RefusedException(
                    refusal(
                        null, "no other voter is responding; start one, or add and promote one")));
  }

  private Reply.MemberList list() {
    NodeStatus status = context.node().status();
    List<MemberRow> rows = new ArrayList<>();
    for (Member member : status.configuration().members().values()) {
      rows.add(row(member, status));
    }
    boolean changing = status.configuration().isJoint() || committed().isJoint();
    return new Reply.MemberList(rows, changing, status.appliedIndex());
  }

  private static MemberRow row(Member member, NodeStatus status) {
    PeerId peer = member.id();
    boolean self = peer.equals(status.self());
    Optional<NodeStatus.PeerStatus> known =
        status.peers().stream().filter(row -> row.peer().equals(peer)).findFirst();
    return new MemberRow(
        peer.toString(),
        member.peerAddress(),
        member.clientAddress(),
        role(peer, status.configuration()),
        status.leader().filter(peer::equals).isPresent(),
        self ? status.durableIndex() : known.map(NodeStatus.PeerStatus::matchIndex).orElse(0L),
        self ? 0 : known.map(row -> Math.max(0, row.lag())).orElse(0L),
        self ? 0 : known.map(row -> TimeUnit.NANOSECONDS.toMillis(row.silentNanos())).orElse(-1L));
  }

  private static MemberRole role(PeerId peer, Configuration configuration) {
    if (configuration.voters().contains(peer)) {
      return MemberRole.VOTER;
    }
    return configuration.isVoter(peer) ? MemberRole.LEAVING : MemberRole.LEARNER;
  }

  private Configuration configuration() {
    return context.node().core().configuration();
  }

  private Configuration committed() {
    RaftCore core = context.node().core();
    return core.configurationAt(core.commitIndex()).configuration();
  }

  private PeerId member(String text) {
    PeerId peer = peer(text);
    if (!configuration().members().containsKey(peer)) {
      throw new Commands.RefusedException(
          Reply.Failed.of(
              ErrorCode.NOT_FOUND,
              "peer",
              text,
              peer + " is not a member; the members are " + configuration().members().keySet()));
    }
    return peer;
  }

  private static PeerId peer(String text) {
    return MemberChecks.peerOf(text)
        .orElseThrow(
            () -> wrong("peer", text, "is not a peer; write its number, such as 4 or peer-4"));
  }

  private static String address(String field, String text) {
    Matcher address = ADDRESS.matcher(text);
    if (address.matches()) {
      int port = Integer.parseInt(address.group("port"));
      if (port >= 1 && port <= PORT_MAX) {
        return text;
      }
    }
    throw wrong(field, text, "is not host:port, such as 10.0.0.4:7800");
  }

  private static Commands.RefusedException wrong(String field, String value, String problem) {
    return new Commands.RefusedException(
        Reply.Failed.of(
            ErrorCode.INVALID_REQUEST, field, value, field + " \"" + value + "\" " + problem));
  }

  private static Reply.Failed refusal(@Nullable PeerId peer, String reason) {
    return peer == null
        ? Reply.Failed.of(ErrorCode.MEMBERSHIP_REFUSED, reason)
        : Reply.Failed.of(ErrorCode.MEMBERSHIP_REFUSED, "peer", peer.toString(), reason);
  }

  private void finish(Call call, Reply reply) {
    sink.finish(call, reply, context.appliedIndex());
  }
}
