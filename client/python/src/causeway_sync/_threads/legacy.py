"""Reads checkpoints in the form of release 0.2.0, which kept them as messages. It does no IO."""

import base64
import json
import zlib
from collections.abc import Mapping, Sequence
from typing import Any

from .archive import Entry, Foreign

ROLES = ("checkpoint", "writes", "part")
MIRROR = "mirror-"  # begins the id of a message in which a release up to 0.7.0 repeated a checkpoint in this form


def unpack(blob: Mapping[str, str]) -> tuple[str, bytes]:
    if "zlib" in blob:
        return blob["type"], zlib.decompress(base64.b64decode(blob["zlib"]))
    return blob["type"], base64.b64decode(blob["base64"])


def entries(messages: Sequence[Mapping[str, Any]]) -> dict[str, Entry]:
    """The checkpoints and writes in some messages, by the id of the message. Mirrors only lend their values."""
    parts: dict[str, dict[int, str]] = {}
    for message in messages:
        content = message["content"]
        if isinstance(content, str) or (message["role"] != "part" and "at" in content):
            raise Foreign("the thread was written by the checkpointer of LangGraph.js")
        if message["role"] == "part":
            parts.setdefault(content["of"], {})[content["at"]] = content["text"]
    found: dict[str, Entry] = {}
    values: dict[tuple[str, str, Any], Any] = {}  # a value is stored with the first checkpoint that has it
    for at, message in enumerate(sorted(messages, key=lambda one: one["at"].rstrip("Z"))):
        if message["role"] == "part":
            continue
        content = message["content"]
        if "parts" in content:
            content = json.loads("".join(text for _, text in sorted(parts[content["parts"]].items())))
        found[message["id"]] = {**content, "kind": message["role"], "at": at, "legacy": True}
        for channel, (version, blob) in content.get("values", {}).items():
            if blob:
                values[content["ns"], channel, version] = blob
    for entry in found.values():
        if entry["kind"] == "checkpoint":
            keys = ((entry["ns"], *item) for item in entry["versions"].items())
            entry["values"] = {key[1]: values[key] for key in keys if key in values}
    return {id: entry for id, entry in found.items() if not id.startswith(MIRROR)}
