package io.holdfast.chaos.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of the working tree that were added or changed since a commit. */
final class Changes {
  private static final String FILE = "+++ b/";
  private static final Pattern HUNK = Pattern.compile("@@ -\\S+ \\+(\\d+)(?:,(\\d+))? @@");

  private final Map<String, BitSet> lines = new HashMap<>();
  private final Set<String> untracked;

  private Changes(List<String> diff, List<String> untracked) {
    this.untracked = Set.copyOf(untracked);
    BitSet ofFile = new BitSet();
    for (String line : diff) {
      Matcher hunk = HUNK.matcher(line);
      if (line.startsWith(FILE)) {
        ofFile = new BitSet();
        lines.put(line.substring(FILE.length()), ofFile);
      } else if (hunk.lookingAt()) {
        int first = Integer.parseInt(hunk.group(1));
        ofFile.set(first, first + (hunk.group(2) == null ? 1 : Integer.parseInt(hunk.group(2))));
      }
    }
  }

  /** Moving a file or indenting a line changes nothing. */
  static Changes since(String commit, Path checkout) throws IOException, InterruptedException {
    String diff = "diff -U0 -M -w --no-color --no-ext-diff --dst-prefix=b/ --end-of-options";
    return new Changes(
        git(checkout, diff, commit, "--", "*.java"),
        git(checkout, "ls-files --others --exclude-standard", "*.java"));
  }

  boolean touch(SourceFile file) {
    return untracked.contains(file.path()) || lines.containsKey(file.path());
  }

  boolean touch(SourceFile file, int line) {
    BitSet changed = lines.get(file.path());
    return untracked.contains(file.path()) || (changed != null && changed.get(line));
  }

  static List<String> git(Path checkout, String words, String... operands)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(("git " + words).split(" ", -1)));
    command.addAll(List.of(operands));
    Process git =
        new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true).start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    if (git.waitFor() != 0) {
      throw new IllegalArgumentException("git " + command.get(1) + " failed: " + output.strip());
    }
    return output.lines().toList();
  }
}
