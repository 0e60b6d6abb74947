"""The configured addresses and those of the members.

Every address gets its turn: the next one is that which was used longest ago. The leader's address
goes first once in each search. A learned address is followed by a configured one: after a rollout,
every member's name may be stale, while a configured load balancer still leads to a peer.
"""

MEMBERS_MAX = 64


class Endpoints:
    def __init__(self, configured: list[str], offset: int) -> None:
        """`offset` is where to begin in each list, so that clients spread over the peers."""
        self._offset = offset
        self.configured = self._rotated(configured)
        self._members: list[str] = []
        self.all = self.configured
        self._turns: dict[str, int] = {}
        """The number of the last turn of each address."""
        self._turn = 0
        self._turn_before_search = 0
        self._dialed_learned = False
        self._reached_learned = False

    def _rotated(self, addresses: list[str]) -> list[str]:
        distinct = list(dict.fromkeys(addresses))
        start = self._offset % len(distinct) if distinct else 0
        return distinct[start:] + distinct[:start]

    def learn(self, addresses: list[str]) -> None:
        """Replaces the addresses of the members."""
        self._members = self._rotated(addresses[:MEMBERS_MAX])
        self.all = list(dict.fromkeys(self.configured + self._members))
        self._turns = {it: turn for it, turn in self._turns.items() if it in self.all}

    def is_configured(self, address: str) -> bool:
        return address in self.configured

    def is_of_one_peer(self, address: str) -> bool:
        """Whether the address leads to one peer. Any other configured one may be a balancer."""
        return address in self._members or not self.is_configured(address)

    def is_unproven(self, address: str) -> bool:
        """Whether it is a learned address, and no such address has led to a peer so far."""
        return not self._reached_learned and not self.is_configured(address)

    def rounds(self) -> int:
        """How many times the search has dialed as many connections as there are addresses."""
        return (self._turn - self._turn_before_search) // len(self.all)

    def is_untried(self, address: str) -> bool:
        """Whether the search has not dialed this address yet."""
        return self._turns.get(address, 0) <= self._turn_before_search

    def next(self, free: list[str], leader: str | None) -> str:
        """The address to dial, of those that are `free`. `leader` is given if it goes first."""
        choice = [it for it in free if self.is_configured(it)]
        if not self._dialed_learned or not choice:
            choice = free if leader is None else [leader]
        return min(choice, key=lambda it: self._turns.get(it, 0))

    def dialed(self, address: str) -> None:
        self._turn += 1
        self._turns[address] = self._turn
        self._dialed_learned = not self.is_configured(address)

    def reached(self, address: str) -> None:
        """The connection in use goes to this address from now on."""
        self._turns[address] = self._turn
        self._reached_learned |= not self.is_configured(address)
        self._dialed_learned = False

    def served(self) -> None:
        """The search has ended."""
        self._turn_before_search = self._turn
