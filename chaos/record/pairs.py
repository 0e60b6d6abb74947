"""The pairs of the track record, whose table in docs/evidence.md links the public reports.

Commands run in a copy of the folder 'drivers', on the hosts that hosts.sh creates.
"""

from dataclasses import dataclass, field
from pathlib import Path

PORT = 7000
POSTGRES = max(Path("/usr/lib/postgresql").glob("*/bin"), default="/usr/bin")
JAVA = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx400m"
JAVA_DRIVER = f'{JAVA} -cp "$DRIVER_KIT:lib/*"'
NODE_DRIVER = 'NODE_PATH="$NODE_PATH:lib/node_modules" node'
NODE = {"node": "nodejs", "npm": "npm"}
REDIS = {"redis-server": "redis-server"}
IOREDIS = "ioredis@5.4.1"
STUCK = "a stuck lock"


@dataclass(frozen=True)
class System:
    version: str
    descriptor: dict[str, object]
    maven: tuple[str, ...] = ()
    npm: tuple[str, ...] = ()
    programs: dict[str, str] = field(default_factory=dict)
    """The Debian package of each program."""


@dataclass(frozen=True)
class Pair:
    faulty: System
    fixed: System
    options: str
    cause: str | None
    """The fault or mark with which the report shows two holders, STUCK, or None for a miss."""
    fixed_is_stuck: bool = False
    """Whether the fixed version has another bug that leaves a lock stuck."""


def hosts(count: int, server: str, **fields: object) -> dict[str, object]:
    find = "p=$(cat {{peer}}.pid 2>/dev/null) && kill -0 $p 2>/dev/null && echo $p"
    record_pid = """sh -c 'echo $$ >$0.pid; exec "$@"' {{peer}} """
    return {
        "hosts": [f"192.0.2.{n + 1}" for n in range(count)],
        "shell": "ip netns exec n{{peer}} sh",
        "port": PORT,
        "start": "mkdir -p {{peer}}; exec " + record_pid + server + " >>{{peer}}.log 2>&1",
        "find": find,
        "stop": f"kill $({find})",
        "logs": "cat {{peer}}.log",
        "timeoutSeconds": 150,
        **fields,
    }


def redis(count: int, driver: str, *, durable: bool = True) -> dict[str, object]:
    server = "redis-server --port {{port}} --dir {{peer}} --protected-mode no --save ''"
    if durable:
        server += " --appendonly yes --appendfsync always"
    ready = {"send": "PING\r\n", "expect": "PONG"}
    return hosts(count, server, ready=ready, driver=driver, promises=["leases"])


def hazelcast(version: str, lock: str, heartbeat_seconds: int, *promises: str) -> System:
    """The members keep their version's default timeouts, which heartbeat_seconds only states."""
    member = (
        JAVA + " -cp 'lib/*' -Dhazelcast.config=Hazelcast" + lock + ".xml -Dhost={{host}}"
        " -Dport={{port}} -Dhazelcast.phone.home.enabled=false"
        " -Dhazelcast.initial.min.cluster.size=3 com.hazelcast.core.server.StartServer"
    )
    descriptor = hosts(
        3,
        member,
        ready={"run": "grep -q 'is STARTED' {{peer}}.log"},
        peerPorts=[PORT],
        failsOverAfter={"seconds": heartbeat_seconds},
        driver=f"{JAVA_DRIVER} Hazelcast{lock}.java",
        promises=promises,
    )
    return System(version, descriptor, maven=(f"com.hazelcast:hazelcast-client:{version}",))


def spring(version: str, jedis: str) -> System:
    library = f"org.springframework.integration:spring-integration-redis:{version}"
    descriptor = redis(1, f"{JAVA_DRIVER} SpringRegistry.java")
    return System(version, descriptor, (library, f"redis.clients:jedis:{jedis}"), programs=REDIS)


def redis_semaphore(version: str) -> System:
    descriptor = redis(1, f"{NODE_DRIVER} semaphore-mutex.js")
    npm = (f"redis-semaphore@{version}", IOREDIS)
    return System(version, descriptor, npm=npm, programs=REDIS | NODE)


def redlock(*, durable: bool) -> System:
    descriptor = redis(3, f"{NODE_DRIVER} redlock-quorum.js", durable=durable)
    version = "fsync always" if durable else "no persistence"
    return System(version, descriptor, npm=("redlock@5.0.0-beta.2", IOREDIS), programs=REDIS | NODE)


def pgbouncer(mode: str) -> System:
    # Both servers refuse to run as root.
    server = "unshare --map-user=65534 --map-group=65534 sh pgbouncer.sh {{port}} " + mode
    descriptor = hosts(1, server, driver=f"{NODE_DRIVER} advisory.js", promises=["connections"])
    programs = {"pgbouncer": "pgbouncer", "initdb": "postgresql"} | NODE
    return System(f"{mode} pooling", descriptor, npm=("pg@8.13.1",), programs=programs)


def redisson(version: str, driver: str = "RedissonWatchdog.java") -> System:
    descriptor = redis(1, f"{JAVA_DRIVER} {driver}")
    return System(version, descriptor, (f"org.redisson:redisson:{version}",), programs=REDIS)


def curator(version: str, driver: str = "CuratorLatch.java", zookeeper: str = "3.9.2") -> System:
    quiet = "-Dlogback.configurationFile=logback.xml"
    # A tick of 500 ms allows sessions of 1 to 10 s, and 0 any number of connections.
    server = (
        f"{JAVA} {quiet} -cp 'lib/*' -Dzookeeper.admin.enableServer=false"
        " org.apache.zookeeper.server.ZooKeeperServerMain {{port}} {{peer}} 500 0"
    )
    descriptor = hosts(
        1,
        server,
        ready={"send": "srvr", "expect": "Mode: standalone"},
        driver=f"{JAVA_DRIVER} {quiet} {driver}",
        promises=["leases"],
    )
    maven = (
        f"org.apache.curator:curator-recipes:{version}",
        f"org.apache.zookeeper:zookeeper:{zookeeper}",
        "io.dropwizard.metrics:metrics-core:4.1.12.1",
        "org.xerial.snappy:snappy-java:1.1.10.5",
    )
    return System(version, descriptor, maven)


CALM = "--faults none --time-limit 30s --rate 20"

PAIRS = {
    "hazelcast": Pair(
        hazelcast("3.8.3", "ILock", 300),
        hazelcast("3.12.13", "FencedLock", 60, "tokens"),
        "--faults partition --time-limit 30s --rate 10 --clients 3",
        cause="partition",
    ),
    "spring-late-unlock": Pair(
        spring("5.1.1.RELEASE", "2.9.0"), spring("6.1.3", "4.3.2"), CALM, cause="late-release"
    ),
    "spring-split-unlock": Pair(
        spring("6.1.2", "4.3.2"), spring("6.1.3", "4.3.2"), CALM, cause="stalled"
    ),
    "redis-semaphore": Pair(
        redis_semaphore("5.3.0"), redis_semaphore("5.3.1"), CALM, cause="revived"
    ),
    "redlock": Pair(
        redlock(durable=False),
        redlock(durable=True),
        "--faults kill --time-limit 40s --rate 20",
        cause="kill",
    ),
    "pgbouncer": Pair(pgbouncer("transaction"), pgbouncer("session"), CALM, cause="no fault"),
    "redisson": Pair(
        redisson("3.13.6"),
        redisson("3.14.0"),
        "--faults kill,client-partition --time-limit 40s --rate 20",
        cause=None,
    ),
    "curator": Pair(
        curator("5.6.0"),
        curator("5.7.0"),
        "--faults kill,pause --time-limit 40s --rate 20",
        cause="revived",
    ),
    "curator-mutex": Pair(
        curator("2.6.0", "CuratorMutex.java mutex", zookeeper="3.5.10"),
        curator("2.7.0", "CuratorMutex.java mutex", zookeeper="3.5.10"),
        CALM,
        cause=STUCK,
    ),
    "curator-semaphore": Pair(
        curator("4.0.1", "CuratorMutex.java semaphore", zookeeper="3.5.10"),
        curator("4.1.0", "CuratorMutex.java semaphore", zookeeper="3.5.10"),
        CALM,
        cause=STUCK,
        fixed_is_stuck=True,
    ),
    "redisson-interrupt": Pair(
        redisson("3.16.2", "RedissonTry.java"),
        redisson("3.16.3", "RedissonTry.java"),
        CALM,
        cause=STUCK,
    ),
}
