"""Containers that boot systemd. Each has its own disk, control group and network namespace."""

import os
import shlex
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from judge.network import Network
from judge.system import PATIENCE, TIED, NoVerdictError, run, until

USER = "admin"  # types the commands, and may use sudo
REBOOTED = 133  # the exit status of systemd-nspawn after a reboot inside


class FaultError(Exception):
    """The package does not do what a guide says."""


@contextmanager
def control_group(name: str) -> Iterator[Path]:
    """Makes a control group, and in the end kills what runs in it. In a shared one, the machines' units would mix."""
    hierarchy = run("findmnt", "--noheadings", "--first-only", "--types", "cgroup2", "--output", "TARGET")
    own = Path("/proc/self/cgroup").read_text().rpartition("0::/")[2].strip()
    group = Path(hierarchy, own, f"causeway-{os.getpid()}-{name}")
    group.mkdir()
    try:
        yield group
    finally:
        (group / "cgroup.kill").write_text("1")
        until(lambda: "populated 0" in (group / "cgroup.events").read_text())
        for directory, _, _ in os.walk(group, topdown=False):
            os.rmdir(directory)


class Machine:
    def __init__(self, name: str, network: Network, debian: Path, work: Path) -> None:
        self.name, self.network, self.debian = name, network, debian
        self.directory = work / name
        for part in ("disk/etc/sudoers.d", "overlay", "root"):
            (self.directory / part).mkdir(parents=True)
        (work / "safe").mkdir(exist_ok=True)  # the storage for backups, which all machines share
        hosts = [f"{address} {host}.example.net {host}\n" for host, address in network.addresses.items()]
        (self.directory / "disk/etc/hosts").write_text("127.0.0.1 localhost\n" + "".join(hosts))
        (self.directory / "disk/etc/hostname").write_text(name + "\n")
        (self.directory / "disk/etc/resolv.conf").touch()
        (self.directory / "disk/etc/sudoers.d" / USER).write_text(f"{USER} ALL=(ALL:ALL) NOPASSWD: ALL\n")

    @contextmanager
    def running(self) -> Iterator[Machine]:
        with control_group(self.name) as self.group:
            self.boot()
            run(*self.enter(), "useradd", "--create-home", "--shell", "/bin/bash", USER)
            try:
                yield self
            finally:
                journal = self.attempt("sudo journalctl").stdout
                (self.directory / "journal.log").write_text(journal)
            if "panic in a request" in journal:  # systemd gives a node no variable of the judge
                raise FaultError(f"a node of {self.name} has survived a panic")

    def boot(self) -> None:
        script = """
            echo $$ >"$1/cgroup.procs"
            mount -t tmpfs tmpfs /run
            mount -t overlay overlay -o "lowerdir=$2,upperdir=disk,workdir=overlay" root
            export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
            exec systemd-nspawn --boot --directory=root --machine="$3" --network-namespace-path="$4" \
                --register=no --keep-unit --link-journal=no --resolv-conf=off --console=read-only \
                --capability=CAP_NET_ADMIN --system-call-filter=@keyring --bind="$PWD/../safe:/mnt/safe"
        """
        arguments = [self.group, self.debian, self.name, self.network.namespaces[self.name]]
        with (self.directory / "console.log").open("a") as console:
            self.process = subprocess.Popen(
                [*TIED, "unshare", "--mount", "sh", "-ec", script, "boot", *map(str, arguments)],
                cwd=self.directory,
                stdin=subprocess.DEVNULL,
                stdout=console,
                stderr=console,
            )
        until(lambda: self.process.poll() is not None or self.has_booted())
        if not self.has_booted():
            raise NoVerdictError(f"{self.name} does not boot: see {console.name}")

    def init(self) -> str:
        """The process id of the machine's systemd, or nothing before that runs."""
        members = self.group / "payload/init.scope/cgroup.procs"
        return members.read_text().partition("\n")[0] if members.exists() else ""

    def has_booted(self) -> bool:
        question = [*self.enter(), "systemctl", "is-active", "multi-user.target"]
        return bool(self.init()) and subprocess.run(question, capture_output=True).returncode == 0

    def reboot(self) -> None:
        print(f"{self.name} reboots")
        os.kill(int(self.init()), signal.SIGRTMIN + 5)  # starts reboot.target
        if self.process.wait(PATIENCE) != REBOOTED:
            raise NoVerdictError(f"{self.name} did not shut down")
        self.boot()

    def enter(self) -> list[str]:
        return ["nsenter", "--all", f"--target={self.init()}", "env", "-i", "PATH=/usr/sbin:/usr/bin"]

    def path(self, name: str) -> Path:
        """Where the judge finds a file of the machine. A relative name is in the user's home."""
        return Path(f"/proc/{self.init()}/root") / Path("/home", USER, name).relative_to("/")

    def attempt(self, script: str, answer: str = "") -> subprocess.CompletedProcess[str]:
        """Runs shell commands as the user. Without an answer, a prompt finds the end of its input."""
        command = [*self.enter(), "runuser", "--login", USER, "--command", "set -e -o pipefail\n" + script]
        try:
            return subprocess.run(command, input=answer, capture_output=True, text=True, timeout=3 * PATIENCE)
        except subprocess.TimeoutExpired as error:
            raise FaultError(f"{self.name}$ {script}\ndoes not end") from error

    def run(self, script: str, shows: str = "", answer: str = "") -> str:
        """The commands must succeed, with this text in their output."""
        print(f"{self.name}$ {script.strip()}")
        done = self.attempt(script, answer)
        if done.returncode:
            raise FaultError(f"{self.name}$ {script}\n{done.stdout}{done.stderr}exit status {done.returncode}")
        if shows not in done.stdout:
            raise FaultError(f"{self.name}$ {script}\n{done.stdout}{done.stderr}does not show {shows!r}")
        return done.stdout

    def repeat(self, script: str, shows: str = "") -> None:
        """Like run, for what takes a while to become true."""
        if until(lambda: (done := self.attempt(script)).returncode == 0 and shows in done.stdout):
            print(f"{self.name}$ {script}")
        else:
            self.run(script, shows)

    def refuses(self, script: str) -> None:
        print(f"{self.name}$ {script}  # must fail")
        if self.attempt(script).returncode == 0:
            raise FaultError(f"{self.name}$ {script}\nsucceeds, but must fail")

    def append(self, file: str, text: str) -> None:
        self.run(f"printf %s {shlex.quote(text)} | sudo tee -a {file}")
