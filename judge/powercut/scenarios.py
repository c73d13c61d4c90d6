"""The scenarios, their phases, and the share of the cuts that each phase gets."""

import itertools
import random
from collections import Counter
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path

from judge.powercut.aims import last_flushes, moves, split_batches
from judge.powercut.checks import Aftermath
from judge.powercut.disk import Disk
from judge.powercut.life import Life
from judge.powercut.nodes import Node, group


@dataclass(frozen=True)
class Phase:
    name: str
    act: Callable[[Life], None]
    weight: int = 1  # 0: it has one cut, at its end, which leaves only what was flushed
    aim: Callable[[Disk, int, int], list[int]] | None = None  # chooses half of its cuts


@dataclass(frozen=True)
class Scenario:
    role: str
    phases: tuple[Phase, ...]
    count: int = 1  # of nodes
    prepare: Callable[[Life], None] | None = None  # has no cuts
    check: Callable[[Aftermath], None] = Aftermath.nodes_go_on
    flags: tuple[str, ...] = ()  # of each node

    def group(self, data: Path, logs: Path) -> AbstractContextManager[list[Node]]:
        return group(self.role, self.count, data, logs, *self.flags)


PLAIN = (
    Phase("first-start", Life.start),
    Phase("writes", Life.writes),
    Phase("files", Life.files),
    Phase("erasure", Life.erasure, weight=4, aim=moves),
    Phase("recovery", Life.recovery),
    Phase("copy", Life.copy),
    Phase("stop", Life.stop),
)
ENCRYPTED = (Phase("encryption", Life.new_key), Phase("rotation", Life.new_key), Phase("sealed", Life.go_on))
UPGRADE = (Phase("upgrade", Life.start, weight=2), Phase("upgraded", Life.go_on))
OUTPUTS = (
    Phase("backup", lambda life: life.save("core.backup.gz", "backup"), weight=0),
    Phase("export", lambda life: life.save("export.jsonl", "export", "--out"), weight=0),
    Phase("keys", lambda life: life.save("core.keys", "cluster", "keys"), weight=0),
)
RESTORE = (Phase("restore", Life.restore, weight=3, aim=last_flushes), Phase("restored", lambda life: None, weight=0))
BACKLOG = (Phase("backlog", Life.upload_backlogs, weight=4, aim=split_batches),)
SMALL_STREAMS = ("--stream-bytes", "128MiB")  # their files then have 4 MiB, and not 8

SCENARIOS = {
    "edge": Scenario("edge", PLAIN + ENCRYPTED),
    "core": Scenario("core", PLAIN + ENCRYPTED),
    "three-cores": Scenario("core", PLAIN, count=3),
    "core-of-edge": Scenario(
        "core", BACKLOG, prepare=Life.found_cluster, check=Aftermath.core_inspects_streams, flags=SMALL_STREAMS
    ),
    "upgrade-edge": Scenario("edge", UPGRADE, prepare=Life.old_release),
    "upgrade-core": Scenario("core", UPGRADE, prepare=Life.old_release),
    "outputs": Scenario("core", OUTPUTS, prepare=Life.elsewhere, check=Aftermath.outputs_are_whole),
    "restore-edge": Scenario("edge", RESTORE, prepare=Life.elsewhere, check=Aftermath.restore_goes_on),
    "restore-core": Scenario("core", RESTORE, prepare=Life.elsewhere, check=Aftermath.restore_goes_on),
}
PHASES = list(dict.fromkeys(phase.name for scenario in SCENARIOS.values() for phase in scenario.phases))


def share(cuts: int, scenarios: list[str], phases: list[str], rng: random.Random) -> dict[str, Counter[str]]:
    """The number of cuts by scenario and phase. Each phase gets one before any gets a second."""
    once = [(name, phase) for name in scenarios for phase in SCENARIOS[name].phases if phase.name in phases]
    more = [(name, phase) for name, phase in once for _ in range(phase.weight)]
    rng.shuffle(once)
    rng.shuffle(more)
    shares = {name: Counter[str]() for name in scenarios}
    for name, phase in itertools.islice(itertools.chain(once, itertools.cycle(more)), cuts):
        shares[name][phase.name] += 1
    return {name: counts for name, counts in shares.items() if counts}
