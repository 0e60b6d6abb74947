package io.holdfast.cli.admin;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code holdfast member replace}: takes the steps of a {@link Replacement}. */
@Command(
    name = "replace",
    mixinStandardHelpOptions = true,
    description = {
      "Replace a member with a new voter: add the new peer, wait until it has caught up, promote"
          + " it and remove the old one. An old peer that does not respond is removed before the"
          + " promotion. If the new peer takes its address, it is removed first, once it has"
          + " stopped. Start the new peer with 'holdfast server --join' and an empty data"
          + " directory. Progress goes to standard error. After an interruption, run the same"
          + " command again."
    },
    footer = {"", "Example:", "  holdfast member replace 3 4 10.0.0.4:7800 10.0.0.4:7070"})
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
final class MemberReplaceCommand extends MemberCommand.Base {
  private static final long POLL_MILLIS = 200;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /** Outlasts a leadership transfer. An addition that is refused longer needs other arguments. */
  private static final int ADD_ATTEMPTS_MAX = 15;

  @Parameters(index = "0", paramLabel = "OLD", description = "Number of the peer to remove.")
  private String oldPeer;

  @Parameters(index = "1", paramLabel = "NEW", description = "Number of the new peer.")
  private String newPeer;

  @Parameters(
      index = "2",
      paramLabel = "PEER-ADDRESS",
      description = "The new peer's address (host:port) for the other peers; may be the old one's.")
  private String peerAddress;

  @Parameters(
      index = "3",
      paramLabel = "CLIENT-ADDRESS",
      description = "The new peer's address (host:port) for clients.")
  private String clientAddress;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "10m",
      description = "How long the replacement may take (default: ${DEFAULT-VALUE}).")
  private Duration wait;

  @Override
  protected Response<MemberList> ask(AdminClient admin) throws InterruptedException {
    Thread onSignal = new Thread(() -> report("interrupted; run the command again to continue"));
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      return replace(admin);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      } catch (IllegalStateException signalled) {
        // The hook is running.
      }
    }
  }

  private Response<MemberList> replace(AdminClient admin) throws InterruptedException {
    Replacement replacement =
        new Replacement(name(oldPeer), name(newPeer), peerAddress, clientAddress);
    if (replacement.oldPeer().equals(replacement.newPeer())) {
      throw new ParameterException(
          spec.commandLine(), "the new peer needs an ID that has never been used, not " + oldPeer);
    }
    Response<MemberList> members = admin.members();
    if (!replacement.hasOld(members.reply())) {
      // Succeeds for a removed peer, but not for a wrong ID.
      members = admin.removeMember(replacement.oldPeer());
    }
    long begun = System.nanoTime();
    Duration reportAgain = Duration.ZERO;
    Replacement.Step reported = Replacement.Step.DONE;
    int refusedAdditions = 0;
    while (true) {
      Replacement.Step step = replacement.next(members.reply());
      if (step == Replacement.Step.DONE) {
        report(replacement.describe(step, members.reply()));
        return members;
      }
      Duration spent = Duration.ofNanos(System.nanoTime() - begun);
      boolean isDue = spent.compareTo(reportAgain) >= 0;
      String state = replacement.describe(step, members.reply());
      if (step != reported || isDue) {
        report(state);
        reported = step;
        reportAgain = spent.plus(PROGRESS_INTERVAL);
      }
      try {
        members = take(step, admin, replacement);
      } catch (Problem refused) {
        if (step == Replacement.Step.ADD) {
          refusedAdditions++;
        }
        if (refusedAdditions == ADD_ATTEMPTS_MAX
            || !refused.code().equals(ErrorCode.MEMBERSHIP_REFUSED.wireName())) {
          throw refused;
        }
        state += ": " + refused.detail();
        if (isDue) {
          report(state);
        }
        members = listLater(admin);
      }
      if (spent.compareTo(wait) >= 0 && replacement.next(members.reply()) == step) {
        throw new Problem(
            Problem.Kind.REFUSED,
            "still "
                + state
                + " after "
                + Durations.exact(wait.toMillis())
                + "; run the command again to continue");
      }
    }
  }

  private Response<MemberList> take(
      Replacement.Step step, AdminClient admin, Replacement replacement)
      throws InterruptedException {
    String peer = replacement.newPeer();
    return switch (step) {
      case ADD -> admin.addMember(peer, peerAddress, clientAddress);
      case PROMOTE -> admin.promote(peer);
      case REMOVE -> admin.removeMember(replacement.oldPeer());
      case AWAIT_CHANGE, AWAIT_STOP, AWAIT_CATCH_UP, DONE -> listLater(admin);
    };
  }

  private static Response<MemberList> listLater(AdminClient admin) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    return admin.members();
  }

  /** As the service writes it. */
  private String name(String peer) {
    if (!peer.matches("(peer-)?\\d{1,5}")) {
      throw new ParameterException(
          spec.commandLine(),
          "'" + peer + "' is not a peer; write its number, such as 4 or peer-4");
    }
    return "peer-" + Integer.parseInt(peer.replace("peer-", ""));
  }

  private void report(String progress) {
    spec.commandLine().getErr().println(progress);
  }
}
