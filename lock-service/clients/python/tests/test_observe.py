"""Which refusals end an observation."""

import tempfile
from pathlib import Path

from scripted_peer import TIMEOUT, eventually
from test_protocol import ScriptedTest

import holdfast


class ObserveTest(ScriptedTest):
    def answer_read(self, token):
        holders = [{"token": token, "owner": "main"}]
        self.peer.answer(self.peer.expect("getLock"), holders=holders, waiting=0)

    def observe(self, **options):
        """Returns the future second report of an observation whose first is token 1."""
        self.leaders = self.client.observe("a", **options)
        first = self.threads.submit(next, self.leaders)
        self.answer_read(1)
        self.assertEqual(first.result(TIMEOUT).token, 1)
        return self.threads.submit(next, self.leaders)

    def refuse_credentials(self):
        self.peer.expect("watch")
        self.peer.token = "new"
        self.peer.disconnect()

    def test_the_limit_of_watches_ends_a_new_observation(self):
        change = self.observe()
        self.peer.refuse(self.peer.expect("watch"), "limit-exceeded")
        self.assertEqual(change.exception(TIMEOUT).code, "limit-exceeded")

    def test_a_running_observation_polls_while_its_watch_is_refused(self):
        change = self.observe()
        self.peer.answer(self.peer.expect("watch"), watch=5)
        self.answer_read(2)
        self.assertEqual(change.result(TIMEOUT).token, 2)
        self.peer.answer(self.peer.expect("unwatch"))

        change = self.threads.submit(next, self.leaders)
        self.peer.refuse(self.peer.expect("watch"), "limit-exceeded")
        self.answer_read(2)
        self.peer.refuse(self.peer.expect("watch"), "overloaded", retry=True)
        self.answer_read(3)
        self.assertEqual(change.result(TIMEOUT).token, 3)
        self.assertEqual(len(self.seen("hello")), 1)

    def test_an_observation_outlasts_a_token_that_is_replaced_too_late(self):
        change = self.observe(raise_refused=False)
        self.client._settings.timeout = 0.1
        with self.assertLogs("holdfast") as logs:
            self.refuse_credentials()
            eventually(lambda: len(self.seen("hello")) > 4)
        self.assertEqual(len(logs.output), 1)
        self.client._settings.timeout = TIMEOUT
        self.client.set_token("new")
        self.peer.answer(self.peer.expect("watch"), watch=5)
        self.answer_read(2)
        self.assertEqual(change.result(TIMEOUT).token, 2)

    def test_an_observation_outlasts_a_token_file_that_is_renewed_too_late(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        file = Path(folder.name, "token")
        file.write_text("old")
        self.peer.token = "old"
        self.client = holdfast.Client(self.peer.address, timeout=TIMEOUT, token_file=file)
        self.addCleanup(self.client.close)
        change = self.observe()
        self.client._settings.timeout = 0.1
        self.refuse_credentials()
        eventually(lambda: len(self.seen("hello")) > 4)
        self.client._settings.timeout = TIMEOUT
        file.write_text("new")
        self.peer.answer(self.peer.expect("watch"), watch=5)
        self.answer_read(2)
        self.assertEqual(change.result(TIMEOUT).token, 2)

    def test_a_token_that_only_the_caller_can_renew_ends_an_observation(self):
        change = self.observe()
        self.client._settings.timeout = 0.1
        self.refuse_credentials()
        self.assertEqual(change.exception(TIMEOUT).code, "unauthorized")

    def test_a_missing_permission_ends_an_observation_at_once(self):
        change = self.observe()
        self.peer.refuse(self.peer.expect("watch"), "forbidden")
        self.assertEqual(change.exception(TIMEOUT).code, "forbidden")
