package io.holdfast.chaos.sim;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.Grant;
import io.holdfast.api.JobWaiter;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.SmallProgram.Acquire;
import io.holdfast.chaos.sim.SmallProgram.Client;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs a small program against one simulated peer, without faults. */
final class ProgramRun {
  private static final long MILLI = 1_000_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final String OWNER = "worker";
  private static final Plan PLAN =
      new Plan(
          1,
          1,
          0,
          Set.of(),
          0,
          false,
          new Plan.Node(
              new Timing(1_000, 2_000, 3_000, 0, 1, 0),
              SnapshotPolicy.DEFAULT,
              ReplicationLimits.DEFAULT,
              NodeLimits.DEFAULT),
          new Plan.Clients(HOUR_MILLIS, HOUR_MILLIS, 0, 1),
          new PeerNetwork.Conditions(0, 0, 0, 0, 0, true, false),
          100_000,
          100_001,
          0,
          false);

  /** What became of a request. One that is nested in a failed request is not made. */
  record Outcome(boolean granted, long waitedMillis) {}

  private final SmallProgram program;
  private final int level;
  private final SimWorld world = new SimWorld(1, false);
  private final DirectClient client = new DirectClient("", this::event);
  private final Map<RequestId, Consumer<List<Grant>>> waiting = new HashMap<>();
  private final Map<Integer, Outcome> outcomes = new TreeMap<>();
  private final ServicePeer peer;
  private long ids;
  private int finished;

  private ProgramRun(SmallProgram program, int level, long pauseMillis) {
    this.program = program;
    this.level = level;
    Cluster cluster = new Cluster(world, PLAN, false, world.random());
    peer = cluster.peers().get(0);
    cluster.install(peer, level);
    peer.setOvertakePause(pauseMillis);
    peer.start();
    runUntil(() -> peer.isReadyLeader() && peer.machine().level() == level);
  }

  /** The outcomes by the numbers of the requests. */
  static Map<Integer, Outcome> run(SmallProgram program, int level, long pauseMillis) {
    ProgramRun run = new ProgramRun(program, level, pauseMillis);
    run.open(shared -> program.workers().forEach(worker -> run.start(worker, shared)));
    run.runUntil(() -> run.finished == program.workers().size());
    return run.outcomes;
  }

  private void runUntil(BooleanSupplier done) {
    while (!done.getAsBoolean()) {
      if (!world.stepOnce(HOUR_MILLIS * MILLI) || world.violation().isPresent()) {
        throw new AssertionError(
            program + " is stuck at level " + level + ": " + world.violation());
      }
    }
  }

  private void start(SmallProgram.Worker worker, long shared) {
    open(
        own -> {
          Fiber fiber = new Fiber(worker, program.client() == Client.OWN_SESSION ? own : shared);
          world.afterMillis(worker.startMillis(), fiber::proceed);
        });
  }

  private void open(LongConsumer then) {
    send(
        new Request.OpenSession("nonce-" + ++ids, HOUR_MILLIS, OWNER),
        reply -> then.accept(((Reply.SessionOpened) reply).session()));
  }

  private void send(Request request, Consumer<Reply> then) {
    world.after(0, () -> client.send(peer, request, then));
  }

  private void event(Event event) {
    if (event instanceof Event.Granted it) {
      end(it.requestId(), List.of(new Grant(it.lock(), it.token())));
    } else if (event instanceof Event.GrantedAll it) {
      end(it.requestId(), it.grants());
    } else if (event instanceof Event.WaitEnded it) {
      end(it.requestId(), List.of());
    }
  }

  private void answered(RequestId id, Reply reply) {
    if (reply instanceof Reply.Granted it) {
      end(id, List.of(new Grant(it.lock(), it.token())));
    } else if (reply instanceof Reply.GrantedAll it) {
      end(id, it.grants());
    } else if (reply instanceof Reply.Failed it && it.error() == ErrorCode.DEADLOCK) {
      end(id, List.of());
    } else if (!(reply instanceof Reply.Queued)) {
      throw new AssertionError(program + " gets " + reply);
    }
  }

  private void end(RequestId id, List<Grant> grants) {
    Consumer<List<Grant>> then = waiting.remove(id);
    if (then != null) {
      then.accept(grants);
    }
  }

  /** One worker. After a failure it releases what it holds, and goes on with its next round. */
  private final class Fiber {
    private final List<List<Acquire>> rounds;
    private final long session;
    private final String name = "thread-" + ++ids;
    private final List<Request.Release> releases = new ArrayList<>();
    private int round;
    private int step;

    Fiber(SmallProgram.Worker worker, long session) {
      this.rounds = worker.rounds();
      this.session = session;
    }

    void proceed() {
      if (round == rounds.size()) {
        finished++;
      } else if (step == rounds.get(round).size()) {
        unwind();
      } else if (program.client() == Client.JOB || program.client() == Client.STRANGERS) {
        open(this::acquire);
      } else {
        acquire(session);
      }
    }

    private @Nullable String waiter() {
      if (program.client() == Client.JOB && Feature.PATIENT_OVERTAKING.isIn(level)) {
        return JobWaiter.within(
            releases.isEmpty() ? null : Long.toString(releases.get(0).session()));
      }
      return program.client() == Client.WAITER ? name : null;
    }

    private void acquire(long in) {
      Acquire asked = rounds.get(round).get(step++);
      RequestId id = RequestId.of("acquire-" + asked.number());
      long sentNanos = world.now();
      waiting.put(
          id,
          grants -> {
            outcomes.put(
                asked.number(), new Outcome(!grants.isEmpty(), (world.now() - sentNanos) / MILLI));
            grants.forEach(
                it ->
                    releases.add(
                        0,
                        new Request.Release(
                            in, RequestId.of("release-" + ++ids), it.lock(), OWNER, it.token())));
            if (grants.isEmpty()) {
              unwind();
            } else {
              world.afterMillis(asked.workMillis(), this::proceed);
            }
          });
      List<String> locks = asked.locks();
      send(
          locks.size() > 1
              ? new Request.AcquireAll(
                  in, id, 0, locks, OWNER, asked.waitMillis(), 0, waiter(), null)
              : new Request.Acquire(
                  in,
                  0,
                  id,
                  0,
                  locks.get(0),
                  OWNER,
                  AcquireMode.exclusive(),
                  asked.waitMillis(),
                  0,
                  waiter(),
                  null),
          reply -> answered(id, reply));
    }

    private void unwind() {
      if (releases.isEmpty()) {
        round++;
        step = 0;
        proceed();
      } else {
        send(releases.remove(0), released -> unwind());
      }
    }
  }
}
