"""The messages of a thread's session, and where they belong in the graph's state. It does no IO."""

from collections.abc import Iterable, Sequence
from collections.abc import Set as AbstractSet

from langchain_core.messages import BaseMessage

from .._questions import is_closing
from .archive import Lacking
from .items import as_chat, is_call, is_opaque, is_side_question
from .messages import CLASSES, SEVERAL, STATISTICS, Stored, calls_of, equal, extras_of, from_stored


def _edited_by(stored: Stored) -> str:
    """The checkpoint that last replaced a message."""
    return str((extras_of(stored) or {}).get("checkpoint", ""))


class Line:
    """One message, with its known earlier versions."""

    def __init__(self, stored: Stored) -> None:
        self.stored = stored
        self.earlier: list[Stored] = []
        self.calls: list[Stored] = []  # the items that are this message's tool calls
        self.joined = False  # an earlier line shows this item
        self._object: BaseMessage | None = None  # for comparisons; never handed out

    @property
    def shown(self) -> bool:
        hidden = self.joined or self.stored.get("redacted") or is_closing(self.stored) or is_opaque(self.stored)
        return not hidden and not is_side_question(self.stored) and self.stored["role"] in CLASSES

    def set_calls(self, calls: list[Stored]) -> None:
        self.calls, self._object = calls, None

    def revise(self, stored: Stored) -> None:
        if any(stored.get(key) != self.stored.get(key) for key in ("content", "metadata")):
            self.earlier.append(self.stored)
        self.stored, self._object = stored, None

    def at(self, checkpoint: str | None = None) -> Stored:
        """The message as the state has it, or an earlier checkpoint. Another program's edit holds for all of them."""
        stored = self.stored
        for former in reversed(self.earlier):
            if not checkpoint or _edited_by(stored) <= checkpoint or _edited_by(stored) == _edited_by(former):
                break
            stored = former
        return as_chat(stored, self.calls)

    def stands_for(self, message: BaseMessage) -> bool:
        """Whether a message of the state needs nothing stored beside this one."""
        if not self.shown:
            return bool(self.stored.get("redacted"))
        self._object = self._object or from_stored(self.at())
        if equal(self._object, message) or (message.type == "tool" and str(message.content).startswith(SEVERAL)):
            return True
        if extras_of(self.stored) is None:  # a streamed answer, stored before the graph's node returned it
            bare = {key: value for key, value in vars(self._object).items() if key in STATISTICS}
            if equal(self._object, message.model_copy(update=bare)):
                return True
        # A run that was under way during somebody's edit must not take the edit back.
        outdated = (one for one in self.earlier if _edited_by(self.stored) in ("", _edited_by(one)))
        return any(equal(from_stored(as_chat(one, self.calls)), message) for one in outdated)


class Conversation:
    """Messages by id. They are in the session's order if ``ordered`` is true."""

    def __init__(self) -> None:
        self.lines: dict[str, Line] = {}
        self.ordered = True
        self.size = 0  # characters, about
        self._answers: dict[str, Line] = {}  # the first line of each answer in items, by the id of its last item

    def add(self, stored: Stored) -> None:
        self.ordered &= stored.get("parent") == next(reversed(self.lines), None)
        self.lines[stored["id"]] = line = Line(stored)
        self.size += len(str(stored.get("content")))
        self._join(line)

    def _join(self, line: Line) -> None:
        """Makes one message of an answer's text and the calls that follow it, which are separate items."""
        stored = line.stored
        if stored["role"] != "assistant" or is_closing(stored) or is_side_question(stored):
            return
        follows = is_call(stored) or is_opaque(stored) or stored.get("redacted")
        first = self._answers.pop(stored.get("parent", ""), None) if follows else None
        line.joined = first is not None
        line.set_calls([])
        if first or is_call(stored) or stored.get("type") == "message":
            first = self._answers[stored["id"]] = first or line
            if is_call(stored):
                first.set_calls([*first.calls, stored])

    def relist(self, listed: Iterable[Stored]) -> set[str]:
        """Takes all messages of a node. It keeps the known ones that the node lacks, and returns their ids."""
        known, self.lines, self.size = self.lines, {}, 0
        first: dict[str, Stored] = {}
        for stored in listed:  # a message may be there beside its copy
            if stored["id"] not in first or "held" not in stored:
                first[stored["id"]] = stored
        for stored in first.values():
            self.add(stored)
            if line := known.pop(stored["id"], None):
                line.revise(stored)
                self.lines[stored["id"]] = line
        self.lines.update(known)
        self.ordered, self._answers = True, {}
        for line in self.lines.values():
            self._join(line)
        return set(known)

    def line(self, name: str) -> Line:
        if name not in self.lines:
            raise Lacking(f"the session lacks the message {name} of the checkpoint")
        return self.lines[name]

    def last_replacement(self) -> str:
        """The last checkpoint that replaced a message. Those before it need the earlier versions of messages."""
        return max((_edited_by(line.stored) for line in self.lines.values()), default="")

    def parent(self, name: str) -> str | None:
        return self.line(name).stored.get("parent")

    def role(self, name: str | None) -> str:
        return self.lines[name].stored["role"] if name else ""

    def caller(self, name: str | None) -> str | None:
        """The message before a tool's result and the results beside it."""
        while name in self.lines and self.role(name) == "tool":
            name = self.parent(name)
        return name

    def span(self, first: str, last: str) -> list[str]:
        """A chain of replies."""
        names = [last]
        while names[-1] != first:
            parent = self.parent(names[-1])
            if parent is None or parent not in self.lines or len(names) > len(self.lines):
                # Two sites stored one id with different parents. What is left out here counts as new to the state.
                return [first, last]
            names.append(parent)
        return names[::-1]

    def results(self) -> dict[str, dict[str, list[str]]]:
        """For each message with tool calls: the results of each call."""
        found: dict[str, dict[str, list[str]]] = {}
        latest: dict[str, list[str]] = {}
        for name, line in self.lines.items():
            if calls := calls_of(line.at()):
                found[name] = {call["id"]: [] for call in calls}
                latest.update(found[name])
            elif line.stored["role"] == "tool" and line.shown:
                call = line.at().get("tool_call_id") or (extras_of(line.stored) or {}).get("tool_call_id")
                latest.get(str(call), []).append(name)
        return found

    def parent_for(self, after: str | None, left: AbstractSet[str]) -> str | None:
        """The parent of a new message that follows ``after`` in the state: the last message that descends from it.

        Replies that the state has dropped, as time travel does, do not count. Model views then show the new branch.
        """
        after = after or next(reversed(self.lines), None)
        last_reply = {line.stored.get("parent"): name for name, line in self.lines.items() if name not in left}
        while after and after in last_reply:
            after = last_reply.pop(after)
        return after

    def weave(self, state: Sequence[str | None], new: Sequence[str], first: int, closed: bool) -> dict[int, list[str]]:
        """Says which new messages go before which index of the state. None is an item that the session lacks.

        The order is the session's. But a tool call comes only together with one result, nothing comes between the two,
        and questions without an answer come last. Nothing goes before the index ``first``. Unless the calls at the end
        are ``closed``, new messages go before those.
        """
        index = {name: at for at, name in enumerate(state) if name}
        results, fresh = self.results(), set(new)
        placed: dict[int, list[str]] = {}
        following: dict[str, list[str]] = {}
        end = len(state)
        for caller, calls in results.items():
            unanswered = [names for names in calls.values() if index.keys().isdisjoint(names)]
            found = [name for names in unanswered for name in [one for one in names if one in fresh][:1]]
            if caller in index:
                at = self._past(state, index[caller] + 1, ("tool",))
                placed.setdefault(at, []).extend(found)
                if len(found) < len(unanswered) and at == len(state) and not closed and not self.lines[caller].calls:
                    end = index[caller]  # the run will append the results when it goes on
            elif len(found) == len(calls):
                following[caller] = found
            else:
                fresh.discard(caller)
        answered: set[str | None] = set()
        for name in reversed(self.lines):
            if name in answered or self.role(name) != "user":
                answered.add(self.parent(name))
        at, ahead, questions = first, len(index), []
        for name in self.lines:
            if name in index:
                at, ahead = max(at, index[name] + 1), ahead - 1
            elif name in fresh and (role := self.role(name)) != "tool":
                if role == "user" and name not in answered:
                    questions.append(name)
                    continue
                at = self._past(state, at, ("tool", "assistant", "") if role == "user" else ("tool",)) if ahead else end
                placed.setdefault(min(at, end), []).extend([name, *following.get(name, ())])
        placed.setdefault(end, []).extend(questions)
        return placed

    def _past(self, state: Sequence[str | None], at: int, roles: Sequence[str]) -> int:
        while at < len(state) and self.role(state[at]) in roles:
            at += 1
        return at
