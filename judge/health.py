"""What nodes say of themselves: during the run, and when the judge waits for the cluster to be well."""

from judge import customers
from judge.api import Caller, path
from judge.cluster import SPACES, Node
from judge.history import Event, now
from judge.world import PROBE, World


def watch(world: World, node: Node) -> None:
    """Restarts a node that ended by itself, and records what the node has not sent yet."""
    caller = Caller(world.cluster, timeout=3)
    while not world.settled.wait(0.5):
        world.cluster.supervise(node)
        start = now()
        answer = caller.get(node, "/v1/status")
        if answer.status != 200:
            continue
        status = answer.json
        info = {
            "ops": sum(space["backlog"] for space in status["spaces"] or []),
            "files": status.get("files", {}).get("waiting"),
            "region": status.get("region", ""),
            "modes": [mode["name"] for mode in status["degraded"] or []],
        }
        world.history.append(Event("status", node=node.name, start=start, info=info))


def unlinked(caller: Caller) -> str:
    """Names an edge that has no link to the core."""
    for edge in caller.cluster.edges:
        if not caller.get(edge, "/v1/status").json.get("link", {}).get("core"):
            return f"{edge.name} has no link to the core"
    return ""


def astray(caller: Caller) -> str:
    """Names an edge that does not use its own region."""
    for edge in caller.cluster.edges:
        if (region := caller.get(edge, "/v1/status").json.get("region", "")) != edge.region:
            return f"{edge.name} uses region {region!r}"
    return ""


def mute(caller: Caller) -> str:
    """Names a node that takes no write at the highest level that the cluster has."""
    level = "remote" if len(caller.cluster.regions) > 1 else "core"
    for node in caller.cluster.nodes:
        answer = caller.ask(node, "PATCH", f"{path(PROBE)}/context", {node.name: now()}, {"Causeway-Durability": level})
        if answer.json.get("durability") != level:
            modes = caller.get(node, "/v1/status").json.get("degraded")
            reason = answer.json.get("code") or answer.json.get("fallback", "")
            return f"{node.name} answers {answer.status} {reason} at level {level}, and says {modes}"
    return ""


def unerased(world: World, caller: Caller) -> str:
    """Names a label whose erasure has reached the core, and that a session still has."""
    core, space = world.cluster.cores[0], path(customers.SPACE)
    for label in world.erased_labels:
        sessions = caller.get(core, f"{space}/sessions?label={label}").json.get("sessions")
        if sessions and caller.get(core, f"{space}/erasures?label={label}").json.get("erasures"):
            return f"{core.name} has not erased the sessions with {label}"
    return ""


def unsettled(caller: Caller) -> str:
    """Names what is still on its way, or differs."""
    nodes = caller.cluster.nodes
    for node in nodes:
        status = caller.get(node, "/v1/status").json
        spaces, files = status.get("spaces"), status.get("files", {})
        if not spaces or any(space["backlog"] or space["waiting"] for space in spaces) or files.get("waiting"):
            return f"{node.name} has {spaces}, files {files}, and says {status.get('degraded')}"
    for space in SPACES:
        digests = {node.name: caller.get(node, f"{path(space)}/digest").json.get("digest") for node in nodes}
        if None in digests.values() or len(set(digests.values())) > 1:
            return f"digests of {space} differ: {digests}"
    return ""
