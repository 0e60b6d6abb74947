package io.holdfast.chaos.cli;

import io.holdfast.chaos.planted.BugHunter;
import io.holdfast.chaos.planted.Catalogue;
import io.holdfast.chaos.planted.Hunt;
import io.holdfast.chaos.planted.HuntStore;
import io.holdfast.chaos.planted.PlantedBug;
import io.holdfast.chaos.planted.PlantedPage;
import io.holdfast.chaos.planted.Planter;
import io.holdfast.chaos.sim.SimAttack;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import picocli.CommandLine;

/** What {@code holdfast simulate --bug} and {@code --bugs} do. */
final class PlantedBugs {
  /** Tells the command inside the faulty code which bug was planted. */
  static final String PLANTED = "--planted";

  private static final int FOUND = 0;
  private static final int MISSED = 1;
  private static final long BETWEEN_STARTS = 10_000;
  private static final Path PAGE = Path.of("docs", "generated", "planted-bugs.md");

  private final PrintWriter out;
  private final Catalogue catalogue = Catalogue.find();
  private final BugHunter hunter;

  PlantedBugs(PrintWriter out, int jobs) {
    this.out = out;
    this.hunter = new BugHunter(Planter.of(catalogue), jobs, out::println);
  }

  /**
   * Runs the given command again, in the code with the bug.
   *
   * @param control whether a seed is clean under an attack without the bug
   * @return 0 if it found a violation, 1 if it found none, otherwise its own exit code
   */
  @SuppressWarnings("unchecked") // The command, loaded once more, implements the shared interface.
  static int simulate(String name, CommandLine given, BiPredicate<String, Long> control) {
    PlantedBugs planted = new PlantedBugs(given.getOut(), 1);
    PlantedBug bug = planted.catalogue.named(name);
    given.getOut().printf("%s: %s%n", name, bug.title());
    if (bug.attack() == PlantedBug.Attack.NONE) {
      given.getOut().println("There is nothing to plant. " + bug.note());
      return MISSED;
    }
    Object faulty = planted.hunter.load(bug, SimulateCommand.class);
    ((Consumer<BiPredicate<String, Long>>) faulty).accept(control);
    int code =
        new CommandLine(faulty)
            .setOut(given.getOut())
            .setErr(given.getErr())
            .setExitCodeExceptionMapper(RunExit::of)
            .execute(arguments(given.getParseResult().originalArgs(), name));
    if (code == RunExit.VALID && bug.attack() == PlantedBug.Attack.PROCESSES) {
      given.getOut().println("It is in code that the simulation replaces. " + bug.note());
    }
    return code == RunExit.VALID ? MISSED : code == RunExit.INVALID ? FOUND : code;
  }

  /** The arguments of the command, with the bug marked as planted already. */
  private static String[] arguments(List<String> given, String name) {
    List<String> kept = new ArrayList<>(given.subList(given.indexOf("simulate") + 1, given.size()));
    int at = kept.indexOf("--bug");
    if (at >= 0) {
      kept.remove(at + 1);
      kept.remove(at);
    } else {
      kept.remove("--bug=" + name);
    }
    kept.add(PLANTED);
    kept.add(name);
    return kept.toArray(String[]::new);
  }

  /** Makes a jar of a bug's classes, which peers load before the real ones. */
  static Path archive(String name) {
    Catalogue catalogue = Catalogue.find();
    return Planter.of(catalogue).plantJar(catalogue.named(name));
  }

  /**
   * Where bugs are looked for.
   *
   * @param starts how many ranges of this length, each 10,000 seeds after the one before
   */
  record Search(List<SimAttack> attacks, long firstSeed, long lastSeed, int starts) {}

  /**
   * Looks for bugs from several first seeds.
   *
   * @param names of bugs; {@code all} for every one that the simulation has to find
   * @param writesPage whether to write the page of the documentation
   * @return 0 if each was found from most of the first seeds, otherwise 1
   */
  int hunt(List<String> names, Search search, boolean writesPage) throws IOException {
    List<PlantedBug> bugs =
        names.equals(List.of("all"))
            ? catalogue.simulated()
            : names.stream().map(catalogue::named).toList();
    int seedsMax = (int) Math.min(BETWEEN_STARTS, search.lastSeed() - search.firstSeed() + 1);
    List<Long> starts = new ArrayList<>();
    for (int i = 0; i < search.starts(); i++) {
      starts.add(search.firstSeed() + i * BETWEEN_STARTS);
    }
    HuntStore store = new HuntStore(catalogue.root());
    List<Hunt> hunts = new ArrayList<>();
    for (PlantedBug bug : bugs) {
      Hunt hunt = hunter.hunt(bug, search.attacks(), starts, seedsMax);
      hunts.add(hunt);
      store.put(hunt);
      out.println(hunt);
      out.flush();
    }
    if (writesPage) {
      writePage(store);
    }
    return hunts.stream().allMatch(hunt -> hunt.medianSeeds().isPresent()) ? FOUND : MISSED;
  }

  private void writePage(HuntStore store) throws IOException {
    List<Hunt> known = new ArrayList<>();
    for (PlantedBug bug : catalogue.simulated()) {
      store.get(bug).ifPresent(known::add);
    }
    Path page = catalogue.root().resolve(PAGE);
    Files.writeString(page, PlantedPage.of(known, catalogue.all()));
    out.println("written: " + page);
  }
}
