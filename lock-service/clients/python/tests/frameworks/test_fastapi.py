from concurrent.futures import ThreadPoolExecutor

from deployment import DeploymentTest


class FastApiTest(DeploymentTest):
    def test_generator_dependencies_share_a_semaphore(self):
        self.start("-m", "fastapi_app", str(self.listener.fileno()))
        with ThreadPoolExecutor(16) as threads:
            valid = list(threads.map(self.get, ["/plain", "/plain", "/async"] * 30))
        self.assertEqual(valid, ["true"] * 90)
        self.eventually(lambda: not self.client.read(self.name).holders)
        self.stop()
