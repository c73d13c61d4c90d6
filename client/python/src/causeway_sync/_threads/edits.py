"""Notices that a message has changed since a checkpoint, which has only the message's id. It does no IO.

An unfinished checkpoint has the revision of each message that was edited or redacted before its run read it. A revision
is the time of the edit. The time of a graph's own edit is not known when its checkpoint is written, so that edit puts a
salt into the message, and the revision is a salted hash. A redaction removes the salt, so no revision confirms a guess.
"""

import hashlib
import json

from .archive import Entry
from .conversation import Conversation, Line
from .messages import Stored, extras_of, from_stored
from .reader import Reader

REDACTED = "redacted"
LOST = "lost"  # the revision of a message that a redaction took from a paused run before an update
UNREAD = "unread"  # the same for an edit


def revision_of(stored: Stored) -> str:
    """Returns "" for a message that nobody has changed."""
    if stored.get("redacted"):
        return REDACTED
    if salt := (extras_of(stored) or {}).get("salt"):
        return _digest([salt, stored.get("content")])
    return str(stored.get("edited_at", ""))


def revisions_in(conversation: Conversation) -> dict[str, str]:
    return {name: revision for name, line in conversation.lines.items() if (revision := revision_of(line.stored))}


def edited_since(reader: Reader, entry: Entry) -> list[str]:
    """The messages of a checkpoint's state whose content was edited or redacted after its run had read them."""
    conversation = reader.thread.conversation
    if "revisions" in entry:
        read = entry["revisions"]
        revised = [name for name, revision in revisions_in(conversation).items() if revision != read.get(name)]
        names = reader.in_state(entry, [name for name in revised if read.get(name) != LOST])
        if names:
            reader.need_history()
        edited = [name for name in names if not _has_same_content(conversation.lines[name], read.get(name, ""))]
        return edited + [name for name, revision in read.items() if revision == LOST]
    if "edits" in entry:  # release 0.7.0 stored plain hashes, and only of users' messages
        lines, hashes = conversation.lines, entry["edits"]
        revised = [name for name in revisions_in(conversation) if lines[name].stored["role"] == "user"]
        return [name for name in reader.in_state(entry, revised) if not _has_hash(lines[name], hashes.get(name))]
    return []


def _has_same_content(line: Line, revision: str) -> bool:
    """Reports whether a message has the content of an earlier revision, as after an edit of its metadata."""
    former = next((one for one in line.earlier if revision_of(one) == revision), None)
    return former is not None and line.shown and former.get("content") == line.stored.get("content")


def _has_hash(line: Line, digest: str | None) -> bool:
    return line.shown and digest == _digest(from_stored(line.at()).content)


def _digest(content: object) -> str:
    return hashlib.sha256(json.dumps(content, sort_keys=True, default=str).encode()).hexdigest()[:32]
