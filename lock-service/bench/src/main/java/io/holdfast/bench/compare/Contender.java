package io.holdfast.bench.compare;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A system that is compared.
 *
 * @param durability where an acknowledged lock is stored
 * @param factory class name of its {@code LockSystem.Factory}
 * @param failsOver whether its members are killed and restarted to measure the outage
 * @param zones the number of its members if each is in a zone of its own, and otherwise 0
 */
record Contender(
    String id,
    String title,
    String durability,
    String factory,
    boolean failsOver,
    Requirement requirement,
    int zones) {
  private static final String FSYNC = "majority, fsync";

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
          of(
              "holdfast-secured",
              "Holdfast, secured",
              FSYNC,
              "io.holdfast.bench.holdfast.Holdfast$Secured",
              true,
              Requirement.nothing()),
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

  static final Contender REDIS_MEMORY = parse("redis-memory");
  static final Contender FIVE_PEERS = HOLDFAST.variant("5-peers", "5 peers", "FivePeers");
  static final Contender LARGE = HOLDFAST.variant("large", "large heap", "Large");

  static final Contender DELAYED_BASELINE =
      BASELINE.variant("delay", "default gather-micros", "Delayed");

  /** With a delay between peers; the default settings come first. */
  static final List<Contender> DELAYED =
      List.of(
          HOLDFAST.variant("delay", "default gather-micros", "Delayed"),
          HOLDFAST.variant("delay-gather-0", "gather-micros 0", "DelayedWithoutGathering"),
          HOLDFAST.variant("delay-gather-3000", "gather-micros 3000", "DelayedWithLongGathering"),
          DELAYED_BASELINE);

  static final List<Contender> SHORT_TIMEOUTS =
      Stream.of("zookeeper", "etcd")
          .map(id -> parse(id).variant("short-timeouts", "Holdfast's timeouts", "ShortTimeouts"))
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

  Contender forBursts(boolean tls) {
    return tls
        ? variant("burst-tls", "burst with TLS", "BurstsWithTls")
        : variant("burst", "burst", "Bursts");
  }

  Contender spreadOver(int members) {
    return new Contender(
        id + "-zones-" + members,
        title + ", " + members + " zones",
        durability,
        factory,
        false,
        requirement,
        members);
  }

  /** The systems, and the other configurations of them that some parts start. */
  static List<Contender> withVariants() {
    return Stream.concat(
            Stream.of(
                ALL,
                SHORT_TIMEOUTS,
                List.of(BASELINE, FIVE_PEERS, LARGE),
                DELAYED,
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

  /** The same system, started by another factory of the same class. */
  private Contender variant(String suffix, String remark, String otherFactory) {
    return of(
        id + "-" + suffix,
        title + ", " + remark,
        durability,
        factory.substring(0, factory.indexOf('$') + 1) + otherFactory,
        failsOver,
        requirement);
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
    return new Contender(id, title, durability, factory, failsOver, requirement, 0);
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
