"""The set-ups by name."""

import random

from judge.pairs.draw import draw
from judge.pairs.script import Script
from judge.pairs.setup import Setup
from judge.pairs.setups_network import Neighbours, Regions, ThreeCores
from judge.pairs.setups_storage import Encryption, History, RestoredCore, RestoredEdge, Retention, Upgrade
from judge.system import NoVerdictError


class Chains(Setup):
    """Most scripts are chains of responses."""

    @staticmethod
    def adapt(script: Script, rng: random.Random) -> Script:
        return draw(rng, set(), box="chain") if rng.random() < 0.75 else script


# A combination applies its set-ups in this order.
SETUPS: dict[str, type[Setup]] = {
    "plain": Setup,
    "chains": Chains,
    "regions": Regions,
    "three-cores": ThreeCores,
    "neighbours": Neighbours,
    "retention": Retention,
    "encryption": Encryption,
    "restored-core": RestoredCore,
    "restored-edge": RestoredEdge,
    "upgrade": Upgrade,
    "history": History,
}
COMBINATIONS = ("regions,retention,restored-core", "retention,encryption,history")
CONFLICTS = {
    ("regions", "three-cores"): "each chooses the core node of B",
    ("three-cores", "restored-core"): "a core of three is restored as a whole",
    ("restored-core", "history"): "a backup that is older than history lacks the dropped messages",
}


def named(names: str) -> list[type[Setup]]:
    """Returns the set-ups of a list with commas. Raises NoVerdictError if the list cannot run."""
    wanted = set(names.split(",")) - {""}
    if unknown := wanted - set(SETUPS):
        raise NoVerdictError(f"there is no set-up {min(unknown)}; choose from {', '.join(SETUPS)}")
    for pair, reason in CONFLICTS.items():
        if wanted.issuperset(pair):
            raise NoVerdictError(f"{' and '.join(pair)} cannot be combined: {reason}")
    return [setup for name, setup in SETUPS.items() if name in wanted]
