"""A client's way to the peers, which can be cut while they go on serving others."""

import socket
from contextlib import suppress
from threading import Event, Thread

from rig.cluster import Cluster, listen


class Link:
    """Replaces the addresses that peers announce, so that the client cannot go around it."""

    def __init__(self, cluster: Cluster) -> None:
        self.cut = Event()
        self._addresses: dict[str, str] = {}
        for peer in cluster.addresses.values():
            server = cluster.processes.stack.enter_context(listen())
            self._addresses[peer] = f"127.0.0.1:{server.getsockname()[1]}"
            Thread(target=self._accept, args=[server, peer], daemon=True).start()
        self.endpoints = ",".join(self._addresses.values())

    def _accept(self, server: socket.socket, peer: str) -> None:
        host, port = peer.split(":")
        with suppress(OSError):
            while True:
                near, far = server.accept()[0], socket.create_connection((host, int(port)))
                for ends in (near, far), (far, near):
                    Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError), source:
            while (data := source.recv(65536)) and not self.cut.is_set():
                for peer, own in self._addresses.items():  # Of one length, so frames keep theirs.
                    data = data.replace(peer.encode(), own.encode())
                sink.sendall(data)
