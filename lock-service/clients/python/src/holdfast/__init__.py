"""Locks, semaphores and elections of the Holdfast lock service.

with holdfast.Client("localhost:7070") as client:
    with client.lock("orders/42", wait=5) as lease:
        orders.update(42, fence=lease.token)
"""

from ._client import Client
from ._errors import (
    AcquireTimeoutError,
    ClientClosedError,
    DeadlockError,
    HoldfastError,
    LeaseLostError,
    LossReason,
    OutcomeUnknownError,
    RefusedError,
    UnavailableError,
)
from ._leader import LeaderLoop
from ._lease import Lease, LeaseGroup
from ._lock import Lock, LockGroup
from ._period_lock import PeriodLock
from ._periods import JobPeriod, JobRun, PeriodResult
from ._reads import Holder, Leader, LockInfo

__all__ = [
    "AcquireTimeoutError",
    "Client",
    "ClientClosedError",
    "DeadlockError",
    "Holder",
    "HoldfastError",
    "JobPeriod",
    "JobRun",
    "Leader",
    "LeaderLoop",
    "Lease",
    "LeaseGroup",
    "LeaseLostError",
    "Lock",
    "LockGroup",
    "LockInfo",
    "LossReason",
    "OutcomeUnknownError",
    "PeriodLock",
    "PeriodResult",
    "RefusedError",
    "UnavailableError",
]
