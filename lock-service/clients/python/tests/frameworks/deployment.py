"""Runs an application of this directory under its real server, against HOLDFAST_ENDPOINTS."""

import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
import uuid
from contextlib import suppress
from pathlib import Path

import holdfast

TIMEOUT = 60


class DeploymentTest(unittest.TestCase):
    def setUp(self):
        self.name = f"test/{uuid.uuid4()}"
        self.client = holdfast.Client(os.environ["HOLDFAST_ENDPOINTS"], ttl=600, timeout=TIMEOUT)
        self.addCleanup(self.client.close)
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.listener.close)
        self.port = self.listener.getsockname()[1]

    def start(self, *arguments):
        path = [Path(__file__).resolve().parent, Path(holdfast.__file__).resolve().parents[1]]
        variables = {"PYTHONPATH": os.pathsep.join(map(str, path)), "LOCK": self.name}
        with open(self.directory / "log", "w") as log:
            self.process = subprocess.Popen(
                [sys.executable, *arguments],
                cwd=self.directory,
                env=os.environ | variables | {"HOME": str(self.directory)},
                pass_fds=[self.listener.fileno()],
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self.addCleanup(self.kill)
        self.listener.close()  # so that requests fail at once if the server does not start

    def kill(self):
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        self.assertNotIn("Traceback", self.log())

    def stop(self):
        self.process.terminate()
        self.process.wait(TIMEOUT)

    def log(self):
        return (self.directory / "log").read_text()

    def get(self, path):
        url = f"http://127.0.0.1:{self.port}{path}"
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(url, timeout=TIMEOUT) as response:
            return response.read().decode()

    def eventually(self, condition):
        deadline = time.monotonic() + TIMEOUT
        while not condition():
            self.assertLess(time.monotonic(), deadline, self.log())
            time.sleep(0.02)

    def steps(self):
        path = self.directory / "steps"
        return [int(line) for line in path.read_text().split()] if path.exists() else []

    def assert_exclusive(self, count):
        self.assertEqual(self.steps(), [token for token in range(1, count + 1) for _ in "be"])
