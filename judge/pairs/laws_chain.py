"""The laws for a person's chains of responses."""

from judge.pairs.clients import Client
from judge.pairs.markers import marks
from judge.pairs.ops_chain import by_previous_id, removals_of
from judge.pairs.program import RESPONSES
from judge.pairs.script import Script
from judge.pairs.step import Step


def removed_from_chains(s: Script) -> dict[str, str]:
    """The markers that no session may have, each with the way of its removal."""
    removed: dict[str, str] = {}
    for turn in (e for e in s.done if e.line):
        for removal in removals_of(turn):
            removed |= dict.fromkeys(turn.wrote, removal.removed[0][0])
    return removed


def judge_chains(s: Script, node: Client, wide: dict[str, list[str]]) -> None:
    """wide has the script's markers in the whole space, by door."""
    for mark, how in removed_from_chains(s).items():
        s.judged["a removed marker is in no read"] += 1
        if doors := [door for door, found in wide.items() if mark in found]:
            s.fail(f"shown after {how}: response in {doors[0]}", mark)
    for turn in (e for e in s.done if e.line):
        shown = turn.mark("b") in s.final["responses"]
        s.judged["a response stays until it is removed"] += 1
        if removals_of(turn):
            if shown:
                s.fail("a removed response is shown", turn.mark())
        elif not shown:
            s.fail("lost: response", turn.mark())
        elif by_previous_id(s):
            judge_history(turn, node)


def judge_history(turn: Step, node: Client) -> None:
    body = {"model": "echo", "store": False, "input": "echo", "previous_response_id": turn.answer["id"]}
    got = marks(turn.script.get("respond", node.http("POST", RESPONSES, body)).get("output"))
    if got != [mark for e in turn.line if not removals_of(e) for mark in e.wrote]:
        turn.script.fail("the model gets another history", f"{turn.mark()} came with {got}")
