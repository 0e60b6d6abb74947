"""A lock with fencing tokens on one Redis server, as a driver (docs/driver-kit.md)."""

import socket
import uuid

from holdfast_driver import Client, Hold, TryLock, Unavailable, Unlock, serve

ACQUIRE = """if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
return redis.call('incr', KEYS[2])"""
RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0"


def exchange(connection: socket.socket, *words: object) -> bytes:
    """Sends a command whose response is one line. Closes the connection if that fails."""
    try:
        parts = [str(word).encode() for word in words]
        connection.sendall(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts)
        )
        with connection.makefile("rb") as responses:
            line = responses.readline()
        if not line.endswith(b"\r\n") or line.startswith(b"-"):
            raise OSError(line.decode().strip() or "the connection was closed")
        return line[1:-2]
    except OSError:
        connection.close()
        raise


def connect(client: Client) -> TryLock:
    idle: list[socket.socket] = []

    def new_connection() -> socket.socket:
        try:
            address = (client.host, client.port)
            connection = socket.create_connection(address, client.timeout_millis / 1000)
            # The harness's proxy accepts connections even while Redis is down.
            exchange(connection, "PING")
        except OSError as cause:
            raise Unavailable(cause) from cause
        client.on_close(connection.close)
        return connection

    def call(*words: object) -> int:
        try:
            connection = idle.pop()
        except IndexError:
            connection = new_connection()
        result = int(exchange(connection, *words))
        idle.append(connection)
        return result

    def try_lock(name: str, hold: Hold) -> Unlock | None:
        key, secret = "lock:" + name, uuid.uuid4().hex
        hold.token = call("EVAL", ACQUIRE, 2, key, "token:" + name, secret, client.ttl_millis)
        return (lambda: call("EVAL", RELEASE, 1, key, secret)) if hold.token else None

    return try_lock


serve("redis-lock", connect)
