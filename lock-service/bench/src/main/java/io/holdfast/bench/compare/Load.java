package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Workload;
import java.util.List;

/** One kind of load; its text is how the command line names it. */
sealed interface Load permits Load.Pairs, Load.Named {
  int COLD_SECONDS = 10;

  /** What warms a system's members and clients. The first is also measured cold. */
  List<Load> WARM_UP = List.of(new Pairs(64, 64), new Pairs(16, 1));

  Load CACHED = new Pairs(64, 64).cached();
  Load CACHED_CONTENDED = new Pairs(16, 1).cached();

  /** The uncached load that takes turns with {@link #CACHED}. */
  Load BESIDE_CACHED = new Pairs(64, 64).named("-beside-cached", "");

  Load HAND_OVER = handOver("handover", "hand-over by release", false);
  Load RECALL = handOver("handover-recall", "hand-over by recall", true);

  /** 64 clients with a lock each, while this many other locks are held. */
  static Load amongHeld(int locks) {
    return new Pairs(64, 64)
        .named("-held-" + locks, ", " + ReportTable.whole(locks) + " others held");
  }

  /** A load as the first one of a cluster that has just started. */
  static Load cold(Load load) {
    return new Named(
        load + "-cold", load.title() + ", first " + COLD_SECONDS + " s", load.workload());
  }

  /** Acquires that are due at a fixed rate, on a warm cluster. */
  static Load arrivals(String perSecond) {
    return arrivals(perSecond, "", "warm");
  }

  /** Acquires that are due at a fixed rate, as the first load of a cluster. */
  static Load coldArrivals(String perSecond) {
    return arrivals(perSecond, "-cold", "new cluster");
  }

  private static Load arrivals(String text, String suffix, String state) {
    int perSecond = count(text, text);
    String id = "arrivals-" + perSecond + suffix;
    Workload workload =
        new Workload.Arrivals(perSecond, Workload.Arrivals.CLIENTS, "compare/" + id + "/", false);
    return new Named(id, ReportTable.whole(perSecond) + " acquires/s, " + state, workload);
  }

  private static Load handOver(String id, String title, boolean recall) {
    return new Named(id, title, new Workload.HandOver(recall, "compare/" + id + "/"));
  }

  String title();

  /** The load that a worker runs. */
  Workload workload();

  /**
   * Acquire and release.
   *
   * @param clients competitors at once, 1 or more
   * @param locks locks they share, 1 to {@code clients}
   */
  record Pairs(int clients, int locks) implements Load {
    /** Reads {@code CLIENTSxLOCKS}, such as {@code 64x64}. */
    static Pairs parse(String text) {
      String[] numbers = text.split("x", -1);
      if (numbers.length != 2) {
        throw new IllegalArgumentException(
            "'" + text + "' is not CLIENTSxLOCKS, as in 64x64 or 16x1");
      }
      int clients = count(numbers[0], text);
      int locks = count(numbers[1], text);
      if (locks > clients) {
        throw new IllegalArgumentException(
            "'" + text + "' has more locks than clients; each client uses one");
      }
      return new Pairs(clients, locks);
    }

    @Override
    public String title() {
      return counted(clients, "client") + ", " + counted(locks, "lock");
    }

    @Override
    public Workload workload() {
      return new Workload.Pairs(clients, locks, "compare/" + this + "/", false);
    }

    private Load named(String suffix, String remark) {
      return new Named(this + suffix, title() + remark, workload());
    }

    private Load cached() {
      Workload workload = new Workload.Pairs(clients, locks, "compare/cached/" + this + "/", true);
      return new Named(this + "-cached", title() + ", cached", workload);
    }

    private static String counted(int number, String what) {
      return number + " " + what + (number == 1 ? "" : "s");
    }

    @Override
    public String toString() {
      return clients + "x" + locks;
    }
  }

  /** A load that belongs to one part of the comparison. */
  record Named(String id, String title, Workload workload) implements Load {
    @Override
    public String toString() {
      return id;
    }
  }

  /** A whole number from 1 to 9999. */
  private static int count(String number, String text) {
    if (!number.matches("[1-9][0-9]{0,3}")) {
      throw new IllegalArgumentException(
          "'" + text + "': '" + number + "' is not a number from 1 to 9999");
    }
    return Integer.parseInt(number);
  }
}
