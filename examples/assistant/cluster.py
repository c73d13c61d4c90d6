"""Runs causeway dev for the assistant: a core node and two edges on free ports, with data that lasts until the end."""

import json
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass


@dataclass
class Cluster:
    control: str  # the URL of the switches that cut links
    sites: dict[str, str]  # the URL of each edge, by name


@contextmanager
def running(causeway: str, flags: list[str]) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="causeway-assistant-") as data:
        command = [causeway, "dev", "--base-port", "0", "--json", "--data", data, *flags]
        try:
            process = subprocess.Popen(command, stdout=subprocess.PIPE)
        except OSError as error:
            raise SystemExit(f"Cannot run {causeway}. Name the program with --causeway. ({error})") from error
        with process:
            try:
                line = process.stdout.readline() if process.stdout else b""
                if not line.startswith(b"{"):
                    raise SystemExit("causeway dev did not start.")
                dev = json.loads(line)
                edges = [node for node in dev["nodes"] if node["role"] == "edge"]
                yield Cluster(dev["control"], {edge["name"]: edge["api"] for edge in edges})
            finally:
                process.terminate()
