"""The sessions of a run, and what its threads tell each other."""

import itertools
import threading
from collections import defaultdict
from collections.abc import Iterator

from judge.cluster import Cluster, Node

# A write to these sessions is repeated only at its first node, so that no exception for order applies to them.
STEADY = ["default/turns", "default/chat", "shop/turns"]
TOOLS = "default/tools"
PROBE = "default/probe"
# A write to these sessions, and to those that are opened during the run, is also repeated at other nodes.
ROAMING = ["default/roam-turns", "default/roam-chat", "shop/roam-turns"]
VALUES = ["default/values", "shop/values"]
TEXTS = "shop/texts"
ASKED = "shop/asked"  # has the turns of the OpenAI endpoint

LASTING = [*STEADY, *ROAMING, *VALUES, TEXTS, ASKED, TOOLS, PROBE]


class World:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.history = cluster.history
        self.over = threading.Event()  # load and faults end
        self.settled = threading.Event()  # the final readings are made: followers read to the end
        self.brief: list[str] = []  # sessions that are opened in order to be erased
        self.moved: list[str] = []  # sessions that are opened in order to change their state
        self.others: list[str] = []  # sessions that only one client writes
        self.erased_labels: list[str] = []  # for which a client has asked for an erasure
        self.opened: list[tuple[str, str]] = []  # sessions, and the versions that opening them gave
        self.calls: list[str] = []  # ids of tool calls
        self.files: list[tuple[str, str]] = []  # sessions and ids of files
        self.additions: dict[str, Iterator[int]] = defaultdict(itertools.count)  # numbers them, for each session
        self.hit: dict[str, list[Node]] = {}  # for each nemesis, the nodes of its latest fault
        self.turns = {region: threading.Lock() for region in cluster.regions}  # held for a fault of its core nodes
        self.spared: Node | None = None  # an edge that is to fail over and return, and gets no fault meanwhile

    def sessions(self) -> list[str]:
        return self.others + LASTING + self.brief + self.moved

    def troubled(self) -> list[Node]:
        """The nodes that are most likely to lag behind."""
        return [node for nodes in list(self.hit.values()) for node in nodes if node.process]
