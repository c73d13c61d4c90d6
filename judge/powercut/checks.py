"""What must hold after a cut."""

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from judge.powercut.ledger import Fact, Ledger, digest, fingerprint, marker
from judge.powercut.nodes import SESSIONS, HarmError, Node, start
from judge.stored import files_with
from judge.system import PATIENCE, CommandError, NoVerdictError, run, until

INSPECTION = 33  # seconds; a core node first looks for holes in its streams 30 s after its start


def hides(node: Node, session: str) -> bool:
    return node.http("GET", f"{SESSIONS}/{session}")[0] == 410


def shown_again(node: Node, erased: list[str]) -> str:
    back = [session for session in erased if not hides(node, session)]
    return f"does not hide the erased sessions {back}" if back else ""


def losses(node: Node, due: list[Fact]) -> str:
    said = {session: Counter(map(digest, node.said(session))) for session in {fact.session for fact in due}}

    def shown(fact: Fact) -> bool:
        if fact.file:
            return digest(node.http("GET", f"{SESSIONS}/{fact.session}/files/{fact.file}")[1]) == fact.digest
        return said[fact.session][fact.digest] == 1

    lost = [fact for fact in due if not shown(fact)]
    return f"does not show {len(lost)} of {len(due)} acknowledged writes once, first {lost[0]}" if lost else ""


def remains(node: Node, erased: list[str]) -> str:
    if not node.calm():
        return f"does not finish its compaction: {node.compaction()}"
    found = files_with(node.data, [marker(session) for session in erased])
    return f"keeps erased text in {found}" if found else ""


def alarms(node: Node) -> list[str]:
    """A cut damages nothing that was flushed. So each report of damage is false, and so is a copy because of it."""
    lines = node.log.read_text(errors="replace").splitlines() if node.log.exists() else []
    return [f"{node.name} logs {line[:400]}" for line in lines if "damage" in line][:3]


@dataclass
class Aftermath:
    """The disk is mounted as the cut has left it, and the nodes do not run yet. Each check raises HarmError."""

    nodes: list[Node]
    binary: Path
    ledger: Ledger
    moment: int

    def expect_no(self, complaint: Callable[[Node], str], seconds: float) -> None:
        found = ""

        def holds() -> bool:
            nonlocal found
            found = next((f"{n.name} {text}; modes {n.modes()}" for n in self.nodes if (text := complaint(n))), "")
            return not found

        if not until(holds, seconds):
            raise HarmError(found)

    def nodes_go_on(self, idle: float = 0) -> None:
        start(self.nodes, self.binary, self.ledger.keys(self.moment))
        lag = PATIENCE if len(self.nodes) > 1 else 0  # a single node has nobody to catch up with
        erased = [session for session, moment in self.ledger.erased.items() if moment <= self.moment]
        doomed = [session for session, moment in self.ledger.doomed.items() if moment <= self.moment]
        due = [fact for fact in self.ledger.facts if fact.moment <= self.moment and fact.session not in doomed]
        self.expect_no(lambda node: shown_again(node, erased) or losses(node, due), lag)
        time.sleep(idle)

        for node in self.nodes:
            session = f"after-{node.name}"
            node.write("POST", SESSIONS, {"id": session})
            node.say(session, [marker(session)])
            due.append(Fact(self.moment, session, digest(marker(session))))

        # An erasure that was not acknowledged may have happened. Then it must be finished too.
        erased += [session for session in doomed if session not in erased and hides(self.nodes[0], session)]
        self.expect_no(lambda node: remains(node, erased), PATIENCE)

        # The next erasure has to work through the files that the cut has torn, and must lose nothing in them.
        erased.append(due[0].session)
        encrypted = bool(self.ledger.keys(self.moment))
        if not encrypted and not until(lambda: bool(files_with(self.nodes[0].data, [marker(erased[-1])])), PATIENCE):
            raise NoVerdictError(f"the search does not find the session {erased[-1]} before its erasure")
        self.nodes[0].write("DELETE", f"{SESSIONS}/{erased[-1]}")
        self.expect_no(lambda node: shown_again(node, erased) or remains(node, erased), PATIENCE)
        self.expect_no(lambda node: losses(node, [fact for fact in due if fact.session not in erased]), lag)

    def core_inspects_streams(self) -> None:
        """Lets the node find a hole before the next erasure empties the streams."""
        self.nodes_go_on(idle=INSPECTION)

    def outputs_are_whole(self) -> None:
        for output in self.ledger.outputs:
            if output.moment <= self.moment and (lacking := output.content.items() - fingerprint(output.path).items()):
                names = sorted(str(path.relative_to(output.path.parent)) for path, _ in lacking)
                raise HarmError(f"the command had ended, but these files are absent or differ: {names[:6]}")

    def restore_goes_on(self) -> None:
        self.outputs_are_whole()
        (restore,) = self.ledger.outputs
        if self.moment < restore.moment:
            # A cut in the last flushes may leave the finished directory, which a restore may refuse to overwrite.
            # Its work directory may still be there; the node deletes that.
            finished = restore.content.items() <= fingerprint(restore.path).items()
            try:
                run(self.binary, *restore.command)
            except CommandError as error:
                if not finished:
                    raise HarmError(f"the restore cannot be repeated: {error}") from error
        self.nodes_go_on()
