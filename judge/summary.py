"""What the judge prints of a history."""

from collections import Counter
from itertools import pairwise

from judge.checks.verdict import Verdict
from judge.history import WRITES, History, group
from judge.outages import outages

EXAMPLES = 3  # violations shown of each check


def counted(title: str, counts: Counter[str]) -> str:
    parts = ", ".join(f"{name} {count}" for name, count in sorted(counts.items()))
    return f"{title}: {counts.total()}" + (f" ({parts})" if parts else "")


def changes_of_region(history: History) -> Counter[str]:
    statuses = (event for event in history if event.kind == "status" and event.info.get("region"))
    return Counter(
        f"{node} to {after.info['region']}"
        for node, told in group(statuses, lambda event: event.node).items()
        for before, after in pairwise(told)
        if before.info["region"] != after.info["region"]
    )


def summary(history: History, verdict: Verdict, known: list[str]) -> list[str]:
    writes = [event for event in history if event.kind in WRITES]
    acknowledged = {event.value: event.kind for event in writes if event.ok}
    lines = [
        counted("acknowledged writes", Counter(acknowledged.values())),
        f"tries with an unknown outcome: {sum(event.unknown for event in writes)}",
        counted("faults", Counter(event.value for event in history if event.kind == "fault")),
    ]
    if changes := changes_of_region(history):
        lines.append(counted("changes of region", changes))
    lines += [f"skipped at {event.node}: {event.value}" for event in history if event.kind == "skipped"]
    lines += [f"checked: {what}: {count}" for what, count in sorted(verdict.checked.items())]
    lines += [f"excuses: {verdict.excuses.total()}"]
    lines += [f"excused: {excuse.reason} ({excuse.page}): {count}" for excuse, count in verdict.excuses.most_common()]
    lines += outages(history)
    for check, texts in verdict.violations.items():
        title = "known" if check in known else "VIOLATION"
        lines += [f"{title} {check} ({len(texts)}): {text[:600]}" for text in texts[:EXAMPLES]]
    return lines
