"""Tests that an outage, a restart and overload interrupt no answer of the OpenAI endpoint. Needs root."""

import argparse
import asyncio
import resource
import shutil
import signal
import tempfile
from contextlib import closing
from pathlib import Path

from judge.clients.nodes import Cluster
from judge.crowd import outage, overload
from judge.panics import exit_after

TRIALS = {"outage": outage.trial, "overload": overload.trial}


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m judge.crowd", description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("trial", choices=TRIALS)
    args = parser.parse_args()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    directory = Path(tempfile.mkdtemp(prefix="causeway-crowd-"))
    print(f"{args.trial}: if the trial fails, its logs stay in {directory}")
    with closing(Cluster(args.binary.resolve(), directory, first_port=14700, https=True)) as cluster:
        cluster.start()  # moves this process into a network namespace of its own
        cluster.edge.stop(signal.SIGTERM)  # each trial starts the edge with its own settings
        asyncio.run(TRIALS[args.trial](cluster))
    shutil.rmtree(directory)


if __name__ == "__main__":
    exit_after(main)
