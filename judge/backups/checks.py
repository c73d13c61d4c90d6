"""Judges restored nodes and live nodes."""

import json
import time

from judge.api import Json
from judge.backups.reading import Reading, read_all
from judge.backups.record import SESSIONS, File, Record
from judge.backups.sites import CACHED, Sites, held
from judge.backups.taking import Backup
from judge.system import PATIENCE


def left_out(summary: Json, file: File) -> bool:
    return any(f"{file[1]} of session {file[0]} " in line for line in summary.get("left_out", []))


def excuse(summary: Json, site: str, file: File) -> str | None:
    if left_out(summary, file):
        return "left_out"
    if site == CACHED and summary.get("not_covered"):
        return "not_covered"
    return "partial" if summary.get("partial") else None


def tally(record: Record, kind: str, where: str, readings: list[Reading]) -> None:
    for reading in readings:
        for what, count in reading.counts.items():
            record.count(f"read at {kind} nodes: {what}", count)
        for detail in reading.wrong:
            record.fail("content", f"{where}: {detail}")


def check_restored(sites: Sites, record: Record, site: str, backup: Backup) -> set[File]:
    """Restores a backup as a lone node, and returns the files that it has."""
    node, where = sites.spares[site], backup.chain[-1].name
    summary = json.loads(sites.restore(node, backup.chain))
    sites.note(f"{where} restored: {summary}")
    try:
        sites.start_spare(site)
        has, readings = held(node), read_all(node, record, len(SESSIONS))
    finally:
        node.stop()
    record.count("restores: lone " + node.role)
    tally(record, "restored", where, readings)

    owed = {file for file in backup.had if file[0] not in record.cleared}
    # The summary of a chain also names files that a later increment has.
    missing = {file: "stored" for file in owed - has if file in record.uploads or left_out(summary, file)}
    missing |= {(r.session, file): what for r in readings for file, what in r.missing.items()}
    for file, what in sorted(missing.items()):
        why = excuse(summary, site, file)
        detail = f"{where}: {file[1]} of {file[0]} ({what})"
        if file in owed:
            record.fail("dropped", f"{detail} was at the node when the backup began; summary: {why or 'silent'}")
        elif why:
            record.count("excused: " + why)
        else:
            record.fail("unreported", f"{detail} cannot be read, and the summary does not say so")
    return has


def check_live(sites: Sites, record: Record) -> None:
    """Files may still be on their way. A run that has failed already does not wait long for them."""
    end = time.monotonic() + (10 if record.violations else PATIENCE)
    for site, node in sites.sites.items():
        while True:
            readings = read_all(node, record, 1 if site == CACHED else len(SESSIONS))
            missing = {(r.session, file): what for r in readings for file, what in r.missing.items()}
            if (missing.keys() <= record.lost and not any(r.wrong for r in readings)) or time.monotonic() > end:
                break
            time.sleep(2)
        tally(record, "live", node.name, readings)
        for file, what in missing.items():
            if file in record.lost:
                record.count("excused: lost with the core")
            else:
                record.fail("unreadable", f"{node.name}: {file[1]} of {file[0]} ({what}) cannot be read in the end")
