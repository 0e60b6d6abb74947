package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which processes are a server: {@code find} must print one live process, with or without
 * its descendants, and that process must not be init, the shell, the harness or their ancestor.
 */
final class ProcessTable {
  /** The fields 1 to 4, 6, 20 and 22 of /proc/PID/stat; see proc(5). */
  private static final Pattern STAT =
      Pattern.compile(
          "(\\d{1,9}) \\((.*)\\) (\\S) (\\d{1,9}) \\S+ (\\S+)(?: \\S+){13} (\\d+) \\S+ (\\d+) .*");

  private static final Optional<Entry> HARNESS = harness();

  /**
   * One process.
   *
   * @param identity {@code pid:start-time}, which a later process with that id does not have
   */
  record Entry(
      int pid, String program, Condition condition, int parent, String session, String identity) {
    @Override
    public String toString() {
      return pid + " (" + program + ")";
    }
  }

  /** A server's process and its descendants, parents first. */
  record Server(List<Entry> processes) {
    Entry main() {
      return processes.get(0);
    }

    String identities() {
      return processes.stream().map(Entry::identity).collect(Collectors.joining(" "));
    }
  }

  private final Map<Integer, Entry> live = new LinkedHashMap<>();

  private ProcessTable(String stats) {
    stats.lines().flatMap(line -> entry(line).stream()).forEach(it -> live.put(it.pid(), it));
  }

  /**
   * Reads the output of {@link Scripts#find}.
   *
   * @return empty if the server does not run
   * @throws IOException if no signal may be sent; the message continues "the command 'find'"
   */
  static Optional<Server> server(String output) throws IOException {
    int at = output.lastIndexOf(Scripts.TABLE);
    String[] rest = output.substring(at + Scripts.TABLE.length()).strip().split("\n", 2);
    ProcessTable table = new ProcessTable(rest.length == 2 ? rest[1] : "");
    String printed = output.substring(warnings(output).length() + Scripts.FOUND.length(), at);
    return table.server(printed.strip(), Integer.parseInt(rest[0]));
  }

  /** All live processes in the output of {@link Scripts#find}. */
  static List<Entry> processes(String output) {
    return List.copyOf(
        new ProcessTable(output.substring(output.lastIndexOf(Scripts.TABLE))).live.values());
  }

  /** What {@code find} wrote to standard error, such as that a stopped server has no pid file. */
  static String warnings(String output) {
    return output.substring(0, output.indexOf(Scripts.FOUND));
  }

  private Optional<Server> server(String printed, int shell) throws IOException {
    if (!live.containsKey(shell)) {
      throw new IOException("cannot be checked without the /proc of Linux");
    }
    List<String> words = Stream.of(printed.split("\\s+", -1)).filter(it -> !it.isEmpty()).toList();
    if (!words.stream().allMatch(word -> word.matches("\\d{1,9}"))) {
      throw new IOException("must print only process ids, but printed" + Shell.excerpt(printed));
    }
    List<Entry> found =
        words.stream()
            .map(Integer::valueOf)
            .distinct()
            .map(live::get)
            .filter(Objects::nonNull)
            .toList();
    for (Entry process : found) {
      List<Entry> tree = tree(process);
      if (process.pid() == 1) {
        throw new IOException(
            "matches process %s, which ignores signals from its own container or is init; run the server as a child process"
                .formatted(process));
      }
      if (tree.stream().anyMatch(it -> it.pid() == shell || isHarness(it))) {
        throw new IOException(
            "matches %s, which is the shell, the harness or an ancestor of one".formatted(process));
      }
    }
    if (found.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        found.stream()
            .map(this::tree)
            .filter(tree -> tree.containsAll(found))
            .findFirst()
            .map(Server::new)
            .orElseThrow(() -> new IOException("matches several unrelated processes: " + found)));
  }

  private List<Entry> tree(Entry root) {
    List<Entry> tree = new ArrayList<>(List.of(root));
    for (int next = 0; next < tree.size(); next++) {
      int parent = tree.get(next).pid();
      live.values().stream()
          .filter(it -> it.parent() == parent && !it.equals(root))
          .forEach(tree::add);
    }
    return tree;
  }

  private static boolean isHarness(Entry process) {
    return HARNESS.filter(own -> own.identity().equals(process.identity())).isPresent();
  }

  /** Empty for a process that has exited. A zombie that still has threads keeps its ports. */
  static Optional<Entry> entry(String stat) {
    Matcher field = STAT.matcher(stat);
    if (!field.matches() || ("ZX".contains(field.group(3)) && field.group(6).matches("[01]"))) {
      return Optional.empty();
    }
    return Optional.of(
        new Entry(
            Integer.parseInt(field.group(1)),
            field.group(2),
            field.group(3).equals("T") ? Condition.PAUSED : Condition.RUNNING,
            Integer.parseInt(field.group(4)),
            field.group(5),
            field.group(1) + ":" + field.group(7)));
  }

  private static Optional<Entry> harness() {
    try {
      return entry(
          Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1).strip());
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
