"""The rules of the stream protocol, against a scripted peer."""

import asyncio
import logging
import queue
import socket
import threading
import time
import unittest
import warnings
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from isolated import IsolatedTest
from scripted_peer import SESSION, TIMEOUT, ScriptedPeer

import holdfast
from holdfast import _search, _search_times

TTL = 600
DELAY = 0.2
logging.getLogger("holdfast").setLevel(logging.ERROR)


class ScriptedTest(IsolatedTest):
    long_pauses = ("PROBE_TIMEOUT_MIN", "HEAD_START_SHORT")
    """Else a busy machine makes the client open connections that the script does not expect."""

    def setUp(self):
        super().setUp()
        patch = mock.patch.multiple(_search_times, **dict.fromkeys(self.long_pauses, TTL * 10**9))
        patch.start()
        self.addCleanup(patch.stop)
        warnings.filterwarnings("ignore", "the lease of .* was dropped")
        self.peer = ScriptedPeer()
        self.threads = ThreadPoolExecutor()
        self.addCleanup(self.threads.shutdown)
        self.addCleanup(self.peer.close)
        self.connect()

    def connect(self, ttl=TTL, timeout=TTL):
        self.client = holdfast.Client(self.peer.address, ttl=ttl, timeout=timeout)
        self.addCleanup(self.client.close)

    def start(self, name="a", **options):
        return self.threads.submit(self.client.lock(name, **options).acquire)

    def grant(self, token, **fields):
        request = self.peer.expect("acquire")
        self.peer.answer(request, result="granted", token=token, **fields)
        return request

    def lease(self, name="a", token=1):
        acquiring = self.start(name)
        self.grant(token)
        return acquiring.result(TIMEOUT)

    def warm_up(self):
        """Has so many requests served that the client follows the leader.

        With the long pauses, only a request's timer wakes the search, and it may fire before that
        request's answer is counted. The extra request wakes it after the others are.
        """
        for _ in range(_search.WARM_REQUESTS + 1):
            reading = self.threads.submit(self.client.read, "a")
            self.peer.answer(self.peer.expect("getLock"), holders=[], waiting=0)
            reading.result(TIMEOUT)

    def seen(self, op):
        return [it for it in self.peer.seen if it["op"] == op]

    def expect_release(self, token):
        request = self.peer.expect("release")
        self.assertEqual(request["token"], token)
        self.peer.answer(request, result="released")

    def assert_lost(self, lease, reason):
        reasons = queue.Queue()
        lease.on_lost(reasons.put)
        self.assertEqual(reasons.get(timeout=TIMEOUT), reason)
        self.assertFalse(lease.is_valid())
        with self.assertRaises(holdfast.LeaseLostError):
            lease.release()

    def cancel_after(self, action):
        """Cancels an asynchronous acquire after the peer has acted, and returns what that gave."""

        async def run():
            acquiring = asyncio.create_task(self.client.lock("a").acquire_async())
            result = await asyncio.to_thread(action)
            acquiring.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await acquiring
            return result

        return asyncio.run(run())


class ProtocolTest(ScriptedTest):
    def test_a_listener_that_cannot_be_called_is_refused(self):
        lease = self.lease()
        for register in lease.on_lost, lease.on_at_risk:
            with self.assertRaisesRegex(TypeError, "callback must be callable, not NoneType"):
                register(None)

    def test_validity_counts_from_the_first_attempt_to_open_the_session(self):
        self.peer.manual = {"openSession", "keepAlive"}
        acquiring = self.start()
        first = self.peer.expect("openSession")
        time.sleep(DELAY)
        self.peer.disconnect()
        second = self.peer.expect("openSession")
        self.assertEqual(second["nonce"], first["nonce"])
        self.peer.answer(second, session=SESSION, ttlMillis=TTL * 1000)
        self.grant(1)
        self.assertLess(acquiring.result(TIMEOUT).remaining(), TTL * 0.95 - DELAY)

    def test_a_lease_counts_the_time_of_a_suspend_and_keeps_a_margin_for_drift(self) -> None:
        lease = self.lease()
        self.assertLessEqual(lease.remaining(), TTL * 0.95)
        with mock.patch("time.time", return_value=time.time() + TTL * 0.96):
            self.assertFalse(lease.is_valid())

    def test_the_nonce_comes_from_the_secure_source(self) -> None:
        with mock.patch("os.urandom", lambda count: b"\xab" * count):
            self.lease()
        self.assertGreaterEqual(self.seen("openSession")[0]["nonce"].count("ab"), 14)

    def test_a_session_that_is_at_risk_when_it_opens_is_not_used(self):
        self.peer.manual = {"openSession"}
        acquiring = self.start()
        first = self.peer.expect("openSession")
        time.sleep(2 / 3)
        self.peer.answer(first, session=SESSION + 1, ttlMillis=1000)
        self.peer.answer(self.peer.expect("openSession"), session=SESSION, ttlMillis=TTL * 1000)
        request = self.peer.expect("acquire")
        self.assertEqual(request["session"], SESSION)
        self.peer.answer(request, result="granted", lock=request["lock"], token=1)
        self.assertGreater(acquiring.result(TIMEOUT).remaining(), 1)

    def test_validity_counts_from_the_sending_of_a_keep_alive_which_reports_losses(self):
        kept, taken = self.lease("a", 1), self.lease("b", 2)
        self.peer.manual = {"keepAlive"}
        self.peer.disconnect()
        keep_alive = self.peer.expect("keepAlive")
        time.sleep(DELAY)
        self.peer.answer(keep_alive, lost=[{"lock": "b", "token": 2, "reason": "forced"}])
        self.assert_lost(taken, "revoked")
        self.assertTrue(0 < kept.remaining() < TTL * 0.95 - DELAY)
        self.expect_release(2)

    def test_a_lease_without_keep_alives_is_at_risk_and_then_lost(self):
        self.connect(ttl=3)
        lease, at_risk = self.lease(), threading.Event()
        lease.on_at_risk(at_risk.set)
        self.peer.manual = {"keepAlive"}
        self.assertTrue(at_risk.wait(TIMEOUT))
        self.assert_lost(lease, "expired")

    def test_a_lease_stays_lost_after_a_suspension_of_the_machine(self):
        lease = self.lease()
        with mock.patch("time.time", return_value=time.time() + TTL):
            self.assertFalse(lease.is_valid())
        self.assertFalse(lease.is_valid())
        self.assert_lost(lease, "expired")

    def test_retries_keep_the_request_id(self):
        acquiring = self.start()
        first = self.peer.expect("acquire")
        self.peer.disconnect()
        second = self.peer.expect("acquire")
        self.peer.refuse(second, "outcome-unknown", definite=False, retry=True)
        third = self.peer.expect("acquire")
        self.peer.answer(third, result="queued")
        self.peer.disconnect()
        last = self.grant(1, repeated=True, held=True)
        self.assertEqual({it["requestId"] for it in (second, third, last)}, {first["requestId"]})
        self.assertTrue(acquiring.result(TIMEOUT).is_valid())

    def test_the_answer_to_an_open_wait_is_not_acknowledged(self):
        self.start()
        waiting = self.peer.expect("acquire")
        self.peer.answer(waiting, result="queued")
        self.start("b")
        self.assertEqual(self.peer.expect("acquire")["acknowledged"], waiting["requestId"])

    def assert_no_lease(self, before=lambda: None, **fields):
        acquiring = self.start()
        first = self.peer.expect("acquire")
        before()
        self.peer.answer(first, result="granted", token=1, **fields)
        requests = {it["op"]: it for it in (self.peer.expect(), self.peer.expect())}
        self.assertEqual(requests["release"]["token"], 1)
        self.assertNotEqual(requests["acquire"]["requestId"], first["requestId"])
        self.peer.answer(requests["acquire"], result="granted", token=2)
        self.assertEqual(acquiring.result(TIMEOUT).token, 2)

    def test_a_grant_whose_hold_has_ended_is_no_lease(self):
        self.assert_no_lease(repeated=True, held=False)

    def test_a_repeated_grant_that_may_have_ended_is_no_lease(self):
        self.assert_no_lease(repeated=True)

    def test_a_revocation_may_overtake_its_grant(self):
        self.assert_no_lease(lambda: self.peer.event("revoked", lock="a", token=1))

    def test_a_grant_may_overtake_queued(self):
        acquiring = self.start()
        request = self.peer.expect("acquire")
        self.peer.event("granted", requestId=request["requestId"], lock="a", token=4)
        self.peer.answer(request, result="queued")
        self.assertEqual(acquiring.result(TIMEOUT).token, 4)

    def test_a_hold_that_was_taken_during_a_disconnection_is_lost(self):
        kept, taken = self.lease("a", 1), self.lease("b", 2)
        self.peer.holds = [{"lock": "a", "token": 1}]
        self.peer.disconnect()
        self.assert_lost(taken, "revoked")
        self.assertTrue(kept.is_valid())

    def test_omitted_losses_are_found_by_checks(self):
        lease = self.lease()
        self.peer.manual = {"keepAlive"}
        self.peer.disconnect()
        self.peer.answer(self.peer.expect("keepAlive"), lostOmitted=1)
        self.peer.answer(self.peer.expect("check"), current=False)
        self.assert_lost(lease, "revoked")

    def test_a_cancelled_acquire_is_settled_and_its_late_grant_given_back(self):
        request = self.cancel_after(lambda: self.peer.expect("acquire"))
        use_up = self.peer.expect("release")
        self.assertEqual(use_up["requestId"], request["requestId"])
        self.peer.refuse(use_up, "invalid-request")
        cancel = self.peer.expect("cancelWait")
        self.assertEqual(cancel["requestId"], request["requestId"])
        self.peer.answer(cancel, outcome="granted", grants=[{"lock": "a", "token": 5}], held=True)
        self.expect_release(5)

    def test_a_lease_that_a_cancelled_task_never_saw_is_given_back(self):
        async def run():
            acquiring = asyncio.create_task(self.client.lock("a").acquire_async())
            await asyncio.sleep(0)
            self.grant(5)
            self.lease("b")  # This loop is blocked while the first lease arrives.
            acquiring.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await acquiring

        asyncio.run(run())
        self.expect_release(5)

    def test_a_refused_retry_finds_the_grant_of_an_earlier_attempt(self):
        acquiring = self.start()
        self.peer.expect("acquire")
        self.peer.disconnect()
        self.peer.refuse(self.peer.expect("acquire"), "limit-exceeded")
        self.peer.refuse(self.peer.expect("release"), "invalid-request")
        grants = [{"lock": "a", "token": 3}]
        self.peer.answer(
            self.peer.expect("cancelWait"), outcome="granted", grants=grants, held=True
        )
        self.assertEqual(acquiring.result(TIMEOUT).token, 3)

    def test_a_bounded_wait_is_withdrawn_if_the_service_does_not_end_it(self):
        acquiring = self.start(wait=0.05)
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        self.peer.answer(self.peer.expect("cancelWait"), outcome="withdrawn")
        self.assertIsInstance(acquiring.exception(TIMEOUT), holdfast.AcquireTimeoutError)

    def test_an_unanswered_acquire_has_an_unknown_outcome(self):
        self.connect(timeout=3)
        self.lease("b")
        acquiring = self.start(wait=0)
        self.assertIsInstance(acquiring.exception(TIMEOUT), holdfast.OutcomeUnknownError)

    def test_answered_attempts_do_not_delay_the_resending_of_a_lost_one(self):
        self.connect(timeout=10)  # Four doublings of its quarter would outlast TIMEOUT.
        acquiring = self.start()
        for _ in range(4):
            request = self.peer.expect("acquire")
            self.peer.refuse(request, "outcome-unknown", definite=False, retry=True)
        self.peer.expect("acquire")
        self.grant(1)
        self.assertEqual(acquiring.result(TIMEOUT).token, 1)

    def test_a_waiting_acquire_goes_on_in_a_new_session(self):
        lease, acquiring = self.lease("b"), self.start()
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        self.peer.event("sessionEnded", reason="expired")
        self.assert_lost(lease, "session-ended")
        self.grant(2)
        self.assertTrue(acquiring.result(TIMEOUT).is_valid())

    def test_another_cluster_gets_nothing_of_the_old_session(self):
        lease = self.lease()
        self.peer.cluster = "two"
        self.peer.disconnect()
        self.assert_lost(lease, "session-ended")
        self.client.close()
        there = [it for it in self.peer.seen if it["cluster"] == "two"]
        self.assertEqual([it for it in there if "session" in it], [])

    def test_a_forgotten_release_is_sent_under_a_new_id(self):
        releasing = self.threads.submit(self.lease().release)
        first = self.peer.expect("release")
        self.peer.refuse(first, "request-too-old", definite=False)
        second = self.peer.expect("release")
        self.assertNotEqual(second["requestId"], first["requestId"])
        self.peer.refuse(second, "not-holder")
        self.assertIsInstance(releasing.exception(TIMEOUT), holdfast.OutcomeUnknownError)

    def test_a_block_reports_a_loss_unless_it_has_failed_itself(self):
        def work(error):
            with self.client.lock("a") as lease:
                self.peer.event("sessionEnded")
                lease.wait_ended(TIMEOUT)
                if error:
                    raise error

        for error, expected in (None, holdfast.LeaseLostError), (KeyError(), KeyError):
            working = self.threads.submit(work, error)
            self.grant(1)
            self.assertIsInstance(working.exception(TIMEOUT), expected)

    def test_a_task_waits_for_the_end_of_a_lease_with_a_timeout(self):
        lease = self.lease()

        async def watch():
            self.assertIs(await lease.wait_ended_async(timeout=0.01), False)
            self.assertIs(await lease.wait_ended_async(0), False)
            self.assertEqual(lease._holds[0].ended._listeners, {})  # Polling uses no memory.
            self.peer.event("sessionEnded")
            self.assertIs(await lease.wait_ended_async(TIMEOUT), True)
            self.assertIs(await lease.wait_ended_async(), True)

        asyncio.run(watch())

    def test_closing_ends_leases_and_waits(self):
        lease, acquiring = self.lease("b"), self.start()
        self.peer.expect("acquire")
        self.client.close()
        self.assert_lost(lease, "closed")
        self.assertIsInstance(acquiring.exception(TIMEOUT), holdfast.ClientClosedError)
        self.assertEqual(self.peer.seen[-1]["op"], "closeSession")
        self.assertNotIn("holdfast", [thread.name for thread in threading.enumerate()])

    def test_a_refused_token_fails_at_once(self):
        self.peer.manual = {"hello"}
        acquiring = self.start()
        self.peer.refuse(self.peer.expect("hello"), "unauthorized")
        self.assertEqual(acquiring.exception(TIMEOUT).code, "unauthorized")


class BadInputTest(unittest.TestCase):
    def test_an_unreachable_peer_is_named_with_the_cause(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{unused.getsockname()[1]}"
            with (
                holdfast.Client(address, timeout=1) as client,
                self.assertRaisesRegex(holdfast.UnavailableError, f"{address}: ConnectionRefused"),
            ):
                client.lock("a").acquire()

    def test_a_process_that_eventlet_has_patched_is_refused_by_name(self):
        patcher = mock.Mock(is_monkey_patched=lambda module: module == "thread")
        peer = ScriptedPeer()
        self.addCleanup(peer.close)
        with mock.patch.dict("sys.modules", {"eventlet.patcher": patcher}):
            client = holdfast.Client(peer.address)
            self.assertRaisesRegex(holdfast.RefusedError, "eventlet", client.read, "a")

    def test_bad_arguments_are_named(self):
        client = holdfast.Client("localhost")
        for message, attempt in {
            "at least one": lambda: holdfast.Client([]),
            "host:port.*http://a:1": lambda: holdfast.Client("http://a:1"),
            "host:port.*a:70000": lambda: holdfast.Client("a:70000"),
            "ttl must be from": lambda: holdfast.Client("a:1", ttl=0),
            "tls must be": lambda: holdfast.Client("a:1", tls="ca.pem"),
            "on_session_lost must be callable": lambda: holdfast.Client("a:1", on_session_lost=3),
            "name must be a str": lambda: client.lock(42),
            "name must have 1 to 512 bytes": lambda: client.lock("é" * 257),
            "name is not valid Unicode": lambda: client.lock("\ud800"),
            "wait must be from 0": lambda: client.lock("a", wait=float("nan")),
            "permits must be from 1 to 2": lambda: client.semaphore("a", 2, permits=3),
            "value must have": lambda: client.campaign("a", "x" * 70_000),
        }.items():
            with self.subTest(message), self.assertRaisesRegex((TypeError, ValueError), message):
                attempt()
