"""The laws for what nodes store: a new backup has no removed text, and an edge agrees with the core."""

import time
from pathlib import Path

from judge.pairs.cluster import Cluster, Node
from judge.pairs.fate import expired_before_clearing, fate
from judge.pairs.laws_chain import removed_from_chains
from judge.pairs.markers import MARK, marks
from judge.pairs.script import Script
from judge.system import PATIENCE, CommandError, NoVerdictError


def removed_markers(s: Script) -> dict[str, str]:
    """The markers that must leave the disks, each with the way of its removal."""
    if s.box == "chain":
        return removed_from_chains(s)
    if s.box == "shop":  # another chain may have a copy
        shown = marks(s.final)
        return {mark: how for e in s.done for how, some in e.removed for mark in some if mark not in shown}
    removed: dict[str, str] = {}
    for mark in s.slots.keys() - s.unsure:
        how = fate(s, mark)
        if how in ("clear", "compact") and expired_before_clearing(s, mark):
            continue  # the disks keep it for change feeds
        if how in ("erase", "redact", "compact", "clear"):
            removed[mark] = str(how)
    return removed


def in_new_backup(node: Node) -> set[str]:
    file = Path(node.data + ".new-backup")
    file.unlink(missing_ok=True)
    node.cluster.run("backup", "--partial", "--data", node.data, str(file))
    return set(MARK.findall(file.read_text("latin-1")))


def judge_backups(c: Cluster, scripts: list[Script]) -> None:
    removed = {mark: (s, how) for s in scripts if not s.error for mark, how in removed_markers(s).items()}
    deadline = time.monotonic() + PATIENCE
    for node in c.members():
        found = in_new_backup(node)
        if c.key_flags:
            scripts[0].judged["an encrypted backup shows no marker"] += 1
            if found:
                scripts[0].fail("an encrypted backup is readable", node.name)
            continue
        if node is c.core and not found and any(marks(s.final.get("messages")) for s in scripts):
            raise NoVerdictError("the tester cannot read the markers in a backup")
        while found & removed.keys() and time.monotonic() < deadline:  # nodes remove text in the background
            time.sleep(5)
            found = in_new_backup(node)
        for s, _ in removed.values():
            s.judged["a removed marker is in no new backup"] += 1
        for mark in sorted(found & removed.keys()):
            s, how = removed[mark]
            s.fail(f"stored after {how}: {s.slots[mark][0]}", f"{mark} at {node.name}")


def judge_storage(c: Cluster, scripts: list[Script]) -> None:
    judge_backups(c, scripts)
    for node in (n for n in c.members() if n.role == "edge"):
        scripts[0].judged["verify passes"] += 1
        try:
            c.run("verify", "--data", node.data)
        except CommandError as error:
            scripts[0].fail("verify fails", str(error))
