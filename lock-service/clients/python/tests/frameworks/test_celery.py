from deployment import DeploymentTest


class CeleryTest(DeploymentTest):
    def test_prefork_children_have_sessions_of_their_own(self):
        options = "--pool prefork --concurrency 3 --without-mingle --without-gossip"
        self.start("-m", "celery", "--app", "celery_app", "worker", *options.split())
        self.eventually(lambda: len(self.steps()) == 24)
        self.assert_exclusive(12)
        self.assertTrue(self.client.read(self.name + "/loaded").holders)
        self.stop()
        self.assertEqual(self.client.read(self.name + "/loaded").holders, (), self.log())
