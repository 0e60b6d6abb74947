"""The exceptions of the client."""

import asyncio
import math
from typing import Literal

LossReason = Literal["expired", "session-ended", "revoked", "hold-expired", "closed", "forked"]

_EXPLANATIONS: dict[LossReason, str] = {
    "expired": "no keep-alive was acknowledged in time",
    "session-ended": "the service ended the session, or a different cluster responded",
    "revoked": "an administrator force-released the lock",
    "hold-expired": "its maximum hold time has elapsed",
    "closed": "the client was closed, or its thread has died",
    "forked": "it belongs to the parent process",
}


class HoldfastError(Exception):
    """The base of all errors of the client, except those for bad arguments."""


class RefusedError(HoldfastError):
    """The call had no effect. `code` is the service's error code, such as `forbidden`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code

    def __str__(self) -> str:
        return f"{self.code}: {self.args[1]}"


class AcquireTimeoutError(RefusedError):
    """The lock was not granted within the time to wait. `code` is `busy`."""


class DeadlockError(RefusedError):
    """A nested block waits for itself, or for a holder that waits for it.

    `code` is `deadlock`. If the wait is bounded, the error is also an AcquireTimeoutError.
    """


class AwaitedDeadlockError(DeadlockError, asyncio.TimeoutError):
    """Reaches the handler of `asyncio.wait_for`, whose limit the client cannot see."""


class _BoundedDeadlockError(DeadlockError, AcquireTimeoutError):
    """Reaches the handler of the timeout in which the wait would have ended."""


def deadlock(message: str, wait: float) -> DeadlockError:
    return (DeadlockError if wait == math.inf else _BoundedDeadlockError)("deadlock", message)


class UnavailableError(RefusedError):
    """No peer served the call in time. The message says what each address did."""


class OutcomeUnknownError(HoldfastError):
    """The call may have taken effect. The client gives back a late grant and retries a release."""


class UnrecordedError(OutcomeUnknownError):
    """The success of a period may be unrecorded. Unlike other releases, a block reports it."""

    def __init__(self, lock: str, cause: object) -> None:
        super().__init__(lock, str(cause))

    def __str__(self) -> str:
        lock, cause = self.args
        return f"the success of {lock!r} may be unrecorded, so the job may run again: {cause}"


class ClientClosedError(HoldfastError):
    """The client was closed before or during the call, or its thread died during the call."""


class LeaseLostError(HoldfastError):
    """The lease was lost, so the work may have overlapped with that of another holder."""

    def __init__(self, lock: str, reason: LossReason) -> None:
        super().__init__(lock, reason)
        self.lock = lock
        self.reason = reason

    def __str__(self) -> str:
        return f"the lease of {self.lock!r} is lost: {_EXPLANATIONS[self.reason]}"
