"""What must have become of a marker, given what each step had seen."""

from judge.pairs.copies import copiers, is_known_copy
from judge.pairs.excuses import Excuse
from judge.pairs.markers import marks
from judge.pairs.script import Script
from judge.pairs.step import Step

STAYS = "stays"
CLOCK_MARGIN = 1.0  # seconds; twice what a node allows for the clock of another node
# Of the outcomes that several removals demand, the first of these counts.
OUTCOMES = ("erase", "redact", "clear", "compact", "expire", "overwrite", *Excuse, STAYS)
KEEP_DEADLINE = ("kv_hset", "kv_sadd", "kv_push", "kv_lset", "kv_incr")  # these neither replace nor empty a key
Fate = str | Excuse  # STAYS, how the marker was removed, or why it may stay or go


def fate(s: Script, mark: str) -> Fate:
    """A removal of a message or of its copy holds for both, if the core can tell that they are the same."""
    due = fate_of_one(s, mark)
    _, (_, message) = s.slots[mark]
    if any(is_unknown_copy(mark, copier, due) for copier in copiers(s, message)):
        return Excuse.UNKNOWN_COPY
    if mark == message:
        due = min([due, *outcomes_of_copies(s, mark)], key=OUTCOMES.index)
    if due == STAYS and is_own_beside_removal(s, mark):
        return Excuse.OWN_WORDS
    return due


def outcomes_of_copies(s: Script, mark: str) -> list[Fate]:
    """What the sites that had only a copy of a message have done to that copy."""
    _, slot = s.slots[mark]
    tries = tries_of(s, mark)
    return [
        outcome(mark, [copier], r, how)
        for copier in copiers(s, mark)
        for r in removals_at(s, mark)
        if r.saw(copier) and not any(r.saw(w) for w in tries)
        for how, where in r.original.removed
        if slot[: len(where)] == where and how in ("clear", "compact", "overwrite")
    ]


def is_own_beside_removal(s: Script, mark: str) -> bool:
    """Whether a marker has a program's own words, and another site has removed a turn that they could repeat."""
    writers = [w for w in tries_of(s, mark) if w.original.asks_model and mark[-2] in "cd"]
    removals = [r for r in s.done if any(slot[:1] in ((), ("message",)) for _, slot in r.original.removed)]
    return any(not r.saw(w) and not w.saw(r) for w in writers for r in removals)


def is_unknown_copy(mark: str, copier: Step, due: Fate) -> bool:
    """Whether a removal in the cut has left the core without one of the two texts, and without an id to go by."""
    s = copier.script
    _, (_, message) = s.slots[mark]
    tries = tries_of(s, mark)
    if copier.original.op == "replace" and due != STAYS:  # a copy in a batch is known only by equal texts
        return True
    if mark == message and is_known_copy(mark, copier, lambda half: bool(removals_at(s, half))):
        return False
    return any(r.saw(copier) and not any(r.saw(w) for w in tries) for r in removals_at(s, mark))


def removals_at(s: Script, mark: str) -> list[Step]:
    """The steps that have removed or overwritten what their sites had in the place of a marker."""
    _, slot = s.slots[mark]
    return [r for r in s.done if not r.idle and any(slot[: len(where)] == where for _, where in r.original.removed)]


def tries_of(s: Script, mark: str) -> list[Step]:
    """The attempts that wrote a marker. A retry that was a new write stands for all earlier uses of its key."""
    kind, _ = s.slots[mark]
    tries = [e for e in s.ran if e.stored(mark) and not (e.renewed and kind == "file")]
    last = max((use_of_key(w, tries) for w in tries), default=0)
    return [w for w in tries if use_of_key(w, tries) == last]


def use_of_key(attempt: Step, tries: list[Step]) -> int:
    """How often the key had been released when an attempt used it. The attempts of one use are one write."""
    return attempt.renewed + max((use_of_key(e, tries) for e in tries if attempt.saw(e)), default=0)


def fate_of_one(s: Script, mark: str) -> Fate:
    """The fate of a marker, if no site has copied its message."""
    kind, slot = s.slots[mark]
    tries = tries_of(s, mark)
    outcomes: list[Fate] = [STAYS]
    for r in (e for e in s.done if not e.idle and e not in tries):
        if not all(w.saw(r) for w in tries):
            ways = [how for how, where in r.original.removed if slot[: len(where)] == where]
            outcomes += [outcome(mark, tries, r, how) for how in ways]
            if kind == "task" and r.op == "redis_clear" and r.does("clear") and r.saw(tries[0]) and is_only_list(r):
                outcomes.append(Excuse.LIST_ALONE)
        elif r.does("expire") and all(went_into_expired(w) for w in tries):
            outcomes.append(Excuse.DEADLINE_HOLDS)
        elif is_pending(r, tries[-1]):
            outcomes.append("erase")
    due = min(outcomes, key=OUTCOMES.index)
    if kind == "file" and due != "erase" and any(e.renewed and e.stored(mark) for e in s.ran):
        return fate_of_one(s, slot[1])  # a message that names a removed file brings it back, or is refused
    if kind == "element" and due in ("erase", "clear") and is_removed_again(s, mark):
        return "overwrite"  # the client has sent the element again, so the history has it
    return due


def is_only_list(t: Step) -> bool:
    """Whether the step's site showed no context and no text beside the messages."""
    return not marks([t.before["session"].get("context"), t.before["text"], t.before["counter"]])


def went_into_expired(write: Step) -> bool:
    """An import writes into an expired session, and leaves the deadline that has passed."""
    return write.original.op == "import_one" and write.before["session"].get("code") == "session_expired"


def is_pending(erasure: Step, write: Step) -> bool:
    """Whether the write went to a session that an erasure by label had yet to take, because its node was behind."""
    if erasure.original.op != "erase_label":
        return False
    reopenings = [e for e in write.script.found_gone if e.saw(erasure) and (e is write or write.saw(e))]
    return bool(erasure.answer.get("waits")) and not reopenings


def is_removed_again(s: Script, mark: str) -> bool:
    """Whether a retry has written the removal of a set's element as a new write, after all erasures and clearings."""
    _, slot = s.slots[mark]
    removals = [e for e in s.done if e.does("erase") or e.does("clear")]
    retries = [e for e in s.done if e.renewed and ("overwrite", slot) in e.original.removed]
    return any(all(retry.saw(removal) for removal in removals) for retry in retries)


def outcome(mark: str, tries: list[Step], r: Step, how: str) -> Fate:
    """What the removal r does to a marker, which the tries wrote before it or beside it."""
    s = r.script
    kind, slot = s.slots[mark]
    if slot in r.original.kept or (how, kind) in (("clear", "label"), ("overwrite", "result"), ("compact", "result")):
        return STAYS
    same_session = all(erasure_covers(r, w) for w in tries)
    if how == "redact":
        return how if same_session else STAYS
    if how == "erase" and same_session and not r.first:
        return how
    seen = any(r.saw(w) for w in tries)
    earlier = [e for e in s.done if e.original is r.original and e.n < r.n and not e.idle and not r.saw(e)]
    if how == "overwrite" and seen and not all(any(e.saw(w) for w in tries) for e in earlier):
        return Excuse.RETRY_MEETS_VALUE
    if how == "erase":
        return how if seen and not r.beside(tries) else outcome_in_other_session(tries, r)
    if kind == "edit" and not seen and how != "overwrite":  # a concurrent edit is removed with its message
        message = tries_of(s, slot[1])
        if any(r.saw(w) for w in message):
            return outcome(slot[1], message, r, how)
    if how == "expire":
        return outcome_of_expiry(tries, r, seen)
    return how if seen else STAYS


def outcome_in_other_session(tries: list[Step], r: Step) -> Fate:
    """An erasure by name spares a later session of the name, unless its own site has reached that session too."""
    erasures = [e for e in r.script.done if e.does("erase")]
    is_ahead = any(r.saw(e) and not w.saw(e) for e in erasures for w in tries)
    by_name = r.op in ("erase", "conversation_delete")
    return STAYS if by_name and not is_ahead and len(tries) == 1 else Excuse.NAME_USED_AGAIN


def outcome_of_expiry(tries: list[Step], r: Step, seen: bool) -> Fate:
    """A concurrent write or deadline can take an expiry back, until a site uses the expired name again."""
    s = r.script
    if seen and not r.beside(e for e in s.ran if not e.idle):
        return "expire"
    reopenings = [e for e in s.found_gone if e.saw(r) and "code" not in (e.after or e.before)["session"]]
    if s.box != "chat":
        rivals = [e for e in s.done if e.op not in KEEP_DEADLINE]
        if r.beside(rivals) and (seen or any(e.saw(w) for e in reopenings for w in tries)):
            return Excuse.KEY_DEADLINE
        if seen:
            return "expire"
    if any(e.saw(w) for e in reopenings for w in tries):
        return "expire"
    return Excuse.DEADLINE_HOLDS if "code" in s.final["session"] else STAYS


def expired_before_clearing(s: Script, mark: str) -> bool:
    """Whether an expiry may have covered a marker before a clearing did. Such text stays until retention frees it."""
    _, slot = s.slots[mark]
    tries = tries_of(s, mark)
    clearings = [
        r
        for r in s.done
        if any(how == "clear" and slot[: len(where)] == where for how, where in r.original.removed)
        and r.does("clear")
        and outcome(mark, tries, r, "clear") == "clear"
    ]
    expiries = [e for e in s.done if e.does("expire") and not any(e.saw(r) for r in clearings)]
    return any(not w.saw(e) or went_into_expired(w) for e in expiries for w in tries)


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
    """Whether the site has seen an expiry or an erasure of one of the latest attempts. Both can delete the key."""
    known = [e for e in retry.script.done if retry.saw(e) and not e.idle]

    def frees(r: Step, attempt: Step) -> bool:
        ends = r.does("erase") or r.does("expire")
        return ends and r is not attempt and (not attempt.saw(r) or is_pending(r, attempt))

    attempts = [e for e in known if e.original is retry.first]
    return any(frees(r, a) for r in known for a in attempts if not any(later.saw(a) for later in attempts))
