"""Looks for faults between features. Exit status: 0 the laws held, 1 findings, 2 no verdict."""

import argparse
import json
import random
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter
from pathlib import Path

from judge.pairs.aimed import written
from judge.pairs.batch import COPIES, run_batch
from judge.pairs.cluster import Cluster
from judge.pairs.coverage import Coverage
from judge.pairs.draw import LIFE, draw, families, with_late_retry
from judge.pairs.excuses import counted_as, laws_and_excuses
from judge.pairs.fate import is_late_copy
from judge.pairs.network import PORTS
from judge.pairs.script import Script
from judge.pairs.setups import SETUPS, named
from judge.pairs.shrinking import Finding
from judge.panics import exit_after
from judge.system import NoVerdictError


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--seed", type=int, default=int(time.time()) * 1000, help="of the first batch; default: a fresh one")
    p.add_argument("--batches", type=int, default=5)
    p.add_argument("--operations", type=int, help="in place of --batches: go on until so many are judged")
    p.add_argument("--scripts", type=int, default=150, help="new scripts in each batch")
    p.add_argument("--shrink", type=int, default=300, help="variants of failing scripts in each batch")
    p.add_argument(
        "--without", default="", help="families of operations to leave out, with commas; 'life' is the whole life cycle"
    )
    p.add_argument("--out", type=Path, help="a file for the findings; a run continues it")
    p.add_argument("--replay", type=Path, help="run only the scripts of this file of findings, once")
    p.add_argument("--keep", action="store_true", help="keep the data and logs of a batch with findings")
    p.add_argument("--first-port", type=int, default=16000, help=f"the first of {PORTS} ports on loopback")
    p.add_argument("--copies", choices=("one", "all"), default="one", help="kinds of copy that each batch checks")
    p.add_argument("--setup", default="", help=f"one or more of {', '.join(SETUPS)}, with commas")
    p.add_argument("--old", default="", help="the binary of the last release, for the set-up upgrade")
    return p.parse_args()


class Run:
    def __init__(self, args: argparse.Namespace) -> None:
        self.args, self.coverage, self.complete = args, Coverage(), True
        source = args.replay or (args.out if args.out and args.out.exists() else None)
        old = json.loads(source.read_text()) if source else {}
        self.findings = [Finding.load(record) for record in old.get("findings", [])]
        self.count: Counter[str] = Counter({} if args.replay else old.get("count", {}))
        self.setup: str = args.setup or old.get("setup", "")
        self.setups = named(self.setup)
        if SETUPS["upgrade"] in self.setups and not args.old:
            raise NoVerdictError("the set-up upgrade needs --old")

    def no_verdict(self, why: str) -> None:
        self.complete = False
        print("no verdict:", why, flush=True)

    def batch(self, scripts: list[Script], rng: random.Random, copies: list[str]) -> bool:
        """Runs scripts on a new cluster, and says whether that came to its end."""
        args, folder = self.args, tempfile.mkdtemp(prefix="pairs-")
        cluster = Cluster(str(args.binary.resolve()), folder, args.first_port, args.old)
        try:
            run_batch(cluster, self.setups, scripts, rng, copies)
        except Exception as error:
            why = str(error) if isinstance(error, NoVerdictError) else traceback.format_exc()
            self.no_verdict(f"{why}; the logs are in {cluster.dir}")
            return False
        finally:
            cluster.close()
            for s in scripts:
                if s.error:
                    self.no_verdict("\n    ".join([f"{s.name}: {s.error}", *s.log]))
        if args.keep and any(s.failures for s in scripts):
            print(f"the nodes' data and logs are in {cluster.dir}")
        else:
            shutil.rmtree(cluster.dir)
        return True

    def note(self, scripts: list[Script]) -> None:
        for s in scripts:
            self.count.update({"ops": len(s.ran), "scripts": 1, "failing scripts": int(bool(s.failures))})
            for step in s.ran:
                self.count[f"op {step.op} {'taken' if step in s.done else 'refused'}"] += 1
                self.count["ops on dropped history"] += step.history_away
                self.count["late copies"] += is_late_copy(step)
                self.coverage.note(step)
            self.count.update({"judged: " + law: times for law, times in s.judged.items()})
            self.count.update(counted_as(excuse) for excuse, _ in s.excused)
            for law in s.failures:
                self.count["law " + law] += 1
                if not any(f.explains(law, s) for f in self.findings):
                    self.findings.append(Finding(law, s, self.count["ops"]))

    def search(self, seed: int) -> None:
        """One batch of new scripts, and of smaller variants of those that failed."""
        rng, began = random.Random(seed), time.monotonic()
        banned = set(self.args.without.split(",")).union(*(setup.banned for setup in self.setups))
        fresh = [draw(rng, banned | LIFE if "life" in banned else banned) for _ in range(self.args.scripts)]
        for setup in self.setups:
            fresh = [setup.adapt(s, rng) for s in fresh]
        if self.setups and "retry" not in banned:
            fresh = [with_late_retry(s, rng) for s in fresh]
        shrinking: list[Finding] = []
        variants: list[Script] = []
        for f in self.findings:
            if not f.small and len(variants) < self.args.shrink:
                shrinking.append(f)
                variants += f.variants(random.Random(seed))
        wanted = COPIES if self.args.copies == "all" else [COPIES[seed % len(COPIES)]]
        copies = [w for w in COPIES if w in wanted or any(f.law.startswith(w) for f in shrinking)]
        if self.batch(fresh + variants, rng, copies):
            self.count["judged ops"] += sum(len(s.ran) for s in fresh if not s.error)
            for f in shrinking:
                f.shrink()
        self.note(fresh)
        if self.args.out:
            self.args.out.write_text(
                json.dumps(
                    {"setup": self.setup, "count": self.count, "findings": [f.record() for f in self.findings]},
                    indent=1,
                )
            )
        print(f"seed {seed}: {self.summary()}, {time.monotonic() - began:.0f} s", flush=True)

    def replay(self) -> None:
        """Runs the scripts of the findings. Any law that they break now is a finding."""
        old, self.findings = self.findings, []
        scripts = [f.script for f in old]
        if self.batch(scripts, random.Random(self.args.seed), list(COPIES)):
            for f in old:
                verdict = "FAILS" if f.law in f.script.failures else "no verdict" if f.script.error else "holds"
                print(verdict, f.law, sorted(families(f.script)))
        self.note(scripts)

    def summary(self) -> str:
        return f"{self.count['ops']} operations, {len(self.findings)} findings"


def main() -> int:
    args = arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    print(f"first seed {args.seed}", flush=True)
    try:
        tester = Run(args)
        if args.replay:
            tester.replay()
        elif args.operations:
            seed = args.seed
            while tester.complete and tester.count["judged ops"] < args.operations:
                tester.search(seed)
                seed += 1
        else:
            for seed in range(args.seed, args.seed + args.batches):
                tester.search(seed)
    except NoVerdictError as refusal:
        print(refusal, file=sys.stderr)
        return 2
    except Exception:  # Python's own status would be that of a finding
        traceback.print_exc()
        return 2
    for error in tester.coverage.errors():
        tester.no_verdict(error)
    print(*laws_and_excuses(tester.count), sep="\n")
    for f in tester.findings:
        print(f"\n{f.law}: {f.detail}", *f.log, f"script: {written(f.script)}", sep="\n    ")
    print(tester.summary() + ("" if tester.complete else "; a part of the run has no verdict"))
    return 1 if tester.findings else 0 if tester.complete else 2


if __name__ == "__main__":
    exit_after(main)
