package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.JobTiming;
import io.holdfast.api.LockMode;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.HoldView;
import io.holdfast.raft.EntryId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the steps of a {@link GoldenLog} that begins at one feature level and rises to another, or
 * stays. It has three parts: {@link GoldenScenes}, random commands, and a full state.
 *
 * <p>A new level N needs the logs of N to N and of N - 1 to N. With the test classes and the
 * modules {@code locks}, {@code api} and {@code raft} on the class path, run {@code GoldenCommands
 * src/test/golden FROM TO}, and then {@code GoldenLog FILE}. For a level that has been released,
 * run the latter with that release's modules.
 */
final class GoldenCommands {
  private static final int COMMANDS_PER_DIGEST = 40;
  private static final int RANDOM_COMMANDS = 400;
  private static final int CROWD_COMMANDS = 200;
  private static final long SMALL_STATE_BYTES = 12_000;

  private final List<String> steps = new ArrayList<>();
  private final Random random;

  /** So that a repeated command is repeated exactly. */
  private final Map<Command, Command> variants = new HashMap<>();

  private LockStateMachine machine = new LockStateMachine();
  private long index;

  private GoldenCommands(long seed) {
    random = new Random(seed);
  }

  public static void main(String[] arguments) throws IOException {
    int from = Integer.parseInt(arguments[1]);
    int to = Integer.parseInt(arguments[2]);
    GoldenCommands commands = new GoldenCommands(100L * from + to);
    commands.addScenes(from, to);
    commands.addRandomCommands(from, to);
    commands.addFullState(from, to);
    GoldenLog.write(Path.of(arguments[0], fileName(from, to)), commands.steps);
  }

  static String fileName(int from, int to) {
    return from == to ? "level-" + to + ".gz" : "rise-" + from + "-to-" + to + ".gz";
  }

  private void addScenes(int from, int to) {
    begin(MachineSizes.DEFAULT.stateBytesMax(), from);
    GoldenScenes scenes = new GoldenScenes(this);
    scenes.retries(() -> activate(to));
    scenes.rules();
    if (from == to && to <= Feature.SEPARATE_HOLDS.level()) {
      scenes.longSearches();
    }
    if (Feature.PERIODS.level() == to + 1) {
      add(new Command.ResetJob("too-early", LockName.of("job")));
    }
  }

  private void addRandomCommands(int from, int to) {
    begin(MachineSizes.DEFAULT.stateBytesMax(), from);
    RandomCommands commands = new RandomCommands(random.nextLong(), 0);
    Supplier<Command> next = () -> commands.next(machine, 1);
    draw(RANDOM_COMMANDS / 2, next, commands::opened);
    activate(to);
    draw(RANDOM_COMMANDS / 2, next, commands::opened);
    query("snapshot");
  }

  private void addFullState(int from, int to) {
    begin(SMALL_STATE_BYTES, from);
    CrowdCommands commands = new CrowdCommands(random, machine, 4);
    draw(CROWD_COMMANDS / 2, commands::next, commands::opened);
    activate(to);
    draw(CROWD_COMMANDS / 2, commands::next, commands::opened);
    digest();
    if (from == to && to == Feature.RESPONSE_EVICTION.level()) {
      begin(SMALL_STATE_BYTES / 4, to);
      new GoldenScenes(this).minimums();
    }
  }

  private void begin(long stateBytesMax, int level) {
    steps.add("new=" + stateBytesMax);
    machine = new LockStateMachine(new MachineSizes(stateBytesMax, 1));
    index = 0;
    activate(level);
  }

  private void activate(int level) {
    if (level > level()) {
      digest();
      add(new Command.Activate(level));
      digest();
    }
  }

  private void draw(int count, Supplier<Command> next, LongConsumer opened) {
    long end = index + count;
    while (index < end) {
      Command command = variants.computeIfAbsent(next.get(), this::variant);
      if (CommandCodec.levelOf(command) <= level()
          && add(command) instanceof CommandResult.SessionOpened session) {
        opened.accept(session.session());
      }
    }
  }

  /** The command with fields of the enabled level, and with no others. */
  private Command variant(Command command) {
    boolean separate = has(Feature.SEPARATE_HOLDS);
    if (command instanceof Command.OpenSession it && !has(Feature.ADDRESSES)) {
      return new Command.OpenSession(it.nonce(), it.ttlMillis(), it.metadata(), it.principal(), "");
    } else if (command instanceof Command.Acquire it) {
      PeriodClaim period = it.mode().lockMode().isAlone() ? period() : null;
      boolean mayCache =
          period == null && it.holdMillis() == 0 && it.mode().lockMode() != LockMode.SEMAPHORE;
      return new Command.Acquire(
          it.request(),
          it.lock(),
          it.owner(),
          it.mode(),
          it.waitMillis(),
          separate ? it.holdMillis() : 0,
          separate ? it.actor() : null,
          mayCache && sometimes(Feature.CACHING),
          using(it.request().session()),
          period);
    } else if (command instanceof Command.AcquireAll it) {
      return new Command.AcquireAll(
          it.request(),
          it.owner(),
          it.items(),
          it.waitMillis(),
          separate ? it.holdMillis() : 0,
          separate ? it.actor() : null,
          using(it.request().session()));
    } else if (command instanceof Command.Release it) {
      RunOutcome ran = random.nextBoolean() ? RunOutcome.SUCCEEDED : RunOutcome.FAILED;
      RunOutcome outcome = sometimes(Feature.PERIODS) ? ran : null;
      return new Command.Release(
          it.request(),
          it.lock(),
          it.owner(),
          it.token(),
          separate ? it.keepMillis() : 0,
          outcome,
          outcome != null && sometimes(Feature.JOB_HISTORY) ? Integer.valueOf(3) : null,
          it.workEnded() && has(Feature.REVOCATION_DELAY),
          it.maxHold() && has(Feature.REVOCATION_DELAY));
    }
    return command;
  }

  private @Nullable PeriodClaim period() {
    if (!sometimes(Feature.PERIODS)) {
      return null;
    }
    long period = 1 + index / 60 + random.nextInt(2);
    PeriodClaim.Terms terms =
        new PeriodClaim.Terms(
            JobTiming.UNKNOWN.endingAt(period + 1, period + 2),
            500L * random.nextInt(2),
            random.nextBoolean(),
            sometimes(Feature.EVERY_START_CONFIRMED),
            12);
    return new PeriodClaim(
        period, period + 2, "UTC", random.nextInt(3), has(Feature.JOB_HISTORY) ? terms : null);
  }

  private List<HoldRef> using(long session) {
    List<HoldView> holds = machine.sessions().holds(session);
    return holds.isEmpty() || !sometimes(Feature.CACHING)
        ? List.of()
        : List.of(new HoldRef(holds.get(0).lock(), holds.get(0).holder().token()));
  }

  private boolean sometimes(Feature feature) {
    return has(feature) && random.nextInt(3) == 0;
  }

  boolean has(Feature feature) {
    return feature.isIn(level());
  }

  private int level() {
    return machine.level();
  }

  CommandResult add(Command command) {
    byte[] bytes = CommandCodec.encode(command, has(Feature.PERIODS) ? 1 + index / 60 : 0);
    CommandResult result = machine.apply(new EntryId(1, ++index), bytes);
    steps.add(HexFormat.of().formatHex(bytes));
    if (result instanceof CommandResult.Deadlock && has(Feature.OVERTAKING)) {
      query("cycle-wait");
    }
    if (index % COMMANDS_PER_DIGEST == 0) {
      digest();
    }
    return result;
  }

  void digest() {
    query("digest");
  }

  void query(String step) {
    steps.add(step);
  }
}
