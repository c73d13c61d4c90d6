"""Passes a session's last version to the other workers of an outbox's directory.

Without that version, a worker at another node could store the next message before the last one has arrived there, and
the session would branch. Sessions share 4,096 files, which are not synced. A lost or damaged record holds nothing up.
"""

import secrets
import time
from pathlib import Path

from ._core import Core, log
from ._errors import CausewayError
from ._spool import decode, encode, queue_of

LIFE = 300.0  # seconds for which a node is asked to wait for the version of a record


class Handover:
    def __init__(self, core: Core, directory: Path | None) -> None:
        self.core = core
        self.folder = directory / "versions" if directory and len(core.nodes) > 1 else None
        self.worker = secrets.token_hex(8)

    def adopt(self, space: str, session: str) -> None:
        """Gives the client the version of the session's last message, if another worker has sent that message."""
        if not self.folder:
            return
        queue, latest = queue_of(space, session), self.core.latest(space, session)
        file = self.folder / queue[-3:]
        try:
            record = decode(file.read_bytes(), file)
        except FileNotFoundError:
            return
        except (OSError, CausewayError) as error:
            log.warning("the outbox cannot read a session's last version: %s", error)
            return
        if record["queue"] != queue or record["worker"] == self.worker:
            return
        latest.sightings.adopt(record.get("sightings", []))
        if abs(time.time() - record["at"]) < LIFE and record["version"] != latest.version:
            latest.node, latest.version, latest.behind = record["node"], record["version"], set()

    def publish(self, space: str, session: str) -> None:
        if not self.folder:
            return
        queue, latest = queue_of(space, session), self.core.latest(space, session)
        record = dict(queue=queue, worker=self.worker, at=time.time(), node=latest.node, version=latest.version)
        record["sightings"] = [(one.node, one.version) for one in latest.sightings.all]
        try:
            self.folder.mkdir(mode=0o700, exist_ok=True)
            (self.folder / queue[-3:]).write_bytes(encode(record))
        except OSError as error:
            log.warning("the outbox cannot save a session's last version: %s", error)
