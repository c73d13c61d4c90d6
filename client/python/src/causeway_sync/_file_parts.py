"""Gets the parts that a model takes for the files of a session, as steps; see `_core`. The node decides their form."""

import json
import re
from collections.abc import Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any, Literal, NamedTuple, cast

from ._core import Steps, log
from ._errors import Problem
from ._session import SessionCalls

type Api = Literal["openai", "responses"]
type Part = dict[str, Any]

FILE_ID = re.compile(r"sha256-[0-9a-f]{64}")
MOST_BYTES = 32 << 20  # of the parts of one history: the base64 of the 24 MiB that a model view has at most
LONGEST_NAME = 255  # characters


class StoredFile(NamedTuple):
    id: str
    name: str


def stored_file(part: Any) -> StoredFile | None:
    """The file of the session that a content part names, in the form of any model API."""
    if not isinstance(part, dict):
        return None
    for inner in (part, part.get("file"), part.get("source")):
        if isinstance(inner, dict) and isinstance(id := inner.get("file_id"), str) and FILE_ID.fullmatch(id):
            return StoredFile(id, str(inner.get("filename") or "")[:LONGEST_NAME])
    return None


def note_for(api: Api, file: StoredFile, remark: str) -> Part:
    """The text that a model gets in place of a file."""
    return {"type": "text" if api == "openai" else "input_text", "text": f"[{f'file {file.name}'.strip()}, {remark}]"}


def parts_for(calls: SessionCalls, api: Api, files: Sequence[StoredFile]) -> Steps[list[Part]]:
    """A part for each file. The last files have the first claim on `MOST_BYTES`."""
    parts: list[Part] = []
    read: dict[StoredFile, Part] = {}
    room = MOST_BYTES
    for file in reversed(files):
        if room >= 0:
            read[file] = read.get(file) or (yield from _read_part(calls, api, file))
            room -= len(json.dumps(read[file]))
        shown = read[file] if room >= 0 else note_for(api, file, "not shown, because later files take its place")
        parts.append(deepcopy(shown))
    return parts[::-1]


def _read_part(calls: SessionCalls, api: Api, file: StoredFile) -> Steps[Part]:
    call = calls.call("GET", "files", file.id, query={"for": api, "filename": file.name or None})
    reason = "the node is older than this client"
    try:
        reply = yield from calls.core.call(replace(call, file=True))
        if reply.headers["content-type"].startswith("application/json"):
            return cast(Part, json.loads(reply.content))
    except Problem as problem:
        reason = str(problem)
    log.warning("the model gets a note in place of the file %s of session %s: %s", file.id, calls.id, reason)
    return note_for(api, file, "which cannot be read")
