"""The states of the search, and its transitions."""

from enum import Enum, IntEnum


class Signal(IntEnum):
    """What happens to the connection in use. The value is its column in the table."""

    MOVED = 0
    """An attempt has become the connection in use."""
    SERVED = 1
    """The peer has served."""
    TIMEOUT = 2
    """The time that the state allows for an answer has passed."""
    SENT_AWAY = 3
    """The peer has sent the client away, or has served shortly after doing so."""
    IDLE = 4
    """No call, session or watch needs a peer."""
    LOST = 5
    """The connection has ended."""


class SearchState(Enum):
    CONNECTING = 0
    """No connection is in use. The client dials, and uses the first peer that welcomes it."""
    UNPROVEN = 1
    """The peer in use has only welcomed the client, so the other attempts stay open."""
    SERVING = 2
    """The peer in use serves."""
    PROBING = 3
    """An answer is overdue. The client probes the peer in use."""
    SEARCHING = 4
    """The probe is overdue too. The client goes on probing, and dials other connections."""
    DRAINING = 5
    """The peer in use has sent the client away. The client dials other connections."""

    def after(self, signal: Signal) -> "SearchState":
        return _TRANSITIONS[self][signal] or self

    def probes(self) -> bool:
        """Whether the client probes the peer in use."""
        return self in (PROBING, SEARCHING)

    def dials(self) -> bool:
        """Whether the client dials, provided that it needs a peer."""
        return self in (CONNECTING, SEARCHING, DRAINING)


CONNECTING, UNPROVEN, SERVING, PROBING, SEARCHING, DRAINING = SearchState

# A row for each state and a column for each signal. None keeps the state.
# fmt: off
_TRANSITIONS: dict[SearchState, tuple[SearchState | None, ...]] = {
    #            MOVED     SERVED   TIMEOUT    SENT_AWAY  IDLE     LOST
    CONNECTING: (UNPROVEN, None,    None,      None,      None,    None),
    UNPROVEN:   (UNPROVEN, SERVING, PROBING,   DRAINING,  SERVING, CONNECTING),
    SERVING:    (UNPROVEN, None,    PROBING,   DRAINING,  None,    CONNECTING),
    PROBING:    (UNPROVEN, SERVING, SEARCHING, DRAINING,  SERVING, CONNECTING),
    SEARCHING:  (UNPROVEN, SERVING, None,      DRAINING,  SERVING, CONNECTING),
    DRAINING:   (UNPROVEN, SERVING, SEARCHING, None,      None,    CONNECTING),
}
# fmt: on
