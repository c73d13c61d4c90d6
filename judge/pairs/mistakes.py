"""Shows that no excuse hides a seeded mistake. Exit status: 0 all are caught, 1 some are not, 2 no verdict.

Each excuse has a script that needs it. That script runs twice: as it is, and with spoiled answers. More mistakes
are built into the node, so run this from the repository's root, with Go.
"""

import argparse
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from judge.checks.excuses import Ground
from judge.pairs.aimed import parse, run_aimed, written
from judge.pairs.excuses import KNOWN_ISSUES, KNOWN_ISSUES_PAGE, Excuse
from judge.pairs.network import PORTS
from judge.pairs.script import Script
from judge.pairs.spoiling import Spoil, Spoiled, add_expiry, hide, show, swap
from judge.panics import exit_after
from judge.planting import build_mistaken
from judge.system import NoVerdictError

SETUP = "history"  # one excuse applies only there
DISORDER = "a message stands before one that its author had seen"
CLEARED = "shown after clear: message in "
ERASED = "shown after erase: message in messages"


class Mistake(NamedTuple):
    excuse: Excuse
    script: str
    spoil: Spoil
    law: str  # that must catch it


MISTAKES = [
    Mistake(
        Excuse.TAKEN_OVER,
        "chat 0: 0A takeover, 0A respond",
        show(1, "messages", "b"),
        "a refused call changes messages",
    ),
    Mistake(
        Excuse.RETRY_MEETS_VALUE,
        "chat 0: 0A append, 1C patch 1, 1A patch 2, 1C retry 1",
        hide(0),
        "lost: message",
    ),
    Mistake(
        Excuse.NAME_USED_AGAIN, "chat 0: 0A append, 1A erase, 1A append, 1B erase_label", show(0, "messages"), ERASED
    ),
    Mistake(
        Excuse.DEADLINE_HOLDS,
        "chat 0: 0A append, 1A expire, 1C append",
        show(2, "export"),
        "shown after expire: message in export",
    ),
    Mistake(
        Excuse.KEY_DEADLINE,
        "hash 0: 0A kv_hset 1, 1A kv_lapse, 1C kv_deadline, 2A kv_hset 5",
        hide(3, "redis"),
        "hidden from Redis: field",
    ),
    Mistake(
        Excuse.LIST_ALONE,
        "chat 0: 0A append, 0A claim_by_arguments 1, 0A redis_clear, 0A claim_by_arguments 5",
        hide(3),
        "lost: task",
    ),
    Mistake(
        Excuse.EMPTIED, "chat 0: 0A append, 0A redis_clear, 0A append, 0A append", add_expiry, "the expiry appears"
    ),
    Mistake(
        Excuse.OVERWRITTEN, "chat 0: 0A append, 0A edit", show(0, "copy"), "shown after overwrite: message in copy"
    ),
    Mistake(Excuse.EXPIRED, "chat 0: 0A append, 2A expire", show(0, "export"), "shown after expire: message in export"),
    Mistake(
        Excuse.UNKNOWN_COPY,
        "chat 0: 0A resend 4, 1A resend 9, 1C resend 9, 1C clear",
        show(0, "messages"),
        CLEARED + "messages",
    ),
    Mistake(Excuse.OWN_WORDS, "chat 0: 0A resend 4, 0A append, 0A redact 1, 0A resend 5", hide(3), "lost: message"),
    Mistake(
        Excuse.NAMELESS_HISTORY,
        "shop 0: 0A chain_turn, 0A shop_erase, 0A named_turn, 0A shop_redact 0, 0A chain_turn 14",
        show(2, "messages"),
        "shown after redact: turn",
    ),
    Mistake(
        Excuse.REPLACED_BRANCH,
        "chat 0: 0A append_large, 0A append 5, 0A branch 0",
        hide(0, "gemini"),
        "gemini lacks a message",
    ),
    Mistake(Excuse.SUMMARY_FIRST, "chat 0: 0A append, 0A append, 0A replace, 0A append", swap(0, 1), DISORDER),
    Mistake(Excuse.HISTORY_AWAY, "chat 4: 0A append, 1B append", hide(1), "lost: message"),
]


class Planted(NamedTuple):
    """A mistake that is built into the node."""

    what: str
    source: str
    right: str
    wrong: str
    script: str
    law: str  # that must catch it


PLANTED = [
    Planted(
        "a clearing that leaves its text on the disks",
        "internal/session/author/clear.go",
        "scope := session.AllCleared\n",
        "scope := session.AllCleared\nif m.Expiry != nil {\nscope = session.AllExpired\n}\n",
        "chat 0: 0A append, 0A expire, 0A append, 0A clear",
        "stored after clear: message",
    ),
    Planted(
        "a concurrent removal that keeps a cleared element on the disks",
        "internal/session/clearedelements.go",
        "return true, nil\n",
        "return false, nil\n",
        "chat 0: 0A insert, 0A insert, 1A clear, 1C remove 1",
        "stored after clear: element",
    ),
]


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.mistakes", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--only-answers", action="store_true", help="leave out the mistakes that need a build")
    p.add_argument("--first-port", type=int, default=16000, help=f"the first of {PORTS} ports on loopback")
    return p.parse_args()


def story(what: str, s: Script) -> str:
    return "\n    ".join([what, written(s), *s.log, f"it breaks {s.failures}"])


def faults_of_excuses() -> list[str]:
    faults = [f"{e.value.page} does not say: {e.value.words}" for e in Excuse if not e.value.stated()]
    rows = [Ground("", KNOWN_ISSUES_PAGE, name) for name in KNOWN_ISSUES.values()]
    faults += [f"{row.page} has no row {row.words}" for row in rows if not row.stated()]
    return faults + [f"{e.name} has no mistake" for e in Excuse if all(m.excuse is not e for m in MISTAKES)]


def missed_in_answers(binary: str, first_port: int) -> list[str]:
    plain = [parse(m.script) for m in MISTAKES]
    spoiled: list[Script] = [Spoiled(s, m.spoil) for s, m in zip(plain, MISTAKES, strict=True)]
    unplanted = [parse(p.script) for p in PLANTED]
    run_aimed(binary, SETUP, [*plain, *spoiled, *unplanted], first_port)
    missed = [story("a script fails without a mistake", s) for s in (*plain, *unplanted) if s.failures]
    for m, right, wrong in zip(MISTAKES, plain, spoiled, strict=True):
        if all(excuse is not m.excuse for excuse, _ in right.excused):
            missed.append(story(f"{m.excuse.name}: its script does not need it", right))
        elif m.law not in wrong.failures:
            missed.append(story(f"{m.excuse.name}: NOT CAUGHT by the law {m.law!r}", wrong))
        else:
            print(f"{m.excuse.name}: caught by the law {m.law!r}", flush=True)
    return missed


def missed_in_node(first_port: int) -> list[str]:
    missed = []
    for p in PLANTED:
        s = parse(p.script)
        with tempfile.TemporaryDirectory(prefix="pairs-") as folder:
            run_aimed(build_mistaken(Path(folder), Path(p.source), p.right, p.wrong), "plain", [s], first_port)
        for law in s.failures:
            print(f"{p.what}: caught by the law {law!r}")
        if p.law not in s.failures:
            missed.append(story(f"{p.what}: NOT CAUGHT by the law {p.law!r}", s))
    return missed


def main() -> int:
    args = arguments()
    try:
        problems = faults_of_excuses() + missed_in_answers(str(args.binary.resolve()), args.first_port)
        if not args.only_answers:
            problems += missed_in_node(args.first_port)
    except NoVerdictError as refusal:
        print(refusal, file=sys.stderr)
        return 2
    print(*problems, f"{len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    exit_after(main)
