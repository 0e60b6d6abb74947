package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option and the output of the commands that revoke other clients' holds. */
final class RevocationDelay {
  @Option(
      names = "--now",
      description =
          "Free the locks at once, and end an earlier delay of the named lock or session. Only safe"
              + " if the holder's work has stopped, or its resource checks the fencing token.")
  private boolean now;

  boolean isSkipped() {
    return now;
  }

  /**
   * @param delayMillis as in {@link Reply.ForceReleased}
   */
  void print(PrintWriter out, @Nullable Long delayMillis) {
    if (now) {
      return;
    }
    if (delayMillis == null) {
      out.println(Reply.ForceReleased.NO_DELAY);
    } else if (delayMillis > 0) {
      out.printf(
          "the next waiter is granted in at most %s, or when the holder reports that its work has"
              + " ended; if it has stopped, 'holdfast force-release LOCK --now' frees the lock%n",
          Durations.exact(delayMillis));
    }
  }
}
