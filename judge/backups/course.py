"""The rounds of a run."""

import random
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from judge.backups.checks import check_live, check_restored
from judge.backups.record import SESSIONS, File, Record
from judge.backups.sites import SMALL_CACHE, Sites, held
from judge.backups.steps import Steps
from judge.backups.taking import Backup, take, take_slowly
from judge.system import until

SLOW = 13, 16  # seconds; nodes look for unneeded files every 10 s


class Course:
    def __init__(self, sites: Sites, record: Record, rng: random.Random) -> None:
        self.sites, self.record, self.rng = sites, record, rng
        self.steps = Steps(sites, record, rng)
        self.latest: dict[str, Backup] = {}  # by site; what an increment may follow

    def run(self, rounds: int) -> None:
        """In any three rounds, each node has a slow backup, and the core is restored once."""
        self.sites.found(*SMALL_CACHE)
        self.steps.prepare()
        for site, node in self.sites.sites.items():
            self.latest[site] = take(node, self.file(0, site, "full"))
        order, disaster = self.rng.sample("ABC", 3), self.rng.choice("ABC")
        for number in range(1, rounds + 1):
            slow = order[number % 3]
            self.write_and_back_up(number, slow)
            with ThreadPoolExecutor() as pool:
                jobs = {s: pool.submit(check_restored, self.sites, self.record, s, b) for s, b in self.latest.items()}
            saved = {site: job.result() for site, job in jobs.items()}
            if slow == disaster:
                self.restore_core(saved["C"])
            print(f"round {number}: {sum(map(len, self.record.violations.values()))} violations so far", flush=True)
        self.sites.note("all links heal")
        self.sites.heal()
        self.sites.settle(quiet=1)
        check_live(self.sites, self.record)
        for kind in ("restored", "live"):
            for what in ("sessions", "large values", "files"):
                if not self.record.counts[f"read at {kind} nodes: {what}"]:
                    self.record.fail("nothing-examined", f"no {what} were read at {kind} nodes")

    def file(self, number: int, site: str, kind: str) -> Path:
        name = f"{number}-{self.sites.sites[site].name}.{kind}"
        self.record.count("backups: " + kind)
        self.sites.note(name + " begins")
        return Path(self.sites.dir, name)

    def draw(self, count: int) -> None:
        for _ in range(count):
            self.steps.draw()
            time.sleep(0.2)

    def write_and_back_up(self, number: int, slow: str) -> None:
        nodes, rng = self.sites.sites, self.rng
        for edge in "AB":
            self.steps.set_link(edge, up=True)
        self.sites.heal()
        self.draw(8)
        if rng.random() < 0.6:
            self.steps.set_link(edge := rng.choice("AB"), up=False)
            self.steps.retry(edge, rng.choice(SESSIONS))
        with ThreadPoolExecutor() as pool:
            running = take_slowly(nodes[slow], self.file(number, slow, "slow"), rng.uniform(*SLOW), pool)
            for session in rng.sample(SESSIONS, 4):
                self.steps.overwrite(slow, session)
            for site in rng.sample([site for site in "ABC" if site != slow], 2):
                self.draw(6)
                earlier = self.latest.get(site) if rng.random() < 0.7 else None
                file = self.file(number, site, "increment" if earlier else "full")
                self.latest[site] = take(nodes[site], file, earlier)
            self.draw(6)
            self.latest[slow] = running.result()

    def restore_core(self, saved: set[File]) -> None:
        """The core loses its disk. A file may be lost with it only if neither the backup nor an edge has it."""
        sites, record = self.sites, self.record
        self.draw(4)
        sites.cut()
        # A clearing may be lost too, and then messages return whose files it had rightly removed.
        at_risk = held(sites.core) | {file for file in record.uploads if file[0] in record.cleared}
        sites.core.stop()
        sites.restore(sites.core, self.latest.pop("C").chain)
        lost = at_risk - saved - held(sites.sites["A"]) - held(sites.sites["B"])
        record.lost |= lost
        record.count("restores: core in place")
        sites.note(f"the core is restored; lost with it: {sorted(lost)}")
        for edge in "AB":
            self.steps.set_link(edge, up=True)
        sites.core.start()
        sites.heal()
        sites.settle(quiet=1)
        # An edge that is cut off before it has given its files back may evict them.
        until(lambda: not any(sites.sites[edge].status()["files"]["waiting"] for edge in "AB"))
