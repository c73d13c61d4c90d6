"""Every exception that the checks make, with the words of the manual that state it. The summary counts each use."""

import re
from dataclasses import dataclass
from enum import Enum, unique
from pathlib import Path

ONLY_COPY = "Until the core has a write, the edge has the only copy. If its disk dies before, the write is lost."


@dataclass(frozen=True)
class Ground:
    reason: str
    page: str  # in docs/
    words: str  # as on that page, less its markup

    def stated(self) -> bool:
        page = Path(__file__).parents[2] / "docs" / self.page
        return page.exists() and self.words in plain(page.read_text())


@unique
class Excuse(Enum):
    EDGE_LOST_IT = Ground("an edge lost its directory before the core had the write", "start/guarantees.md", ONLY_COPY)
    CORE_NODE_LOST_IT = Ground(
        "a core node lost its directory before the others had a write of level local",
        "start/concepts.md",
        "only on the disk of the node that you asked",
    )
    RETRY_OUTLIVED_CAUSE = Ground(
        "a retried message stands without a lost message that its first try had seen", "start/guarantees.md", ONLY_COPY
    )
    NODE_WENT_BACK = Ground(
        "a node that was put back no longer knew of a write or an erasure",
        "reference/guarantees.md",
        "Until it has fetched what the others have, such a node may take a second write on one version, "
        "grant a tool call again, or show an erased session.",
    )
    CLAIM_DECIDED_ALONE = Ground(
        "a tool call was granted twice, once by a node that said it decided alone",
        "develop/models.md",
        "a node without the core then always decides",
    )
    CLAIM_NEAR_FAULT = Ground(
        "a tool call was granted twice by the core near a fault, after the loss of a disk",
        "reference/sessions.md",
        "A node has lost the claim with its disk",
    )
    OPENED_A_MOMENT_AGO = Ground(
        "a node denied a new session to a client that sent no version",
        "reference/guarantees.md",
        "To find one that was opened elsewhere a moment ago, send your last version.",
    )
    EDGE_CUT_OFF = Ground(
        "near a fault, an edge denied a session that it never had to a client that sent no version",
        "reference/sessions.md",
        "An edge that is merely cut off, or has never reached the core, cannot know what was opened elsewhere. "
        "Without a version it says 404.",
    )
    CORE_NODE_CUT_OFF = Ground(
        "near a fault, a core node denied a session that it never had to a client that sent no version",
        "reference/guarantees.md",
        "Without a version, a node that is cut off says 404 for a session that it has never heard of.",
    )
    FILE_CAME_LATE = Ground(
        "a node of the healed cluster served a file only when it was asked again",
        "develop/files.md",
        "Other nodes fetch it when somebody reads it, and answer 503 file_away if they cannot.",
    )
    RETRY_OF_LOST = Ground(
        "a follower got a write from a node that then lost it, and got the client's retry too",
        "reference/changes.md",
        "If a node loses a change with its disk after you got it, and the client retries the request, "
        "you get the retry as a new change.",
    )
    MOVED_TO_NODE_BEHIND = Ground(
        "a follower moved to a node that was behind, and got a retry with the key of the first try",
        "reference/changes.md",
        "you got the first try at one node, and go on at a node that does not have that op yet.",
    )
    AHEAD_OF_SPACE = Ground(
        "a follower of a space got a change that was marked early from the edge that wrote it",
        "reference/changes.md",
        "The node wrote the change itself, to a session that came ahead of its space.",
    )
    CAUSE_OVERDUE = Ground(
        "a follower of a space got a change that was marked early after a minute",
        "reference/changes.md",
        "The cause has not come for a minute, because a link is cut or the cause is lost.",
    )

    @property
    def reason(self) -> str:
        return self.value.reason

    @property
    def page(self) -> str:
        return self.value.page


# The one excuse of judge.disaster.
NAME_IN_CERTIFICATE = Ground(
    "another region has the name of a pinned space in the certificate of an edge",
    "operate/regions.md",
    "The patterns of the rules, and the names of spaces in edges' certificates, are known in all regions.",
)


def unfounded() -> list[Excuse]:
    """The excuses whose words are not in the manual."""
    return [excuse for excuse in Excuse if not excuse.value.stated()]


def plain(markdown: str) -> str:
    text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", markdown)
    return " ".join(re.sub(r"[*`]", "", text).split())
