"""Situations of plain calls: retries, failover, tokens and labels."""

from collections.abc import Iterator
from functools import partial

from judge.clients.proxy import Answer, Break, Fault, problem
from judge.clients.trial import Situation, Trial, eventually, expect

PASSING: tuple[Fault, ...] = (
    Break.CLOSED,
    Break.LOST,
    Break.HALF,
    Answer(200),
    Answer(502),
    Answer(504),
    problem(429, "rate_limited"),
    problem(503, "unavailable"),
)


def append_is_retried(fault: Fault, t: Trial) -> None:
    t.open_session()
    t.first.fail(fault, times=2)
    t.client().do("append", "one")
    expect("faults", t.first.hits, 2)
    t.expect_stored("one")


def read_is_retried(fault: Fault, t: Trial) -> None:
    t.open_session()
    t.say("one")
    t.first.fail(fault, times=1)
    expect("the history", t.client().do("history"), ["one"])


def append_fails_over(fault: Fault, t: Trial) -> None:
    t.open_session()
    t.first.fail(fault)
    t.client(spare=True).do("append", "one")
    t.expect_stored("one")


def upload_fails_over(t: Trial) -> None:
    t.open_session()
    t.first.fail(Break.SILENT)
    t.client(spare=True).do("upload", "an invoice")
    expect("uploads at the spare", sum(b"an invoice" in request for request in t.spare.requests), 1)


def returns_to_first_node(t: Trial) -> None:
    t.open_session()
    program = t.client(spare=True)
    t.first.fail(Break.CLOSED)
    program.do("append", "one")
    t.first.heal()
    t.first.requests.clear()
    eventually("a read at the first node", lambda: program.do("history") and t.first.requests)


def version_follows_failover(t: Trial) -> None:
    t.open_session()
    program = t.client(spare=True)
    program.do("append", "one")
    t.first.fail(Break.CLOSED)
    expect("the history", program.do("history"), ["one"])
    expect("the spare gets the version", b"causeway-version:" in t.spare.requests[0].lower(), True)


def spare_refuses_token(t: Trial) -> None:
    t.open_session()
    t.spare.node_port = t.cluster.core.port
    program = t.client(spare=True, token_file=str(t.cluster.edge_token_file))
    t.first.fail(Break.CLOSED, times=2)
    program.do("append", "one")
    program.do("append", "two")
    expect("the spare was asked", bool(t.spare.requests), True)
    t.expect_stored("one", "two")


def fixed_token_expired(op: str, t: Trial) -> None:
    expect("the error", t.client(token=t.cluster.expired_token).error_of(op, "one"), "token_expired")


def close_during_append(t: Trial) -> None:
    t.open_session()
    t.first.fail(Break.CLOSED)
    program = t.client(timeout=3600)
    append = program.begin("append", "one")
    eventually("an attempt", lambda: t.first.hits)
    program.do("close")
    goes_on = t.kind == "async"  # as released: a program ends such a call by cancelling its task
    if goes_on:
        t.first.heal()
    eventually("the end of the call", append.done)
    expect("the call succeeded", append.exception() is None, goes_on)


def timeout_ends_call(op: str, t: Trial) -> None:
    t.first.fail(Break.SILENT)
    expect("the call failed", t.client(timeout=1).error_of(op, "one") is not None, True)


def open_adds_labels(t: Trial) -> None:
    t.client().do("open", labels={"desk": "parcels"})
    t.client().do("open", labels={"desk": "returns", "user": "u-17"})
    expect("labels", t.edge.must("GET", t.path).get("labels"), {"desk": "parcels", "user": "u-17"})


def open_leaves_removed_labels(t: Trial) -> None:
    t.client().do("open", labels={"guest": "yes"})
    t.edge.must("PATCH", t.path + "/labels", {"desk": "parcels"})
    t.edge.must("PATCH", t.path + "/labels", {"user": "u-17", "guest": None, "desk": None})
    t.client().do("open", labels={"guest": "yes", "desk": "parcels"})
    expect("labels", t.edge.must("GET", t.path).get("labels"), {"user": "u-17"})


def situations() -> Iterator[Situation]:
    for silence in (Break.SILENT, Break.STALLED):
        yield Situation(f"failover: append after {silence}", partial(append_fails_over, silence), short=False)
    yield Situation("failover: upload after silence", upload_fails_over, short=False)
    yield Situation("failover: back to the first node", returns_to_first_node, short=False)
    yield Situation("failover: append after a lost answer", partial(append_fails_over, Break.LOST))
    yield Situation("failover: a new session object sends the version", version_follows_failover)
    yield Situation("failover: the spare refuses the edge's token", spare_refuses_token)
    for fault in PASSING:
        yield Situation(f"append: {fault}", partial(append_is_retried, fault))
        yield Situation(f"history: {fault}", partial(read_is_retried, fault))
    for op in ("append", "history", "follow"):
        yield Situation(
            f"{op}: an expired fixed token is reported", partial(fixed_token_expired, op), short=op != "follow"
        )
    for op in ("append", "history", "upload"):
        yield Situation(f"{op}: the timeout ends it", partial(timeout_ends_call, op))
    yield Situation("append: close during the call", close_during_append)
    yield Situation("open: adds labels, and overwrites none", open_adds_labels)
    yield Situation("open: a removed label stays removed", open_leaves_removed_labels)
