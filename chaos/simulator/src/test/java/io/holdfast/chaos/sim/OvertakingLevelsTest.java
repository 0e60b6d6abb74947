package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.ProgramRun.Outcome;
import io.holdfast.chaos.sim.SmallProgram.Acquire;
import io.holdfast.chaos.sim.SmallProgram.Client;
import io.holdfast.service.settings.PeerServiceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs generated programs without overtaking (level 6), with eager overtaking (level 7) and with
 * the pause (level 8). A program works if all its requests are granted. {@link #REPORT} lists every
 * request that was granted at an earlier level and fails now.
 */
@Tag("slow")
class OvertakingLevelsTest {
  private static final int PINNED = 500;

  /** The property adds programs to the pinned ones. */
  private static final int PROGRAMS =
      Math.max(PINNED, Integer.getInteger("holdfast.overtaking.programs", PINNED));

  private static final long PAUSE_MILLIS = PeerServiceSettings.Times.DEFAULT.overtakePauseMillis();
  private static final Path REPORT = Path.of("target", "overtaking-levels.txt");

  private static List<Trial> trials = List.of();

  private record Trial(
      SmallProgram program,
      Map<Integer, Outcome> six,
      Map<Integer, Outcome> seven,
      Map<Integer, Outcome> eight) {
    static Trial of(long seed) {
      SmallProgram program = SmallProgram.draw(seed);
      return new Trial(
          program,
          ProgramRun.run(program, 6, PAUSE_MILLIS),
          ProgramRun.run(program, 7, PAUSE_MILLIS),
          ProgramRun.run(program, 8, PAUSE_MILLIS));
    }

    List<Acquire> lostSince(Map<Integer, Outcome> before) {
      return program.requests().stream()
          .filter(it -> before.containsKey(it.number()) && before.get(it.number()).granted())
          .filter(it -> eight.containsKey(it.number()) && !eight.get(it.number()).granted())
          .toList();
    }

    /** Whether no wait at level 6 came near its time limit or the pause. */
    boolean hadTimeToSpare() {
      return works(six)
          && program.requests().stream()
              .allMatch(
                  it ->
                      six.get(it.number()).waitedMillis()
                          < Math.min(
                              PAUSE_MILLIS,
                              Math.max(it.waitMillis() * 3 / 4, it.waitMillis() - 1_000)));
    }
  }

  private static boolean works(Map<Integer, Outcome> outcomes) {
    return outcomes.values().stream().allMatch(Outcome::granted);
  }

  private static List<Trial> where(Predicate<Trial> condition) {
    return trials.stream().filter(condition).toList();
  }

  private static List<Integer> pinnedSeeds(Predicate<Trial> condition) {
    return trials.subList(0, PINNED).stream()
        .filter(condition)
        .map(it -> Math.toIntExact(it.program.seed()))
        .toList();
  }

  @BeforeAll
  static void runAndReport() throws IOException {
    trials = LongStream.rangeClosed(1, PROGRAMS).mapToObj(Trial::of).toList();
    List<String> lines = new ArrayList<>();
    lines.add(summary("both levels", it -> works(it.six) && works(it.seven)));
    lines.add(summary("level 6 only", it -> works(it.six) && !works(it.seven)));
    lines.add(summary("level 7 only", it -> !works(it.six) && works(it.seven)));
    lines.add(summary("neither level", it -> !works(it.six) && !works(it.seven)));
    for (Trial trial : trials) {
      trial.lostSince(trial.six).forEach(it -> lines.add(loss(trial, 6, trial.six, it)));
      trial.lostSince(trial.seven).forEach(it -> lines.add(loss(trial, 7, trial.seven, it)));
    }
    Files.write(REPORT, lines);
  }

  private static String summary(String levels, Predicate<Trial> condition) {
    return "%d programs work at %s, %d of them at level 8"
        .formatted(
            where(condition).size(), levels, where(condition.and(it -> works(it.eight))).size());
  }

  private static String loss(Trial trial, int level, Map<Integer, Outcome> before, Acquire asked) {
    return "seed %d, %s, %s at level %d: %s was granted after %d ms, and fails now"
        .formatted(
            trial.program.seed(),
            trial.program.client(),
            works(before) ? "works" : "has other failures",
            level,
            asked,
            before.get(asked.number()).waitedMillis());
  }

  @Test
  void programsOfLevelSixWithTimeToSpareWork() {
    assertThat(where(Trial::hadTimeToSpare))
        .as("the control")
        .anyMatch(it -> !works(it.seven))
        .as("at level 8")
        .allMatch(it -> works(it.eight));
  }

  /** They need to overtake early, which the programs of level 6 rule out. See decision 33. */
  @Test
  void exactlyTheKnownProgramsOfLevelSevenFail() {
    assertThat(pinnedSeeds(it -> works(it.seven))).hasSize(307);
    assertThat(pinnedSeeds(it -> works(it.seven) && !works(it.eight)))
        .containsExactly(
            13, 14, 19, 21, 27, 97, 101, 180, 182, 183, 204, 220, 226, 230, 234, 267, 281, 293, 308,
            320, 346, 357, 366, 367, 382, 386, 412, 439, 441, 478, 491, 499);
    assertThat(where(it -> it.program.seed() <= PINNED && works(it.seven) && !works(it.eight)))
        .noneMatch(it -> works(it.six));
  }

  @Test
  void exactlyTheKnownProgramsBeginToWork() {
    assertThat(pinnedSeeds(it -> !works(it.seven) && works(it.eight)))
        .containsExactly(32, 244, 271, 300, 305, 328, 373, 422, 481);
  }

  /**
   * A waiter declares nesting only if it holds something. In seed 439, a thread that holds nothing
   * asks for the free lock b behind a multi-lock. At level 7 it passes at once. Now it would pass
   * 750 ms before its limit, but the multi-lock is granted 4 ms earlier and holds b for longer than
   * that. This is the order of arrival, so the request fails as at level 6.
   */
  @Test
  void aWaiterThatHoldsNothingKeepsItsPlaceInTheQueue() {
    Trial trial = trials.get(439 - 1);
    List<Acquire> outermost =
        trial.program.workers().stream()
            .flatMap(it -> it.rounds().stream())
            .map(round -> round.get(0))
            .toList();

    assertThat(trial.program.client()).isEqualTo(Client.WAITER);
    assertThat(trial.lostSince(trial.seven)).singleElement().isIn(outermost);
    assertThat(granted(trial.eight)).isEqualTo(granted(trial.six));
  }

  @Test
  void withoutUndeclaredOvertakingAllProgramsOfLevelSixWork() {
    assertThat(where(it -> works(it.six)))
        .isNotEmpty()
        .allMatch(it -> works(ProgramRun.run(it.program, 8, -1)));
  }

  /** Jobs are left out, because they no longer wait for the first second of a multi-lock. */
  @Test
  void withoutAPauseEveryRequestEndsAsAtLevelSeven() {
    assertThat(where(it -> it.program.client() != Client.JOB))
        .isNotEmpty()
        .allSatisfy(
            it ->
                assertThat(granted(ProgramRun.run(it.program, 8, 0))).isEqualTo(granted(it.seven)));
  }

  private static List<Integer> granted(Map<Integer, Outcome> outcomes) {
    return outcomes.keySet().stream().filter(it -> outcomes.get(it).granted()).toList();
  }
}
