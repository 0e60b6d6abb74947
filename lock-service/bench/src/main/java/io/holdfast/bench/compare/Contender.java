package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Setup;
import io.holdfast.bench.worker.Setup.Trait;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A system that is compared.
 *
 * @param durability where an acknowledged lock is stored
 * @param factory class name of its {@code LockSystem.Factory}
 * @param failsOver whether its members are killed and restarted to measure the outage
 */
record Contender(
    String id,
    String title,
    String durability,
    String factory,
    boolean failsOver,
    Requirement requirement,
    Setup setup) {
  private static final String FSYNC = "majority, fsync";
  private static final Setup DELAY = Setup.DEFAULT.with(Trait.DELAYED);

  /** All clients have one address here, which would count as one client. */
  private static final Setup NO_SHARES = Setup.DEFAULT.withSettings("limit.share-percent = 100");

  /** Holdfast's peers log their pauses. */
  private static final Setup WATCHED =
      Setup.DEFAULT.withSettings("log.level = debug").withJvmOptions("-Xlog:gc");

  private static final Setup LARGE_STATE =
      WATCHED.withSettings("limit.share-percent = 100").withJvmOptions("-Xmx4g");

  /** Holdfast comes first, next to the systems most like it. */
  static final List<Contender> ALL =
      List.of(
          of(
              "holdfast",
              "Holdfast",
              FSYNC,
              "io.holdfast.bench.holdfast.Holdfast$Factory",
              true,
              Requirement.nothing()),
          new Contender(
              "holdfast-secured",
              "Holdfast, secured",
              FSYNC,
              "io.holdfast.bench.holdfast.Holdfast$Factory",
              true,
              Requirement.nothing(),
              Setup.DEFAULT.with(Trait.SECURED)),
          of(
              "zookeeper",
              "ZooKeeper",
              FSYNC,
              "io.holdfast.bench.rivals.zookeeper.ZooKeeper$Factory",
              true,
              Requirement.libraries("zookeeper")),
          of(
              "etcd",
              "etcd",
              FSYNC,
              "io.holdfast.bench.rivals.etcd.Etcd$Factory",
              true,
              Requirement.program("etcd", "etcd-server", "etcd")),
          of(
              "redis-fsync",
              "Redis with fsync",
              "master, fsync",
              "io.holdfast.bench.rivals.redis.Redis$Fsync",
              false,
              Requirement.program("redis-server", "redis-server", "redis")),
          of(
              "redis-memory",
              "Redis in memory",
              "master, memory",
              "io.holdfast.bench.rivals.redis.Redis$Memory",
              false,
              Requirement.program("redis-server", "redis-server", "redis")),
          of(
              "hazelcast",
              "Hazelcast",
              "majority, memory",
              "io.holdfast.bench.rivals.hazelcast.HazelcastCp$Factory",
              false,
              Requirement.libraries("hazelcast")),
          of(
              "postgres-leases",
              "PostgreSQL leases",
              "primary and standby, fsync",
              "io.holdfast.bench.rivals.postgres.Postgres$Leases",
              false,
              Requirement.program("postgres", "postgresql", "postgres")),
          of(
              "postgres-advisory",
              "PostgreSQL advisory",
              "one server, memory",
              "io.holdfast.bench.rivals.postgres.Postgres$Advisory",
              false,
              Requirement.program("postgres", "postgresql", "postgres")));

  static final Contender HOLDFAST = parse("holdfast");

  static final Contender SECURED = parse("holdfast-secured");

  /** These run only if {@code --systems} names them. */
  static final List<Contender> ON_REQUEST =
      List.of(SECURED, parse("postgres-leases"), parse("postgres-advisory"));

  /** The build that {@code --baseline} names. */
  static final Contender BASELINE =
      of("baseline", "Baseline", FSYNC, HOLDFAST.factory, true, HOLDFAST.requirement);

  static final Contender ETCD = parse("etcd");
  static final Contender REDIS_MEMORY = parse("redis-memory");
  static final Contender FIVE_PEERS =
      HOLDFAST.variant("5-peers", "5 peers", Setup.DEFAULT.withMembers(5));
  static final Contender LARGE =
      HOLDFAST.variant(
          "large",
          "large heap",
          NO_SHARES
              .withSettings("limit.locks = 100000000")
              .withJvmOptions("-Xmx4g", "-XX:+UseG1GC"));

  static final Contender AGED = HOLDFAST.variant("aged", "aged", WATCHED);
  static final Contender UNAGED = HOLDFAST.variant("new", "new", WATCHED);
  static final Contender DELAYED_BASELINE =
      BASELINE.variant("delay", "default gather-micros", DELAY);

  /** With a delay between peers; the default settings come first. */
  static final List<Contender> DELAYED =
      List.of(
          HOLDFAST.variant("delay", "default gather-micros", DELAY),
          HOLDFAST.variant(
              "delay-gather-0", "gather-micros 0", DELAY.withSettings("raft.gather-micros = 0")),
          HOLDFAST.variant(
              "delay-gather-3000",
              "gather-micros 3000",
              DELAY.withSettings("raft.gather-micros = 3000")),
          DELAYED_BASELINE);

  static final List<Contender> SHORT_TIMEOUTS =
      Stream.of("zookeeper", "etcd")
          .map(
              id ->
                  parse(id)
                      .variant(
                          "short-timeouts",
                          "Holdfast's timeouts",
                          Setup.DEFAULT.with(Trait.SHORT_TIMEOUTS)))
          .toList();

  /** The systems that can run with a delay between this many members. Holdfast comes first. */
  static List<Contender> inZones(int members) {
    return Stream.of(HOLDFAST, BASELINE, parse("zookeeper"), parse("etcd"))
        .map(it -> it.spreadOver(members))
        .toList();
  }

  /** The systems that can take a burst. */
  static List<Contender> inBursts(boolean tls) {
    return Stream.of(HOLDFAST, BASELINE, parse("zookeeper"), parse("etcd"))
        .map(it -> it.forBursts(tls))
        .toList();
  }

  /** The systems that have a command line. */
  static List<Contender> inCommands(boolean tls) {
    return Stream.of(HOLDFAST, BASELINE, ETCD)
        .map(it -> tls ? it.variant("tls", "TLS", Setup.DEFAULT.with(Trait.CLIENT_TLS)) : it)
        .toList();
  }

  static Contender withSessions(int count) {
    Setup setup = LARGE_STATE.withSettings("limit.sessions = " + (count + 1_000L));
    return HOLDFAST.variant("sessions", "many sessions", setup.withJvmOptions("-XX:+UseSerialGC"));
  }

  static Contender withLocks(int count) {
    Setup setup = LARGE_STATE.withSettings("limit.locks = " + (count + 10_000L));
    return HOLDFAST.variant("locks", "many locks", setup.withJvmOptions("-XX:+UseG1GC"));
  }

  /** Holdfast or etcd with one follower behind a link. No client library takes part. */
  Contender over(Setup.LinkShape link) {
    return new Contender(
        id + "-link-" + link.kilobits() + "-" + link.delayMillis(),
        title
            + ", "
            + ReportTable.whole(link.kilobits())
            + " kbit/s, "
            + link.delayMillis()
            + " ms",
        durability,
        "io.holdfast.bench.links."
            + (isOf(HOLDFAST) ? "LinkedHoldfast" : "LinkedEtcd")
            + "$Factory",
        false,
        Requirement.nothing(),
        setup.over(link));
  }

  Contender forBursts(boolean tls) {
    return tls
        ? variant("burst-tls", "burst with TLS", NO_SHARES.with(Trait.CLIENT_TLS))
        : variant("burst", "burst", NO_SHARES);
  }

  Contender spreadOver(int members) {
    return variant(
        "zones-" + members,
        members + " zones",
        Setup.DEFAULT.with(Trait.IN_ZONES).withMembers(members));
  }

  /** The systems, and the other configurations of them that some parts start. */
  static List<Contender> withVariants() {
    return Stream.concat(
            Stream.of(
                ALL,
                SHORT_TIMEOUTS,
                List.of(BASELINE, FIVE_PEERS, LARGE, AGED, UNAGED),
                DELAYED,
                inCommands(/* tls= */ true),
                inBursts(/* tls= */ false),
                inBursts(/* tls= */ true)),
            IntStream.rangeClosed(ZonePlan.PEERS_MIN, ZonePlan.PEERS_MAX)
                .mapToObj(Contender::inZones))
        .flatMap(List::stream)
        .toList();
  }

  /** Leaves out the baseline and its variants, which only their own section of a report shows. */
  static List<Contender> withoutBaseline(List<Contender> contenders) {
    return contenders.stream().filter(it -> !it.isOf(BASELINE)).toList();
  }

  /** The same system, started in another way. */
  private Contender variant(String suffix, String remark, Setup other) {
    return new Contender(
        id + "-" + suffix,
        title + ", " + remark,
        durability,
        factory,
        failsOver,
        requirement,
        other);
  }

  /** Whether this is the system or a variant of it. */
  boolean isOf(Contender system) {
    return equals(system) || id.startsWith(system.id + "-");
  }

  private static Contender of(
      String id,
      String title,
      String durability,
      String factory,
      boolean failsOver,
      Requirement requirement) {
    return new Contender(id, title, durability, factory, failsOver, requirement, Setup.DEFAULT);
  }

  static Contender parse(String id) {
    return ALL.stream()
        .filter(it -> it.id.equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'" + id + "' is none of " + String.join(", ", ids())));
  }

  static List<String> ids() {
    return ALL.stream().map(Contender::id).toList();
  }
}
