"""The client's leases and the service's holds converge, whatever is refused or lost."""

import asyncio

from scripted_peer import TIMEOUT
from test_protocol import ScriptedTest

import holdfast


class ConvergenceTest(ScriptedTest):
    def test_a_release_is_repeated_whatever_refuses_it(self):
        releasing = self.threads.submit(self.lease().release)
        for error in "unauthorized", "forbidden", "limit-exceeded", "a-future-code":
            self.peer.refuse(self.peer.expect("release"), error)
        self.expect_release(1)
        releasing.result(TIMEOUT)

    def test_a_release_outlasts_a_token_that_is_replaced_too_late(self):
        lease = self.lease()
        self.peer.token = "new"
        self.client.set_token("old")
        with self.assertRaisesRegex(holdfast.RefusedError, "unauthorized"):
            self.client.read("a")
        releasing = self.threads.submit(lease.release)
        self.client.set_token("\ufeffnew\r\n")
        self.expect_release(1)
        releasing.result(TIMEOUT)

    def test_a_new_token_is_used_at_once_and_keeps_the_leases(self):
        lease = self.lease()
        self.client.set_token("new")
        self.lease("b", 2)
        self.assertEqual([it["token"] for it in self.seen("hello")], [None, "new"])
        self.assertTrue(lease.is_valid())

    def test_a_loss_that_is_reported_during_an_uncertain_release_fails_it(self):
        releasing = self.threads.submit(self.lease().release)
        self.peer.refuse(self.peer.expect("release"), "request-too-old", definite=False)
        self.peer.event("revoked", lock="a", token=1)
        self.peer.refuse(self.peer.expect("release"), "not-holder")
        self.assertIsInstance(releasing.exception(TIMEOUT), holdfast.LeaseLostError)

    def test_an_empty_list_of_holds_ends_every_lease(self):
        lease = self.lease()
        self.peer.holds = []
        self.peer.disconnect()
        self.assert_lost(lease, "revoked")

    def test_a_hold_that_cannot_be_checked_is_invalid_but_held_until_its_release(self):
        lease = self.lease()
        self.peer.manual = {"keepAlive"}
        self.peer.disconnect()
        self.peer.answer(self.peer.expect("keepAlive"), lostOmitted=1)
        self.peer.refuse(self.peer.expect("check"), "forbidden")
        self.assertTrue(lease.wait_ended(TIMEOUT))
        self.assert_nothing_is_released()
        self.assert_lost(lease, "revoked")
        self.expect_release(1)

    def assert_nothing_is_released(self):
        self.lease("later", 8)
        self.assertEqual(self.seen("release"), [])

    def test_a_hold_that_somebody_else_took_in_the_session_is_left_alone(self):
        lease = self.lease()
        self.peer.holds = [{"lock": "a", "token": 1}, {"lock": "b", "token": 2}]
        self.peer.disconnect()
        self.lease("c", 3)
        self.peer.event("granted", requestId="theirs", lock="d", token=4)
        self.lease("e", 5)
        self.assert_nothing_is_released()
        self.assertTrue(lease.is_valid())

    def test_an_acquire_is_not_forgotten_while_its_id_may_be_unused(self):
        request = self.cancel_after(lambda: self.peer.expect("acquire"))
        self.peer.refuse(self.peer.expect("release"), "forbidden")
        self.peer.answer(self.peer.expect("cancelWait"), outcome="ended")
        use_up = self.peer.expect("release")
        self.assertEqual(use_up["acknowledged"], request["requestId"])
        self.peer.refuse(use_up, "invalid-request")
        grants = [{"lock": "a", "token": 3}]
        self.peer.answer(self.peer.expect("cancelWait"), outcome="granted", grants=grants)
        self.expect_release(3)

    def test_closing_does_not_overtake_a_release_that_keeps_the_lock(self):
        self.threads.submit(self.lease().release, keep_for=60)
        self.peer.expect("release")
        closing = self.threads.submit(self.client.close)
        self.peer.disconnect()
        repeated = self.peer.expect("release")
        self.assertEqual((repeated["keepMillis"], self.seen("closeSession")), (60_000, []))
        self.peer.answer(repeated)
        closing.result(TIMEOUT)
        self.assertEqual(len(self.seen("closeSession")), 1)

    def test_a_lock_that_the_service_will_not_keep_is_released_in_the_end(self):
        releasing = self.threads.submit(self.lease().release, keep_for=0.01)
        self.peer.refuse(self.peer.expect("release"), "limit-exceeded")
        self.expect_release(1)
        releasing.result(TIMEOUT)
        self.assertEqual([it.get("keepMillis") for it in self.seen("release")], [10, None])

    def wait_beside_an_unknown_hold(self):
        acquiring = self.start()
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        self.peer.holds = [{"lock": "a", "token": 4}]
        self.peer.event("holdsReset")
        return acquiring

    def test_a_wait_whose_event_was_lost_gets_its_grant(self):
        acquiring = self.wait_beside_an_unknown_hold()
        self.grant(4, repeated=True, held=True)
        self.assertEqual(acquiring.result(TIMEOUT).token, 4)
        self.lease("b", 5)
        self.assertEqual(self.seen("release"), [])

    def test_a_wait_leaves_the_hold_that_blocks_it_alone(self):
        self.wait_beside_an_unknown_hold()
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        self.assert_nothing_is_released()

    def test_a_wait_that_is_reported_as_cancelled_may_have_been_granted(self):
        acquiring = self.start()
        request = self.peer.expect("acquire")
        self.peer.answer(request, result="queued")
        self.peer.event("waitEnded", requestId=request["requestId"], reason="cancelled")
        self.grant(4, repeated=True, held=True)
        self.assertEqual(acquiring.result(TIMEOUT).token, 4)

    def test_a_grant_that_was_in_flight_during_omitted_losses_is_checked(self):
        lease = self.lease()
        acquiring = self.start("b")
        self.peer.expect("acquire")
        self.peer.manual = {"keepAlive"}
        self.peer.disconnect()
        self.peer.answer(self.peer.expect("keepAlive"), lostOmitted=1)
        request, check = self.peer.expect("acquire"), self.peer.expect("check")
        self.peer.answer(check, current=False)
        self.expect_release(lease.token)
        self.peer.answer(request, result="granted", token=2)
        self.peer.answer(self.peer.expect("check"), current=False)
        self.assert_lost(acquiring.result(TIMEOUT), "revoked")

    def test_a_refused_withdrawal_is_repeated(self):
        acquiring = self.start(wait=0.05)
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        for error in "forbidden", "limit-exceeded":
            self.peer.refuse(self.peer.expect("cancelWait"), error)
        grants = [{"lock": "a", "token": 3}]
        self.peer.answer(self.peer.expect("cancelWait"), outcome="granted", grants=grants)
        self.expect_release(3)
        self.assertIsInstance(acquiring.exception(TIMEOUT), holdfast.OutcomeUnknownError)

    def test_an_observation_that_ends_before_its_watch_begins_ends_the_watch(self):
        async def observe():
            leaders = self.client.observe_async("a")
            reading = asyncio.ensure_future(anext(leaders))
            read = await asyncio.to_thread(self.peer.expect, "getLock")
            self.peer.answer(read, holders=[], waiting=0)
            await reading
            waiting = asyncio.ensure_future(anext(leaders))
            watch = await asyncio.to_thread(self.peer.expect, "watch")
            waiting.cancel()
            await asyncio.wait([waiting])
            return watch

        watch = asyncio.run(observe())
        self.lease("b")
        self.peer.answer(watch, watch=12)
        self.assertEqual(self.peer.expect("unwatch")["watch"], 12)
