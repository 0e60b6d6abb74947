"""A peer below the lowest feature level gets no request."""

from scripted_peer import ScriptedPeer
from test_protocol import ScriptedTest

import holdfast


class OldPeerTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.old = ScriptedPeer()
        self.old.level = 9
        self.addCleanup(self.old.close)

    def test_the_refusal_names_the_peer_its_level_and_the_step(self) -> None:
        refusal = "p1 supports only feature level 9, and this client needs 10; upgrade the peers"
        with (
            holdfast.Client(self.old.address, timeout=2) as client,
            self.assertRaisesRegex(holdfast.UnavailableError, refusal),
        ):
            client.read("a")
        self.assertEqual({request["op"] for request in self.old.seen}, {"hello"})

    def test_another_endpoint_that_qualifies_is_used(self) -> None:
        self.client = holdfast.Client([self.old.address, self.peer.address])
        self.addCleanup(self.client.close)
        self.start()
        self.assertEqual(self.peer.expect("acquire")["lock"], "a")
        self.assertLessEqual({request["op"] for request in self.old.seen}, {"hello"})
