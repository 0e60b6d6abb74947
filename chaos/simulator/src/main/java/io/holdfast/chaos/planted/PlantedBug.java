package io.holdfast.chaos.planted;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A planted bug, as its definition file describes it.
 *
 * @param name as the command line names it
 * @param title what the code does wrong, in a few words
 * @param breaks the consequence
 * @param source where the idea comes from
 * @param attack the kind of attack that must find it
 * @param campaign the attack on real peers that found it, and what its report said
 * @param note a remark for readers of the table; may be empty
 * @param edits the replacements that make it
 */
public record PlantedBug(
    String name,
    String title,
    String breaks,
    String source,
    Attack attack,
    Campaign campaign,
    String note,
    List<Edit> edits) {
  private static final Pattern NAME = Pattern.compile("[A-Z][0-9]{2}[a-z]?");

  /**
   * An attack on real peers.
   *
   * @param options of {@code holdfast chaos run}; empty when no such attack found the bug
   * @param found what the report said
   */
  public record Campaign(String options, String found) {
    static final Campaign NONE = new Campaign("", "");
  }

  /** The kind of attack that must find a planted bug. */
  public enum Attack {
    /** The simulator, from a seed. */
    SIMULATION,
    /** Applications in the simulator, from a seed: the bug is in the upper layer of the client. */
    APPLICATIONS,
    /** The failure of one peer in the simulator: the bug costs a client a lease or a try. */
    FAILOVER,
    /** Scheduled jobs in the simulator: the bug costs a run, hides a bad one or adds load. */
    JOBS,
    /** A slow link in the simulator: the bug wastes it, or keeps a follower behind. */
    LINKS,
    /** Slow disks on all peers in the simulator: the bug costs leases or elections. */
    DISKS,
    /** Real processes: the bug is in code that a simulation replaces. */
    PROCESSES,
    /** None: the design of the code leaves no room for this bug, and the note says why. */
    NONE;

    /** Whether seeds of the simulation find it. */
    boolean isSimulated() {
      return this != PROCESSES && this != NONE;
    }
  }

  public PlantedBug {
    edits = List.copyOf(edits);
    if (!NAME.matcher(name).matches()) {
      throw new PlantedBugException("'" + name + "' is not a name such as M07");
    }
    if (title.isEmpty() || breaks.isEmpty() || source.isEmpty()) {
      throw new PlantedBugException("bug " + name + " needs a title, a source and what it breaks");
    }
    if (edits.isEmpty() != (attack == Attack.NONE)) {
      throw new PlantedBugException(
          "bug " + name + ": 'attack: none' goes with no edit, and only with none");
    }
  }

  /** The source files it changes, relative to the project's root, in order. */
  public List<String> files() {
    TreeSet<String> files = new TreeSet<>();
    edits.forEach(edit -> files.add(edit.file()));
    return List.copyOf(files);
  }

  /**
   * Reads a definition: {@code key: value} lines, then for each edit a line {@code in FILE} and
   * lines that begin with {@code -} (as it is), {@code +} (as it shall be) or a blank (both). An
   * empty line ends an edit; lines that begin with {@code #} outside of edits are remarks.
   *
   * @throws PlantedBugException naming the line that is wrong
   */
  static PlantedBug parse(String name, List<String> lines) {
    Map<String, String> fields = new TreeMap<>();
    List<Edit> edits = new ArrayList<>();
    int at = 0;
    while (at < lines.size()) {
      String line = lines.get(at++);
      if (line.startsWith("in ")) {
        List<String> hunk = new ArrayList<>();
        while (at < lines.size() && !lines.get(at).isEmpty()) {
          hunk.add(lines.get(at++));
        }
        edits.add(edit(name, line.substring(3).strip(), hunk));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        int colon = line.indexOf(": ");
        if (colon < 0 || fields.put(line.substring(0, colon), line.substring(colon + 2)) != null) {
          throw new PlantedBugException(
              "bug " + name + ", line " + at + ": expected 'key: value' once, got '" + line + "'");
        }
      }
    }
    return of(name, fields, edits);
  }

  private static Edit edit(String bug, String file, List<String> hunk) {
    List<String> find = new ArrayList<>();
    List<String> put = new ArrayList<>();
    for (String line : hunk) {
      char kind = line.charAt(0);
      if (kind != '-' && kind != '+' && kind != ' ') {
        throw new PlantedBugException(
            "bug " + bug + ": '" + line + "' does not begin with -, + or a space");
      }
      if (kind != '+') {
        find.add(line.substring(1));
      }
      if (kind != '-') {
        put.add(line.substring(1));
      }
    }
    return new Edit(file, find, put);
  }

  private static PlantedBug of(String name, Map<String, String> fields, List<Edit> edits) {
    String attack = taken(fields, "attack", "simulation").toUpperCase(Locale.ROOT);
    PlantedBug bug;
    try {
      bug =
          new PlantedBug(
              name,
              taken(fields, "title", ""),
              taken(fields, "breaks", ""),
              taken(fields, "source", ""),
              Attack.valueOf(attack),
              new Campaign(taken(fields, "campaign", ""), taken(fields, "found", "")),
              taken(fields, "note", ""),
              edits);
    } catch (IllegalArgumentException unknown) {
      throw new PlantedBugException(
          "bug "
              + name
              + ": attack is simulation, applications, failover, jobs, links, disks, processes"
              + " or none",
          unknown);
    }
    if (!fields.isEmpty()) {
      throw new PlantedBugException("bug " + name + ": unknown keys " + fields.keySet());
    }
    return bug;
  }

  private static String taken(Map<String, String> fields, String key, String otherwise) {
    String value = fields.remove(key);
    return value == null ? otherwise : value.strip();
  }
}
