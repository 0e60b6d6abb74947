from deployment import TIMEOUT, DeploymentTest


class GeventTest(DeploymentTest):
    def test_greenlets_wait_cooperatively_and_keep_alives_need_no_yield(self):
        self.start("-m", "gevent_app")
        self.assertEqual(self.process.wait(TIMEOUT), 0, self.log())
        self.assert_exclusive(50)
