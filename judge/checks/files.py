"""Checks that every node serves every acknowledged file and large value, with its bytes."""

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import group


def check(facts: Facts, verdict: Verdict) -> None:
    for event in facts.of["fetch"] + facts.of["final-file"]:
        if event.ok and event.info["sha"] != facts.tries(event.value)[0].info["sha"]:
            verdict.fail("file", f"{event.node} gave other bytes for {event.value}")
        if event.ok and event.info.get("waited"):
            verdict.excuse(Excuse.FILE_CAME_LATE)
    for event in facts.of["final-missing"]:
        lost = [tried.node for tried in facts.tries(event.value) if facts.undone(tried)]
        excuse = Excuse.CORE_NODE_LOST_IT if lost and lost[0].startswith("core") else Excuse.EDGE_LOST_IT
        text = f"the content of {event.value} is missing at {event.node}: {facts.story(event.value)}"
        verdict.fail_unless(lost and not facts.content_safe(event.value), excuse, "lost", text)
    for file, reads in group(facts.of["final-file"], lambda event: event.value).items():
        lacking = [f"{read.node} ({read.status})" for read in reads if not read.ok]
        stored = facts.tries(file)[0].start
        wiped = {loss.node for loss in facts.of["loss"] if loss.value == "wipe" and loss.end > stored}
        # This name is for one case alone: no node has the file, and core nodes were wiped in turn since it was stored.
        name = "file-lost-after-wipes" if len(lacking) == len(reads) and len(wiped) > 1 else "lost"
        verdict.require(file, not lacking, f"file {file} of {reads[0].session} at {lacking}", name)
