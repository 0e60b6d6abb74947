"""The search decides as the other clients' do. search-traces/README.md has the format."""

import unittest
from pathlib import Path

from holdfast._endpoints import Endpoints
from holdfast._peer_connection import Kind, LeaderHint
from holdfast._search import Search, Verb
from holdfast._search_times import MILLI, NEVER, SearchTimes

TRACES = Path(__file__).resolve().parents[2] / "search-traces"


class Replay:
    """Runs the input lines of one case through a search."""

    def __init__(self, header, output):
        _, ttl, timeout, *addresses = header.split(" ")
        self.endpoints = Endpoints(addresses, 0)
        times = SearchTimes(int(ttl) * MILLI, int(timeout) * MILLI)
        self.search = Search(self.endpoints, times, lambda: 1)
        self.state = self.search.state
        self.connections = []
        self.output = output
        self.is_needed, self.deadline = False, NEVER

    def run(self, line):
        millis, event, *words = line.split(" ")
        now = int(millis) * MILLI
        while self.search.wake_at <= now:
            self.advance(self.search.wake_at)
        self.output.append(line)
        if event in ("need", "idle"):
            self.is_needed = event == "need"
            self.deadline = int(words[0]) * MILLI if words else NEVER
        elif event == "members":
            self.endpoints.learn(words)
        elif event == "overloaded":
            self.search.overloaded(now)
        elif event != "wait":
            self.apply(event, self.connections[int(words[0]) - 1], words[1:], now)
        self.advance(now)

    def apply(self, event, connection, words, now):
        match event:
            case "connected":
                connection.is_connected = True
            case "welcome":
                self.search.welcomed(connection, words[0], leader(words[1:]), now)
            case "send":
                connection.sent(Kind[words[0].upper()], now)
            case "answer" | "refuse":
                connection.heard(now)
                self.search.answered(connection, Kind[words[0].upper()], event == "refuse", now)
                if words[1:]:
                    self.search.leader_named(connection, leader(words[1:]))
            case "serve":
                for _ in range(int(words[0])):
                    connection.sent(Kind.QUORUM, now)
                    connection.heard(now)
                    self.search.answered(connection, Kind.QUORUM, False, now)
            case "leader":
                connection.heard(now)
                self.search.leader_changed(connection, leader(words))
            case "going-away":
                connection.heard(now)
                self.search.sent_away(connection, now)
            case "closed":
                self.search.closed(connection)
            case _:
                raise ValueError(f"unknown event {event}")

    def advance(self, now):
        time = f"  {now // MILLI}"
        for verb, connection in self.search.advance(now, self.is_needed, self.deadline):
            if verb is Verb.DIAL:
                self.connections.append(connection)
            number = self.connections.index(connection) + 1
            address = f" {connection.address}" if verb is Verb.DIAL else ""
            self.output.append(f"{time} {verb.name.lower()} {number}{address}")
        if self.search.state is not self.state:
            self.state = self.search.state
            self.output.append(f"{time} {self.state.name}")


def leader(words):
    return LeaderHint(*words) if words else None


def rewrite(trace):
    """The trace with the output that the search gives for its input."""
    lines = []
    for line in trace:
        if line.startswith("client "):
            replay = Replay(line, lines)
        if line[:1].isdigit():
            replay.run(line)
        elif not line.startswith(" "):
            lines.append(line)
    return lines


class SearchTracesTest(unittest.TestCase):
    def test_every_trace_gives_its_output(self):
        files = sorted(TRACES.glob("*.trace"))
        self.assertTrue(files, f"there is no trace in {TRACES}")
        for file in files:
            with self.subTest(file.name):
                trace = file.read_text(encoding="utf-8").splitlines()
                self.assertEqual(rewrite(trace), trace)
