"""Situations of outboxes."""

import re
import time
from collections.abc import Iterator
from functools import partial

from judge.clients.nodes import new_name
from judge.clients.program import Program
from judge.clients.proxy import Answer, Break, Fault, problem
from judge.clients.trial import Situation, Trial, eventually, expect

TEXTS = ("one", "two", "three")
MARKED = "a-marked-message"
OLD_ENOUGH = re.compile(rb"\d{4}; tried=")
GATEWAY_JSON = Answer(404, "in a gateway's JSON", "application/json", '{"code": 404}')


def fill(program: Program) -> Program:
    for text in TEXTS:
        program.do("queue", text)
    return program


def keeps(fault: Fault, t: Trial) -> None:
    t.open_session()
    t.first.fail(fault, times=2)
    t.expect_delivered(fill(t.outbox()), *TEXTS)


def refuses(fault: Fault, t: Trial) -> None:
    t.open_session()
    t.first.fail(fault, containing=MARKED)
    program = t.outbox()
    program.do("queue", MARKED)
    fill(program)
    eventually("the report of the refusal", lambda: program.do("told"))
    t.expect_delivered(program, *TEXTS)
    expect("reported refusals", program.do("told"), 1)
    expect("copies of the text", program.do("refused").count(MARKED), 1)


def erasure_leaves_no_copy(t: Trial) -> None:
    refuses(Answer(413), t)
    t.first.heal()
    t.edge.must("DELETE", t.path)
    program = t.outbox()
    program.do("queue", MARKED)
    eventually("an empty outbox", lambda: program.do("waiting") == 0)
    eventually("the removal of all copies", lambda: MARKED not in program.do("refused"))


def other_sessions_go_on(fault: Fault, t: Trial) -> None:
    stuck = new_name()
    t.first.fail(fault, containing=stuck)
    program = t.outbox()
    program.do("queue", MARKED, session=stuck)
    fill(program)
    eventually("the other session's messages", lambda: t.edge.texts(t.session) == list(TEXTS))
    t.first.heal()
    t.expect_delivered(program, *TEXTS)
    expect("the delayed session", t.edge.texts(stuck), [MARKED])


def token_expires(t: Trial) -> None:
    t.expire_token()
    program = fill(t.outbox())
    eventually("three attempts with the expired token", lambda: t.expired_requests() >= 3)
    t.renew_token()
    t.expect_delivered(program, *TEXTS)


def token_source_fails(function: bool, t: Trial) -> None:
    t.token_file.unlink()
    program = fill(t.outbox(token_function=function))
    time.sleep(1)  # no request shows these attempts
    t.renew_token()
    t.expect_delivered(program, *TEXTS)


def survives_kill(t: Trial) -> None:
    t.open_session()
    t.first.fail(Break.LOST)
    program = fill(t.outbox(own_process=True))
    eventually("an attempt", lambda: t.first.hits)
    program.process.kill()
    t.first.heal()
    t.expect_delivered(t.outbox(), *TEXTS)


def survives_close(t: Trial) -> None:
    t.first.fail(Break.CLOSED)
    fill(t.outbox()).do("close")
    t.first.heal()
    t.expect_delivered(t.outbox(), *TEXTS)


def survivor_sends(t: Trial) -> None:
    t.first.fail(Break.CLOSED)
    victim, survivor = t.outbox(own_process=True), t.outbox()
    for program, text in zip((victim, survivor, victim), TEXTS, strict=True):
        program.do("queue", text)
    victim.process.kill()
    t.first.heal()
    t.expect_delivered(survivor, *TEXTS)


def next_worker_sends_version(t: Trial) -> None:
    nodes = [t.first.url, t.spare.url]
    earlier = fill(t.outbox(nodes=nodes))
    t.expect_delivered(earlier, *TEXTS)
    earlier.do("close")
    t.first.fail(Break.CLOSED)
    t.spare.requests.clear()
    later = t.outbox(nodes=nodes)
    later.do("queue", "four")
    t.expect_delivered(later, *TEXTS, "four")
    expect("the spare gets the version", b"causeway-version:" in t.spare.requests[0].lower(), True)


def ignores_foreign_names(t: Trial) -> None:
    (t.directory / "lost+found").mkdir(parents=True)
    (t.directory / "notes.json").write_text("{}")
    t.expect_delivered(fill(t.outbox()), *TEXTS)


def carries_labels(exists: bool, t: Trial) -> None:
    if exists:
        t.open_session()
    t.first.fail(Break.CLOSED)
    program = t.outbox()
    program.do("queue", "one", labels={"user": "u-17"})
    program.do("close")
    t.first.heal()
    t.expect_delivered(t.outbox(), "one")
    expect("labels", t.edge.must("GET", t.path).get("labels"), {"user": "u-17"})


def leaves_removed_label(t: Trial) -> None:
    program = t.outbox()
    program.do("queue", "one", labels={"guest": "yes"})
    t.expect_delivered(program, "one")
    program.do("close")
    t.edge.must("PATCH", t.path + "/labels", {"user": "u-17", "guest": None})
    program = t.outbox()
    program.do("queue", "two", labels={"guest": "yes"})
    t.expect_delivered(program, "one", "two")
    expect("labels", t.edge.must("GET", t.path).get("labels"), {"user": "u-17"})


def drops_late_copy(t: Trial) -> None:
    t.open_session()
    t.first.fail(Break.CLOSED)
    program = t.outbox()
    program.do("queue", MARKED)
    # A write that was made just before an erasure counts as new.
    eventually("an attempt that is a second old", lambda: any(map(OLD_ENOUGH.search, t.first.requests)))
    t.edge.must("DELETE", t.path)
    t.open_session()
    t.first.heal()
    eventually("an empty outbox", lambda: program.do("waiting") == 0)
    t.expect_stored()
    program.do("queue", "new")
    eventually("an empty outbox", lambda: program.do("waiting") == 0)
    t.expect_stored("new")


def situations() -> Iterator[Situation]:
    for fault in (Break.LOST, Answer(200), Answer(403), GATEWAY_JSON, problem(400, "code_of_a_later_release")):
        yield Situation(f"outbox: waits after {fault}", partial(keeps, fault))
    for fault in (Answer(403), problem(503, "unavailable")):
        yield Situation(f"outbox: {fault} holds up only its session", partial(other_sessions_go_on, fault))
    yield Situation("outbox: 413 page refuses one message", partial(refuses, Answer(413)))
    yield Situation("outbox: no copy of an erased session", erasure_leaves_no_copy)
    yield Situation("outbox: the token is renewed late", token_expires)
    yield Situation("outbox: the token file is missing", partial(token_source_fails, False))
    yield Situation("outbox: the token function fails", partial(token_source_fails, True))
    yield Situation("outbox: kill -9", survives_kill)
    yield Situation("outbox: close with a backlog", survives_close)
    yield Situation("outbox: a worker sends what a dead one left", survivor_sends)
    yield Situation("outbox: the next worker sends the version", next_worker_sends_version)
    yield Situation("outbox: foreign names in the directory", ignores_foreign_names)
    yield Situation("outbox: labels for a new session", partial(carries_labels, False))
    yield Situation("outbox: labels for an existing session", partial(carries_labels, True))
    yield Situation("outbox: a removed label stays removed", leaves_removed_label)
    yield Situation("outbox: a late copy of erased text is dropped", drops_late_copy)
