package io.holdfast.chaos.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.checker.input.format.Encoded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of the faults. The same seed and settings give the same plan.
 *
 * @param faults in the order of time; those of one lane do not overlap
 */
public record FaultPlan(List<Planned> faults) {
  /** The most faults that can be active at once. */
  public static final int LANES_MAX = 8;

  /** The part of each slot that a fault may last. In the rest the peers come back. */
  private static final double LASTS_MAX = 0.8;

  /** Sorts the faults by time. */
  public FaultPlan {
    faults = faults.stream().sorted(Comparator.comparingLong(Planned::atMillis)).toList();
  }

  /**
   * One planned fault.
   *
   * @param nemesis its name
   * @param atMillis after the first grant, not counting the time in which faults wait for their
   *     holds
   * @param lastsMillis until it is healed
   * @param seed of its random choices
   * @param lane from 0; lanes run concurrently
   * @param shape null in a plan of spaced faults only, which wait neither for every peer to be
   *     ready nor for overdue locks
   * @param follows whether it is the second of a pair. It then waits for nothing but the planned
   *     gap after the fault before it in its lane
   * @param scenes whether it is instead a time for scenes without traffic with this kind of fault,
   *     which come when the workloads have ended
   * @param outlasts whether it {@linkplain Outlasting outlasts} the failure detection. It then hits
   *     the leader, whatever the time limit
   */
  public record Planned(
      String nemesis,
      long atMillis,
      long lastsMillis,
      long seed,
      int lane,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Shape shape,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean follows,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean scenes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean outlasts) {
    /** A fault whose length does not depend on the failure detection. */
    public Planned(
        String nemesis,
        long atMillis,
        long lastsMillis,
        long seed,
        int lane,
        @Nullable Shape shape,
        boolean follows,
        boolean scenes) {
      this(nemesis, atMillis, lastsMillis, seed, lane, shape, follows, scenes, false);
    }

    /** A fault in a plan of spaced faults only. */
    public Planned(String nemesis, long atMillis, long lastsMillis, long seed, int lane) {
      this(nemesis, atMillis, lastsMillis, seed, lane, null, false, false);
    }

    public long endMillis() {
      return atMillis + lastsMillis;
    }

    /** The same at another time. */
    Planned at(long millis) {
      return new Planned(
          nemesis, millis, lastsMillis, seed, lane, shape, follows, scenes, outlasts);
    }

    /** The same without the fault that it follows. */
    Planned alone() {
      return new Planned(
          nemesis, atMillis, lastsMillis, seed, lane, shape, false, scenes, outlasts);
    }
  }

  /**
   * Draws a plan of spaced faults: one in each slot, every kind once before any kind twice.
   *
   * @param nemeses names; none gives an empty plan
   * @param fromMillis start of the first slot
   * @param toMillis end of the last slot
   * @param everyMillis length of a slot; longer if the time is not a multiple of it, shorter if
   *     there would not be one slot for each kind of fault
   * @param lanes each has an independent plan. The first is that of a run without overlap
   */
  public static FaultPlan draw(
      List<String> nemeses,
      long fromMillis,
      long toMillis,
      long everyMillis,
      long seed,
      int lanes) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Planned> planned = new ArrayList<>();
    if (nemeses.isEmpty()) {
      return new FaultPlan(planned);
    }
    long whole = toMillis - fromMillis;
    int slots = (int) Math.max(nemeses.size(), whole / everyMillis);
    long slotMillis = whole / slots;
    for (int lane = 0; lane < lanes; lane++) {
      List<String> bag = new ArrayList<>();
      // Later lanes begin anywhere in the first lane's fault.
      double latest = lane == 0 ? 0.15 : 0.4;
      for (int slot = 0; slot < slots; slot++) {
        if (bag.isEmpty()) {
          bag.addAll(nemeses);
        }
        String nemesis = bag.remove(random.nextInt(bag.size()));
        long at = fromMillis + slot * slotMillis + part(random, slotMillis, 0.05, latest);
        long lasts = spacedMillis(random, slotMillis, everyMillis);
        planned.add(new Planned(nemesis, at, lasts, random.nextLong(), lane));
      }
    }
    return new FaultPlan(planned);
  }

  /**
   * Reads the {@code schedule.json} of a run.
   *
   * @throws IOException if the file is no schedule; the message names the cause
   */
  public static FaultPlan read(Path file) throws IOException {
    return read(file, warning -> {});
  }

  /** The same, with a warning for each fault that states no time. */
  public static FaultPlan read(Path file, Consumer<String> warnings) throws IOException {
    FaultPlan plan;
    try {
      ObjectMapper json = new ObjectMapper();
      String text = Encoded.read(file);
      plan = json.readValue(text, FaultPlan.class);
      for (JsonNode fault : json.readTree(text).path("faults")) {
        if (!fault.hasNonNull("atMillis")) {
          warnings.accept("a fault has no atMillis, so it begins at 0: " + fault);
        }
      }
    } catch (JsonProcessingException e) {
      throw new IOException("it is not a schedule.json: " + e.getOriginalMessage(), e);
    }
    if (plan == null) {
      throw new IOException("it is not a schedule.json: it has no faults");
    }
    for (Planned fault : plan.faults) {
      if (fault.nemesis() == null
          || fault.atMillis() < 0
          || fault.lastsMillis() <= 0
          || fault.lane() < 0
          || fault.lane() >= LANES_MAX) {
        throw new IOException(
            "a fault needs a nemesis, atMillis from 0, lastsMillis from 1 and a lane from 0 to %d: %s"
                .formatted(LANES_MAX - 1, fault));
      }
    }
    return plan;
  }

  /** The names of its faults, each once. */
  public List<String> nemeses() {
    return faults.stream().map(Planned::nemesis).distinct().toList();
  }

  /** When its last fault ends. */
  public long endMillis() {
    return faults.stream().mapToLong(Planned::endMillis).max().orElse(0);
  }

  /** The faults while the workloads run. */
  public FaultPlan withTraffic() {
    return new FaultPlan(faults.stream().filter(it -> !it.scenes()).toList());
  }

  /** The times for scenes without traffic. */
  public List<Planned> scenes() {
    return faults.stream().filter(Planned::scenes).toList();
  }

  /** How long its longest fault or pair lasts. */
  public long longestMillis() {
    return lanes().stream()
        .flatMap(lane -> series(lane).stream())
        .mapToLong(it -> it.get(it.size() - 1).endMillis() - it.get(0).atMillis())
        .max()
        .orElse(0);
  }

  /** The faults of a lane, each in one list with those that follow it. */
  public static List<List<Planned>> series(List<Planned> lane) {
    List<List<Planned>> series = new ArrayList<>();
    for (Planned fault : lane) {
      if (!fault.follows() || series.isEmpty()) {
        series.add(new ArrayList<>());
      }
      series.get(series.size() - 1).add(fault);
    }
    return series;
  }

  /** The faults of each lane. */
  public List<List<Planned>> lanes() {
    return List.copyOf(
        faults.stream()
            .collect(Collectors.groupingBy(Planned::lane, TreeMap::new, Collectors.toList()))
            .values());
  }

  /** How long a spaced fault lasts in a slot of this length. */
  static long spacedMillis(SplittableRandom random, long slotMillis, long everyMillis) {
    return Math.min((long) (LASTS_MAX * everyMillis), part(random, slotMillis, 0.35, 0.6));
  }

  private static long part(SplittableRandom random, long of, double least, double most) {
    return (long) (of * random.nextDouble(least, most));
  }
}
