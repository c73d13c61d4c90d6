"""The jobs of the workers: to record a scenario, and to judge one cut of it."""

import itertools
import random
import shutil
import tempfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from judge.powercut.checks import Aftermath, alarms
from judge.powercut.disk import Disk, blocks_of
from judge.powercut.ledger import Ledger
from judge.powercut.life import Life
from judge.powercut.nodes import HarmError
from judge.powercut.scenarios import SCENARIOS


@dataclass(frozen=True)
class Cut:
    scenario: str
    phase: str
    moment: int
    tear: str
    seed: int  # of the tear

    def __str__(self) -> str:
        return f"{self.scenario}.{self.phase}.{self.moment}.{self.tear}-{self.seed}"


@dataclass(frozen=True)
class Trial:
    binary: Path
    old: Path | None
    seed: int
    home: Path
    keep: Path | None

    def record(self, name: str, counts: Counter[str]) -> Ledger:
        """Runs a scenario up to the last phase that has cuts."""
        scenario, disk = SCENARIOS[name], Disk(self.home / name)
        try:
            with disk.recording(), scenario.group(disk.path, disk.home) as nodes:
                life = Life(disk, nodes, self.binary, self.old, random.Random(f"{self.seed} {name}"))
                if scenario.prepare:
                    scenario.prepare(life)
                for phase in scenario.phases:
                    if counts.keys() <= life.ledger.phases.keys():
                        break
                    began = disk.now()
                    phase.act(life)
                    life.ledger.phases[phase.name] = began, disk.now()
                return life.ledger
        except Exception:
            self.keep_logs(disk.home, name)
            raise

    def choose(self, name: str, counts: Counter[str], ledger: Ledger) -> Iterator[Cut]:
        """Cuts just before flushes, when the most is at stake. A flush of many blocks is more likely to be hit."""
        disk, rng = Disk(self.home / name), random.Random(f"{self.seed} cuts of {name}")
        weights = {moment: 1 + len(blocks_of(writes)) ** 0.4 for moment, writes in disk.flushes()}
        for phase in SCENARIOS[name].phases:
            if not counts[phase.name]:
                continue
            began, ended = ledger.phases[phase.name]
            aimed = phase.aim(disk, began, ended)[: (counts[phase.name] + 1) // 2] if phase.aim else []
            for moment in aimed:
                yield Cut(name, phase.name, moment, "random", rng.randrange(10**6))
            moments = [moment for moment in weights if began <= moment < ended and phase.weight] or [ended]
            moments.sort(key=lambda moment: rng.expovariate(weights.get(moment, 1)))
            for moment in itertools.islice(itertools.cycle(moments), counts[phase.name] - len(aimed)):
                tear = rng.choice(["none", "first", "random", "random"]) if phase.weight else "none"
                yield Cut(name, phase.name, moment, tear, rng.randrange(10**6))

    def judge(self, cut: Cut, ledger: Ledger) -> list[str]:
        """The harm that a cut does."""
        scenario, disk = SCENARIOS[cut.scenario], Disk(self.home / cut.scenario)
        harm = []
        with tempfile.TemporaryDirectory(dir=self.home) as folder:
            work = Path(folder)
            disk.rebuild(work / "disk.img", cut.moment, cut.tear, cut.seed)
            with disk.mounted(work / "disk.img"), scenario.group(disk.path, work) as nodes:
                try:
                    scenario.check(Aftermath(nodes, self.binary, ledger, cut.moment))
                except HarmError as error:
                    harm.append(str(error))
            harm += [alarm for node in nodes for alarm in alarms(node)]
            if harm and (kept := self.keep_logs(work, str(cut))):
                disk.rebuild(kept / "disk.img", cut.moment, cut.tear, cut.seed)
        return harm

    def keep_logs(self, folder: Path, name: str) -> Path | None:
        """Saves the logs and store keys of the nodes if that is wanted, and says where."""
        if not self.keep:
            return None
        kept = self.keep / name
        kept.mkdir(parents=True, exist_ok=True)
        for file in (*folder.glob("*.log"), *folder.glob("*.key")):
            shutil.copy(file, kept)
        return kept
