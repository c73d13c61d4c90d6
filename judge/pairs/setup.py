"""The form of a set-up, which changes the cluster of a batch. The laws are the same in all set-ups."""

import random

from judge.pairs.cluster import Cluster, Node
from judge.pairs.script import Script


class Setup:
    """Changes nothing. A batch calls each method for all its set-ups, so that set-ups can be combined."""

    banned: frozenset[str] = frozenset()  # families of operations that are not drawn
    errors_in_cut: frozenset[str] = frozenset()  # the codes with which a cut-off node may refuse a request
    phases = 1  # the parts of a round with cut links

    def __init__(self, cluster: Cluster, scripts: list[Script], rng: random.Random) -> None:
        self.cluster, self.scripts, self.rng = cluster, scripts, rng

    @staticmethod
    def adapt(script: Script, rng: random.Random) -> Script:
        """Returns the script to run in place of a newly drawn one."""
        return script

    def flags(self, node: Node) -> list[str]:
        """Returns more flags for a node that is about to start."""
        return []

    def prepare(self) -> None:
        """Runs before any node starts."""

    def add_cores(self) -> None:
        """Runs when the first core node has been started."""

    def add_edges(self) -> None:
        """Runs when the edges A and B have started."""

    def between_phases(self) -> None:
        """Runs during a cut."""

    def before_healing(self) -> None:
        """Runs at the end of a cut."""

    def after_round(self, round: int) -> None:
        """Runs on the settled cluster, and leaves it settled."""
