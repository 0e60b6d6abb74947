package io.holdfast.server.storage;

import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of a damaged store, kept as {@code damaged-<n>-<name>}, where n counts the healings of
 * the directory. They stay in the directory, which may be a mount point.
 *
 * <p>A part of a store can look like a whole, older one. So {@code damaged-<n>.moving} exists from
 * before the first file is renamed until after the last, and a start that finds it finishes the
 * job.
 */
final class SetAsideFiles {
  /** Damage after this many healings means a bad disk. Deleting the files resets the count. */
  static final int HEALINGS_MAX = 2;

  private static final Pattern NAME = Pattern.compile("damaged-([1-9]\\d{0,8})(-.+|\\.moving)");

  private SetAsideFiles() {}

  /** How often a store was set aside in a directory with these files. */
  static int healings(Set<String> names) {
    return names.stream().mapToInt(SetAsideFiles::healingOf).max().orElse(0);
  }

  private static int healingOf(String name) {
    Matcher matcher = NAME.matcher(name);
    return matcher.matches() ? Integer.parseInt(matcher.group(1)) : 0;
  }

  private static String marker(int healing) {
    return "damaged-" + healing + ".moving";
  }

  static boolean isOfHealing(String name) {
    return healingOf(name) != 0;
  }

  static boolean isUnfinished(Set<String> names) {
    return names.contains(marker(healings(names)));
  }

  /** Records the decision to set the store aside; {@link #finish} carries it out. */
  static void begin(DiskFiles disk) throws IOException {
    disk.create(marker(healings(disk.list()) + 1)).close();
  }

  /** Completes what was begun, and deletes the copy before it. The result is durable. */
  static void finish(DiskFiles disk) throws IOException {
    Set<String> names = disk.list();
    int healing = healings(names);
    if (healing == 0) {
      return;
    }
    disk.forceDirectory(); // A killed process may have left its last step in the page cache.
    if (!isUnfinished(names)) {
      return;
    }
    for (String name : names) {
      if (FileNames.isOfStore(name)) {
        disk.rename(name, "damaged-" + healing + "-" + name);
      } else if (healingOf(name) != 0 && healingOf(name) < healing) {
        disk.delete(name);
      }
    }
    disk.forceDirectory();
    disk.delete(marker(healing));
    disk.forceDirectory();
  }
}
