"""What happens between a backup and the loss of the core, and what must be true after the restore."""

import shutil
import signal
import time
from collections.abc import Callable
from typing import NamedTuple

from judge.backups.sites import must
from judge.pairs.cluster import Cluster, Node
from judge.system import NoVerdictError, until

SETTLING = 8  # seconds in which a connected edge fetches the signed request, and the vouchers for emptied ops


class ViolationError(Exception):
    def __init__(self, check: str, detail: str) -> None:
        super().__init__(f"{check}: {detail}")
        self.check = check


class Talk(NamedTuple):
    """A conversation of one message, with the label user=PERSON."""

    space: str
    name: str
    person: str

    @property
    def path(self) -> str:
        return f"/v1/spaces/{self.space}/sessions/{self.name}"

    def write(self, node: Node) -> None:
        must(node, "POST", f"/v1/spaces/{self.space}/sessions", {"id": self.name, "labels": {"user": self.person}})
        must(node, "POST", self.path + "/messages", {"role": "user", "content": "said in " + self.name})

    def shown(self, node: Node) -> bool:
        status, page = node.http("GET", self.path + "/messages")
        return status == 200 and "said in " + self.name in str(page)

    def erased(self, node: Node) -> bool:
        return node.http("GET", self.path + "/messages")[0] == 410


# Eve is erased in all spaces. No edge carries the space office, and the edges may only read the space fleet.
AT_OFFICE = Talk("office", "complaint", "eve")
AT_OPEN_SHOP = Talk("shop-open", "visit", "eve")
AT_CLOSED_SHOP = Talk("shop-closed", "visit", "eve")
UNSENT = Talk("shop-closed", "unsent", "eve")
IN_FLEET = Talk("fleet", "winner", "eve")  # written after the backup
CAME_BACK = Talk("shop-open", "return", "eve")
CAME_TO_NEW_SHOP = Talk("shop-new", "return", "eve")
# Bob is erased only by a till, which has no right to the office.
BOB_AT_OFFICE = Talk("office", "kettle", "bob")
BOB_AT_SHOP = Talk("shop-open", "kettle", "bob")
RECALL = Talk("fleet", "recall", "staff")  # written after the backup


class Course:
    """One core node and four tills. One till is open throughout, one is closed from before the erasure until after the
    restore, one never returns, and one joins after the erasure."""

    def __init__(self, cluster: Cluster, patience: float) -> None:
        self.cluster, self.core, self.patience = cluster, cluster.core, patience
        self.backup, self.keys = cluster.dir + "/night.gz", cluster.dir + "/core.keys"
        self.tills: dict[str, Node] = {}

    def run(self) -> None:
        self.prepare()
        self.go_on_after_backup()
        self.restore()
        self.check_with_absent_shops()
        self.check_return_of_shops()

    def admin(self, *args: str) -> None:
        self.cluster.run(*args, "--data", self.core.data)

    def join(self, name: str) -> Node:
        till = self.tills[name] = Node(self.cluster, "edge", "till-" + name)
        self.cluster.join(till, self.core, "--spaces", f"shop-{name},fleet:read")
        till.start()
        self.need(f"{till.name} attaches", lambda: (till.status().get("link") or {}).get("state") == "attached")
        return till

    def need(self, what: str, condition: Callable[[], bool]) -> None:
        if not until(condition):
            raise NoVerdictError("it did not happen that " + what)

    def expect(self, check: str, what: str, condition: Callable[[], bool]) -> None:
        if not until(condition, self.patience):
            raise ViolationError(check, f"not true after {self.patience:.0f} s: {what}")

    def unheard(self) -> list[str]:
        return list(self.core.status()["core"].get("unheard_since_restore", []))

    def expect_unheard(self, *names: str) -> None:
        def named() -> bool:
            details = [d["detail"] for d in self.core.status()["degraded"] if d["name"] == "edges_unheard"]
            in_mode = [name for detail in details for name in detail.partition(": ")[2].split(", ")]
            return self.unheard() == in_mode == list(names)

        self.expect("unheard", f"the status names exactly {list(names)}", named)

    def prepare(self) -> None:
        self.admin("cluster", "found", "acme", "--name", self.core.name)
        self.core.start()
        opened, closed, lost = self.join("open"), self.join("closed"), self.join("lost")
        written = {
            AT_OFFICE: self.core,
            BOB_AT_OFFICE: self.core,
            AT_OPEN_SHOP: opened,
            BOB_AT_SHOP: opened,
            AT_CLOSED_SHOP: closed,
        }
        for talk, node in written.items():
            talk.write(node)
        self.need("the core has the conversations", lambda: all(talk.shown(self.core) for talk in written))
        self.admin("cluster", "keys", self.keys)
        self.admin("backup", "--partial", self.backup)
        lost.stop()
        closed.stop(signal.SIGTERM)
        closed.start("--core", f"nats://127.0.0.1:{self.cluster.ports.take()}")  # where nobody listens
        UNSENT.write(closed)
        closed.stop(signal.SIGTERM)

    def go_on_after_backup(self) -> None:
        opened = self.tills["open"]
        IN_FLEET.write(self.core)
        RECALL.write(self.core)
        self.need("the open till has the recall", lambda: RECALL.shown(opened) and IN_FLEET.shown(opened))
        self.admin("erase", "--label", "user=eve", "--all-spaces")
        self.need("the erasure reaches the open till", lambda: AT_OPEN_SHOP.erased(opened) and IN_FLEET.erased(opened))
        CAME_BACK.write(opened)
        CAME_TO_NEW_SHOP.write(self.join("new"))
        opened.http("POST", "/v1/erasures", {"label": "user=bob"})  # the answer tells of the spaces that it misses
        self.need("the till's erasure reaches the core", lambda: BOB_AT_SHOP.erased(self.core))
        time.sleep(SETTLING)

    def restore(self) -> None:
        self.core.stop()
        shutil.rmtree(self.core.data)
        self.cluster.run("restore", self.backup, self.core.data, "--keys", self.keys)
        self.core.launch()
        self.core.await_page("/healthz")
        if not until(lambda: self.core.http("GET", "/readyz")[0] == 200):
            raise ViolationError("stopped", "the core does not serve while two tills are absent")

    def check_with_absent_shops(self) -> None:
        for talk in (AT_OFFICE, AT_CLOSED_SHOP, AT_OPEN_SHOP, BOB_AT_SHOP):
            self.expect_erased(talk, self.core)
        self.expect("read-only", "the core has the recall", lambda: RECALL.shown(self.core))
        self.expect_erased(IN_FLEET, self.core)
        self.expect_unheard("till-closed", "till-lost")
        self.core.stop(signal.SIGTERM)
        self.core.start()
        self.expect_unheard("till-closed", "till-lost")

    def check_return_of_shops(self) -> None:
        closed = self.tills["closed"].start()
        self.expect("read-only", "the till that was closed has the recall", lambda: RECALL.shown(closed))
        for node in (self.core, closed):
            self.expect_erased(AT_CLOSED_SHOP, node)
            self.expect_erased(UNSENT, node)
        self.expect_unheard("till-lost")
        self.admin("cluster", "revoke", "till-lost")
        self.expect_unheard()
        for talk in (CAME_BACK, CAME_TO_NEW_SHOP, BOB_AT_OFFICE):
            self.expect_kept(talk)

    def expect_erased(self, talk: Talk, node: Node) -> None:
        self.expect("erased", f"{node.name} has erased {talk.path}", lambda: talk.erased(node))

    def expect_kept(self, talk: Talk) -> None:
        self.expect("kept", f"the core shows {talk.path}", lambda: talk.shown(self.core))
