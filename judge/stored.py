"""Reads a node's files for a search, as docs/internals/storage.md describes them.

It does not unpack search records. The end-to-end tests of search look for those.
"""

import errno
import os
import re
from contextlib import suppress
from pathlib import Path

# The marks of a compressed value that is not encrypted, its checksum, and its padding.
COMPRESSED = re.compile(rb"\x03(?=(\x01.{4}\x00*))", re.DOTALL)
PLAIN_SIZE = re.compile(rb"[\x80-\xff]{1,2}[\x01-\x7f]")  # begins a block

# A copy of the fixed Huffman code in internal/store/kv/huffman.go.
CODE_LENGTHS = (
    "66a886a8887b989b899999bb988998bb397a99989a9b776b77787888898baba8"
    "a9999a8a979a999a9ba98aa989bbabbba47664676597665579555677869bbb9b"
    "abbbabbbabbbabb9bb9babbbabb9bbbbbb9bbbbbbbbbbb9bbbbbbbbbbbbbbbbb"
    "bbbbbbbbbbbb9bbbbbbbbabbbbabb9bbbbbbbbbbbbbbbbbb8bbbbbbbbbbbbbbb"
)
CODE_BITS_MAX, HUFFMAN_MAX = 12, 2048


def huffman_table() -> list[tuple[int, int]]:
    """The length and the byte of the code with which each number of CODE_BITS_MAX bits begins, lowest bit first."""
    ordered = sorted((int(digit, 16), byte) for byte, digit in enumerate(CODE_LENGTHS))
    highest_first = [code for code in ordered for _ in range(1 << CODE_BITS_MAX - code[0])]
    return [highest_first[int(f"{bits:0{CODE_BITS_MAX}b}"[::-1], 2)] for bits in range(1 << CODE_BITS_MAX)]


HUFFMAN = huffman_table()


def read_huffman(content: bytes, at: int) -> bytes:
    """Decodes the block whose length stands at an offset."""
    count = int.from_bytes(content[at : at + 2], "little")
    if count > HUFFMAN_MAX:
        return b""
    bits, block = int.from_bytes(content[at + 2 : at + 2 + count], "little"), bytearray()
    for _ in range(count):
        length, byte = HUFFMAN[bits & len(HUFFMAN) - 1]
        block.append(byte)
        bits >>= length
    return bytes(block)


def readable(content: bytes) -> bytes:
    """The bytes, followed by the plain form of whatever looks like a compressed value, also a deleted or torn one."""
    values = [content]
    for found in COMPRESSED.finditer(content):
        block, at = content, found.end(1)
        if content.startswith(b"\x01", at):
            block, at = read_huffman(content, at + 1), 0
        if head := PLAIN_SIZE.match(block, at):
            size = sum((byte & 0x7F) << 7 * place for place, byte in enumerate(head[0]))
            values.append(decompress(block, head.end(), size))
    return b"".join(values)


def decompress(content: bytes, at: int, size: int) -> bytes:
    """Decodes the elements of a block in Snappy's format, as far as they are sound."""
    value = bytearray()

    def take(count: int) -> bytes:
        nonlocal at
        at += count
        return content[at - count : at]

    def number(count: int) -> int:
        return int.from_bytes(take(count), "little")

    while at < len(content) and len(value) < size:
        tag = number(1)
        kind, length = tag & 3, (tag >> 2) + 1
        if kind == 0:
            value += take(min(length if length <= 60 else number(length - 60) + 1, size))
            continue
        if kind == 1:
            length, offset = (tag >> 2 & 7) + 4, tag >> 5 << 8 | number(1)
        else:
            offset = number(2 if kind == 2 else 4)
        if not 0 < offset <= len(value):
            break
        start = len(value) - offset
        value += (value[start : start + length] * (length // offset + 1))[:length]
    return bytes(value)


def data_of(file: Path) -> bytes:
    """The content of a file without its holes. A store maps large files that are mostly empty."""
    parts, end = list[bytes](), 0
    with file.open("rb", buffering=0) as opened:
        while True:
            try:
                start = opened.seek(end, os.SEEK_DATA)
                end = opened.seek(start, os.SEEK_HOLE)
            except OSError as error:
                if error.errno != errno.ENXIO:
                    raise
                return b"".join(parts)
            parts.append(os.pread(opened.fileno(), end - start, start))


def files_with(directory: Path, texts: list[str]) -> list[str]:
    """The files in which one of the texts can be read. The node may be running."""
    found = []
    for folder, _, names in os.walk(directory):
        for file in (Path(folder, name) for name in names):
            with suppress(FileNotFoundError):  # the node has just deleted it
                content = readable(data_of(file)) if file.is_file() else b""
                if any(text.encode() in content for text in texts):
                    found.append(str(file.relative_to(directory)))
    return found
