"""A peer whose answers the test chooses, for orders of messages that real peers rarely produce."""

import json
import queue
import socket
import threading
import time
from contextlib import suppress

TIMEOUT = 30
SESSION = 7
PROBE_SESSION = 2**53 - 1


def eventually(condition):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.01)


class ScriptedPeer:
    """Answers the requests of a session's upkeep, except those in `manual`, and queues the rest.

    Probes come at any time, so they are kept apart. They are served while `serves` is true.
    """

    def __init__(self):
        self.name = "p1"
        self.leader = None
        self.cluster = "one"
        self.level = 10
        self.manual = set()
        self.holds = None
        self.members = []
        self.token = None
        self.tls = None
        self.seen = []
        self.probes = []
        self.serves = True
        self._requests = queue.Queue()
        self._connections = []
        self._in_use = 0
        """The newest that has carried a call. A late client opens others beside it for a moment."""
        self._ttl_millis = 0
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def expect(self, op=None):
        request = self._requests.get(timeout=TIMEOUT)
        assert op in (None, request["op"]), f"expected {op}, got {request}"
        return request

    def answer(self, request, **fields):
        if "token" in fields:
            fields.setdefault("lock", request["lock"])
        self._send(request["socket"], {"id": request["id"], "ok": True, **fields})

    def refuse(self, request, error, definite=True, retry=False):
        self.answer(request, ok=False, error=error, message=error, definite=definite, retry=retry)

    def event(self, kind, **fields):
        self._send(self._connections[self._in_use], [{"event": kind, "session": SESSION, **fields}])

    def is_connected(self):
        return any(it.fileno() >= 0 for it in self._connections)

    def disconnect(self):
        self._connections[self._in_use].shutdown(socket.SHUT_RDWR)

    def close(self):
        with suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _send(self, connection, message):
        body = json.dumps(message).encode()
        with suppress(OSError):
            connection.sendall(len(body).to_bytes(4, "big") + body)

    def _accept(self):
        with suppress(OSError):
            while True:
                connection, _ = self._listener.accept()
                if self.tls:
                    try:
                        connection = self.tls.wrap_socket(connection, server_side=True)
                    except OSError:
                        continue
                self._connections.append(connection)
                threading.Thread(target=self._serve, args=[connection], daemon=True).start()

    def _serve(self, connection):
        with suppress(OSError), connection, connection.makefile("rb") as stream:
            while stream.readline().strip():
                pass
            connection.sendall(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: holdfast/1\r\n\r\n")
            while head := stream.read(4):
                request = json.loads(stream.read(int.from_bytes(head, "big")))
                if request.get("session") == PROBE_SESSION:
                    self.probes.append(request | {"socket": connection})
                    if self.serves:
                        self.refuse(self.probes[-1], "session-expired")
                    continue
                if request["op"] == "hello":
                    cluster = self.cluster
                else:
                    self._in_use = max(self._in_use, self._connections.index(connection))
                self.seen.append(request | {"cluster": cluster})
                self._handle(request | {"socket": connection})

    def _handle(self, request):
        self._ttl_millis = request.get("ttlMillis", self._ttl_millis)
        upkeep = {
            "hello": {
                "peer": self.name,
                "leader": self.leader,
                "cluster": self.cluster,
                "level": self.level,
                "limits": {"requestsInFlightMax": 99},
            },
            "cluster": {
                "result": "cluster",
                "peer": self.name,
                "leader": self.leader,
                "peers": self.members,
            },
            "openSession": {"session": SESSION, "ttlMillis": self._ttl_millis},
            "attach": {} if self.holds is None else {"holds": self.holds},
            "keepAlive": {},
            "closeSession": {},
        }
        if request["op"] == "hello" and self.token not in (None, request["token"]):
            self.refuse(request, "unauthorized")
        elif request["op"] in upkeep and request["op"] not in self.manual:
            self.answer(request, **upkeep[request["op"]])
        else:
            self._requests.put(request)
