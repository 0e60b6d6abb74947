package io.holdfast.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * By what the processes of a job are known on Linux, although their parents may be gone. Each
 * inherits a number twice. As a variable: that is lost by a program that sets its title or empties
 * its environment. And as its limit of file locks, which Linux keeps and shows but does not enforce
 * (getrlimit(2)): that is lost by a login.
 *
 * <p>A job within a job must be found by both. So the variable lists all numbers, and the first
 * half of each is that of the outermost job.
 *
 * @param number of 18 digits
 * @param isOutermost whether this process is part of no job
 */
record JobMarks(String number, boolean isOutermost) {
  private static final String VARIABLE = "HOLDFAST_JOB";
  private static final String LIMIT = "Max file locks *";
  private static final int HALF_DIGITS = 9;

  /**
   * The shells have two letters for that limit. The trap runs only if exec fails, and in bash only
   * with execfail.
   */
  private static final String SET_LIMIT =
      "{ ulimit -S -x $1 || ulimit -S -w $1; [ ! \"$BASH\" ] || shopt -s execfail; } 2>/dev/null;"
          + " trap \"$2\" EXIT; shift 2; exec \"$@\"";

  /**
   * @throws IOException if this is not Linux
   */
  static JobMarks draw() throws IOException {
    Matcher outer =
        Pattern.compile(LIMIT + "(\\d{9})\\d{9} ")
            .matcher(Files.readString(Path.of("/proc/self/limits")));
    return outer.find()
        ? new JobMarks(outer.group(1) + drawHalf(), false)
        : new JobMarks(drawHalf() + drawHalf(), true);
  }

  private static String drawHalf() {
    return Integer.toString(new SecureRandom().nextInt(100_000_000, 1_000_000_000));
  }

  /** Marks a command. The shell runs {@code ifNotStarted} if it cannot execute it. */
  void putOn(ProcessBuilder command, String ifNotStarted) {
    command.environment().merge(VARIABLE, number, (outer, own) -> outer + " " + own);
    List<String> marked =
        new ArrayList<>(List.of("sh", "-c", SET_LIMIT, "holdfast", number, ifNotStarted));
    marked.addAll(command.command());
    command.command(marked);
  }

  /** What {@code grep -E} finds in the file {@code environ} or {@code limits} of such a process. */
  String pattern() {
    String limit = isOutermost ? number.substring(0, HALF_DIGITS) + "[0-9]{9}" : number;
    return VARIABLE + "=[0-9 ]*" + number + "|^" + LIMIT + limit;
  }
}
