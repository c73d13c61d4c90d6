"""Every exception that the laws make, with the words of the manual that state it.

An excuse covers single writes, and the run's summary counts them. Each excuse has a seeded mistake in mistakes.py.
Those in KNOWN_ISSUES are faults of the product, and the summary counts them as faults.
"""

from collections import Counter
from enum import Enum, unique

from judge.checks.excuses import Ground

SESSIONS, ERASURE, OPENAI = "reference/sessions.md", "secure/erasure.md", "reference/openai.md"


@unique
class Excuse(Enum):
    TAKEN_OVER = Ground(
        "a refused turn stored its question",
        "integrate/openai.md",
        "During a takeover, the node stores each question and answers 409 taken_over.",
    )
    RETRY_MEETS_VALUE = Ground(
        "only the retry of a write had seen the value that it replaces",
        SESSIONS,
        "A retry does not replace a value that was written after the first attempt, but is listed under conflicts.",
    )
    NAME_USED_AGAIN = Ground(
        "an erasure met a write to another session of the name",
        ERASURE,
        "The session answers 410 until you open its name again, which starts a new session.",
    )
    DEADLINE_HOLDS = Ground(
        "a session expired although another site wrote",
        "reference/http.md",
        "Say when a session expires, whatever is written to it",
    )
    KEY_DEADLINE = Ground(
        "the deadline of a Redis key met another site's change of that deadline",
        "reference/redis.md",
        "The longer deadline wins, and PERSIST wins over both.",
    )
    LIST_ALONE = Ground(
        "DEL of a conversation took the result of a claim along",
        "reference/redis.md",
        "if the list is alone in its session, because the session is cleared.",
    )
    EMPTIED = Ground(
        "a conversation that Redis emptied changed its expiry",
        "reference/redis.md",
        "A list, hash or set that becomes empty loses its deadline.",
    )
    OVERWRITTEN = Ground(
        "the changes still had an overwritten value",
        "develop/sessions.md",
        "The earlier text stays on disk, and readable in the session's changes.",
    )
    EXPIRED = Ground(
        "a follower of the space kept its copy of an expired session",
        "reference/changes.md",
        "An expire change does not ask you to drop your copy.",
    )
    UNKNOWN_COPY = Ground(
        "a removal left neither an id nor a text to tell a copy from a message of the program's own",
        OPENAI,
        "If neither an id nor a text is left to compare, the removal takes only what its site had.",
    )
    OWN_WORDS = Ground(
        "a program's own words in a resent history were left out",
        OPENAI,
        "Sometimes the node cannot tell which items are new. It then stores what follows the request's last answer",
    )
    NAMELESS_HISTORY = Ground(
        "a history without a name or ids came again after its chain was erased by name",
        OPENAI,
        "A history with neither a session's name nor item ids is stored again after its chain was erased by name.",
    )
    REPLACED_BRANCH = Ground(
        "a model did not get a message of a replaced branch",
        "reference/model-formats.md",
        "To regenerate an answer, append a new one with the same role and parent. "
        "It replaces the earlier answer if its author had seen that one.",
    )
    SUMMARY_FIRST = Ground(
        "a summary stood before a message that stayed",
        SESSIONS,
        "The new history of a compaction takes the place of the first message that you name.",
    )
    HISTORY_AWAY = Ground(
        "a cut-off edge could not show what it had left at the core",
        "operate/edges.md",
        "When a client reads an old session, the edge fetches it from the core. Offline, that read fails",
    )


# These excuses cover faults that a user can meet with default settings. The names are rows of KNOWN_ISSUES_PAGE.
KNOWN_ISSUES: dict[Excuse, str] = {}
KNOWN_ISSUES_PAGE = "reference/known-issues.md"


def counted_as(excuse: Excuse) -> str:
    """The line of the summary under which the writes that an excuse covers are counted."""
    if excuse in KNOWN_ISSUES:
        return f"known fault: {KNOWN_ISSUES[excuse]} ({KNOWN_ISSUES_PAGE})"
    return f"excused: {excuse.value.reason} ({excuse.value.page})"


def laws_and_excuses(count: Counter[str]) -> list[str]:
    """The lines of a summary that count the judged laws, and the writes that excuses and known faults have covered."""
    kinds = ("judged: ", "excused: ", "known fault: ")
    return [f"{n}: {count[n]}" for kind in kinds for n in sorted(count) if n.startswith(kind)]
