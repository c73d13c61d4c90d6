"""Runs agent programs that pay refunds. Exit status: 0 the laws held, 1 findings, 2 no verdict."""

import argparse
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter
from pathlib import Path

from judge.agents.batch import Stage
from judge.agents.laws import Verdict, state_of
from judge.agents.plan import BATCH, draw
from judge.agents.workers import ROOT
from judge.pairs.network import PORTS
from judge.panics import exit_after
from judge.system import NoVerdictError


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.agents", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--seed", type=int, nargs="+", help="of the first program, or of each; default: a fresh one")
    p.add_argument("--programs", type=int, help="how many; default: 1 with --seed, else 1,000")
    p.add_argument("--clients", type=Path, default=ROOT / "client", help="the folder with the clients and adapters")
    p.add_argument("--patience", type=float, default=30, help="seconds without news after which a program is stuck")
    p.add_argument("--verbose", action="store_true", help="print what happened to each program")
    p.add_argument("--first-port", type=int, default=16400, help=f"the first of {PORTS} ports on loopback")
    return p.parse_args()


def report(verdict: Verdict, verbose: bool) -> None:
    record = [
        f"{one['call']} {state_of(one)} {one.get('failure', {}).get('reason', '')}" for one in verdict.end.approvals
    ]
    laws = [f"BROKEN: {law}" + f": {detail}" * bool(detail) for law, detail in verdict.broken.items()]
    lines = [*verdict.plan.lines(), *laws, "record: " + "; ".join(map(str.strip, record))]
    print(f"--seed {verdict.plan.seed}", *lines, *verdict.facts.log * verbose, sep="\n    ", flush=True)


def counts_of(verdict: Verdict) -> dict[str, list[str]]:
    facts = verdict.facts
    return {
        "programs": verdict.shape.traits(),
        "steps": sorted(facts.steps),
        "decisions": [decision.verdict for decision in facts.decisions],
        "tools": ["returned" if entry.returned else "died" for entry in facts.ledger],
        "outcomes": [state_of(approval) for approval in verdict.end.approvals],
        "allowances": [*verdict.allowed],
        "broken laws": [*verdict.broken],
    }


def run(args: argparse.Namespace, folder: Path) -> int:
    """Returns the number of programs that broke a law."""
    firsts = args.seed or [int(time.time()) * 20 * BATCH]
    seeds = sorted({first + n for first in firsts for n in range(args.programs or (1 if args.seed else 1000))})
    print(f"{len(seeds)} programs from seed {seeds[0]}; logs in {folder}", flush=True)
    stage, began = Stage(args.binary, args.clients, folder, args.first_port, args.patience), time.monotonic()
    counts: dict[str, Counter[str]] = {}
    findings = 0
    for verdicts in stage.run([draw(seed) for seed in seeds]):
        for verdict in verdicts:
            findings += bool(verdict.broken)
            if verdict.broken or args.verbose:
                report(verdict, args.verbose)
                with (folder / "findings.log").open("a") as log:
                    print(
                        verdict.plan.seed,
                        *verdict.facts.log,
                        verdict.end.approvals,
                        *(str(one)[:400] for one in verdict.end.messages),
                        sep="\n",
                        file=log,
                    )
            for topic, names in counts_of(verdict).items():
                counts.setdefault(topic, Counter()).update(names)
        print(f"up to seed {verdicts[-1].plan.seed}: {findings} findings, {time.monotonic() - began:.0f} s", flush=True)
    for topic, count in counts.items():
        print(f"{topic}: " + ("; ".join(f"{times} {name}" for name, times in sorted(count.items())) or "none"))
    kills = sum(worker.kills for worker in stage.workers.values())
    print(f"{len(seeds)} programs, {kills} killed workers, {findings} findings, {sum(os.times()[:4]):.0f} processor s")
    return findings


def main() -> int:
    args, folder = arguments(), Path(tempfile.mkdtemp(prefix="agents-"))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    try:
        findings = run(args, folder)
    except Exception as error:  # Python's own status would be that of a finding
        print("no verdict:", error if isinstance(error, NoVerdictError) else traceback.format_exc(), file=sys.stderr)
        return 2
    if not findings:
        shutil.rmtree(folder)
    return int(findings > 0)


if __name__ == "__main__":
    exit_after(main)
