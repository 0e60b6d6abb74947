package io.holdfast.cli.admin;

import io.holdfast.api.MemberRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Members;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast member}: who takes part in the cluster, and who leads. */
@Command(
    name = "member",
    description = "List and change the members of the cluster, or transfer leadership.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MemberCommand.Show.class,
      MemberCommand.Add.class,
      MemberCommand.Promote.class,
      MemberCommand.Demote.class,
      MemberCommand.Remove.class,
      MemberReplaceCommand.class,
      MemberCommand.Move.class,
      MemberCommand.Transfer.class
    },
    footer = {
      "",
      "Changes run one at a time, and are refused if a majority of the voters"
          + " would be unreachable. docs/operations.md shows how to grow, shrink and"
          + " repair a cluster.",
      "",
      "Exit codes: 0 done, 1 refused, 2 usage, 3 outcome unknown (retry), 4" + " unavailable."
    })
public final class MemberCommand {
  private MemberCommand() {}

  /** The commands that are answered with the members. */
  abstract static class Base extends OneCallCommand<MemberList> {
    @Override
    protected void print(PrintWriter out, Response<MemberList> answer) {
      Table table =
          new Table("PEER", "ROLE", "LEADER", "PEER ADDRESS", "CLIENT ADDRESS", "LAG", "SILENT");
      for (MemberRow member : answer.reply().members()) {
        table.row(
            member.peer(),
            answer.roleName(member.peer()),
            member.leader() ? "yes" : "",
            member.peerAddress(),
            member.clientAddress(),
            Members.responds(member) ? member.lag() : "?",
            silence(member.silentMillis()));
      }
      table.print(out);
      if (answer.reply().changing()) {
        out.println("a change of voters is in progress");
      }
    }
  }

  private static String silence(long millis) {
    if (millis < 0) {
      return "never heard";
    }
    return millis < 2_000 ? millis + " ms" : Durations.rounded(Duration.ofMillis(millis));
  }

  /** {@code holdfast member list}. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the members with their roles and replication lag.",
      footer = {"", "Example:", "  holdfast member list"})
  static final class Show extends Base {
    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.members();
    }
  }

  /** {@code holdfast member add}. */
  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Add a peer as a learner, which replicates the log but does not vote."
            + " Start it first with 'holdfast server --join' and an empty data"
            + " directory. The ID of a removed peer cannot be reused."
      },
      footer = {"", "Example:", "  holdfast member add 4 10.0.0.4:7800 10.0.0.4:7070"})
  static final class Add extends Base {
    @Parameters(index = "0", paramLabel = "PEER", description = "Its number.")
    private String peer;

    @Parameters(
        index = "1",
        paramLabel = "PEER-ADDRESS",
        description = "Address (host:port) for the other peers.")
    private String peerAddress;

    @Parameters(
        index = "2",
        paramLabel = "CLIENT-ADDRESS",
        description = "Address (host:port) for clients.")
    private String clientAddress;

    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.addMember(peer, peerAddress, clientAddress);
    }
  }

  /** {@code holdfast member move}. */
  @Command(
      name = "move",
      mixinStandardHelpOptions = true,
      description = {
        "Change a member's addresses; it keeps its ID, role and data. Then restart it at the new"
            + " addresses. A leader first transfers leadership. Refused unless the other voters"
            + " are a majority."
      },
      footer = {"", "Example:", "  holdfast member move 3 10.0.1.3:7800 10.0.1.3:7070"})
  static final class Move extends Base {
    @Parameters(index = "0", paramLabel = "PEER", description = "Its number.")
    private String peer;

    @Parameters(
        index = "1",
        paramLabel = "PEER-ADDRESS",
        description = "New address (host:port) for the other peers.")
    private String peerAddress;

    @Parameters(
        index = "2",
        paramLabel = "CLIENT-ADDRESS",
        description = "New address (host:port) for clients.")
    private String clientAddress;

    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.moveMember(peer, peerAddress, clientAddress);
    }
  }

  /** {@code holdfast member promote}. */
  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = "Promote a learner to voter. Refused, with its lag, until it has caught up.",
      footer = {"", "Example:", "  holdfast member promote 4"})
  static final class Promote extends Base {
    @Parameters(paramLabel = "PEER", description = "Its number.")
    private String peer;

    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.promote(peer);
    }
  }

  /** {@code holdfast member demote}. */
  @Command(
      name = "demote",
      mixinStandardHelpOptions = true,
      description = "Demote a voter to learner.",
      footer = {"", "Example:", "  holdfast member demote 4"})
  static final class Demote extends Base {
    @Parameters(paramLabel = "PEER", description = "Its number.")
    private String peer;

    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.demote(peer);
    }
  }

  /** {@code holdfast member remove}. */
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Remove a peer permanently, even the leader. Its ID cannot be reused."
            + " Afterwards, stop its process and delete its data directory."
      },
      footer = {"", "Example:", "  holdfast member remove 2"})
  static final class Remove extends Base {
    @Parameters(paramLabel = "PEER", description = "Its number.")
    private String peer;

    @Override
    protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
      return admin.removeMember(peer);
    }
  }

  /** {@code holdfast member transfer}. */
  @Command(
      name = "transfer",
      mixinStandardHelpOptions = true,
      description = "Transfer leadership to another voter without downtime.",
      footer = {"", "Example:", "  holdfast member transfer 2"})
  static final class Transfer extends OneCallCommand<Reply.Transferred> {
    @Parameters(
        paramLabel = "PEER",
        arity = "0..1",
        description = "Peer ID (default: the most up-to-date voter).")
    private @Nullable String peer;

    @Override
    protected Response<Reply.Transferred> ask(AdminClient admin) throws InterruptedException {
      return admin.transferLeadership(peer);
    }

    @Override
    protected void print(PrintWriter out, Response<Reply.Transferred> answer) {
      out.printf("leadership was transferred to %s%n", answer.reply().peer());
    }
  }
}
