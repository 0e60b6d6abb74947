from concurrent.futures import ThreadPoolExecutor

from deployment import TIMEOUT, DeploymentTest


class GunicornTest(DeploymentTest):
    def serve(self, options):
        address = f"fd://{self.listener.fileno()}"
        self.start("-m", "gunicorn", "-b", address, *options.split(), "wsgi_app:application")
        with ThreadPoolExecutor(8) as threads:
            list(threads.map(self.get, ["/work"] * 24))
            self.assert_exclusive(24)
            with self.client.lock(self.name + "/busy"):
                waiting = threads.submit(self.get, "/wait")
                self.eventually(lambda: self.client.read(self.name + "/busy").waiting)
                self.get("/asyncio")  # One request's wait blocks no other.
            waiting.result(TIMEOUT)
        self.get("/keep")
        self.assertTrue(self.client.read(self.name + "/loaded").holders)
        self.stop()
        for suffix in "/kept", "/loaded":
            self.assertEqual(self.client.read(self.name + suffix).holders, (), self.log())

    def test_sync_workers_that_are_forked_from_a_loaded_application(self):
        self.serve("--workers 2 --preload")

    def test_threads(self):
        self.serve("--threads 4")

    def test_gevent(self):
        self.serve("--worker-class gevent")

    def test_gevent_that_patches_a_loaded_application(self):
        self.serve("--worker-class gevent --preload")
