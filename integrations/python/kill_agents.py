"""Asks questions at two sites while their agents are killed, and checks that each question has exactly one answer.

PYTHONPATH=client/python/src python integrations/python/kill_agents.py http://127.0.0.1:7101 http://127.0.0.1:7102
"""

import argparse
import asyncio
import json
import multiprocessing
import random
import secrets
import tempfile
import time
from collections import Counter
from pathlib import Path

from causeway_sync import AsyncClient, AsyncSession, Client, Turn

TURNS = 25  # questions in each conversation
DOWN = (0.5, 1, 2, 25)  # seconds that a killed agent stays away: a restart, or an outage beyond the other's patience


def words(question: str) -> list[str]:
    return [f"{question}/{i} " for i in range(10)]


def agent(edge: str, space: str, name: str, runs: Path) -> None:
    def handler(turn: Turn) -> None:
        with runs.open("a") as log:
            log.write(turn.question["id"] + "\n")
        for word in words(turn.question["id"]):
            turn.write(word)
            time.sleep(0.05)

    Client(edge).serve(handler, space=space, name=name)


class Agents:
    """One process at each edge, with the default options."""

    def __init__(self, edges: list[str], space: str, runs: Path) -> None:
        self.arguments = [(edge, space, f"agent-{site}", runs) for site, edge in enumerate(edges)]
        self.processes = [self.start(site) for site in range(len(edges))]
        self.kills = 0

    def start(self, site: int) -> multiprocessing.process.BaseProcess:
        process = multiprocessing.get_context("spawn").Process(target=agent, args=self.arguments[site], daemon=True)
        process.start()
        return process

    async def keep_killing(self) -> None:
        while True:
            await asyncio.sleep(random.uniform(2, 6))
            site, down = random.randrange(len(self.processes)), DOWN[self.kills % len(DOWN)]
            self.processes[site].kill()
            self.kills += 1
            await asyncio.sleep(down)
            self.processes[site] = self.start(site)


async def customer(sites: list[AsyncSession]) -> dict[str, str]:
    """Asks at either site, and waits until both have the answer. It returns the nearest agent of each question."""
    await sites[0].open()
    feeds, nearest = [site.follow() for site in sites], {}
    for feed in feeds:
        await anext(feed)
    for turn in range(TURNS):
        await asyncio.sleep(random.uniform(0, 2))
        site, question = random.randrange(len(sites)), f"{sites[0].id}-{turn}"
        nearest[question] = f"agent-{site}"
        await sites[site].append({"id": question, "role": "user", "content": question})
        async with asyncio.timeout(120):
            for feed in feeds:
                async for change in feed:
                    if "message" in change and change["message"].get("content") == "".join(words(question)):
                        break
    return nearest


async def main(edges: list[str], conversations: int, kills: bool, runs: Path) -> None:
    space = "kills-" + secrets.token_hex(4)
    agents = Agents(edges, space, runs)
    async with AsyncClient(edges[0]) as one, AsyncClient(edges[1]) as two:
        chats = [[client.session(f"c{i}", space=space) for client in (one, two)] for i in range(conversations)]
        killer = asyncio.create_task(agents.keep_killing()) if kills else None
        asked = await asyncio.gather(*map(customer, chats))
        if killer:
            killer.cancel()
        near = conflicts = 0
        for sites, nearest in zip(chats, asked, strict=True):
            wanted = [text for question in nearest for text in (question, "".join(words(question)))]
            for site in sites:
                messages = [message async for message in site.messages()]
                if [message["content"] for message in messages] != wanted:
                    raise SystemExit(f"{space}/{site.id} does not have exactly one answer behind each question")
            near += sum(answer["actor"] == nearest[answer["parent"]] for answer in messages[1::2])
            conflicts += len((await sites[0].document())["conflicts"])
    counts = Counter((await asyncio.to_thread(runs.read_text)).split())
    report = {
        "questions, each with exactly one answer at both sites": conversations * TURNS,
        "kills": agents.kills,
        "questions by the runs of their handler": dict(sorted(Counter(counts.values()).items())),
        "answered at the asking site": near,
        "conflicts": conflicts,
    }
    print(json.dumps(report, indent=2))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("edges", nargs=2)
    parser.add_argument("--conversations", type=int, default=20)
    parser.add_argument("--kills", action=argparse.BooleanOptionalAction, default=True)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        asyncio.run(main(given.edges, given.conversations, given.kills, Path(directory, "runs")))
