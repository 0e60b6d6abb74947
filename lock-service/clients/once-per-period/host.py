"""A host that uses the Python client. experiment.py describes its protocol."""

import sys
from datetime import datetime, timezone

from hosts import Died, job, serve

import holdfast
from holdfast import JobPeriod


def main(wait: float, timeout: float) -> None:
    with holdfast.Client.from_environment(timeout=timeout, ttl=timeout) as client:

        def start(now: int, mode: str) -> str:
            def work(lease: holdfast.Lease) -> None:
                assert lease.period is not None
                job(int(lease.period.timestamp()), lease.attempt, mode)

            at = datetime.fromtimestamp(now, timezone.utc)
            hour = JobPeriod.cron("0 * * * *", at=at) if now % 2 else JobPeriod.every("1h", at=at)
            try:
                result = client.lock("python", wait=wait).once_per(hour, stand_by=True).run(work)
            except Died:
                return "failed"
            return "succeeded" if result.granted else result.status

        serve(start, lambda: client.lock("python-kept", keep_for=3600).run_if_free(lambda _: None))


if __name__ == "__main__":
    main(float(sys.argv[1]), float(sys.argv[2]))
