"""Makes backups."""

import http.client
import shutil
import socket
import time
from concurrent.futures import Executor, Future
from dataclasses import dataclass
from pathlib import Path

from judge.backups.record import File
from judge.backups.sites import held
from judge.pairs.cluster import Node
from judge.system import PATIENCE, NoVerdictError


@dataclass
class Backup:
    chain: list[Path]  # a full backup and its increments
    had: set[File]  # the node listed these both before and after the last of them began


def take(node: Node, file: Path, earlier: Backup | None = None) -> Backup:
    before, chain = held(node), earlier.chain if earlier else []
    since = ["--since", str(chain[-1])] if chain else []
    node.cluster.run("backup", "--partial", "--data", node.data, *since, str(file))
    return Backup([*chain, file], before & held(node))


def take_slowly(node: Node, file: Path, seconds: float, pool: Executor) -> Future[Backup]:
    """Returns as soon as the backup has begun."""
    before = held(node)
    connection = http.client.HTTPConnection("127.0.0.1", node.api, timeout=PATIENCE)
    connection.connect()
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)
    token = node.cluster.run("token", "create", "backups", "--scope", "admin", "--data", node.cluster.core.data)
    connection.request("GET", "/v1/backup", headers={"Authorization": "Bearer " + token})
    stream = connection.getresponse()
    if stream.status != 200:
        raise NoVerdictError(f"{node.name} refuses a backup: {stream.status} {stream.read(300)!r}")
    first = stream.read(1 << 16)
    backup, end = Backup([file], before & held(node)), time.monotonic() + seconds

    def read() -> Backup:
        with file.open("wb") as out:
            out.write(first)
            while time.monotonic() < end:
                out.write(stream.read(1 << 14))
                time.sleep(0.25)
            shutil.copyfileobj(stream, out)
        connection.close()
        return backup

    return pool.submit(read)
