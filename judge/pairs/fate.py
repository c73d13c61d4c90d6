"""What must have become of a marker, given what each step had seen."""

from judge.pairs.doubling import doublers
from judge.pairs.script import Script
from judge.pairs.step import Step

STAYS, EITHER = "stays", "either"
CLOCK_MARGIN = 1.0  # seconds; twice what a node allows for the clock of another node
# Of the outcomes that several removals demand, the first of these counts.
OUTCOMES = ("erase", "redact", "clear", "compact", "expire", "overwrite", "last wins", EITHER, STAYS)


def fate(s: Script, mark: str) -> str:
    """STAYS, EITHER, or how the marker was removed. A removal of one copy of a doubled message leaves the others."""
    due = fate_of_one(s, mark)
    _, (_, message) = s.slots[mark]
    if due != STAYS and not all(is_wiped(mark, copier) for copier in doublers(s, message)):
        return EITHER
    return due


def is_wiped(mark: str, copier: Step) -> bool:
    """Whether a removal of the whole conversation has taken the copy that a step stored."""
    return any(
        outcome(mark, [copier], r, how) == how
        for r in copier.script.done
        for how in ("erase", "clear", "expire")
        if r.does(how) and not copier.saw(r)
    )


def most_shown(s: Script, mark: str) -> int:
    """How often a conversation may show a marker: once for each site that stored it, less one after a removal."""
    copies = len(doublers(s, mark))
    removed = copies and mark in s.slots and fate_of_one(s, mark) not in (STAYS, EITHER)
    return copies if removed else copies + 1


def fate_of_one(s: Script, mark: str) -> str:
    """The fate of a marker, if no site has doubled its message."""
    kind, slot = s.slots[mark]
    steps = [e for e in s.done if not e.idle]
    tries = [e for e in steps if mark in e.original.wrote and not (e.renewed and kind == "file")]
    tries = [w for w in tries if not any(e.renewed and e.saw(w) for e in tries)]
    if mark in s.unsure or not tries:
        return EITHER
    outcomes = [STAYS]
    for r in steps:
        for how, where in r.original.removed:
            if r not in tries and slot[: len(where)] == where and not all(w.saw(r) for w in tries):
                outcomes.append(outcome(mark, tries, r, how))
    if kind in ("edit", "result") and any(("redact", slot) in e.removed for e in s.done):
        outcomes.append(EITHER)
    if kind == "task" and any(e.op == "redis_clear" and e.saw(tries[0]) for e in steps):
        outcomes.append(EITHER)  # DEL clears the whole session if that has no context and no text
    if all(w.renewed and w.original.op == "import_one" for w in tries) and any(e.does("expire") for e in steps):
        outcomes.append(EITHER)  # an import leaves a deadline that has passed
    for r in (r for r in steps if r.original.op == "erase_label" and tries[-1].saw(r)):
        if not any(e.saw(r) and (e is tries[-1] or tries[-1].saw(e)) for e in s.found_gone):
            outcomes.append(EITHER)  # the site has the request, and has not erased the session yet
    due = min(outcomes, key=OUTCOMES.index)
    if kind == "element" and due in ("erase", "clear") and is_removed_again(s, mark):
        return "overwrite"  # the client has sent the element again, so the history has it
    return due


def is_removed_again(s: Script, mark: str) -> bool:
    """Whether a retry has written the removal of a set's element as a new write, after all erasures and clearings."""
    _, slot = s.slots[mark]
    removals = [e for e in s.done if e.does("erase") or e.does("clear")]
    retries = [e for e in s.done if e.renewed and ("overwrite", slot) in e.original.removed]
    return any(all(retry.saw(removal) for removal in removals) for retry in retries)


def outcome(mark: str, tries: list[Step], r: Step, how: str) -> str:
    """What the removal r does to a marker, which the tries wrote before it or beside it."""
    s = r.script
    kind, slot = s.slots[mark]
    steps = [e for e in s.done if not e.idle]
    keepers = [e for e in steps if slot in e.original.kept]
    if r in keepers or (how, kind) in (("clear", "label"), ("overwrite", "result"), ("compact", "result")):
        return STAYS
    if r.op in ("erase", "conversation_delete") and all(erasure_covers(r, w) for w in tries):
        return how
    if how == "redact" and not all(erasure_covers(r, w) for w in tries):
        return EITHER  # a retry went to a later conversation
    seen, clears = any(r.saw(w) for w in tries), how in ("clear", "compact")
    twice = r.beside(e for e in steps if e.original is r.original)
    if twice and not (seen and not r.first and r.site == tries[0].site):
        return EITHER  # only one of the attempts counts
    if seen and ((clears and r.beside(keepers)) or (how == "expire" and r.beside(s.done))):
        return EITHER  # another site keeps the message, or may take the expiry back
    if how == "redact" or (seen and not ((clears or how == "erase") and r.beside(tries))):
        return how
    if seen or how in ("erase", "last wins"):
        return EITHER
    if how == "expire":
        # A site that has the write and finds the session expired removes the write when it reuses the name.
        reused = any(e.saw(r) and e.saw(w) for e in s.found_gone for w in tries)
        if reused or "code" in s.final["session"]:
            return EITHER
    saw_message = any(r.saw(e) for e in s.done if slot[1] in e.original.wrote)
    if (clears or how == "expire") and kind in ("edit", "result") and saw_message and slot not in r.original.kept:
        return EITHER  # its message has gone
    return STAYS


def erasure_covers(erasure: Step, write: Step) -> bool:
    """Whether the write went to the erased conversation, and not to one that its site opened after an erasure."""
    return not any(e.does("erase") and write.saw(e) and not erasure.saw(e) for e in write.script.done)


def is_late_copy(retry: Step) -> bool:
    """Whether the age of a retry proves that it was made before each removal that could have freed its key."""
    since = [e for e in retry.script.done if retry.saw(e) and not retry.original.saw(e)]
    removals = [e for e in since if e.does("clear") or e.does("erase") or e.does("expire")]
    # A clearing or an expiry beside all attempts frees no key at its own time.
    attempts = [e for e in retry.script.ran if e.original is retry.original]
    covering = [e for e in removals if e.does("erase") or any(e.saw(a) for a in attempts)]
    times = [e.began for e in covering or removals]
    return retry.made_by is not None and bool(times) and retry.made_by + CLOCK_MARGIN < min(times)


def key_is_free(retry: Step) -> bool:
    """Whether the site has seen a plain clear, an expiry or an erasure of one of the latest attempts."""
    known = [e for e in retry.script.done if retry.saw(e) and not e.idle]

    def frees(r: Step, attempt: Step) -> bool:
        if r.does("erase") or r.does("expire"):
            return r is not attempt and not attempt.saw(r)
        return r.does("clear") and (r.original.op != "replace" or attempt.original.asks_model) and r.saw(attempt)

    attempts = [e for e in known if e.original is retry.first]
    return any(frees(r, a) for r in known for a in attempts if not any(later.saw(a) for later in attempts))
