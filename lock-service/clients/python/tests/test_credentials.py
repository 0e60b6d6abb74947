"""Token and PEM files, and the environment, against a scripted peer."""

import asyncio
import os
import re
import ssl
import subprocess
import tempfile
import threading
from pathlib import Path
from unittest import mock

from scripted_peer import TIMEOUT, eventually
from test_protocol import TTL, ScriptedTest

import holdfast
from holdfast._loop import Job
from holdfast._scheduler import sleep


class CredentialsTest(ScriptedTest):
    def setUp(self):
        super().setUp()
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.files = Path(directory.name)
        self.token = self.files / "token"
        self.token.write_text("old\n")

    def use(self, **options):
        self.client = holdfast.Client(self.peer.address, ttl=TTL, timeout=TTL, **options)
        self.addCleanup(self.client.close)

    def use_environment(self, options, **variables):
        variables = {f"HOLDFAST_{name}": str(value) for name, value in variables.items()}
        with mock.patch.dict(os.environ, variables, clear=True):
            self.client = holdfast.Client.from_environment(ttl=TTL, **options)
        self.addCleanup(self.client.close)

    def reconnect(self):
        """Returns the token of the next connection."""
        attaches = len(self.seen("attach"))
        self.peer.disconnect()
        eventually(lambda: len(self.seen("attach")) > attaches)
        return self.seen("hello")[-1]["token"]

    def issue(self, name):
        """Writes a self-signed certificate for 127.0.0.1 and its key, and returns their paths."""
        certificate, key = self.files / f"{name}.pem", self.files / f"{name}.key"
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        command += " -addext subjectAltName=IP:127.0.0.1 -addext keyUsage=keyCertSign,keyAgreement"
        command += f",digitalSignature -subj /CN={name}"
        files = ["-out", certificate, "-keyout", key]
        subprocess.run([*command.split(), *files], check=True, capture_output=True)
        return certificate, key

    def serve_tls(self, own, trusted):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=trusted)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(*own)
        self.peer.tls = context

    def test_requests_that_overfill_the_socket_arrive_whole_with_and_without_tls(self):
        values = [f"{it:02}" * 32_000 for it in range(90)]
        own = self.issue("peer")

        async def publish(lease, may_read):
            calls = [asyncio.create_task(lease.publish_async(it)) for it in values]
            await asyncio.sleep(0)
            await Job(lease._loop, lambda: sleep(0)).run_async()  # It has written them all.
            may_read.set()
            await asyncio.gather(*calls)

        for options in {}, {"tls_ca": own[0], "tls_certificate": own[0], "tls_key": own[1]}:
            if options:
                self.client.close()
                self.serve_tls(own, own[0])
            self.use(**options)
            lease, may_read, handle = self.lease(), threading.Event(), self.peer._handle
            with mock.patch.object(
                self.peer, "_handle", lambda it, m=may_read, h=handle: m.wait(TIMEOUT) and h(it)
            ):
                publishing = self.threads.submit(asyncio.run, publish(lease, may_read))
                requests = [self.peer.expect("publish") for _ in values]
            for request in requests:
                self.peer.answer(request)
            publishing.result(TIMEOUT)
            self.assertTrue([it["value"] for it in requests] == values)

    def test_a_refused_certificate_fails_a_standby_at_once(self):
        peer, stranger = self.issue("peer"), self.issue("stranger")
        self.serve_tls(peer, peer[0])
        for trusted in stranger[0], peer[0]:
            self.use(tls_ca=trusted, tls_certificate=stranger[0], tls_key=stranger[1])
            job = self.client.lock("a").once_per(holdfast.JobPeriod.every("1h"), stand_by=True)
            with self.assertRaisesRegex(holdfast.RefusedError, "a certificate was refused"):
                self.threads.submit(job.acquire).result(TIMEOUT)

    def test_a_rotated_token_fails_neither_a_lease_nor_a_wait(self):
        self.use(token_file=self.token)
        lease, acquiring = self.lease(), self.start("b")
        request = self.peer.expect("acquire")
        self.token.write_text("new\r\n", encoding="utf-16")
        self.peer.token = "new"
        self.peer.refuse(request, "unauthorized")
        self.grant(2)
        self.assertEqual([acquiring.result(TIMEOUT).token, lease.is_valid()], [2, True])
        self.assertEqual([it["token"] for it in self.seen("hello")], ["old", "new"])

    def test_a_token_file_that_is_being_replaced_leaves_the_last_token_in_use(self):
        self.use(token_file=self.token)
        self.lease()
        self.token.write_text("")
        with self.assertLogs("holdfast") as logs:
            self.assertEqual([self.reconnect(), self.reconnect()], ["old", "old"])
        self.assertEqual(len(logs.output), 1)
        self.client.set_token("old")
        self.token.write_text("new")
        self.assertEqual(self.reconnect(), "old")

    def test_a_pipe_is_read_once(self):
        reading, writing = os.pipe()
        self.addCleanup(os.close, reading)
        with open(writing, "w") as pipe:
            pipe.write("piped")
        self.use(token_file=f"/dev/fd/{reading}")
        self.lease()
        with self.assertNoLogs("holdfast"):
            self.assertEqual(self.reconnect(), "piped")

    def test_renewed_certificates_are_used_by_the_next_connection(self):
        (ca, _), (certificate, key) = server, _ = self.issue("server"), self.issue("client")
        self.serve_tls(server, certificate)
        ca.write_bytes("\ufeff# é\r\n".encode() + ca.read_bytes().replace(b"\n", b"\r\n"))
        self.use_environment(
            {}, ENDPOINTS=self.peer.address, TLS_CA=ca, TLS_CERTIFICATE=certificate, TLS_KEY=key
        )
        lease = self.lease()
        self.serve_tls(self.issue("server"), self.issue("client")[0])
        self.reconnect()
        key.write_bytes(self.issue("stranger")[1].read_bytes())
        with self.assertLogs("holdfast"):
            self.reconnect()
        self.assertTrue(lease.is_valid())

    def test_encodings_and_forms_of_pem_files(self):
        def openssl(*words):
            return subprocess.run(["openssl", *words], check=True, capture_output=True).stdout

        def pem(change):
            return lambda path: change(path.read_text())

        own = certificate, key = self.issue("both")
        self.serve_tls(own, certificate)
        text_formats = {
            "UTF-8 with a mark": pem(lambda it: it.replace("\n", "\r\n").encode("utf-8-sig")),
            "UTF-16LE": pem(lambda it: f"\ufeff{it}".encode("utf-16-le")),
            "UTF-16BE": pem(lambda it: f"\ufeff{it}".encode("utf-16-be")),
            "after a comment": pem(
                lambda it: (re.sub("(?m)^", "# ", it[:99]) + "\n" + it).encode()
            ),
            "one file": lambda _: key.read_bytes() + "# é\n".encode() + certificate.read_bytes(),
        }
        formats = {name: (it, it) for name, it in text_formats.items()} | {
            "SEC 1": (Path.read_bytes, lambda it: openssl("pkey", "-traditional", "-in", it)),
            "trusted": (
                lambda it: openssl("x509", "-addtrust", "serverAuth", "-in", it),
                Path.read_bytes,
            ),
        }
        chain, secret = self.files / "chain", self.files / "secret"
        for name, (write_chain, write_key) in formats.items():
            chain.write_bytes(write_chain(certificate))
            secret.write_bytes(write_key(key))
            has_proc = name != "UTF-16BE"  # Without it, the copy is a temporary file.
            with self.subTest(name), mock.patch("os.path.isdir", return_value=has_proc):
                self.use(tls_ca=chain, tls_certificate=chain, tls_key=secret)
                self.assertTrue(self.lease().is_valid())
                self.client.close()

    def test_unusable_files_are_named_without_their_content(self):
        (ca, key), (_, other_key) = self.issue("one"), self.issue("two")
        self.token.write_text("secret\nsecret\n")
        (half := self.files / "half").write_text(ca.read_text() + ca.read_text()[:99])
        (indented := self.files / "more").write_text(ca.read_text() + " " + ca.read_text())
        for message, options in {
            "CA file .*is indented": {"tls_ca": indented},
            "token file .*missing: No such file": {"token_file": self.files / "missing"},
            "token file .*exactly one line": {"token_file": self.token},
            "either token or token_file": {"token": "secret", "token_file": self.token},
            "CA file .*no certificate": {"tls_ca": self.token},
            "the CA file": {"tls_ca": ""},
            "CA file .*incomplete": {"tls_ca": half},
            "given together": {"tls_ca": ca, "tls_key": key},
            "needs tls_ca": {"tls_certificate": ca, "tls_key": key},
            "two.key.*mismatch": {"tls_ca": ca, "tls_certificate": ca, "tls_key": other_key},
            "key .*token.*PEM": {"tls_ca": ca, "tls_certificate": ca, "tls_key": self.token},
        }.items():
            with self.subTest(message), self.assertRaisesRegex(ValueError, message) as raised:
                self.use(**options)
            self.assertNotIn("secret", str(raised.exception))

    def test_an_argument_wins_over_a_file_and_a_file_over_a_token(self):
        for expected, options, variables in [
            (None, {}, {"TOKEN": "42", "BEARER_TOKEN": ""}),
            ("plain", {}, {"BEARER_TOKEN": " plain\n"}),
            ("old", {}, {"BEARER_TOKEN": "plain", "BEARER_TOKEN_FILE": self.token}),
            ("given", {"token": "given"}, {"BEARER_TOKEN_FILE": self.token}),
        ]:
            self.use_environment(options, ENDPOINTS=f" {self.peer.address} ,,", **variables)
            self.lease()
            self.assertEqual(self.seen("hello")[-1]["token"], expected)
            self.client.close()

    def test_missing_and_bad_variables_are_named(self):
        for message, variables in {
            "HOLDFAST_ENDPOINTS is not set": {"ENDPOINTS": ""},
            "HOLDFAST_ENDPOINTS: .*host:port": {"ENDPOINTS": "http://a"},
            "HOLDFAST_TLS_CA is empty": {"TLS_CA": ""},
            "HOLDFAST_TLS_KEY is empty": {"TLS_KEY": " "},
            "HOLDFAST_TLS_KEY is not": {"TLS_CERTIFICATE": "a"},
            "HOLDFAST_TLS_CA is not": {"TLS_CERTIFICATE": "a", "TLS_KEY": "a"},
        }.items():
            with self.subTest(message), self.assertRaisesRegex(ValueError, message):
                self.use_environment({}, **{"ENDPOINTS": self.peer.address} | variables)
