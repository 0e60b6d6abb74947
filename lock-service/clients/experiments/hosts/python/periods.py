"""The rows `python` and `http` of periods/table.py."""

from datetime import datetime, timezone

import holdfast
from holdfast import JobPeriod

from hosts.python import http_periods
from hosts.python.job import Died, job, serve_jobs


def use_client(wait: float, timeout: float) -> None:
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

        def keep() -> bool:
            return client.lock("python-kept", keep_for=3600).run_if_free(lambda _: None)

        serve_jobs(start, keep)


def main(row: str, wait: str, timeout: str) -> None:
    if row == "http":
        http_periods.use_api(int(wait) * 1000)
    else:
        use_client(float(wait), float(timeout))
