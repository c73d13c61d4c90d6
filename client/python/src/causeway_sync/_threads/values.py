"""Encodes the values of channels as JSON that refers to what is stored already. It does no IO.

An encoded value is a list of items, or an object that one of these keys marks:

    json     the value itself
    bytes    what the serializer gave
    span     the first and last id of a chain of the session's messages; in a list it stands for all of them
    message  a message of the session, with the state's own `value` of it, or else as a dictionary
    aside    beside `bytes` or `json`: the id of a message that is kept out of the session
    dict     a dictionary that has messages in it
    send     a Send, with its `arg` apart
    snapshot the snapshot of a DeltaChannel, with its `items` apart
    ref      an entry with a long `value`, or with a list: a part of the list `base`, then the items `add`
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from copy import copy, deepcopy
from typing import Any, cast

from langchain_core.messages import BaseMessage
from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer

from . import legacy
from .archive import Archive, text_of
from .conversation import Conversation
from .messages import ROLES, from_stored, is_json, name_of, role_of

SHORT = 400  # characters of a value that is repeated in each checkpoint
DEEPEST = 4  # levels at which messages are looked for


def is_plain(serde: SerializerProtocol) -> bool:
    """Another serializer may encrypt, so no value may go around it."""
    return type(serde) is JsonPlusSerializer


def as_message(value: Any) -> BaseMessage | None:
    """A message of a conversation, also from the dictionary that is the usual input of a graph."""
    if type(value) in ROLES:
        return cast(BaseMessage, value)
    if isinstance(value, BaseMessage):
        return value if role_of(value) else None
    usual = type(value) is dict and value.keys() == {"role", "content", "id"} and isinstance(value["id"], str)
    return from_stored(value) if usual and value["role"] in ("user", "assistant", "system") and is_json(value) else None


def is_send(value: Any) -> bool:
    return type(value).__name__ == "Send" and hasattr(value, "arg")  # the package langgraph is not a dependency


def is_snapshot(value: Any) -> bool:
    return type(value).__name__ == "_DeltaSnapshot"


def list_in_snapshot(value: Any) -> list[Any]:
    """Returns an empty list for any other value."""
    return value.value if is_snapshot(value) and type(value.value) is list else []


def _has_messages(value: Any, depth: int = 0) -> bool:
    if as_message(value):
        return True
    inner = value.values() if type(value) is dict else value if type(value) is list else list_in_snapshot(value)
    return depth < DEEPEST and any(_has_messages(one, depth + 1) for one in ([value.arg] if is_send(value) else inner))


class Values:
    """Encodes and decodes for one thread."""

    def __init__(self, archive: Archive, conversation: Conversation, serde: SerializerProtocol) -> None:
        self.archive, self.conversation, self.serde = archive, conversation, serde

    def dump(self, value: Any) -> dict[str, Any]:
        if is_plain(self.serde) and is_json(value):
            return {"json": value}
        kind, data = self.serde.dumps_typed(value)
        return {"type": kind, "bytes": data.decode("latin-1")}

    def encode(self, value: Any) -> Any:
        if as_message(value):
            return self._item(value, self.name(value))
        if type(value) is list and value and is_plain(self.serde) and not isinstance(value[0], int | float):
            return self.encode_list(value, [self.name(one) for one in value])
        if not self.conversation.lines or not _has_messages(value):
            return self.dump(value)
        if type(value) is list:
            return self.encode_list(value, [self.name(one) for one in value])
        if is_send(value):
            empty = copy(value)
            empty.arg = None
            return {"send": self.dump(empty), "arg": self.encode(value.arg)}
        if is_snapshot(value):
            return {"snapshot": self.dump(value._replace(value=None)), "items": self.encode(value.value)}
        if all(type(key) is str for key in value):
            return {"dict": {key: self.encode(one) for key, one in value.items()}}
        return self.dump(value)

    def name(self, value: Any) -> str | None:
        """The id of a value in the session, if it is one of the session's messages."""
        message = as_message(value)
        name = name_of(message.id) if message and message.id else None
        return name if name in self.conversation.lines else None

    def _item(self, value: Any, name: str | None) -> Any:
        if not name:
            return self.dump(value) if as_message(value) else self.encode(value)
        line = self.conversation.lines[name]
        if type(value) is not dict:
            if line.stands_for(value):
                return {"span": [name, name]}
        elif all(line.at().get(key) == one for key, one in value.items()):
            return {"message": name}
        return {"message": name, "value": self.dump(value)}

    def encode_list(self, values: Sequence[Any], names: Sequence[str | None], aside: Collection[str] = ()) -> list[Any]:
        return self._joined(
            {**self.dump(value), "aside": name} if name in aside else self._item(value, name)
            for value, name in zip(values, names, strict=True)
        )

    def encode_names(self, names: Iterable[str]) -> list[Any]:
        wanted = set(names)
        return self._joined({"span": [name, name]} for name in self.conversation.lines if name in wanted)

    def _joined(self, items: Iterable[Any]) -> list[Any]:
        joined: list[Any] = []
        for item in items:
            spans = joined and "span" in item and "span" in joined[-1]
            if spans and self.conversation.parent(item["span"][0]) == joined[-1]["span"][1]:
                joined[-1]["span"][1] = item["span"][1]
            else:
                joined.append(item)
        return joined

    def shorten(self, encoded: Any, former: Any = None) -> Any:
        """Moves a long value to an entry. Of a list, the entry has only what the ``former`` value lacks."""
        if len(text_of(encoded)) <= SHORT:
            return encoded
        if not isinstance(encoded, list):
            return {"ref": self.archive.pack({"kind": "value", "value": encoded})}
        entry: dict[str, Any] = {"kind": "value", "add": encoded, "held": len(encoded)}
        if former and "ref" in former and isinstance(items := self.resolve(former), list):
            old, new = [text_of(one) for one in items], [text_of(one) for one in encoded]  # as values, 1 equals True
            if old == new:
                return former
            skip, keep = old.index(new[0]) if new[0] in old else len(old), 0
            while keep < min(len(old) - skip, len(new)) and old[skip + keep] == new[keep]:
                keep += 1
            held = self.archive.entry(former["ref"])["held"] + len(new) - keep
            if keep and held <= 2 * len(new):  # else most items of the chain are unused, and a new chain begins
                entry.update(base=former["ref"], skip=skip, keep=keep, add=encoded[keep:], held=held)
        return {"ref": self.archive.pack(entry)}

    def resolve(self, encoded: Any) -> Any:
        """Undoes `shorten`."""
        if "ref" not in encoded:
            return encoded
        chain = [self.archive.entry(encoded["ref"])]
        if "value" in chain[0]:
            return chain[0]["value"]
        while "base" in chain[-1]:
            chain.append(self.archive.entry(chain[-1]["base"]))
        items: list[Any] = []
        for entry in reversed(chain):
            del items[: entry.get("skip", 0)]
            items[entry.get("keep", 0) :] = entry["add"]
        return items

    def names(self, encoded: Any) -> list[str]:
        """The session's messages in a value."""
        encoded = self.resolve(encoded)
        if isinstance(encoded, list):
            return [name for item in encoded for name in self.names(item)]
        if "span" in encoded:
            return self.conversation.span(*encoded["span"])
        if "dict" in encoded:
            return self.names(list(encoded["dict"].values()))
        if "snapshot" in encoded:
            return self.names(encoded["items"])
        return [encoded["message"]] if "message" in encoded else []

    def is_conversation(self, encoded: Any) -> bool:
        """Whether a value is a list of nothing but the session's messages, and messages that are kept out of it."""
        items = self.resolve(encoded)
        return isinstance(items, list) and all(item.keys() & {"span", "message", "aside"} for item in items)

    def asides(self, encoded: Any) -> dict[str, Any]:
        """The items of a list that are kept out of the session, by id."""
        items = self.resolve(encoded)
        return {item["aside"]: item for item in items if "aside" in item} if isinstance(items, list) else {}

    def named(self, items: Sequence[Any], checkpoint: str | None = None) -> Iterator[tuple[str | None, Any]]:
        """Decodes the items of a list, each with its id in the session. Redacted messages are left out."""
        for item in items:
            if "span" not in item and "message" not in item:
                yield None, self.decode(item, checkpoint)
                continue
            for name in self.names(item):
                if not (line := self.conversation.line(name)).shown:
                    continue
                if "span" in item:
                    yield name, from_stored(line.at(checkpoint))
                elif "value" in item:
                    yield name, self.decode(item["value"])
                else:
                    yield name, {key: deepcopy(line.at(checkpoint)[key]) for key in ("role", "content", "id")}

    def decode(self, encoded: Any, checkpoint: str | None = None) -> Any:
        """A new copy of a value. Its messages are as they are now, or as they were at a checkpoint."""
        encoded = self.resolve(encoded)
        if isinstance(encoded, list):
            return [value for _, value in self.named(encoded, checkpoint)]
        if "json" in encoded:
            return deepcopy(encoded["json"])
        if "span" in encoded or "message" in encoded:
            return next((value for _, value in self.named([encoded], checkpoint)), [])
        if "dict" in encoded:
            return {key: self.decode(one, checkpoint) for key, one in encoded["dict"].items()}
        if "send" in encoded:
            send = self.decode(encoded["send"])
            send.arg = self.decode(encoded["arg"], checkpoint)
            return send
        if "snapshot" in encoded:
            return self.decode(encoded["snapshot"])._replace(value=self.decode(encoded["items"], checkpoint))
        typed = (encoded["type"], encoded["bytes"].encode("latin-1")) if "bytes" in encoded else legacy.unpack(encoded)
        return self.serde.loads_typed(typed)
