package io.holdfast.cli.admin;

import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.AdminClient.Initialized;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code holdfast init}: bootstraps a cluster from empty peers. */
@Command(
    name = "init",
    description =
        "Bootstrap a new cluster, once. Every peer of cluster.peers must be running with an empty"
            + " data directory; the address of one of them is enough.",
    footer = {
      "",
      "If the new cluster replaces a lost one, first make sure that the old peers stay down, and"
          + " wait until their leases have expired: the longest session TTL in use. Its job records"
          + " are lost, so prefer 'holdfast snapshot restore' if there is a backup. Never run this"
          + " command from a start script.",
      "",
      "Fencing tokens are derived from the peer's clock, so they exceed those of any earlier"
          + " cluster if that clock is correct.",
      "",
      "Exit codes: 0 initialized, 1 refused (a peer has data), 2 usage, 3 outcome unknown (run it"
          + " again), 4 a peer is unreachable or configured differently.",
      "",
      "Example:",
      "  holdfast init --endpoints localhost:7070"
    })
public final class InitCommand extends OneCallCommand<Initialized> {
  @Mixin private AuditReason reason = new AuditReason();

  @Override
  protected Response<Initialized> ask(AdminClient admin) throws InterruptedException {
    Response<Initialized> answer = initialize(admin);
    try {
      admin.members(); // Only a leader answers, so the next command of a script finds one.
    } catch (Problem late) {
      spec.commandLine()
          .getErr()
          .println("holdfast: there is no leader yet; see 'holdfast status'");
    }
    return answer;
  }

  private Response<Initialized> initialize(AdminClient admin) throws InterruptedException {
    try {
      return admin.initialize(reason.text());
    } catch (Problem problem) {
      throw problem.code().equals("not-found")
          ? new Problem(
              Problem.Kind.REFUSED,
              "the peer runs an older version without this command; use an upgraded peer")
          : problem;
    }
  }

  @Override
  protected void print(PrintWriter out, Response<Initialized> answer) {
    out.println(
        "initialized the cluster; fencing tokens start above " + answer.reply().tokenFloor());
  }
}
