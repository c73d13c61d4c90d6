"""The machines of a run, and an operator who types the guides' commands at them."""

import re
import shutil
from contextlib import ExitStack
from pathlib import Path

from judge.network import Network
from judge.systemd.guides import block
from judge.systemd.machine import Machine

CORES = ["core-1", "core-2", "core-3"]
SHOPS = ["shop-1", "shop-2", "shop-3"]
INVITATION = "cwi_…"


class Release:
    """The files that `make release` has put into a directory."""

    def __init__(self, directory: str) -> None:
        (self.package,) = Path(directory).glob("causeway_*_amd64.deb")
        self.version = self.package.name.split("_")[1].partition("-")[0]
        self.image = Path(directory, f"causeway-{self.version}-image.tar")

    def download(self, machine: Machine) -> None:
        machine.run("rm -f causeway_*.deb")
        shutil.copy(self.package, machine.path("."))

    def install(self, machine: Machine) -> None:
        self.download(machine)
        machine.run(block("operate/install.md", "Package"))


class Fleet(ExitStack):
    def __init__(self, release: Release, earlier: list[Release], debian: Path, work: Path) -> None:
        super().__init__()
        self.release, self.debian, self.work = release, debian, work
        self.earlier = {"from-" + old.version.replace(".", "-"): old for old in earlier}
        self.network = Network([*CORES, *SHOPS, "podman", *self.earlier])
        self.machines: dict[str, Machine] = {}

    def fresh(self, name: str) -> Machine:
        return Machine(name, self.network, self.debian, self.work)

    def __getitem__(self, name: str) -> Machine:
        """A machine with the package. It boots at its first use, and runs until the end."""
        if name not in self.machines:
            self.machines[name] = self.enter_context(self.fresh(name).running())
            self.release.install(self.machines[name])
        return self.machines[name]

    def follow(self, console: str) -> None:
        """Types each command at the machine that its prompt names, and pastes invitations in the order printed."""
        invitations: list[str] = []
        for line in console.splitlines():
            name, _, typed = line.partition("$ ")
            command, _, comment = typed.partition("  # ")
            if INVITATION in command:
                command = command.replace(INVITATION, invitations.pop(0))
            if comment.startswith("repeat"):
                self[name].repeat(command)
            else:
                invitations += re.findall(r"^cwi_\S+", self[name].run(command), re.MULTILINE)
