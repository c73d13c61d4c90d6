"""How long faults kept edges from level core and from each other. These are measurements, and no checks."""

from itertools import pairwise

from judge.history import Event, History, group
from judge.world import PROBE

SLOW = 1.5  # seconds: a longer wait for an acknowledgement or a delivery belongs to an outage


def outages(history: History) -> list[str]:
    """One line for each fault that met no other."""
    of = group(history, lambda event: event.kind)
    probes = [event for event in of["append"] if event.who.startswith("probe") and event.ok]
    if not probes:
        return []
    followers = {stay.who for stay in of["follow"] if stay.session == PROBE}
    deliveries = group((event for event in of["got"] if event.who in followers), lambda event: event.value)
    faults = sorted(of["fault"], key=lambda event: event.start)
    stops = [fault.start - SLOW for fault in faults[1:]] + [max(probe.start for probe in probes)]
    lines = []
    for fault, stop in zip(faults, stops, strict=False):
        overlapped = any(other.start < fault.start < other.end + 3 for other in faults)
        if fault.end + SLOW <= stop and not overlapped:
            lines.append(outage(fault, stop, probes, deliveries))
    return lines


def outage(fault: Event, stop: float, probes: list[Event], deliveries: dict[str, list[Event]]) -> str:
    """Says how long edges that the fault did not hit got no acknowledgement at level core, how long a delivery between
    them took at most, and when after the fault's end all edges had both again. `stop` ends the time that is looked at.
    """
    hit = set(fault.info["nodes"])
    during = [probe for probe in probes if fault.start - 1 < probe.start < stop]
    core, delivery, late = 0.0, 0.0, [fault.end]
    for edge in {probe.node for probe in probes}:
        acknowledged = sorted(probe.end for probe in during if probe.node == edge and probe.level == "core")
        for before, after in pairwise([fault.start, *acknowledged, stop]):
            if edge not in hit:
                core = max(core, after - before)
            if after - before > SLOW:
                late.append(after)
    for probe in during:
        for got in deliveries.get(probe.value, []):
            if got.node == probe.node:
                continue
            arrival = min(got.end, stop)
            if not hit & {probe.node, got.node}:
                delivery = max(delivery, arrival - probe.start)
            if arrival - probe.start > SLOW:
                late.append(arrival)
    more = "more than " if stop in late else ""
    return (
        f"outage {fault.value} of {fault.end - fault.start:.1f} s: level core {core:.1f} s, "
        f"delivery {delivery:.1f} s, all well {more}{max(late) - fault.end:.1f} s after its end"
    )
