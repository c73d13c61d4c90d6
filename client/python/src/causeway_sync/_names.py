"""Decides which session holds the conversation that a framework knows by an id. It does no IO.

names.js of the JavaScript client does the same, and client/testdata/names.json holds both to it.
"""

import base64
import hashlib
import re

MOST_STORED = 128  # bytes of a session's name, as a node stores it
MOST_RENEWED = 113  # leaves room for the number that a node adds each time a name is used again
READABLE = 24  # bytes of an id that stay readable in a hashed name

SIMPLE = re.compile(r"[A-Za-z0-9][A-Za-z0-9._~:-]*")  # a node stores such a name as it is
UNFIT = re.compile(r"\A\.{0,2}\Z|[\x00-\x1f\x7f-\x9f\ud800-\udfff]")  # a node refuses such a name
NUMBERED = re.compile(r"n~~([A-Za-z0-9._:-]|~[0-9A-F]{2})+~~(0|[1-9][0-9]{0,9})")  # means a session of another name
HASHED = re.compile(r".{0,24}~[a-z2-7]{24}", re.DOTALL)  # is the session of another id


def names_of(id: str) -> list[str]:
    """The names that the session of an id may have.

    Usually that is the id alone, or else a hashed name alone. An id that is nearly too long has both: a node would
    shorten its name to use it again, so the hashed name follows once the session is over.
    """
    if UNFIT.search(id) or NUMBERED.fullmatch(id) or HASHED.fullmatch(id):
        return [hashed(id)]
    escaped = len(id.encode()) + 2 * len(re.sub(r"[A-Za-z0-9._:-]", "", id).encode())
    if escaped <= MOST_RENEWED:
        return [id]
    stored = len(id) if SIMPLE.fullmatch(id) else len("n~~") + escaped + len("~~0")
    return [id, hashed(id)] if stored <= MOST_STORED else [hashed(id)]


def hashed(id: str) -> str:
    """The beginning of an id and 120 bits of its SHA-256, as the Redis endpoint names the session of a long key."""
    data = id.encode(errors="surrogatepass")
    readable = re.sub(r"[\x00-\x1f\x7f-\x9f\ufffd]", "", data[:READABLE].decode(errors="replace"))
    return f"{readable}~{base64.b32encode(hashlib.sha256(data).digest()[:15]).decode().lower()}"
