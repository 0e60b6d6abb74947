package io.holdfast.chaos.sim;

import io.holdfast.raft.sim.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A few workers that take single locks, nested locks and multi-locks, all in one order. */
record SmallProgram(long seed, Client client, List<Worker> workers) {
  /** How the workers reach the service, which decides what it knows of their nesting. */
  enum Client {
    /** Threads with a waiter, as in Java and in the blocks of Python and Go. */
    WAITER,
    /** Nested {@code holdfast lock} commands, which declare their nesting from level 8. */
    JOB,
    /** A session for each worker, and no waiter. */
    OWN_SESSION,
    /** One session for all, and no waiter. */
    SHARED_SESSION,
    /** A session for each request. */
    STRANGERS
  }

  /** Each round makes its requests one after the other, and then releases all that it got. */
  record Worker(long startMillis, List<List<Acquire>> rounds) {}

  /** A request, and the work that follows its grant. */
  record Acquire(int number, List<String> locks, long waitMillis, long workMillis) {}

  static SmallProgram draw(long seed) {
    RandomGenerator random = new SeededRandom(seed).of("program", 0);
    List<String> locks = List.of("a", "b", "c", "d").subList(0, 2 + random.nextInt(3));
    long holdMillis = SeededRandom.oneOf(random, 100L, 500L, 3_000L, 8_000L);
    boolean nests = random.nextBoolean();
    List<Worker> workers = new ArrayList<>();
    int requests = 0;
    for (int left = 2 + random.nextInt(4); left > 0; left--) {
      List<List<Acquire>> rounds = new ArrayList<>();
      for (int round = random.nextInt(3); round >= 0; round--) {
        List<Acquire> steps = new ArrayList<>();
        for (List<String> step : drawSteps(random, locks, workers.isEmpty(), nests)) {
          long waitMillis = holdMillis * SeededRandom.oneOf(random, 1, 2, 4, 8);
          long workMillis = SeededRandom.between(random, holdMillis / 10, holdMillis);
          steps.add(new Acquire(requests++, step, waitMillis, workMillis));
        }
        rounds.add(steps);
      }
      workers.add(new Worker(SeededRandom.between(random, 0, holdMillis), rounds));
    }
    return new SmallProgram(seed, SeededRandom.oneOf(random, Client.values()), workers);
  }

  private static List<List<String>> drawSteps(
      RandomGenerator random, List<String> locks, boolean multiLock, boolean nests) {
    List<String> some = new ArrayList<>(locks);
    int count = 2 + random.nextInt(locks.size() - 1);
    while (some.size() > count) {
      some.remove(random.nextInt(some.size()));
    }
    if (multiLock || random.nextInt(8) == 0) {
      return List.of(some);
    }
    if (!nests || random.nextInt(3) == 0) {
      return List.of(List.of(some.get(random.nextInt(count))));
    }
    return random.nextInt(4) == 0
        ? List.of(some.subList(0, 1), some.subList(1, count))
        : some.stream().map(List::of).toList();
  }

  List<Acquire> requests() {
    return workers.stream().flatMap(it -> it.rounds().stream()).flatMap(List::stream).toList();
  }
}
