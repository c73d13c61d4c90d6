"""Workloads with sessions that belong to one customer: labels, large values in the context, and erasure by label."""

from judge import workloads, writes
from judge.client import Client, Request

SPACE = "default"


def sign_in(client: Client, user: str) -> tuple[str, str] | None:
    """Opens a session that gets the user's label at once, or later in place of a guest's label.

    Gives the session and the write that set the label. That write is never repeated: a try that a node takes after an
    erasure would mean that the customer has come back.
    """
    session, guest = workloads.brief_name(client), client.chance(0.5)
    if not client.open(session, {"guest": "yes"} if guest else {"user": user}):
        return None
    client.world.others.append(session)
    if not workloads.say(client, session):
        return None
    if not guest:
        return session, session
    patch = {"user": user, "guest": None}
    request = Request("label", session, client.new(session), "PATCH", "/labels", patch, info={"labels": {"user": user}})
    return (session, request.value) if client.call(client.sign(request))[0].fresh else None


def stay(client: Client) -> bool:
    """A customer whose session gets a large value, and must survive the erasures of all other customers."""
    signed = sign_in(client, client.new("/user"))
    return signed is not None and client.write(writes.put_large(client, signed[0]))[0].fresh


def leave(client: Client) -> bool:
    """A customer has sessions at two nodes, and asks for their erasure at a node that may have neither."""
    user = client.new("/user")
    labelled: dict[str, str] = {}
    for _ in range(2):
        if (signed := sign_in(client, user)) is None:
            return False
        labelled[signed[0]] = signed[1]
        client.node = client.elsewhere()
    label = f"user={user}"
    client.world.erased_labels.append(label)
    request = Request("erase-label", SPACE, user, "POST", "/erasures", {"label": label}, info={"labelled": labelled})
    return client.write(request)[0].ok
