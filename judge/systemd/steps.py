"""What an operator does, from a trial to a purge. The commands come from the guides, and the checks are here."""

import json
import re
import shutil

from judge.model import Model, serve
from judge.systemd.fleet import CORES, INVITATION, SHOPS, Fleet
from judge.systemd.guides import block, blocks, replaced
from judge.systemd.machine import Machine

INSTALL, CLUSTER, BACKUP = "operate/install.md", "operate/cluster.md", "operate/backup.md"
EDGE_YAML = "/etc/causeway/edge.yaml"
CHECK = f"sudo causeway edge --config {EDGE_YAML} --check"
AT_CORE = "--data /var/lib/causeway/core"
TOKENS = "/var/lib/causeway-tokens/shop"
TRIAL = "shop-3"


class KeyTeller(Model):
    def answer(self, request: str) -> str:
        return "you sent " + self.headers["Authorization"].removeprefix("Bearer sk-")


def write(machine: Machine, session: str, flags: str = "", program: str = "causeway") -> None:
    machine.run(f"{program} session create {session} {flags}")
    machine.run(f"{program} session append {session} user 'text of {session}' {flags}")


def read(machine: Machine, session: str, flags: str = "", program: str = "causeway") -> None:
    machine.repeat(f"{program} session get {session} {flags}", shows=f"text of {session}")


def read_at_core(fleet: Fleet, session: str, space: str = "default") -> None:
    for name in CORES:
        read(fleet[name], session, f"--space {space} {AT_CORE}", "sudo causeway")


def ask(shop: Machine, key: str) -> None:
    question = json.dumps({"model": "assistant", "input": "Which key?"})
    url = "http://127.0.0.1:7101/v1/spaces/default/openai/responses"
    shop.repeat(f"curl -sS --json '{question}' {url}", shows="you sent " + key)


def trial(fleet: Fleet) -> None:
    """An edge without a core takes writes as soon as its start has returned, and refuses other accounts."""
    fleet[TRIAL].run("sudo systemctl enable --now causeway-edge")
    write(fleet[TRIAL], "trial")
    fleet[TRIAL].run("sudo -u nobody curl -sS http://127.0.0.1:7101/v1/spaces", shows="usermod -aG causeway nobody")


def settings(fleet: Fleet) -> None:
    """A setting can be added. With a wrong one, the check, a reload and a start all fail."""
    shop = fleet[TRIAL]
    shop.run(block(INSTALL, "Changing settings"))
    shop.run(f"cp {EDGE_YAML} good.yaml; openssl rand -base64 32 | sudo install -m 0600 /dev/stdin /etc/root-only.key")
    for mistake in ("no_such_key: 1", "store_key: /etc/root-only.key"):
        shop.append(EDGE_YAML, mistake + "\n")
        shop.refuses(CHECK)
        shop.refuses("sudo systemctl reload causeway-edge")
        read(shop, "trial")
        shop.refuses("sudo systemctl restart causeway-edge")
        shop.run(f"sudo cp good.yaml {EDGE_YAML}; sudo systemctl restart causeway-edge")


def model(fleet: Fleet) -> None:
    shop, page, host = fleet[TRIAL], "integrate/openai.md", fleet.network.gateway(TRIAL)
    server = serve(KeyTeller, (host, 0), fleet.work / "model.json")
    models = block(page, "Use real models", "yaml")
    models = replaced(models, "https://api.openai.com", f"http://{host}:{server.server_port}")
    shop.append("edge.yaml", replaced(models, "api: responses", "api: chat"))
    shop.run("echo sk-first > model.key; chmod 600 model.key")
    shop.run(block(page, "With the package"))
    ask(shop, "first")


def check(fleet: Fleet) -> None:
    """The check refuses a key that root can read, but the service cannot."""
    shop = fleet[TRIAL]
    shop.run("sudo chmod 600 /etc/causeway/model.key")
    shop.refuses(CHECK)
    shop.run("sudo chmod 640 /etc/causeway/model.key; sudo mv /etc/causeway/model.key /tmp")
    shop.refuses("cd /tmp; " + CHECK)
    shop.run("sudo mv /tmp/model.key /etc/causeway; " + CHECK)


def encryption(fleet: Fleet) -> None:
    fleet[TRIAL].run(block("secure/encryption.md", "With the package"))
    fleet[TRIAL].repeat("causeway status", shows="encrypts all data")
    read(fleet[TRIAL], "trial")


def reload(fleet: Fleet) -> None:
    """The encrypted node takes a new model key, in the same process."""
    shop, which = fleet[TRIAL], "systemctl show --property MainPID causeway-edge"
    process = shop.run(which)
    shop.run("echo sk-second | sudo tee /etc/causeway/model.key; sudo systemctl reload causeway-edge")
    ask(shop, "second")
    shop.run(which, shows=process)


def found(fleet: Fleet) -> None:
    lines = block(CLUSTER, "A core of three", "yaml")
    for name in CORES:
        fleet[name].append("/etc/causeway/core.yaml", re.sub(r"(node|advertise): core-1", rf"\1: {name}", lines))
    fleet.follow(block(CLUSTER, "A core of three", "console"))
    for name in CORES:
        fleet[name].repeat("sudo causeway status --ready")


def join(fleet: Fleet) -> None:
    joining, greeting = blocks(CLUSTER, "Add two shops", "console")
    fleet.follow(joining)
    fleet.follow(greeting.rstrip() + "  # repeat, because nobody types as fast as this")
    fleet["shop-2"].repeat("causeway session get hello", shows="Hello")


def trial_joins(fleet: Fleet) -> None:
    fleet.follow(block(CLUSTER, "Turn a trial into a shop", "console"))
    read(fleet["shop-1"], "trial")


def tablet(fleet: Fleet) -> None:
    """The backend's group can read the token, and another machine can use it with the shop's root certificate."""
    till, device, page = fleet["shop-2"], fleet["shop-1"], "secure/tablet.md"
    fleet["core-1"].run("sudo causeway cluster grant till-2 shop")
    till.append("tablet.yaml", block(page, "2. Configure the edge", "yaml"))
    till.run(block(page, "2. Configure the edge"))
    till.run("sudo useradd --gid shop backend")
    for file in ("shop.local.root.crt", "shop.local.server.pem", "backend.token"):
        till.repeat(f"sudo -u backend test -r {TOKENS}/{file}")
    till.refuses(f"cat {TOKENS}/backend.token")
    for file in ("shop.local.root.crt", "backend.token"):
        shutil.copyfile(till.path(f"{TOKENS}/{file}"), device.path(file))
    call = "curl -sS --cacert shop.local.root.crt --connect-to ::shop-2: -w 'status %{http_code}'"
    call += """ --json '{"id": "user-17"}' https://shop.local:7101/v1/spaces/shop/sessions"""
    device.repeat(call + ' --oauth2-bearer "$(cat backend.token)"', shows="status 201")
    device.run(call, shows="status 401")


def offline(fleet: Fleet) -> None:
    shop = fleet["shop-1"]
    fleet.network.cut("offline", [(shop.name, core) for core in CORES])
    shop.run("sudo systemctl restart causeway-edge")
    write(shop, "offline")
    shop.run("causeway status", shows="link_down")
    fleet.network.heal("offline")
    read_at_core(fleet, "offline")


def backup(fleet: Fleet) -> None:
    """The timer fires, saves a session that no edge has, and keeps the earlier backup."""
    core, timer = fleet["core-1"], "causeway-backup@core.timer"
    fleet.follow(block(BACKUP, "Every night", "console"))
    core.run(f"systemctl is-active {timer}")
    write(core, "saved", f"--space office {AT_CORE}", "sudo causeway")
    core.run(f"sudo mkdir /run/systemd/system/{timer}.d")
    core.append(
        f"/run/systemd/system/{timer}.d/now.conf", "[Timer]\nOnActiveSec=1\nAccuracySec=1\nRandomizedDelaySec=0\n"
    )
    core.run(f"sudo systemctl stop {timer}; sudo systemctl daemon-reload; sudo systemctl start {timer}")
    core.repeat("sudo ls /mnt/safe/nightly", shows="core.backup.gz.earlier-")
    core.repeat("systemctl show --property ActiveState causeway-backup@core", shows="=inactive")
    core.run(f"sudo rm -r /run/systemd/system/{timer}.d; sudo systemctl daemon-reload")


def restore(fleet: Fleet) -> None:
    """One session can come only from the timer's backup, and the other only from an edge."""
    write(fleet["shop-1"], "later")
    read_at_core(fleet, "later")
    fleet.follow(block(BACKUP, "Restoring with the package", "console"))
    read_at_core(fleet, "saved", "office")
    read_at_core(fleet, "later")


def reboot(fleet: Fleet) -> None:
    for name in (*CORES, *SHOPS):
        fleet[name].reboot()
        fleet[name].repeat("sudo causeway status --ready")
    fleet["core-1"].run("systemctl is-active causeway-backup@core.timer")
    ask(fleet[TRIAL], "second")
    write(fleet[TRIAL], "rebooted")
    read(fleet["shop-1"], "rebooted")


def image(fleet: Fleet) -> None:
    invitation = fleet["core-1"].run("sudo causeway cluster invite till-7 --spaces default").strip()
    commands = replaced(block(INSTALL, "Container"), "VERSION", fleet.release.version)
    inside = "sudo podman exec till-7 /causeway"
    with fleet.fresh("podman").running() as host:
        # This machine is itself a container, on an overlay file system.
        host.append("/etc/containers/containers.conf", '[containers]\ncgroups = "disabled"\n')
        storage = 'driver = "vfs"\nrunroot = "/run/containers/storage"\ngraphroot = "/var/lib/containers/storage"\n'
        host.append("/etc/containers/storage.conf", "[storage]\n" + storage)
        shutil.copy(fleet.release.image, host.path("."))
        host.run(replaced(commands, INVITATION, invitation))
        host.repeat(inside + " status", shows="attached to")
        host.reboot()
        host.repeat(inside + " status", shows="attached to")
        write(host, "image", program=inside)
        read_at_core(fleet, "image")
        url = "http://127.0.0.1:7101/v1/spaces/default/sessions/image/messages"
        host.run(f"curl -sS {url}", shows="text of image")
        host.run(f"sudo -u nobody curl -sS {url}", shows="token_needed")


def purge(fleet: Fleet) -> None:
    for name, role, store in (("shop-2", "edge", "db"), ("core-1", "core", "store/db")):
        machine = fleet[name]
        machine.run(block(INSTALL, "Removing the package"), answer="y\n")
        machine.refuses(f"systemctl is-active causeway-{role} causeway-backup@{role}.timer")
        machine.refuses("ls /etc/systemd/system/*.wants/causeway*")
        machine.refuses("ls /etc/causeway/*.yaml")
        machine.run(f"sudo ls /var/lib/causeway/{role}/{store}", shows="MANIFEST")
    fleet["shop-2"].run(f"sudo ls {TOKENS}", shows="shop.local.authority.pem")


# A core node with the shipped configuration and an edge with an edited one, in the commands of the last release.
OLD_CORE = f"""sudo -u causeway causeway cluster found acme --name core-1 {AT_CORE}
sudo systemctl enable --now causeway-core"""
OLD_EDGE = f"""invitation=$(sudo -u causeway causeway cluster invite till-1 --at 127.0.0.1:7201 {AT_CORE})
sudo -u causeway causeway cluster join "$invitation" --data /var/lib/causeway/edge
sudo sed -i '/^api: /d' {EDGE_YAML}
echo 'api: 127.0.0.1:7105' | sudo tee -a {EDGE_YAML}
sudo systemctl enable --now causeway-edge"""


def upgrade(fleet: Fleet) -> None:
    at_edge = "--node http://127.0.0.1:7105"
    for name, old in fleet.earlier.items():
        with fleet.fresh(name).running() as machine:
            old.install(machine)
            machine.run(OLD_CORE)
            machine.repeat(f"sudo -u causeway causeway status --ready {AT_CORE}")
            machine.run(OLD_EDGE)
            machine.repeat(f"causeway status {at_edge}", shows="attached to")
            write(machine, "before", at_edge)
            machine.run(f"cp {EDGE_YAML} edited.yaml")

            fleet.release.download(machine)
            machine.run(block("operate/upgrade.md", "With the package"))
            machine.run(f"cmp {EDGE_YAML} edited.yaml; systemctl is-enabled causeway-edge")
            write(machine, "after", at_edge)
            for node in (at_edge, AT_CORE):
                machine.run(f"sudo causeway status {node} | grep ^node", shows=f"causeway {fleet.release.version}")
                read(machine, "before", node, "sudo causeway")
                read(machine, "after", node, "sudo causeway")


ALONE = [trial, settings, model, check, encryption, reload]
IN_A_CLUSTER = [found, join, trial_joins, tablet, offline, backup, restore, reboot, image, purge]
STEPS = {step.__name__: step for step in (*ALONE, *IN_A_CLUSTER, upgrade)}
