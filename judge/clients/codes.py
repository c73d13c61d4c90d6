"""Situations for each row of the table of error codes. The proxy makes up the errors."""

import json
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from judge.clients import outboxes
from judge.clients.proxy import Answer, problem
from judge.clients.trial import Situation, Trial, expect

ROOT = Path(__file__).resolve().parents[2]

# The codes that run at each landing.
SHORT = {"too_slow", "not_ready", "record_damaged", "disk_reserve", "token_revoked", "role_not_allowed"}

# After these codes an outbox deletes its copies, or opens the session. In outboxes.py, a real node gives them.
TESTED_FOR_REAL = {"session_erased", "session_not_found"}


def acts(action: str, error: Answer, t: Trial) -> None:
    """The first node gives the error. The action decides which node stores the message."""
    t.open_session()
    moves = action in ("failover", "ask_others", "token")
    t.first.fail(error, times=None if moves else 1)
    failure = t.client(spare=True).error_of("append", "one")
    expect("the error", failure, error.name if action == "give_up" else None)
    expect("the spare was asked", bool(t.spare.requests), moves)
    t.expect_stored(*([] if action == "give_up" else ["one"]))


def situations() -> Iterator[Situation]:
    table = json.loads((ROOT / "client/testdata/actions.json").read_text())
    statuses = dict(re.findall(r"^### (\w+)\n\n\D*(\d{3})", (ROOT / "docs/reference/errors.md").read_text(), re.M))
    for code, action in table["actions"].items():
        error, short = problem(int(statuses[code]), code), code in SHORT
        yield Situation(f"code {code}: {action}", partial(acts, action, error), short)
        if code not in table["blames_write"]:
            yield Situation(f"code {code}: the outbox waits", partial(outboxes.keeps, error), short)
        elif code not in TESTED_FOR_REAL:
            yield Situation(f"code {code}: the outbox keeps a copy", partial(outboxes.refuses, error), short)
