"""The PEM files that the peer and all clients share."""

import contextlib
import ssl
import subprocess
import tempfile
from pathlib import Path

from isolated import IsolatedTest

from holdfast._credentials import Credentials

GENERATE = Path(__file__).resolve().parents[2] / "pem-files" / "generate"


def outcome(files, server):
    own = files / "own.pem"
    try:
        credentials = Credentials(None, None, False, files / "ca.pem", own, own)
    except ValueError:
        return "unusable"
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = credentials.tls.wrap_bio(down, up, server_hostname="127.0.0.1")
    peer = server.wrap_bio(up, down, server_side=True)
    try:
        for side in [client, peer] * 3:
            with contextlib.suppress(ssl.SSLWantReadError):
                side.do_handshake()
    except ssl.SSLCertVerificationError:
        return "refused"
    peer.write(b"accepted")
    return client.read().decode()


class PemFilesTest(IsolatedTest):
    def test_they_mean_what_they_mean_to_openssl(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        folder = Path(directory.name)
        cases = subprocess.check_output([GENERATE, folder], text=True).splitlines()
        server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder / "plain/ca.pem")
        server.verify_mode = ssl.CERT_REQUIRED
        server.load_cert_chain(folder / "plain/own.pem")
        self.assertTrue(cases)
        for name, expected, _ in (it.split("|") for it in cases):
            with self.subTest(name):
                self.assertEqual(outcome(folder / name, server), expected)
