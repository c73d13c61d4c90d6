"""The cases of client/testdata/serving.json, and how a listener puts streams together."""

import json
from pathlib import Path

import pytest

from causeway_sync import missed_takeover, taken_over
from causeway_sync._agenda import agenda_of
from causeway_sync._questions import answer_id, effect, open_questions, parent_for
from causeway_sync._said import Said
from causeway_sync._takeover import moment
from causeway_sync._turn import Settings

CASES = json.loads((Path(__file__).parents[2] / "testdata" / "serving.json").read_text())


def test_rules() -> None:
    for case in CASES["ids"]:
        assert answer_id(case["question"]) == case["answer"]
    for case in CASES["effects"]:
        assert effect(case["change"]) == case["effect"], case
    for case in CASES["questions"]:
        ids = [question["id"] for question in open_questions(case["messages"])]
        assert (ids, parent_for(ids[0], case["messages"]) if ids else "") == (case["open"], case["parent"]), case[
            "name"
        ]
    for case in CASES["takeovers"]:
        assert (taken_over(case) or {"by": ""})["by"] == case["by"], case["name"]
        assert [m["id"] for m in CASES["messages"] if missed_takeover(m, case)] == case["missed"], case["name"]


def test_agendas() -> None:
    for case in CASES["agendas"]:
        got = vars(agenda_of(case, case["messages"], case.get("unsynced", ()), moment(CASES["oldest"])))
        got |= {name: [question["id"] for question in got[name]] for name in ("answer", "overdue", "held")}
        assert {name: value for name, value in got.items() if value} == case["want"], case["name"]


def test_pieces_of_a_stream() -> None:
    said = Said()
    for at, delta, text in [(0, "a😀", "a😀"), (2, "b", "a😀b"), (9, "gap", None), (0, "anew", "anew")]:
        signal = {"kind": "stream", "stream": "s", "at": at, "delta": delta}
        assert (said.take(signal), signal.get("text")) == (text is not None, text)
    assert [(signal["stream"], signal["ended"]) for signal in said.over()] == [("s", True)]
    assert said.over() == []


@pytest.mark.parametrize("option", [{"concurrency": 0}, {"patience": -1}, {"name": ""}, {"label": "shop"}])
def test_bad_options(option: dict[str, object]) -> None:
    with pytest.raises(ValueError, match=next(iter(option))):
        Settings(**option)
