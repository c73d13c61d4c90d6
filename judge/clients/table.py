"""Puts each situation to each client, and prints the cells that fail."""

import itertools
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import ExitStack

from judge.clients import calls, codes, follows, outboxes
from judge.clients.nodes import Cluster
from judge.clients.program import Drivers, Process, ViolationError
from judge.clients.trial import SharedProcesses, Situation, Trial
from judge.system import NoVerdictError

CELLS_AT_ONCE = 48  # a cell spends most of its time in a client's pauses


def chosen(short: bool, only: str) -> list[Situation]:
    situations = [*follows.situations(), *outboxes.situations(), *calls.situations(), *codes.situations()]
    situations = [s for s in situations if only in s.name and (s.short or not short)]
    if not situations:
        raise NoVerdictError(f"no situation has {only!r} in its name")
    return situations


def holds(cluster: Cluster, drivers: Drivers, situations: list[Situation]) -> bool:
    processes = {kind: SharedProcesses(Process(drivers, kind), Process(drivers, kind)) for kind in drivers.kinds}
    durations: list[tuple[float, str]] = []

    def cell_holds(situation: Situation, kind: str) -> bool:
        began = time.monotonic()
        try:
            with Trial(cluster, drivers, kind, processes[kind]) as trial:
                situation.check(trial)
        except ViolationError as error:
            print(f"FAILED {kind}, {situation.name}: {error}", flush=True)
            return False
        durations.append((time.monotonic() - began, f"{kind}, {situation.name}"))
        return True

    with ExitStack() as cleanup:
        pool = ThreadPoolExecutor(CELLS_AT_ONCE)
        cleanup.callback(pool.shutdown, cancel_futures=True)
        for process in itertools.chain(*processes.values()):
            cleanup.callback(process.kill)
        cells = [pool.submit(cell_holds, situation, kind) for situation in situations for kind in processes]
        held = sum(cell.result() for cell in as_completed(cells))
    for seconds, name in sorted(durations)[-5:]:
        print(f"slow: {seconds:.0f} s for {name}")
    print(f"{held} of {len(cells)} cells hold: {len(situations)} situations for {', '.join(processes)}")
    return held == len(cells)
