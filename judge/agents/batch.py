"""Runs programs against one cluster, a batch at a time."""

import time
from collections.abc import Iterable, Iterator
from itertools import chain, groupby
from pathlib import Path

from judge.agents.laws import Verdict
from judge.agents.plan import BATCH, ROUNDS, Plan, Weather
from judge.agents.story import Story, space_of
from judge.agents.workers import Worker
from judge.api import Json
from judge.pairs.cluster import Cluster, Node
from judge.pairs.network import Link
from judge.system import NoVerdictError, until

TICK = 0.25  # seconds between two looks at a story
AFTERMATH = 2.5  # seconds without news before a batch is judged, in which a second payment would show


class Stage:
    """The core node C, the edges A and B, and a worker for each language."""

    def __init__(self, binary: Path, clients: Path, folder: Path, first_port: int, patience: float) -> None:
        self.cluster = Cluster(str(binary.resolve()), str(folder), first_port)
        self.clients, self.folder, self.patience = clients.resolve(), folder, patience
        self.workers: dict[str, Worker] = {}

    def run(self, plans: list[Plan]) -> Iterator[list[Verdict]]:
        """Yields the verdicts of each batch."""
        try:
            for language in {plan.shape.language for plan in plans}:
                self.workers[language] = Worker(language, self.clients, self.folder)
            self.start_nodes(",".join(sorted({space_of(plan.seed) for plan in plans})))
            for _, batch in groupby(plans, lambda plan: plan.seed // BATCH):
                self.look_after([])
                stories = [Story(plan, self.cluster, self.workers[plan.shape.language]) for plan in batch]
                yield self.play(stories, stories[0].plan.weather)
        finally:
            for worker in self.workers.values():
                worker.close()
            self.cluster.close()

    def start_nodes(self, spaces: str) -> None:
        cluster = self.cluster
        cluster.run("cluster", "found", "acme", "--data", cluster.core.data, "--name", cluster.core.name)
        cluster.core.start()
        for site in "AB":
            link = cluster.links[site] = Link(cluster.ports.take(), cluster.core.nats)
            edge = cluster.sites[site] = Node(cluster, "edge", "till-" + site.lower())
            cluster.join(edge, cluster.core, "--spaces", spaces)
            edge.start("--core", link.url, "--spaces", spaces)
        cluster.heal()

    def cut(self, sites: str) -> None:
        """Cuts these sites off, and connects the others."""
        for site, link in self.cluster.links.items():
            link.open = True
            if site in sites:
                link.cut()
        if not until(lambda: self.cluster.attached() == [site not in sites for site in "AB"], pause=0.1):
            raise NoVerdictError(f"the edges do not follow a cut of {sites or 'no site'}")

    def play(self, stories: list[Story], weather: Weather) -> list[Verdict]:
        for story in stories:
            story.open()
        for round in range(ROUNDS):
            self.cut(weather.cuts[round])
            for worker in self.workers.values():
                worker.doomed |= weather.kills and round == 1
            parts = [chain(story.begin() if round == 0 else (), story.play(round)) for story in stories]
            self.advance(stories, parts)
        self.cut("")
        for story in stories:
            story.wind_up()
        verdicts = self.await_end(stories)
        for story in stories:
            story.close()
        for worker in self.workers.values():
            worker.doomed = False
        return verdicts

    def look_after(self, stories: Iterable[Story]) -> None:
        for worker in self.workers.values():
            worker.keep_running()
        for story in stories:
            story.look_after()

    def advance(self, stories: list[Story], parts: list[chain[None]]) -> None:
        while parts := [part for part in parts if next(part, "ended") is None]:
            time.sleep(TICK)
            self.look_after(stories)

    def await_end(self, stories: list[Story]) -> list[Verdict]:
        """Staff decide all that waits. A law counts as broken only when nothing has happened for `patience`."""
        unfinished = stories
        while True:
            time.sleep(TICK)
            self.look_after(stories)
            for story in unfinished:
                while story.decide("C"):
                    pass
            waiting = self.waiting()
            for story in stories:
                story.watch(waiting)
            quiet = time.time() - max(story.facts.active for story in stories)
            is_last = quiet > (self.patience if unfinished else AFTERMATH)
            looked_at = [story for story in stories if is_last or story in unfinished or story.is_busy()]
            verdicts = {story: Verdict(story.facts, story.end()) for story in looked_at}
            unfinished = [story for story, verdict in verdicts.items() if verdict.broken or story.is_busy()]
            if is_last and (not unfinished or quiet > self.patience):
                return list(verdicts.values())

    def waiting(self) -> list[Json]:
        status, page = self.cluster.core.http("GET", "/v1/waiting?limit=1000")
        if status != 200 or len(page["waiting"]) == 1000:
            raise NoVerdictError(f"the waiting list is not whole: {status} {str(page)[:200]}")
        return list(page["waiting"])
