"""A network namespace for each node, and a router between them in which the judge lives. There is no way out.

The namespaces have no names. Only the judge's descriptors and the nodes' processes hold them, so the kernel removes
them when the judge ends, however it ends.
"""

import ctypes
import os
import shutil
from collections.abc import Iterable
from pathlib import Path

from judge.system import NoVerdictError, run

CLONE_NEWNET = 0x40000000
PACKAGES = {"ip": "iproute2", "nft": "nftables", "nsenter": "util-linux", "setpriv": "util-linux"}


def check_machine() -> None:
    """Says what this machine lacks for a run."""
    if os.geteuid() != 0:
        raise NoVerdictError("the judge needs root, to make network namespaces")
    missing = [f"{tool} (package {package})" for tool, package in PACKAGES.items() if not shutil.which(tool)]
    if missing:
        raise NoVerdictError(f"the judge needs {', '.join(missing)}")


def enter_new_namespace() -> str:
    """Moves the calling thread to a new network namespace, and gives a path by which other processes find it."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
        reason = os.strerror(ctypes.get_errno())
        raise NoVerdictError(f"cannot make a network namespace, which needs CAP_SYS_ADMIN: {reason}")
    descriptor = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
    run("ip", "link", "set", "lo", "up")
    return f"/proc/{os.getpid()}/fd/{descriptor}"


class Network:
    """Make it before any thread: threads and commands are in the router only if they start afterwards."""

    def __init__(self, names: list[str]) -> None:
        self.addresses = {name: f"10.77.{number}.2" for number, name in enumerate(names, 1)}
        self.namespaces = {name: enter_new_namespace() for name in names}
        enter_new_namespace()
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        for name in names:
            self.plug_in(name)

    def gateway(self, name: str) -> str:
        """An address of the router. No cut keeps a node from it."""
        return self.addresses[name].removesuffix("2") + "1"

    def plug_in(self, name: str) -> None:
        address, gateway = self.addresses[name], self.gateway(name)
        at_router = [
            f"link add {name} type veth peer name eth0 netns {self.namespaces[name]}",
            f"addr add {gateway}/24 dev {name}",
            f"link set {name} up",
        ]
        at_node = [f"addr add {address}/24 dev eth0", "link set eth0 up", f"route add default via {gateway}"]
        run("ip", "-batch", "-", stdin="\n".join(at_router) + "\n")
        run(*self.inside(name), "ip", "-batch", "-", stdin="\n".join(at_node) + "\n")

    def inside(self, name: str) -> list[str]:
        """What to put before a command so that it runs in the namespace of a node."""
        return ["nsenter", f"--net={self.namespaces[name]}"]

    def cut(self, table: str, ways: Iterable[tuple[str, str]], percent: int = 100) -> None:
        """Drops packets on these ways (from, to), in place of the table's former cut. Clients still reach all nodes."""
        share = f"numgen random mod 100 < {percent}" if percent < 100 else ""
        rules = [f"ip saddr {self.addresses[a]} ip daddr {self.addresses[b]} {share} drop" for a, b in ways]
        script = [
            f"table ip {table}",
            f"delete table ip {table}",
            f"table ip {table} {{",
            "chain cut {",
            "type filter hook forward priority 0;",
            *rules,
            "}",
            "}",
        ]
        run("nft", "-f", "-", stdin="\n".join(script) + "\n")

    def heal(self, table: str) -> None:
        self.cut(table, [])
