"""A client leaves a peer because another one has served it. In virtual time, without sockets."""

import json
import logging
import random
import selectors
import time
import unittest
from contextlib import ExitStack, suppress
from unittest import mock

from scripted_peer import PROBE_SESSION, SESSION

import holdfast
from holdfast import _dial, _engine, _loop, _reads, _scheduler, _search
from holdfast._scheduler import sleep
from holdfast._threads import Outcome

PEERS = ["192.0.2.1:1", "192.0.2.2:1", "192.0.2.3:1"]
"""Only names of simulated peers."""
TTL = 10
LATENCY = 0.001
FAILURES = ["hung", "cut off", "leaderless", "leaving"]
logging.getLogger("holdfast").setLevel(logging.ERROR)


class Clock(selectors.SelectSelector):
    """Lets the time pass for which the event loop would wait."""

    now = 1000.0

    def select(self, timeout=None):
        self.now += timeout + 1e-6
        return []


class Line:
    """The transport of one connection, and the peer at its other end."""

    def __init__(self, world, connection, peer):
        self.world, self.connection, self.peer = world, connection, peer
        self.is_open = True
        self.ops = []
        connection.closed.subscribe(self.abort)

    def abort(self):
        self.is_open = False

    def write(self, data):
        if data.startswith(b"GET"):
            upgrade = b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: holdfast/1\r\n\r\n"
            self.deliver(upgrade, self.world.handshake)
            return
        request = json.loads(data[4:])
        op = "probe" if request.get("session") == PROBE_SESSION else request["op"]
        self.ops.append(op)
        failure = self.world.failure(self.peer)
        if op in ("hello", "cluster", "watch") or request.get("stale") or not failure:
            self.tell({"id": request["id"], "ok": True, **self.answer(op, request)})
        elif failure != "cut off":
            refusal = {"ok": False, "error": "no-leader", "definite": True, "retry": True}
            self.tell({"id": request["id"], **refusal}, 1.2 if failure == "leaderless" else LATENCY)
        if op == "hello" and self.world.sends_away(self.peer):
            self.tell({"event": "goingAway"}, 2 * LATENCY)

    def answer(self, op, request):
        limits = {"requestsInFlightMax": 999}
        return {
            "hello": {
                "peer": self.peer,
                "level": 10,
                "cluster": self.world.cluster,
                "limits": limits,
            },
            "probe": {"ok": False, "error": "session-expired"},
            "openSession": {"session": SESSION, "ttlMillis": TTL * 1000},
            "acquire": {"result": "granted", "lock": request.get("lock"), "token": 1},
            "getLock": {"holders": [], "waiting": 0},
            "watch": {"watch": 1},
            "cluster": {"peers": [{"clientAddress": it} for it in self.world.members]},
        }.get(op, {})

    def tell(self, message, delay=None):
        body = json.dumps(message).encode()
        self.deliver(len(body).to_bytes(4, "big") + body, delay or self.world.latency)

    def deliver(self, data, delay):
        def arrive():
            if self.is_open and self.world.failure(self.peer) != "hung":
                self.connection.data_received(data)

        self.world.engine.loop.call_at(time.monotonic() + delay, arrive)


class World:
    """The engine of one client, and the peers that it reaches."""

    def __init__(self, endpoints):
        self.lines = []
        self.cluster = "one"
        self.members = []
        self.handshake = self.latency = LATENCY
        self.peer_at = lambda address: address
        self.failure = lambda peer: None
        self.sends_away = lambda peer: self.failure(peer) == "leaving"
        self.client = holdfast.Client(endpoints, ttl=TTL)
        self.engine = _engine.Engine(self.client._settings)

    async def dial(self, loop, connection, targets, tls):
        line = Line(self, connection, self.peer_at(connection.address))
        self.lines.append(line)
        connection.state.is_connected = True
        connection.connection_made(lambda data: line.write(data))

    async def finish(self, task, seconds=100 * TTL):
        await _scheduler.first(task, until=time.monotonic() + seconds)
        assert task.done, f"not finished within {seconds} s"
        return task.result()

    def open_lines(self):
        return [it for it in self.lines if it.is_open]

    def fail(self, how, peer=None):
        """Of one peer, or of all."""
        self.failure = lambda it: how if peer in (None, it) else None
        for line in self.open_lines():
            if self.sends_away(line.peer):
                line.tell({"event": "goingAway"})

    async def acquire(self, name, wait=0, engine=None):
        (hold,) = await (engine or self.engine).acquire(self.client.lock(name, wait=wait)._terms)
        return hold

    async def warm_up(self):
        """Has so many requests served that the client follows the leader."""
        for _ in range(_search.WARM_REQUESTS):
            await _reads.read(self.engine.link, "x")

    async def read_stale(self):
        while True:
            with suppress(holdfast.UnavailableError):
                await self.engine.link.read({"op": "getLock", "lock": "x", "stale": True})
            await sleep(0.25)


class ChoiceOfPeerTest(unittest.TestCase):
    def play(self, story, endpoints=PEERS, seed=0):
        clock = Clock()
        self.addCleanup(random.setstate, random.getstate())
        random.seed(seed)
        with ExitStack() as patches:
            patches.enter_context(mock.patch("time.monotonic", lambda: clock.now))
            patches.enter_context(mock.patch("time.time", lambda: clock.now))
            patches.enter_context(mock.patch.object(_loop, "_selector", lambda: clock))
            patches.enter_context(mock.patch.object(_loop.Loop, "start"))
            world = World(endpoints)
            patches.enter_context(mock.patch.object(_dial, "dial", world.dial))
            loop = world.engine.loop
            log = patches.enter_context(mock.patch.object(_scheduler, "log"))
            playing = loop.spawn(world.finish(loop.spawn(story(world))))
            try:
                while not playing.done:
                    loop.turn()
            finally:
                world.engine.end()
        playing.result()
        self.assertEqual((log.mock_calls, world.open_lines()), ([], []))

    def test_one_failed_peer_costs_no_lease_and_no_try(self):
        async def story(world):
            if balanced:  # Chooses the failed peer up to three times in a row.
                stride, peers = case.randint(1, 4), case.choice([3, 5])
                world.peer_at = lambda _: f"peer {len(world.lines) // stride % peers}"
            if case.random() < 0.5:
                world.engine.loop.spawn(world.read_stale())
            if idle := case.random() < 0.25:
                await _reads.read(world.engine.link, "x")
            else:
                hold = await world.acquire("x")
            await sleep(case.uniform(1.5, 5.5))
            (first,) = world.lines
            world.fail(how, first.peer)
            await sleep(case.uniform(0, 5))
            tried = await world.acquire("y")
            await sleep(2 * TTL)
            self.assertTrue(tried.session.is_alive() and (idle or hold.session.is_alive()))
            (last,) = world.open_lines()
            self.assertNotEqual(last.peer, first.peer)
            self.assertLessEqual(len(world.lines), 5 if balanced else 2)

        for how in FAILURES:
            for seed in range(15):
                case = random.Random(seed)
                balanced = case.random() < 0.5
                with self.subTest(how, seed=seed):
                    self.play(story, PEERS[:1] if balanced else PEERS, seed)

    def test_a_busy_peer_gets_one_handshake_from_each_client(self):
        async def story(world):
            world.members = PEERS
            hold = await world.acquire("x")
            (first,) = world.lines
            world.handshake = TTL / 4 - 0.1
            if how == "broken":
                first.is_open = False
                first.connection.connection_lost(None)
            else:
                world.fail(how, first.peer)
            await sleep(2 * TTL)
            self.assertTrue(hold.session.is_alive())
            addresses = [it.connection.address for it in world.lines[1:]]
            self.assertCountEqual(addresses, set(addresses))
            second, third = (it.connection.state.dialed_at for it in world.lines[1:3])
            self.assertGreaterEqual(third - second, 0.75e9)
            self.assertEqual(world.open_lines(), world.lines[1:2])

        for how in "hung", "leaving", "broken":
            with self.subTest(how):
                self.play(story)

    def test_another_address_of_the_hung_peer_costs_no_try(self):
        async def story(world):
            world.members = PEERS
            world.peer_at = lambda address: address if address in PEERS else PEERS[1]
            await world.acquire("x")
            world.lines[0].tell(
                {"event": "leader", "leader": {"peer": PEERS[0], "clientAddress": PEERS[0]}}
            )
            await sleep(0.1)
            await world.warm_up()
            await sleep(1)
            (used,) = world.open_lines()
            self.assertEqual(used.peer, PEERS[0])
            world.peer_at = lambda address: address if address in PEERS else PEERS[0]
            world.fail("hung", used.peer)
            await world.finish(world.engine.loop.spawn(world.acquire("y")), 2.2)

        for seed in range(10):
            with self.subTest(seed=seed):
                self.play(story, ["192.0.2.9:1"], seed)

    def test_without_a_majority_the_client_stays_and_asks_little(self):
        async def story(world):
            await world.acquire("x")
            (first,) = world.lines
            world.engine.loop.spawn(
                _reads.Observation("x", None, None).next_leader(world.engine.link)
            )
            world.fail(how)
            for _ in range(60):
                for line in world.open_lines():
                    line.tell({"event": "goingAway"})
                await sleep(1)
                self.assertTrue(first.is_open)
                self.assertLessEqual(len(world.open_lines()), 2 + len(PEERS))
            self.assertLess(len(world.lines), 50)
            others = [op for line in world.lines[1:] for op in line.ops]
            self.assertEqual(set(others), {"hello", "probe"})
            self.assertLess(len(others), 600)
            world.fail(None)
            await world.acquire("y", wait=5)
            await sleep(5)
            self.assertEqual(len(world.open_lines()), 1)

        for how in FAILURES[1:]:
            with self.subTest(how):
                self.play(story)

    def test_a_peer_that_serves_and_sends_every_connection_away_causes_no_storm(self):
        async def story(world):
            world.sends_away = lambda peer: True
            hold = await world.acquire("x")
            await sleep(2 * TTL)
            self.assertTrue(hold.session.is_alive())
            self.assertLess(len(world.lines), 100)
            self.assertLess(sum(len(it.ops) for it in world.lines), 500)

        self.play(story, PEERS[:1])

    def test_a_slow_call_at_a_peer_that_serves_opens_no_connection(self):
        async def story(world):
            await world.acquire("x")
            (line,) = world.lines
            write = line.write
            line.write = lambda data: b"getLock" in data or write(data)
            with self.assertRaises(holdfast.UnavailableError):
                await _reads.read(world.engine.link, "x")
            self.assertEqual(world.lines, [line])
            self.assertIn(line.ops.count("probe"), range(10, 101))

        self.play(story)

    def test_a_new_client_with_time_to_spare_adds_no_load_to_a_slow_cluster(self):
        async def story(world):
            world.handshake, world.latency = 0.9, 0.7
            await world.acquire("x", wait=60)
            (line,) = world.lines
            self.assertNotIn("probe", line.ops)

        for seed in range(10):
            with self.subTest(seed=seed):
                self.play(story, seed=seed)

    def test_a_try_is_hurried_while_its_session_is_being_opened(self):
        async def story(world):
            await _reads.read(world.engine.link, "x")
            world.fail("hung", world.lines[0].peer)
            await world.finish(world.engine.loop.spawn(world.acquire("x")), 0.5)

        self.play(story)

    def test_a_keep_alive_and_the_periodic_read_of_an_observer_are_hurried(self):
        async def story(world):
            link = world.engine.link
            if due == TTL / 3:
                await world.acquire("x")
            else:
                link.loop.spawn(_reads.Observation("x", None, None).next_leader(link))
            await sleep(1)
            (first,) = world.lines
            world.fail("hung", first.peer)
            await sleep(due - 1 + 0.5)
            self.assertFalse(first.is_open)

        for due in TTL / 3, 5:
            with self.subTest(due=due):
                self.play(story)

    def test_requests_at_a_peer_that_serves_share_a_timer(self):
        async def story(world):
            await world.warm_up()
            loop, advance = world.engine.loop, world.engine.link.connections._advance
            with mock.patch.object(loop, "call_at", wraps=loop.call_at) as call_at:
                await world.warm_up()
            self.assertLessEqual(sum(it.args[1] == advance for it in call_at.call_args_list), 1)

        self.play(story)

    def test_a_timeout_names_an_overload_although_probes_are_served(self):
        async def story(world):
            await world.acquire("x")
            (line,) = world.lines
            write = line.write

            def refuse_reads(data):
                if b"getLock" not in data:
                    write(data)
                elif time.monotonic() < until:
                    refusal = {"ok": False, "error": "overloaded", "definite": True, "retry": True}
                    line.tell({"id": json.loads(data[4:])["id"], "message": "busy", **refusal})

            line.write, until = refuse_reads, time.monotonic() + 6
            with self.assertRaises(holdfast.UnavailableError) as raised:
                await _reads.read(world.engine.link, "x")
            self.assertIn("probe", line.ops)
            self.assertIn(": overloaded: busy", str(raised.exception))

        self.play(story)

    def test_the_reason_phrase_of_a_503_without_a_body_names_an_overload(self):
        def refuse(line, data):
            line.deliver(b"HTTP/1.1 503 Cluster Overloaded\r\nContent-Length: 0\r\n\r\n", LATENCY)

        async def story(world):
            with (
                mock.patch.object(Line, "write", refuse),
                self.assertRaisesRegex(holdfast.UnavailableError, ": overloaded: "),
            ):
                await world.acquire("x", wait=0)

        self.play(story)

    def test_late_closes_extend_a_wait_only_under_tls_and_only_three_times(self):
        """Wrong settings end a handshake at once, and a paused peer never does."""

        async def queue(loop, connection, *_):
            connection.state.is_connected = True
            await sleep(closes_after)
            raise ConnectionResetError

        async def story(world):
            began = time.monotonic()
            with (
                mock.patch.object(_dial.Credentials, "tls", tls),
                mock.patch.object(_dial, "dial", queue),
                self.assertRaisesRegex(holdfast.UnavailableError, cause),
            ):
                await world.acquire("x", wait=90)
            self.assertEqual((time.monotonic() - began) // 10, timeouts)

        for tls, closes_after, timeouts in (None, 8, 1), (True, 0, 1), (True, 8, 4), (True, 99, 1):
            cause = "timed out" if closes_after == 99 else "ConnectionResetError"
            with self.subTest(tls=tls, closes_after=closes_after, timeouts=timeouts):
                self.play(story)

    def test_a_late_welcome_gives_the_session_another_timeout(self):
        async def story(world):
            world.handshake, began = delay, time.monotonic()
            world.fail("leaderless")
            with self.assertRaises(holdfast.UnavailableError):
                await world.acquire("x", wait=60)
            self.assertEqual((time.monotonic() - began) // 10, 2 if delay == 2 else 1)

        for delay in 0.1, 2:
            with self.subTest(delay=delay):
                self.play(story)

    def test_the_addresses_of_a_name_take_turns(self):
        async def story(world):
            resolver = _dial.Resolver(world.engine.loop)
            targets = [(2, (f"10.0.0.{it}", 1)) for it in range(3)]
            resolver._known["lock.test:1"] = targets
            looked_up = Outcome()
            looked_up.set(None)
            with mock.patch.object(resolver, "_look_up", lambda _: looked_up):
                firsts = [(await real_resolve(resolver, "lock.test:1"))[0] for _ in range(30)]
            self.assertCountEqual(firsts[:3], targets)
            self.assertEqual(firsts, firsts[:3] * 10)

        real_resolve = _dial.Resolver.resolve
        self.play(story)

    def test_a_timeout_says_how_far_a_connection_got(self):
        async def story(world):
            async def never_connect(*_):
                await _scheduler.first()

            world.fail("hung")
            with (
                mock.patch.object(_dial, "dial", world.dial if connects else never_connect),
                self.assertRaisesRegex(holdfast.UnavailableError, f"{PEERS[0]}: {message}"),
            ):
                await world.acquire("x")

        stalled = "the handshake timed out; the peer may be overloaded or stalled"
        for connects in True, False:
            message = stalled if connects else "the connection timed out"
            with self.subTest(message):
                self.play(story, PEERS[:1])

    def test_a_handshake_is_not_abandoned_for_another(self):
        async def story(world):
            world.handshake = 8
            acquiring = world.engine.loop.spawn(world.acquire("x", wait=TTL))
            await sleep(7.5)
            self.assertIn(len(world.lines), range(3, 7))
            self.assertEqual(world.open_lines(), world.lines)
            await world.finish(acquiring)
            await sleep(TTL)
            self.assertEqual(world.open_lines(), world.lines[:1])

        self.play(story)

    def test_a_hinted_leader_must_serve_before_the_client_moves(self):
        async def story(world):
            hold = await world.acquire("x")
            (first,) = world.lines
            world.fail("leaderless", PEERS[1])
            first.tell({"event": "leader", "leader": {"peer": "b", "clientAddress": PEERS[1]}})
            await sleep(0.1)
            await world.warm_up()
            await sleep(2 * TTL)
            self.assertEqual([it.is_open for it in world.lines], [True, True])
            world.fail(None)
            await sleep(3)
            self.assertEqual([it.is_open for it in world.lines], [False, True])
            self.assertTrue(hold.session.is_alive())

        self.play(story, PEERS[:1])

    def test_another_cluster_is_not_used_during_an_election(self):
        async def story(world):
            hold = await world.acquire("x")
            await world.warm_up()
            world.cluster = "two"
            world.fail("leaderless", world.lines[0].peer)
            acquiring = world.engine.loop.spawn(world.acquire("y", wait=TTL))
            await sleep(1.5)
            self.assertEqual({op for line in world.lines[1:] for op in line.ops}, {"hello"})
            self.assertTrue(hold.session.is_alive())
            await world.finish(acquiring)
            self.assertFalse(hold.session.is_alive())

        self.play(story)

    def test_a_welcome_alone_does_not_end_the_other_handshakes(self):
        async def story(world):
            world.handshake = 4
            acquiring = world.engine.loop.spawn(world.acquire("x", wait=TTL))
            await sleep(3.5)
            first, second = world.lines
            world.fail("cut off", first.peer)
            await world.finish(acquiring)
            self.assertIn("acquire", second.ops)

        self.play(story)

    def test_all_clients_pass_a_balancer_that_picks_the_peer_with_the_fewest_connections(self):
        """Closing a connection to the hung peer makes such a balancer prefer it."""

        async def story(world):
            def connections(peer):
                return sum(it.peer == peer for it in world.open_lines())

            world.peer_at = lambda _: min("abc", key=connections)
            with mock.patch.object(_engine, "Loop", lambda: world.engine.loop):
                engines = [_engine.Engine(world.client._settings) for _ in range(64)]
            try:
                holds = [await world.acquire("x", engine=it) for it in engines]
                world.fail("hung", "a")
                await sleep(2 * TTL)
                self.assertTrue(all(it.session.is_alive() for it in holds))
                self.assertEqual(len(world.open_lines()), len(engines))
            finally:
                for engine in engines:
                    engine.link.connections.close()

        self.play(story, PEERS[:1])

    def test_an_outage_does_not_delay_the_next_failover(self):
        async def story(world):
            await world.acquire("x")
            observation = _reads.Observation("x", None, None)
            world.engine.loop.spawn(observation.next_leader(world.engine.link))
            world.fail("leaderless")
            await sleep(40)
            world.fail(None)
            await world.acquire("y")
            (line,) = world.open_lines()
            line.connection.connection_lost(None)
            await sleep(0.02)
            self.assertEqual(len(world.open_lines()), 1)

        for seed in range(3):
            self.play(story, seed=seed)
