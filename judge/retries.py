"""Workloads that send one write under one key to two nodes, and then see to it that a second effect would show."""

from collections.abc import Callable

from judge import writes
from judge.client import Client, Request
from judge.world import ROAMING, TEXTS, VALUES


def twice(client: Client, request: Request, overrule: Callable[[], bool] = lambda: True) -> bool:
    """Makes a write, and repeats it at another node without a version, as a client does that got no answer.

    `overrule` makes a later write at the first node that takes the effect away, before or after the retry.
    """
    request = client.sign(request)
    if not client.call(request)[0].fresh:
        return False
    client.done.append(request.repeated())
    if client.chance(0.5):
        overruled = overrule()
        repeated = client.send(request.repeated(), client.elsewhere())[0].ok
    else:
        repeated = client.send(request.repeated(), client.elsewhere())[0].ok
        overruled = overrule()
    return overruled and repeated


def once(client: Client, request: Request) -> bool:
    return client.call(client.sign(request))[0].fresh


def message(client: Client) -> bool:
    return twice(client, writes.append(client, client.rng.choice(ROAMING)))


def turn(client: Client) -> bool:
    return twice(client, writes.turn(client, chat=client.chance(0.5)))


def counter(client: Client) -> bool:
    return twice(client, writes.add(client, client.rng.choice(ROAMING)))


def element(client: Client) -> bool:
    insertion = writes.insert(client, client.rng.choice(ROAMING))
    return twice(client, insertion, lambda: once(client, writes.remove(insertion)))


def value(client: Client) -> bool:
    session, key = client.rng.choice(VALUES), f"k{client.name}n{next(client.numbers)}x"
    first = writes.put(client, session, key, [])
    return twice(client, first, lambda: once(client, writes.put(client, session, key, [first.value])))


def kept_word(client: Client) -> bool:
    return twice(client, writes.type_word(client))


def deleted_word(client: Client) -> bool:
    typed = writes.type_word(client)

    def delete() -> bool:
        event, answer = client.call(Request("read", TEXTS, rest=f"/texts/{typed.info['text']}"))
        position: int = answer.json["text"].find(typed.value + " ") if event.ok else -1
        return position >= 0 and once(client, writes.delete_word(typed, position, answer.json["version"]))

    return twice(client, typed, delete)


def state(client: Client) -> bool:
    """Pauses or ends a session, and makes it active again. Each session is used once.

    The session was opened in the client's round before, so that a node which is cut off by now may have it.
    """
    session, client.spare = client.spare, open_active(client)
    if not session:
        return False
    away, back = client.rng.choice([("paused", "active"), ("ended", "reopened")])
    return twice(client, writes.move(client, session, away), lambda: once(client, writes.move(client, session, back)))


def open_active(client: Client) -> str:
    """Gives a new session in the state active, or nothing."""
    session = f"shop/state{client.name}x{next(client.numbers)}"
    if not client.open(session):
        return ""
    client.world.moved.append(session)
    return session if once(client, writes.move(client, session, "active")) else ""
