"""The set-ups that change what nodes store."""

import base64
import random
import shutil
import signal
import time
from pathlib import Path

from judge.pairs.cluster import Node
from judge.pairs.draw import LIFE, OPS
from judge.pairs.laws import compare
from judge.pairs.reads import read
from judge.pairs.script import CUT, LONG, Script, each
from judge.pairs.setup import Setup
from judge.system import NoVerdictError, until


class Retention(Setup):
    """Nodes free replaced values after two seconds."""

    banned = frozenset(
        {"expire", "lapse", "state"}
    )  # the laws do not know when an expired or ended session is forgotten

    def flags(self, node: Node) -> list[str]:
        return ["--retention", "2s", "--free-replaced", "always"] if node.role == "core" else []


class History(Setup):
    """B evicts files, and has dropped its messages when a cut begins."""

    errors_in_cut = frozenset({"history_away"})

    @staticmethod
    def adapt(script: Script, rng: random.Random) -> Script:
        steps = script.steps
        if rng.randrange(2):
            steps = [p._replace(site="B") if p.round in CUT and OPS[p.op].family in LIFE else p for p in steps]
        return Script(script.box, script.style | LONG, steps)

    def flags(self, node: Node) -> list[str]:
        return ["--history", "2s", "--file-cache", "1MiB"] if node.name == "till-b" else []

    def after_round(self, round: int) -> None:
        if round + 1 in CUT:
            time.sleep(8)  # asking the edge whether it has dropped a message would fetch that message


class Encryption(Setup):
    """The first restart brings a new key, and a store is compacted after each round."""

    def prepare(self) -> None:
        self.keys = Path(self.cluster.dir, "store.key")
        self.keys.touch(0o600)
        self.add_key()
        self.cluster.key_flags = ["--store-key", f"file:{self.keys}"]

    def add_key(self) -> None:
        self.keys.write_bytes(base64.b64encode(self.rng.randbytes(32)) + b"\n" + self.keys.read_bytes())

    def flags(self, node: Node) -> list[str]:
        return self.cluster.key_flags

    def after_round(self, round: int) -> None:
        if round == 0:
            self.add_key()
        self.cluster.run("store", "compact", "--data", self.rng.choice(self.cluster.members()).data)


class RestoredCore(Setup):
    """A node is backed up after each of the first rounds. Later it loses its disk, and is restored."""

    site = "C"

    def prepare(self) -> None:
        self.backups: list[str] = []  # a full backup, and its increments
        self.last_backup, self.lost_after = self.rng.choice([2, 2, 3]), self.rng.choice([3, 4])

    def after_round(self, round: int) -> None:
        node = self.cluster.sites[self.site]
        if round <= self.last_backup:
            self.back_up(node, f"{node.data}.{round}.backup")
        if round == self.lost_after:
            self.restore(node)

    def has_files(self, node: Node) -> bool:
        """Whether a node is in sync, or waits only for removed files, which no node can send."""
        status = node.status()
        if status.get("in_sync") is not False:
            return True
        removed = {s.name: len(s.removed_files) for s in self.scripts}
        incomplete = status["incomplete"]
        if status["files_to_come"]["checking"] or incomplete["waiting_ops"] or not incomplete["missing_files"]:
            return False
        return all(entry["missing_files"] <= removed.get(entry["session"], 0) for entry in incomplete["list"])

    def await_files(self) -> None:
        if not until(lambda: all(self.has_files(n) for n in self.cluster.members())):
            raise NoVerdictError("a node does not get in sync")

    def back_up(self, node: Node, file: str) -> None:
        if self.cluster.key_flags:  # the key may have changed
            self.backups.clear()
        since = ["--since", self.backups[-1]] if self.backups else []
        self.await_files()
        partial = ["--partial"] if any(s.removed_files for s in self.scripts) else []  # such a file is a gap
        self.cluster.run("backup", *partial, "--data", node.data, file, *since)
        self.backups.append(file)

    def restore(self, node: Node) -> None:
        c, keys = self.cluster, node.data + ".keys"
        self.await_files()
        c.run("cluster", "keys", keys, "--data", node.data)
        node.stop()
        shutil.rmtree(node.data)
        increments = [word for file in self.backups[1:] for word in ("--increment", file)]
        c.run("restore", self.backups[0], node.data, "--keys", keys, *increments, *c.key_flags)
        node.start(*node.flags)
        c.heal()
        c.settle(quiet=3)


class RestoredEdge(RestoredCore):
    site = "A"


class Upgrade(Setup):
    """The first rounds run on the last release. The upgrade must change no read."""

    LAST_OLD_ROUND = 2

    def prepare(self) -> None:
        self.new_binary, self.cluster.binary = self.cluster.binary, self.cluster.old_binary

    def after_round(self, round: int) -> None:
        if round != self.LAST_OLD_ROUND:
            return
        c = self.cluster

        def remember(s: Script) -> None:
            s.final = read(s, c.sites["A"])

        each(remember, self.scripts)
        c.binary = self.new_binary
        for node in sorted(c.members(), key=lambda n: n.role != "core"):
            node.stop(signal.SIGTERM)
            node.start(*node.flags)
        c.heal()
        c.settle(quiet=2)
        each(lambda s: compare(s, c.sites["A"], "the upgraded node"), self.scripts)
