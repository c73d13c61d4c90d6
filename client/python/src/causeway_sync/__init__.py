"""Client of causeway: it writes to sessions, follows them, and goes on when a node, or the whole network, does not.

    client = Client("http://127.0.0.1:7101", "http://127.0.0.1:7102")
    hello = client.session("hello")
    for change in hello.follow():
        ...

`AsyncClient` has the same methods to be awaited. An `Outbox` takes messages while no node can be reached.
"""

from ._answer import Answer, AsyncAnswer
from ._approvals import Approval, Decision
from ._async_client import AsyncClient
from ._async_session import AsyncSession
from ._blocking_session import Session
from ._client import Client
from ._core import NotDurable
from ._delivery import Sent
from ._errors import CausewayError, OutboxFull, Problem, Stopped, Unreachable, ViewFailed
from ._missing import incomplete
from ._outbox import AsyncOutbox, Outbox
from ._people import Memory, SiteCopy
from ._refusals import Refusal
from ._search import SearchHit, SearchNeighbour, SearchPage
from ._session import apply_edits
from ._takeover import missed_takeover, taken_over
from ._turn import AsyncTurn, Turn
from ._types import (
    Change,
    Document,
    ErasedEverywhere,
    FilePart,
    Heard,
    LabelErased,
    Message,
    ModelPage,
    NewMessage,
    Signal,
    Text,
    TextEdit,
    Tool,
)
from ._waiting import Unanswered, WaitingPage, WaitingSession, unanswered

__all__ = [
    "Answer",
    "Approval",
    "AsyncAnswer",
    "AsyncClient",
    "AsyncOutbox",
    "AsyncSession",
    "AsyncTurn",
    "CausewayError",
    "Change",
    "Client",
    "Decision",
    "Document",
    "ErasedEverywhere",
    "FilePart",
    "Heard",
    "LabelErased",
    "Memory",
    "Message",
    "ModelPage",
    "NewMessage",
    "NotDurable",
    "Outbox",
    "OutboxFull",
    "Problem",
    "Refusal",
    "SearchHit",
    "SearchNeighbour",
    "SearchPage",
    "Sent",
    "Session",
    "Signal",
    "SiteCopy",
    "Stopped",
    "Text",
    "TextEdit",
    "Tool",
    "Turn",
    "Unanswered",
    "Unreachable",
    "ViewFailed",
    "WaitingPage",
    "WaitingSession",
    "apply_edits",
    "incomplete",
    "missed_takeover",
    "taken_over",
    "unanswered",
]
