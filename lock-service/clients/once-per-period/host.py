"""A host that uses the Python client. experiment.py describes its protocol."""

import sys
import threading
import time

import holdfast


def say(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def start(client: holdfast.Client, period: str, keep_for: float) -> None:
    try:
        with client.lock("python", wait=0, keep_for=keep_for):
            say(f"run {period}")
            time.sleep(0.1)
        say(f"done {period}")
    except holdfast.AcquireTimeoutError:
        say(f"skip {period}")
    except holdfast.HoldfastError as error:
        say(f"error {period} {error}")


def main() -> None:
    keep_for, timeout = (int(millis) / 1000 for millis in sys.argv[1:])
    with holdfast.Client.from_environment(timeout=timeout) as client:
        say("ready")
        for line in sys.stdin:
            period, mode = line.split()
            arguments = (client, period, keep_for if mode == "keep" else 0)
            threading.Thread(target=start, args=arguments).start()


if __name__ == "__main__":
    main()
