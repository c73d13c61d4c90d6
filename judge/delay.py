"""Delay on ways through the router. The packets pass through this process, because not every kernel has netem."""

import fcntl
import heapq
import os
import select
import struct
import threading
import time
from collections.abc import Iterable
from pathlib import Path

from judge.network import Network
from judge.system import run

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
DEVICE, TABLE = "delay", 7
MTU = 9000  # fewer packets to pass on


class Delay:
    """Packets on these ways (from, to) arrive only while `carry` runs. Cuts apply as before."""

    def __init__(self, network: Network, ways: Iterable[tuple[str, str]], seconds: float, mtu: int = MTU) -> None:
        self.seconds = seconds
        self.device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self.device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
        for name in ("all", DEVICE):
            Path(f"/proc/sys/net/ipv4/conf/{name}/rp_filter").write_text("0")
        script = [f"link set {DEVICE} mtu {mtu} txqueuelen 10000 up", f"route add default dev {DEVICE} table {TABLE}"]
        script += [f"rule add iif {a} to {network.addresses[b]} table {TABLE}" for a, b in ways]
        for name in network.addresses:
            script.append(f"link set {name} mtu {mtu}")
            run(*network.inside(name), "ip", "link", "set", "eth0", "mtu", str(mtu))
        run("ip", "-batch", "-", stdin="\n".join(script) + "\n")

    def arrival(self, packet: bytes) -> float | None:
        """When a packet that is sent now arrives; None if it is lost."""
        return time.monotonic() + self.seconds

    def carry(self, over: threading.Event) -> None:
        """Passes packets on. Those that are under way at the end are lost."""
        held: list[tuple[float, bytes]] = []
        while not over.is_set():
            while held and held[0][0] <= time.monotonic():
                os.write(self.device, heapq.heappop(held)[1])
            wait = max(held[0][0] - time.monotonic(), 0) if held else 0.1
            if select.select([self.device], [], [], wait)[0]:
                packet = os.read(self.device, MTU)
                if (at := self.arrival(packet)) is not None:
                    heapq.heappush(held, (at, packet))
