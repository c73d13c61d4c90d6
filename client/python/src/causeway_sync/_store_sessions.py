"""Finds, reads and writes the sessions of a LangGraph store, as steps; see `_core`."""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from ._core import Core, Pause, Refused, Steps, backoff, log
from ._errors import Problem, Unreachable
from ._homes import ID, MISSING, Home, Homes
from ._session import PAGE, Query, SessionCalls, path_of, sessions_call
from ._store_cache import Cache
from ._store_item import Json, Record
from ._store_records import EARLIER_KIND, PREFIX, Contents, Form, Namespace, id_of, labels_of, namespace_of

LOT_RECORDS = 31  # in one commit: a batch takes 64 writes
LOT_BYTES = 900_000  # in one commit, unless one record is larger
READ_SHARE = 20  # reading one message by its id costs about as much as this many in a list
TRIES = 12  # of a write that other writers get ahead of
GUARDED_TRIES = 2  # of a put; after those, a busy namespace must not hold the put up
OVERTAKEN = ("session_exists", "message_exists", "message_redacted", "message_not_found", "version_moved", *MISSING)
UNOPENED: Json = {"version": "", "labels": {}, "context": {}, "conflicts": []}

Change = Callable[[str, Record | None], Record | None]
"""Gets a key and its stored record. Gives the record to write, or None to write nothing."""


class Sessions:
    """The namespaces of a space."""

    def __init__(
        self, core: Core, space: str, labels: Callable[[Namespace], Mapping[str, str]], ttl: str | None
    ) -> None:
        self._core, self._space, self._labels = core, space, labels
        self._homes = Homes(core, space, {}, ttl, PREFIX)
        self._cache: Cache[Contents] = Cache()
        self._lacks_role = False  # whether a node has refused the role of items to the token

    def under(self, prefix: Namespace) -> Steps[dict[Namespace, Json]]:
        """The documents of the namespaces that begin with a prefix, sorted by namespace."""
        found: dict[Namespace, Json] = {}
        # In this order a session that is migrated meanwhile is in one of the lists.
        for label in (f"kind={EARLIER_KIND}", "=".join(labels_of(prefix).popitem())):
            after = None
            while True:
                call = sessions_call(self._space, after, None, label, by_name=True, missing="fail")
                reply = yield from self._core.call(call)
                for one in reply.value["sessions"]:
                    id = json.loads(one["context"][ID]) if ID in one["context"] else one["id"].removeprefix(PREFIX)
                    if one["id"].startswith(PREFIX) and namespace_of(id)[: len(prefix)] == prefix:
                        found[namespace_of(id)] = {**one, "listed_by": reply.node}
                if not (after := reply.value.get("next")):
                    break
        return dict(sorted(found.items(), key=lambda entry: [str(part) for part in entry[0]]))

    def whole(self, document: Json) -> Steps[Contents]:
        """All records of a session. The caller must not change them."""
        if known := self._known(document):
            return known
        calls, contents = self._calls(document), Contents(document)
        after, size, current = None, len(json.dumps(document)), True
        while document["message_count"]:
            try:
                query: Query = {"limit": PAGE, "after": after, "brief": "true", "missing": "fail"}
                reply = yield from self._core.call(calls.call("GET", "messages", query=query))
            except Problem as problem:
                if problem.code not in MISSING:
                    raise
                return Contents(UNOPENED)
            for message in reply.value["messages"]:
                contents.add(message)
            size += len(reply.content)
            current = current and reply.node == document.get("listed_by")  # another node may have less
            if not (after := reply.value.get("next")):
                break
        if current:
            self._cache.put(document["id"], contents, size)
        return contents

    def read(self, namespace: Namespace, keys: Collection[str]) -> Steps[tuple[SessionCalls, Contents]]:
        """The session of a namespace, and at least the records of some keys. The caller must not change them."""
        calls = yield from Home(self._homes, id_of(namespace)).locate()
        try:
            document: Json = yield from calls.ask("GET")
            if self._known(document) or (len(keys) - 1) * READ_SHARE >= document["message_count"]:
                return calls, (yield from self.whole(document))
            contents = Contents(document)
            for key in keys:
                while message := (yield from self._message(calls, contents.message_of(key))):
                    contents.add(message)
                    if not message.get("redacted"):
                        break
            return calls, contents
        except Problem as problem:
            if problem.code not in MISSING:
                raise
            return calls, Contents(UNOPENED)

    def write(
        self, namespace: Namespace, keys: Iterable[str], change: Change, upkeep: Form | None = None
    ) -> Steps[int]:
        """Changes the records of keys, and gives how many it wrote.

        Upkeep writes again what it has read, so upkeep is only taken while nobody else has written to the session.
        A put that replaces a record has the same guard at first, so that it hides no value that arrives meanwhile.
        """
        left, written, tries = dict.fromkeys(keys), 0, 0
        while left:
            calls, contents = yield from self.read(namespace, left)
            records = [record for key in left if (record := change(key, contents.records.get(key)))]
            version = contents.version
            try:
                for lot in _lots(records):
                    form = upkeep or ("leaf" if self._lacks_role and _lasting(lot) else "message")
                    # In one commit with the first items, so that a refused token leaves no empty namespace.
                    opening = [] if version else self._opening(namespace, calls)
                    writes = [*opening, *contents.writes(lot, form)]
                    guarded = upkeep or (tries < GUARDED_TRIES and any("replaces" in one for one in lot))
                    version = yield from self._commit(calls, writes, version if guarded else "")
                    written, tries = written + len(lot), 0
                    for record in lot:
                        del left[record["key"]]
                break
            except Problem as problem:
                if problem.code == "role_not_allowed" and not upkeep and form != "leaf" and _lasting(lot):
                    self._lacks_role = True
                    log.warning('the token lacks the role "memory": items are stored without vectors')
                elif problem.code == "session_erased" and not upkeep:
                    raise  # another try would open the namespace again, with what was put before the erasure
                elif problem.code not in OVERTAKEN or (tries := tries + 1) == TRIES:
                    raise
            yield Pause(backoff(0))
        return written

    def _opening(self, namespace: Namespace, calls: SessionCalls) -> list[Json]:
        """The writes that open a namespace. One without a ttl must not get the node's session_ttl."""
        body = Home(replace(self._homes, labels=self._wanted(namespace)), id_of(namespace)).opening(calls)
        lasting: list[Json] = [] if "ttl" in body else [{"type": "expiry", "body": {"never": True}}]
        return [{"type": "open", "body": body}, *lasting]

    def relabel(self, namespace: Namespace, document: Json) -> Steps[None]:
        """Gives a session the labels that a new one would get."""
        wanted = self._wanted(namespace)
        if patch := {name: value for name, value in wanted.items() if document["labels"].get(name) != value}:
            try:
                yield from self._calls(document).ask("PATCH", "labels", body=patch)
            except Problem as problem:
                if problem.code not in MISSING:
                    raise

    def _wanted(self, namespace: Namespace) -> dict[str, str]:
        return {**self._labels(namespace), **labels_of(namespace)}

    def _calls(self, document: Json) -> SessionCalls:
        return SessionCalls(self._core, self._space, document["id"], "", "")

    def _known(self, document: Json) -> Contents | None:
        known = self._cache.get(document["id"])
        return known if known and known.version == document["version"] else None

    def _message(self, calls: SessionCalls, id: str) -> Steps[Json | None]:
        """Believes the node in use if that lacks the message: a new key must not wait for nodes that are cut off."""
        call = calls.call("GET", "messages", id)
        try:
            try:
                reply = yield from self._core.once(self._core.at, call)
            except (Refused, Unreachable) as error:
                if isinstance(error, Refused) and error.reply.problem().code == "message_not_found":
                    return None
                reply = yield from self._core.call(call)
        except Problem as problem:
            if problem.code != "message_not_found":
                raise
            return None
        message: Json = reply.value
        return message

    def _commit(self, calls: SessionCalls, writes: list[Json], if_match: str) -> Steps[str]:
        """Makes writes in one commit, and gives the version after them."""
        writes = [{"session": calls.id, **write} for write in writes]
        if if_match:
            writes[0]["if_match"] = if_match
        call = replace(calls.call("POST", body={"writes": writes}), path=path_of(self._space, "", "batch"), seen=None)
        version: str = (yield from self._core.call(call)).value["writes"][-1]["version"]
        return version


def _lasting(records: list[Record]) -> bool:
    """Whether no record expires. A leaf alone cannot hold a ttl."""
    return not any("expires_at" in record for record in records)


def _lots(records: list[Record]) -> Iterator[list[Record]]:
    lot: list[Record] = []
    size = 0
    for record in records:
        more = len(json.dumps(record))
        if len(lot) == LOT_RECORDS or (lot and size + more > LOT_BYTES):
            yield lot
            lot, size = [], 0
        lot.append(record)
        size += more
    if lot:
        yield lot
