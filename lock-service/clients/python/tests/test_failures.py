"""Slow lookups, silent leaders, late grants, and the end of the client's own thread."""

import asyncio
import gc
import socket
import threading
import time
from unittest import mock

from scripted_peer import TIMEOUT, ScriptedPeer, eventually
from test_protocol import TTL, ScriptedTest

import holdfast
from holdfast import _link, _search, _search_times


class LookupTest(ScriptedTest):
    def setUp(self):
        super().setUp()
        self.answering = threading.Event()
        self.addCleanup(self.answering.set)
        resolve = socket.getaddrinfo

        def look_up(host, *arguments, **options):
            self.answering.wait()
            return resolve("127.0.0.1", *arguments, **options)

        patch = mock.patch("socket.getaddrinfo", side_effect=look_up)
        self.look_up = patch.start()
        self.addCleanup(patch.stop)
        self.peer.address = self.peer.address.replace("127.0.0.1", "peer.test")

    def test_a_lookup_that_does_not_end_is_named_and_not_repeated(self):
        self.connect(ttl=1, timeout=2)
        with self.assertRaisesRegex(holdfast.UnavailableError, "peer.test.*name lookup timed out"):
            self.client.read("a")
        self.assertEqual(self.look_up.call_count, 1)

    def test_the_last_addresses_serve_while_a_lookup_hangs(self):
        self.connect()
        self.answering.set()
        self.lease()
        self.answering.clear()
        self.peer.disconnect()
        eventually(lambda: len(self.seen("attach")) == 2)

    def test_an_address_that_a_name_once_had_does_not_lead_to_another_cluster(self):
        self.connect()
        self.answering.set()
        lease, working = self.lease(), self.look_up.side_effect
        self.look_up.side_effect = socket.gaierror(socket.EAI_AGAIN, "no name server")
        self.peer.cluster = "two"
        self.peer.disconnect()
        eventually(lambda: len(self.seen("hello")) > 2)
        self.assertTrue(lease.is_valid())
        self.look_up.side_effect = working
        self.assert_lost(lease, "session-ended")

    def test_a_name_is_looked_up_again_when_its_address_stops_responding(self):
        port = int(self.peer.address.rpartition(":")[2])
        self.addCleanup(socket.create_server(("127.0.0.2", port)).close)
        hosts = iter(["127.0.0.2"])
        self.look_up.side_effect = lambda *arguments, **options: [
            (socket.AF_INET, socket.SOCK_STREAM, 0, "", (next(hosts, "127.0.0.1"), port))
        ]
        self.connect(ttl=10, timeout=10)
        self.assertTrue(self.lease().is_valid())


class StaleMembersTest(ScriptedTest):
    long_pauses = ("PROBE_TIMEOUT_MIN",)

    def test_stale_member_addresses_do_not_outlast_a_lease_with_the_default_ttl(self):
        """As after a rollout: the members' names drop packets, and the load balancer fails once."""
        for number in range(9):
            stale = socket.create_server(("127.0.0.1", 0))
            self.addCleanup(stale.close)
            address = f"127.0.0.1:{stale.getsockname()[1]}"
            self.peer.members.append({"peer": f"m{number}", "clientAddress": address})
        self.client = holdfast.Client(self.peer.address)
        self.addCleanup(self.client.close)
        lease = self.lease()
        self.peer.manual = {"hello"}
        self.peer.disconnect()
        hello = self.peer.expect("hello")
        self.peer.manual = set()
        self.peer.refuse(hello, "unavailable", retry=True)
        eventually(lambda: len(self.seen("attach")) == 2 or not lease.is_valid())
        self.assertTrue(lease.is_valid())


class ReassignedAddressTest(ScriptedTest):
    """The leader's or a member's address now belongs to another peer."""

    def setUp(self):
        super().setUp()
        self.other = ScriptedPeer()
        self.addCleanup(self.other.close)
        self.other.name = "p3"
        self.old_owner = {"peer": "p2", "clientAddress": self.other.address}

    def assert_stays_after_a_hint(self):
        lease = self.lease()
        self.peer.event("leader", leader=self.old_owner)
        self.warm_up()
        eventually(lambda: self.other.seen and not self.other.is_connected())
        self.lease("b")
        self.assertEqual([it["op"] for it in self.other.seen], ["hello"])
        self.assertEqual(self.other.probes, [])
        self.assertTrue(lease.is_valid())

    def test_a_follower_at_the_address_of_the_leader_is_used_only_when_it_has_served(self):
        self.other.leader, self.other.serves = self.old_owner, False
        lease = self.lease()
        self.peer.event("leader", leader=self.old_owner)
        self.warm_up()
        eventually(lambda: self.other.probes)
        self.lease("b")
        self.assertEqual([it["op"] for it in self.other.seen], ["hello"])
        self.other.refuse(self.other.probes[0], "session-expired")
        eventually(lambda: any(it["op"] == "attach" for it in self.other.seen))
        self.assertEqual([it["op"] for it in self.other.seen].count("hello"), 1)
        self.assertTrue(lease.is_valid())

    def test_the_leader_of_another_cluster_at_that_address_gets_only_a_hello(self):
        self.other.cluster, self.other.leader = "two", {**self.old_owner, "peer": "p3"}
        self.assert_stays_after_a_hint()

    def fail_over(self):
        """The connection breaks, so the client tries the member's address."""
        self.peer.members = [self.old_owner]
        lease = self.lease()
        self.peer.disconnect()
        return lease

    def test_the_session_moves_to_another_member_at_the_address_of_a_member(self):
        lease = self.fail_over()
        eventually(lambda: any(it["op"] == "attach" for it in self.other.seen))
        self.assertTrue(lease.is_valid())

    def test_another_cluster_at_the_address_of_a_member_costs_no_lease(self):
        self.other.cluster = "two"
        lease = self.fail_over()
        eventually(lambda: len(self.seen("attach")) == 2)
        self.assertEqual({it["op"] for it in self.other.seen}, {"hello"})
        self.assertTrue(lease.is_valid())


class FailoverTest(ScriptedTest):
    def test_the_first_unknown_outcome_is_retried_at_once(self):
        with mock.patch.object(_link, "RETRY_SECONDS_FIRST", TTL):  # A pause outlasts the test.
            acquiring = self.start()
            request = self.peer.expect("acquire")
            self.peer.refuse(request, "outcome-unknown", definite=False, retry=True)
            self.assertEqual(self.grant(1)["requestId"], request["requestId"])
            self.assertTrue(acquiring.result(TIMEOUT).is_valid())

    def test_a_connection_that_served_is_replaced_without_a_pause(self):
        lease = self.lease()
        with mock.patch.multiple(
            _search_times, DIAL_BACKOFF_FIRST=TTL * 10**9, BACKOFF_MAX=TTL * 10**9
        ):
            self.peer.disconnect()
            eventually(lambda: len(self.seen("attach")) == 2)
        self.assertTrue(lease.is_valid())

    def test_a_peer_that_serves_one_call_and_closes_causes_no_busy_loop(self):
        self.lease()
        began = time.monotonic()
        with mock.patch.object(_search, "RECONNECT_MIN", 200 * _search_times.MILLI):
            for attached in (2, 3):
                self.peer.disconnect()
                eventually(lambda count=attached: len(self.seen("attach")) == count)
                acquiring = self.start()
                self.grant(attached)
                acquiring.result(TIMEOUT)
        self.assertGreaterEqual(time.monotonic() - began, 0.2)


class SilentLeaderTest(ScriptedTest):
    long_pauses = ("HEAD_START_SHORT",)

    def test_the_client_moves_when_another_peer_serves(self):
        other = ScriptedPeer()
        self.addCleanup(other.close)
        other.name, other.leader = "p2", {"peer": "p1", "clientAddress": self.peer.address}
        self.peer.members = [{"peer": "p2", "clientAddress": other.address}]
        lease = self.lease()
        self.warm_up()
        self.peer.manual = {"cluster", "keepAlive"}
        self.peer.serves = other.serves = False
        releasing = self.threads.submit(lease.release)
        eventually(lambda: other.probes)
        self.assertEqual({it["op"] for it in other.seen}, {"hello"})
        other.refuse(other.probes[0], "session-expired")
        other.answer(other.expect("release"))
        releasing.result(TIMEOUT)  # No timeout of the client is shorter than the test's.


class MaximumHoldTest(ScriptedTest):
    def later(self, seconds):
        return mock.patch("time.time", return_value=time.time() + seconds)

    def test_the_clock_ends_the_lease_and_the_client_releases_it(self):
        acquiring = self.start(max_hold=100)
        self.assertEqual(self.grant(1)["holdMillis"], 100_000)
        lease = acquiring.result(TIMEOUT)
        self.assertTrue(0 < lease.remaining() <= 100)
        with self.later(100):
            self.assertFalse(lease.is_valid())
        self.expect_release(1)
        self.assert_lost(lease, "hold-expired")

    def test_only_the_release_at_that_time_says_so_and_only_to_a_peer_that_knows_it(self):
        for level, seconds, expected in (10, 100, None), (11, 100, True), (11, 0, None):
            self.client.close()
            self.peer.level = level
            self.connect()
            acquiring = self.start(max_hold=100)
            self.grant(1)
            lease = acquiring.result(TIMEOUT)
            with self.later(seconds):
                self.threads.submit(lease.release)
                release = self.peer.expect("release")
            self.peer.answer(release, result="released")
            self.assertIs(release.get("maxHold"), expected)

    def test_a_block_that_overruns_fails_before_any_timer_notices(self):
        acquiring = self.start(max_hold=100)
        self.grant(1)
        lease = acquiring.result(TIMEOUT)
        with self.later(100), self.assertRaisesRegex(holdfast.LeaseLostError, "maximum"), lease:
            pass

    def grant_late(self, index, keep_alive_index):
        acquiring = self.start(max_hold=10)
        request = self.peer.expect("acquire")
        self.lease("b")
        self.peer.manual = {"keepAlive"}
        with self.later(TTL * 0.8):
            self.peer.disconnect()
            requests = {it["op"]: it for it in (self.peer.expect(), self.peer.expect())}
            self.assertEqual(requests["acquire"]["requestId"], request["requestId"])
            self.peer.answer(requests["keepAlive"], index=keep_alive_index)
            self.peer.answer(requests["acquire"], token=5, index=index, repeated=True, held=True)
            if index > keep_alive_index:
                return acquiring.result(TIMEOUT).remaining()
            return {self.peer.expect()["op"], self.peer.expect()["op"]}

    def test_a_grant_that_may_be_too_old_is_released_and_requested_again(self):
        self.assertEqual(self.grant_late(index=8, keep_alive_index=8), {"release", "acquire"})

    def test_a_keep_alive_shows_that_a_grant_is_recent(self):
        self.assertGreater(self.grant_late(index=9, keep_alive_index=8), 0)


class GroupTest(ScriptedTest):
    def grant_all(self, **fields):
        grants = [{"lock": "a", "token": 1}, {"lock": "b", "token": 2}]
        self.peer.answer(self.peer.expect("acquireAll"), grants=grants, **fields)

    def test_the_loss_of_one_lock_fails_the_group_and_its_release_frees_the_rest(self):
        acquiring = self.threads.submit(self.client.locks("a", "b").acquire)
        self.grant_all()
        group = acquiring.result(TIMEOUT)
        self.peer.event("revoked", lock="b", token=2)
        self.expect_release(2)
        self.assertTrue(group.wait_ended(TIMEOUT) and group["a"].is_valid())
        releasing = self.threads.submit(group.release)
        self.expect_release(1)
        self.assertEqual(releasing.exception(TIMEOUT).lock, "b")

    def test_a_grant_that_has_partly_ended_is_released_whole(self):
        self.threads.submit(self.client.locks("a", "b").acquire)
        self.grant_all(repeated=True, held=False)
        tokens = {self.peer.expect().get("token") for _ in range(3)}
        self.assertEqual(tokens, {1, 2, None})


class CallbackTest(ScriptedTest):
    def test_coroutines_run_on_the_loop_that_registered_them(self):
        async def run():
            loops = asyncio.Queue()

            async def note(*_):
                loops.put_nowait(asyncio.get_running_loop())

            async with holdfast.Client(self.peer.address, ttl=TTL, on_session_lost=note) as client:
                self.client = client
                lease = await asyncio.to_thread(self.lease)
                lease.on_at_risk(note)
                lease.on_lost(lambda reason: note(reason))
                await asyncio.to_thread(self.lease, "b")
                with mock.patch("time.time", return_value=time.time() + 2 * TTL):
                    for _ in range(3):
                        loop = await asyncio.wait_for(loops.get(), TIMEOUT)
                        self.assertIs(loop, asyncio.get_running_loop())

        asyncio.run(run())

    def test_a_coroutine_that_was_registered_without_a_loop_runs_too(self):
        lease, called = self.lease(), threading.Event()

        async def note(reason):
            called.set()

        lease.on_lost(note)
        self.peer.event("sessionEnded")
        self.assertTrue(called.wait(TIMEOUT))


class LifetimeTest(ScriptedTest):
    def assert_survives(self, kill):
        lease, acquiring = self.lease("b"), self.start()
        self.peer.expect("acquire")
        loop = self.client._current.loop
        with self.assertLogs("holdfast", "ERROR") as logs:
            loop.post(lambda: kill(loop))
            self.assertRegex(str(acquiring.exception(TIMEOUT)), "thread has died")
            eventually(lambda: logs.records)
        self.assertTrue(lease.wait_ended())
        self.assert_lost(lease, "closed")
        self.assertTrue(self.lease("c").is_valid())

    def test_calls_fail_when_the_thread_dies_and_the_next_gets_a_new_one(self):
        def leave(loop):
            raise SystemExit

        self.assert_survives(leave)

    def test_calls_fail_when_the_loop_can_never_run_again(self):
        def destroy(loop):
            loop.selector.select = mock.Mock(side_effect=OSError)

        self.assert_survives(destroy)

    def test_a_destructor_on_the_clients_thread_releases_without_waiting(self):
        def rows():
            with self.client.lock("a"):
                yield

        generator = rows()
        entering = self.threads.submit(next, generator)
        self.grant(1)
        entering.result(TIMEOUT)
        self.client._current.loop.post(generator.close)
        self.expect_release(1)

    def test_a_dropped_client_is_closed(self):
        self.client = holdfast.Client(self.peer.address, ttl=TTL)
        releasing = self.threads.submit(self.lease().release)
        self.expect_release(1)
        releasing.result(TIMEOUT)
        with self.assertWarnsRegex(ResourceWarning, "client was dropped"):
            del self.client
            eventually(lambda: gc.collect() >= 0 and self.seen("closeSession"))

    def test_a_dropped_lease_is_reported_and_keeps_its_lock_and_client(self):
        self.client = holdfast.Client(self.peer.address, ttl=TTL)
        with self.assertLogs("holdfast") as logs:
            self.lease()
            loop = self.client._current.loop
            self.addCleanup(loop.join)
            self.addCleanup(self.client._current.close)
            del self.client
            eventually(lambda: gc.collect() >= 0 and "'a' was dropped" in str(logs.output))
        self.assertTrue(loop.is_usable())
        self.assertEqual(self.seen("release"), [])
