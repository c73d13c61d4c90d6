"""A FUSE server of one file, which logs each write and each flush. The layouts are those of <linux/fuse.h>.

Its arguments are the image, the log and the mount point. It prints a line when it has mounted.
"""

import errno
import os
import struct
import sys

from judge.powercut.namespaces import CLONE_NEWNS, system_call

BLOCK = 4096
RECORD = struct.Struct("<QI")  # of the log: offset and length, followed by the bytes. Length 0 is a flush.

FORGET, GETATTR, SETATTR, OPEN, READ, WRITE, RELEASE, FSYNC = 2, 3, 4, 14, 15, 16, 18, 20
FLUSH, INIT, INTERRUPT, DESTROY, BATCH_FORGET = 25, 26, 36, 38, 42  # FLUSH is the close of a file
BIG_WRITES, MAX_PAGES = 1 << 5, 1 << 22
MAX_WRITE = 1 << 20
RANGE_AT, DATA_AT = 48, 80  # in a request to read or write


def answer(opcode: int, request: memoryview, image: int, log: int) -> bytes | None:
    """The body of the answer, or None for an operation that is not supported."""
    offset, length = struct.unpack_from("<QI", request, RANGE_AT)
    if opcode == INIT:
        return struct.pack("<4I2H2IH34x", 7, 31, 0, BIG_WRITES | MAX_PAGES, 16, 12, MAX_WRITE, 1, MAX_WRITE // BLOCK)
    if opcode in (GETATTR, SETATTR):  # seconds of validity, inode, size, sectors, mode, links, block size
        size = os.fstat(image).st_size
        return struct.pack("<Q8x3Q36x2I12xI4x", 3600, 1, size, size // 512, 0o100600, 1, BLOCK)
    if opcode == OPEN:
        return bytes(16)
    if opcode == READ:
        return os.pread(image, length, offset)
    if opcode == WRITE:
        data = request[DATA_AT : DATA_AT + length]
        os.pwrite(image, data, offset)
        os.writev(log, [RECORD.pack(offset, length), data])
        return struct.pack("<I4x", length)
    if opcode == FSYNC:
        os.write(log, RECORD.pack(0, 0))
    return b"" if opcode in (FSYNC, RELEASE, FLUSH, DESTROY) else None


def serve(image_path: str, log_path: str, mount_point: str) -> None:
    image, log = os.open(image_path, os.O_RDWR), os.open(log_path, os.O_WRONLY | os.O_APPEND)
    fuse = os.open("/dev/fuse", os.O_RDWR)
    options = b"fd=%d,rootmode=100000,user_id=0,group_id=0" % fuse
    system_call("mount", b"disk", mount_point.encode(), b"fuse", 0, options)
    # The last process of a namespace unmounts its file systems. If that were this one, it could wait for itself.
    system_call("unshare", CLONE_NEWNS)
    print("mounted", flush=True)
    request = memoryview(bytearray(2 * MAX_WRITE))
    while os.readv(fuse, [request]):
        opcode, unique = struct.unpack_from("<4xIQ", request)
        if opcode not in (FORGET, INTERRUPT, BATCH_FORGET):
            body = answer(opcode, request, image, log)
            error, body = (-errno.ENOSYS, b"") if body is None else (0, body)
            os.writev(fuse, [struct.pack("<IiQ", 16 + len(body), error, unique), body])


if __name__ == "__main__":
    serve(*sys.argv[1:])
