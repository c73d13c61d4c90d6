"""The course of a disaster run, and its checks."""

import shutil
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial

from judge import health
from judge.api import Caller, Json, path
from judge.checks.excuses import NAME_IN_CERTIFICATE
from judge.cluster import REGIONS, Cluster, Node
from judge.delay import Delay
from judge.disaster.load import LARGE, SMALL, Write, Writer
from judge.disaster.residency import AFTER, BEFORE, KINDS, MarkedSpace, files_of
from judge.faults import both_ways
from judge.history import now
from judge.summary import counted
from judge.system import PATIENCE, NoVerdictError, until

LOST, SURVIVOR = REGIONS
PINNED = "patients-"
CUT, LOAD = 7, 4  # seconds: of the cut; of load before the loss


class StuckError(Exception):
    """The cluster does not do what the rest of the run needs. That is a violation."""


def say(text: str) -> None:
    print(f"{now():5.0f} s  {text}", flush=True)


def need(what: str, condition: Callable[[], object]) -> None:
    if not until(condition):
        raise StuckError(f"waited {PATIENCE} s in vain until {what}")


@contextmanager
def running(works: list[Callable[[threading.Event], None]]) -> Iterator[None]:
    """Runs each work in a thread until the block ends, and then raises what a work has raised."""
    over = threading.Event()
    with ThreadPoolExecutor(len(works)) as pool:
        futures = [pool.submit(work, over) for work in works]
        try:
            yield
        finally:
            over.set()
            for future in futures:
                future.result()


def ways(some: list[Node], others: list[Node]) -> list[tuple[str, str]]:
    return [(a.name, b.name) for a, b in both_ways(some, others)]


def by_kind(title: str, writes: list[Write]) -> str:
    kinds = (f"{'large' if w.writer.size == LARGE else 'small'} at {w.writer.node.role}" for w in writes)
    return counted(title, Counter(kinds))


class Disaster:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.caller = cluster, Caller(cluster, timeout=60)
        self.doomed, self.survivors = cluster.cores_of(LOST), cluster.cores_of(SURVIVOR)
        # Writers of large values must wait for their files. On a busy machine they would else queue ever more of them.
        cluster.more_flags = ["--core-timeout", "8s"]
        self.orphans = cluster.edges_of(LOST)
        self.abroad = self.survivors + cluster.edges_of(SURVIVOR)
        self.pinned, self.control = MarkedSpace(cluster, PINNED), MarkedSpace(cluster, "visitors-")
        self.orphans[0].spaces = ("default", self.pinned.name, self.control.name)
        self.orphans[1].spaces = self.abroad[-1].spaces = ("*",)
        self.writers = [
            Writer(cluster, node, level, size)
            for region in REGIONS
            for node in (cluster.cores_of(region)[1], cluster.edges_of(region)[0])
            for level in ("core", "remote")
            for size in (SMALL, LARGE)
        ]
        self.violations: list[str] = []
        self.certified: set[str] = set()  # files and backups with a certificate that names the pinned space

    def run(self, delay: float) -> None:
        with running([Delay(self.cluster.network, ways(self.doomed, self.survivors), delay).carry]):
            self.cluster.found(PINNED + "*")
            need("all edges are attached", lambda: not health.unlinked(self.caller))
            for writer in self.writers:
                need(f"{writer.name} is open", writer.open)
            say(f"two regions are up, {2000 * delay:.0f} ms of round trip apart")
            self.cut_and_heal()
            self.use_spaces(BEFORE, ("remote",))
            followers = [(space, edge) for space in (self.pinned, self.control) for edge in self.orphans]
            with running([partial(space.follow, edge) for space, edge in followers]):
                self.lose_region()
                self.fail_over()
        self.search_backups()
        self.remove_region()
        self.search_backups()
        for node in self.cluster.nodes:
            self.cluster.supervise(node)
        self.violations += [f"{event.kind}: {event.node} {event.value}" for event in self.cluster.history]
        self.cluster.close()
        self.search_files()
        self.excuse_certificates()

    def excuse_certificates(self) -> None:
        ground = NAME_IN_CERTIFICATE
        found = f"{ground.reason}: {len(self.certified)} files and backups"
        if ground.stated():
            say(f"excused ({ground.page}): {found}")
        elif self.certified:
            self.violations.append(f"{found}; {ground.page} does not say: {ground.words}")

    def status(self, node: Node) -> Json:
        return self.caller.get(node, "/v1/status").json

    def writes(self) -> list[Write]:
        return [write for writer in self.writers for write in writer.writes]

    def await_levels(self, level: str = "") -> None:
        since = now()
        for writer in self.writers:
            if writer.node.process:
                need(f"{writer.name} has level {level or writer.level}", partial(writer.served, since, level))

    def await_equal(self, nodes: list[Node]) -> None:
        def equal() -> bool:
            digests = {self.caller.get(node, path("default") + "/digest").json.get("digest") for node in nodes}
            return len(digests) == 1 and None not in digests

        need(f"{', '.join(node.name for node in nodes)} have one digest", equal)

    def missing(self, nodes: list[Node]) -> list[Write]:
        """The acknowledged writes that one of these nodes does not serve."""
        with ThreadPoolExecutor(len(self.writers) * len(nodes)) as pool:
            readings = [pool.submit(writer.missing, node) for writer in self.writers for node in nodes]
        return list({write.content: write for reading in readings for write in reading.result()}.values())

    def forbid(self, what: str, writes: list[Write]) -> None:
        if writes:
            first = writes[0]
            self.violations.append(f"{by_kind(what, writes)}; {first.id} of {first.writer.name}, {first.start:.2f} s")

    def cut_and_heal(self) -> None:
        with running([writer.work for writer in self.writers]):
            self.await_levels()
            self.cluster.network.cut("disaster", ways(self.doomed, self.survivors))
            cut = now()
            self.await_levels("core")
            time.sleep(max(cut + CUT - now(), 0))
            healed = now()
            self.cluster.network.heal("disaster")
            self.await_levels()
            say(f"a cut of {healed - cut:.0f} s; {now() - healed:.1f} s later all writers have their level again")
        during = [write for write in self.writes() if cut < write.start and write.end < healed]
        self.forbid("level remote during the cut", [write for write in during if write.level == "remote"])
        self.await_equal(self.cluster.nodes)
        missing = self.missing(self.cluster.cores)
        self.forbid("missing after the cut", missing)
        say(f"equal digests; {len(self.writes())} writes, {len(during)} of them during the cut, {len(missing)} missing")

    def use_spaces(self, stage: str, forbidden: tuple[str, ...]) -> None:
        for edge in self.orphans:
            self.control.use(edge, stage)
            if (level := self.pinned.use(edge, stage)) in forbidden:
                self.violations.append(f"the pinned space has level {level} at {edge.name} {stage} the failover")

    def lag(self, node: Node, region: str, way: str) -> str:
        lag = next(other[way] for other in self.status(node)["regions"] if other["region"] == region)
        return f"{lag['ops']} ops{'' if lag['current'] else ' or more'}, {lag['seconds']:.2f} s"

    def lose_region(self) -> None:
        """Reads the surviving region before any edge can bring it what it lacks, which would hide a loss."""
        with running([writer.work for writer in self.writers]):
            self.await_levels()
            time.sleep(LOAD)
            there, here = self.lag(self.doomed[0], SURVIVOR, "behind"), self.lag(self.survivors[0], LOST, "ahead")
            # The cut comes first: packets that are under way are lost with the region.
            self.cluster.network.cut("disaster", ways(self.doomed + self.orphans, self.survivors))
            killed = now()
            self.cluster.kill(self.doomed)
        say(f"{LOST} is killed. Lag just before, by the status of {LOST}: {there}; of {SURVIVOR}: {here}")
        self.await_equal(self.survivors)
        lost = self.count_losses(f"{SURVIVOR} alone", lambda write: write.writer.node.region == LOST)
        for size, kind in ((SMALL, "small"), (LARGE, "large")):
            if ends := [write.end for write in lost if write.writer.size == size]:
                say(f"the oldest lost {kind} write was acknowledged {killed - min(ends):.2f} s before the kill")
        self.cluster.network.heal("disaster")

    def count_losses(self, when: str, at_risk: Callable[[Write], bool]) -> list[Write]:
        """Gives the lost writes of level core. Only a write that is `at_risk` may be lost, and none of level remote."""
        missing = self.missing(self.survivors)
        self.forbid(f"{when}: lost at level remote", [write for write in missing if write.level == "remote"])
        self.forbid(f"{when}: lost although their node is there", [write for write in missing if not at_risk(write)])
        for level in ("remote", "core"):
            count = sum(write.level == level and write.writer.node.region == LOST for write in self.writes())
            title = f"{when}: of {count} writes of level {level} at nodes of {LOST}, lost"
            say(by_kind(title, [write for write in missing if write.level == level]))
        return [write for write in missing if write.level == "core"]

    def fail_over(self) -> None:
        def arrived(edge: Node) -> bool:
            status = self.status(edge)
            return bool(status.get("region") == SURVIVOR and status["link"]["state"] == "attached")

        def told(space: MarkedSpace, edge: Node) -> bool:
            return space.text(edge, AFTER) in space.followed.get(edge.name, b"")

        self.use_spaces("during", ("core", "remote"))
        need("the edges have failed over", lambda: all(map(arrived, self.orphans)))
        say(f"the edges of {LOST} use {SURVIVOR}")
        self.use_spaces(AFTER, ("core", "remote"))
        for edge in self.orphans:
            for space in (self.pinned, self.control):
                need(f"the follower of {space.name} at {edge.name} is told", partial(told, space, edge))

    def remove_region(self) -> None:
        heir = self.survivors[0]
        self.cluster.login = self.cluster.token_of(heir, "heir")  # the tokens of the lost region end with it
        shutil.copy(self.doomed[0].data / "trust/root.key", heir.data / "trust")
        with running([writer.work for writer in self.writers]):
            for line in self.cluster.administer(heir, "cluster", "regions", "remove", LOST).splitlines():
                say(f"> {line}")
            self.await_levels("core")
        self.await_equal([*self.abroad, *self.orphans])
        self.count_losses("in the end", lambda write: write.writer.node in self.doomed)

    def search(self, name: str, content: bytes) -> set[str]:
        """Gives the kinds of marks of the unpinned space that are in the content."""
        rest = self.pinned.without_rights(content)
        if len(rest) < len(content):
            self.certified.add(name)
        if leaked := self.pinned.found_in(rest):
            self.violations.append(f"{name} has of the pinned space {self.pinned.name}: {', '.join(sorted(leaked))}")
        return self.control.found_in(content)

    def search_backups(self) -> None:
        """A backup has plainly what a store may have compressed."""

        def searched(node: Node) -> bool:
            backup = self.caller.get(node, "/v1/backup")
            if backup.status != 200:
                raise NoVerdictError(f"{node.name} gives no backup: {backup.status} {backup.json}")
            found = self.search(f"a backup of {node.name}", backup.raw)
            latest = all(self.control.text(edge, AFTER) in backup.raw for edge in self.orphans)
            return node.role == "edge" or (found == set(KINDS) and latest)

        for node in self.abroad:
            need(f"a backup of {node.name} has all marks of the unpinned space", partial(searched, node))
        say(f"searched {len(self.abroad)} backups; each core node's has all {len(KINDS)} marks of the unpinned space")

    def search_files(self) -> None:
        count, size, found = 0, 0, Counter[str]()
        for node in self.abroad:
            for name, content in files_of(self.cluster, node):
                count, size = count + 1, size + len(content)
                found.update(self.search(name, content))
        say(counted(f"searched {count} files and directories, {size >> 20} MiB; finds of the unpinned space", found))
        if unseen := set(KINDS) - set(found):
            raise NoVerdictError(f"the search of files does not find of the unpinned space: {sorted(unseen)}")
