"""The cases of client/testdata/names.json, which hold the adapters of both languages to the same sessions."""

import json
from pathlib import Path

from causeway_sync._names import names_of

CASES = json.loads((Path(__file__).parents[2] / "testdata" / "names.json").read_text())["cases"]


def test_names() -> None:
    assert CASES
    assert [{"id": case["id"], "names": names_of(case["id"])} for case in CASES] == CASES
