"""Erases one of two askers during a cut. Exit status: 0 the laws hold and the mistake is caught, 1 not, 2 no verdict.

The mistake is built into the node, so run this from the repository's root, with Go.
"""

import argparse
import itertools
import json
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from judge.pairs.batch import start
from judge.pairs.clients import SPACE, Reply
from judge.pairs.cluster import Cluster, Node
from judge.pairs.network import PORTS
from judge.panics import exit_after
from judge.planting import build_mistaken
from judge.system import NoVerdictError, until

STAYS = "a turn from before its asker's erasure stays"
LOST = "a turn is lost that no erasure covers"
PATIENCE = 30  # seconds in which the core erases what has arrived

# The mistake: the core drops the note that a turn has arrived after its asker's departure.
SOURCE = Path("internal/session/erase/turns.go")
RIGHT = "m.Gone() || len(requests) == 0 {"
WRONG = "m.Gone() || len(requests) > 0 {"


def must(reply: Reply) -> None:
    if reply[0] not in (200, 201):
        raise NoVerdictError(f"a node answers {reply}")


@dataclass
class Conversation:
    first: str  # who asks before the cut: "ann", "ben" or nobody
    eraser: str  # the site at which Ann is erased
    returns: bool  # whether she asks there again
    turns: dict[str, str] = field(default_factory=dict)  # by text: its asker, or "" once she was erased

    @property
    def name(self) -> str:
        return f"{self.first or 'nobody'}-{self.eraser}-{self.returns}".lower()

    def ask(self, node: Node, who: str) -> None:
        text = f"<{who} {len(self.turns)} at {node.name}>"
        self.turns[text] = who
        path, body = f"{SPACE}/openai/conversations/{self.name}/items", {"items": [{"role": "user", "content": text}]}
        must(node.http("POST", path, body, {"Causeway-User": f"{who}-{self.name}"}))

    def erase_ann(self, node: Node) -> None:
        must(node.http("POST", SPACE + "/erasures", {"label": f"user=ann-{self.name}"}))
        self.turns = {text: "" if who == "ann" else who for text, who in self.turns.items()}

    def failures(self, node: Node) -> list[tuple[str, str]]:
        shown = json.dumps(node.http("GET", f"{SPACE}/sessions/{self.name}/messages?view=tree")[1])
        wrong = {text: who for text, who in self.turns.items() if (text in shown) != bool(who)}
        return [(LOST if who else STAYS, f"{text} of {self.name}, at {node.name}") for text, who in wrong.items()]


def judge(c: Cluster, conversations: list[Conversation]) -> list[tuple[str, str]]:
    def failures() -> list[tuple[str, str]]:
        return [failure for one in conversations for node in c.members() for failure in one.failures(node)]

    until(lambda: not failures(), PATIENCE)
    c.settle(quiet=2)
    return failures()


def play(c: Cluster) -> list[tuple[str, str]]:
    """Returns the broken laws, each with its turn."""
    conversations = [Conversation(*how) for how in itertools.product(("ann", "ben", ""), "BC", (False, True))]
    for one in conversations:
        must(c.core.http("POST", SPACE + "/sessions", {"id": one.name}))
        if one.first:
            one.ask(c.core, one.first)
    c.settle(quiet=0)
    c.cut()
    for one in conversations:
        eraser = c.sites[one.eraser]
        one.ask(c.sites["A"], "ann")
        one.ask(eraser, "ben")
        one.erase_ann(eraser)
        if one.returns:
            one.ask(eraser, "ann")
    c.heal()
    if failures := judge(c, conversations):
        return failures
    for one in conversations:
        one.erase_ann(c.core)
    return judge(c, conversations)


def broken_by(binary: str, first_port: int) -> list[tuple[str, str]]:
    with tempfile.TemporaryDirectory(prefix="askers-") as folder:
        c = Cluster(binary, folder, first_port)
        try:
            start(c, [])
            return play(c)
        finally:
            c.close()


def missed_mistake(first_port: int) -> list[str]:
    with tempfile.TemporaryDirectory(prefix="askers-") as folder:
        laws = {law for law, _ in broken_by(build_mistaken(Path(folder), SOURCE, RIGHT, WRONG), first_port)}
    if STAYS not in laws:
        return [f"a core that ignores late turns: NOT CAUGHT by the law {STAYS!r}"]
    print(f"a core that ignores late turns: caught by the law {STAYS!r}")
    return []


def main() -> int:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.askers", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--no-mistake", action="store_true", help="leave out the mistake, which needs a build")
    p.add_argument("--first-port", type=int, default=16000, help=f"the first of {PORTS} ports on loopback")
    args = p.parse_args()
    try:
        problems = [f"{law}: {turn}" for law, turn in broken_by(str(args.binary.resolve()), args.first_port)]
        if not args.no_mistake:
            problems += missed_mistake(args.first_port)
    except NoVerdictError as refusal:
        print(refusal, file=sys.stderr)
        return 2
    print(*problems, f"{len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    exit_after(main)
