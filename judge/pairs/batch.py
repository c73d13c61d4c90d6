"""A batch runs many scripts side by side on one cluster."""

import json
import random
import signal
import subprocess
from functools import partial
from pathlib import Path

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.cluster import Cluster, Node
from judge.pairs.draw import OPS
from judge.pairs.isolation import intrude
from judge.pairs.laws import compare, judge, judge_step
from judge.pairs.laws_chain import judge_chains
from judge.pairs.laws_shop import judge_shop
from judge.pairs.laws_storage import judge_storage
from judge.pairs.markers import FILLER, MARK
from judge.pairs.reads import follow, read, replay, space_changes, state
from judge.pairs.script import BACKEND, CUSTOMERS, CUT, LONG, ROUNDS, Script, each
from judge.pairs.setup import Setup
from judge.pairs.step import SkipError, Step
from judge.system import PATIENCE, TIED, NoVerdictError, until

COPIES = ("import", "restore", "restart", "new edge", "history")


def finds_name_closed(t: Step) -> bool:
    """Whether an erased or expired name is left as it is for this step. The OpenAI endpoint opens the name itself."""
    return t.op == "retry" or (OPS[t.op].family == "resend" and t.rng.random() < 0.7)


def give_tokens(s: Script, c: Cluster) -> None:
    rights = {who: [f"write:default/{s.subject(who)}-* ask:echo", "--say", "user"] for who in CUSTOMERS}
    rights[BACKEND] = ["write:default ask:echo"]
    for who, flags in rights.items():
        token = c.run("token", "create", s.subject(who), "--data", c.core.data, "--scope", *flags)
        s.logins[who] = {"Authorization": "Bearer " + token}


def state_for(t: Step) -> Json:
    """What the step's site shows. A connected node gets time to fetch dropped messages and large values."""
    view: Json = {}

    def has_arrived() -> bool:
        nonlocal view
        view = state(t.script, t.node)
        return t.round in CUT or not any(words in json.dumps(view) for words in ("history_away", "has not arrived yet"))

    if not until(has_arrived):
        t.script.fail("content does not reach a connected node", t.site)
    return view


def await_late_erasure(s: Script, round: int, sites: dict[str, Node]) -> None:
    """A core node erases in the background what a cut-off site has opened beside a request to erase by label."""
    requests = [e for e in s.done if e.round == round - 1 and e.op == "erase_label"]
    if any(request.beside(s.found_gone) for request in requests):
        # The wait may end without an erasure: a label that was set a minute after the request is spared.
        until(lambda: all(node.http("GET", s.path)[0] == 410 for node in sites.values()), 30)


def play_round(s: Script, round: int, sites: dict[str, Node], phase: int = 0, phases: int = 1) -> None:
    if round == 0 and s.box == "chat":
        node = sites[next((p.site for p in s.steps if p.round == 0), "A")]
        s.open(node)
        if s.style & LONG:  # only a session of many messages is dropped as a whole
            past = [{"role": role, "content": FILLER} for role in ("user", "assistant") * 5]
            s.get("append", node.http("POST", s.path + "/messages", {"messages": past}))
    if s.box == "chat":
        await_late_erasure(s, round, sites)
    views: dict[str, Json] = {}
    due = [n for n, p in enumerate(s.steps) if p.round == round]
    for n in due[len(due) * phase // phases : len(due) * (phase + 1) // phases]:
        t = Step(s, n, sites[s.steps[n].site])
        t.before = views.pop(t.site, {}) or state_for(t)
        if "code" in t.before["session"]:
            s.found_gone.append(t)
        if s.box == "chat" and "code" in t.before["session"] and not finds_name_closed(t):
            s.open(t.node)
            t.before = state_for(t)
            s.log.append(f"{round} {t.site} (opens the name again)")
        t.sent = t.node.own.sent = set()
        try:
            OPS[t.op].send(t)
        except SkipError:
            continue
        s.get(t.op, (t.status, t.answer))
        s.ran.append(t)
        if s.box == "shop":
            views.clear()  # the step may have opened a session that those views lack
        t.after = views[t.site] = state_for(t)
        s.log.append(
            f"{round} {t.site} {t.op} {' '.join(t.wrote)} {t.removed or ''} "
            f"{f'keeps {sorted(t.kept)} ' if t.kept else ''}{f'of {t.first.op} {t.first.n}' if t.first else ''} "
            f"by {t.speaker or t.request[0]} -> {t.status} {str(t.answer)[-130:] if t.status >= 300 else t.session}"
        )
        if OPS[t.op].family == "resend":
            s.log.append(f"    {t.request[2]} {json.dumps(t.request[3])}")
        judge_step(s, t, views[t.site])


def run_batch(
    c: Cluster, kinds: list[type[Setup]], scripts: list[Script], rng: random.Random, copies: list[str]
) -> None:
    """Starts the cluster, runs the scripts, and notes in each script which laws it breaks. The caller closes c."""
    setups = [kind(c, scripts, rng) for kind in kinds]
    start(c, setups)
    play(c, setups, scripts, rng)
    check(c, scripts, rng, copies)
    if setups:
        judge_storage(c, scripts)


def start(c: Cluster, setups: list[Setup]) -> None:
    for setup in setups:
        setup.prepare()
    c.more_flags = lambda node: [flag for setup in setups for flag in setup.flags(node)]
    c.run("cluster", "found", "acme", "--data", c.core.data, "--name", c.core.name)
    c.core.launch()
    c.core.await_page("/v1/status")  # one of several core nodes does not get ready alone
    for setup in setups:
        setup.add_cores()
    for core in c.members():
        core.await_page("/readyz")
    for site in "AB":
        c.sites[site] = c.linked_edge(site)
    for setup in setups:
        setup.add_edges()
    c.heal()


def play_cut(c: Cluster, setups: list[Setup], scripts: list[Script], round: int, rng: random.Random) -> None:
    c.cut()
    for s in scripts:
        s.errors_in_cut = {code for setup in setups for code in setup.errors_in_cut}
    phases = max((setup.phases for setup in setups), default=1)
    for phase in range(phases):
        if phase:
            for setup in setups:
                setup.between_phases()
        each(partial(play_round, round=round, sites=c.sites, phase=phase, phases=phases), scripts)
    for s in scripts:
        s.errors_in_cut = set()
    if any(c.attached()):
        raise NoVerdictError("the cut did not hold")
    node = c.sites[rng.choice("ABC")]
    node.stop(rng.choice([signal.SIGKILL, signal.SIGTERM]))
    node.start(*node.flags)
    for setup in setups:
        setup.before_healing()
    c.heal()


def play(c: Cluster, setups: list[Setup], scripts: list[Script], rng: random.Random) -> None:
    """Runs all scripts side by side on a new cluster."""
    for number, s in enumerate(scripts):
        s.begin(number)
        s.says_age = bool(setups)
    each(partial(give_tokens, c=c), [s for s in scripts if s.box == "shop"])
    named, since = {s.name: s for s in scripts}, ""
    for round in range(ROUNDS):
        if round in CUT:
            play_cut(c, setups, scripts, round, rng)
        else:
            each(partial(play_round, round=round, sites=c.sites), scripts)
        c.settle(quiet=3.5 if round in CUT else 1.5)
        each(partial(follow, node=c.sites["ABC"[round % 3]]), scripts)
        changes, since = space_changes(c.core, since)
        for change in changes:
            if change.get("session") in named:
                replay(named[change["session"]].mirror, change)
        for setup in setups:
            setup.after_round(round)


def accepted_gaps(scripts: list[Script]) -> list[str]:
    """A removed file that a retry has named again is a gap in every export."""
    return ["--partial"] if any(s.removed_files for s in scripts) else []


def check(c: Cluster, scripts: list[Script], rng: random.Random, copies: list[str]) -> None:
    """Checks the laws on the settled cluster, and on copies of it."""
    first, *others = sorted(rng.sample(c.members(), len(c.members())), key=lambda n: n.drops_history)
    if len({n.http("GET", SPACE + "/digest")[1].get("digest") for n in c.members() if not n.drops_history}) > 1:
        scripts[0].fail("the digests of the space differ", "")
    c.run("export", *accepted_gaps(scripts), "--node", first.url, "--out", c.dir + "/all.jsonl")
    wide = {
        "export": MARK.findall(Path(c.dir, "all.jsonl").read_text()),
        "space changes": MARK.findall(json.dumps(space_changes(first)[0])),
    }

    def conclude(s: Script) -> None:
        s.final = read(s, first, everything=True)
        own = {door: s.get(door, (200, [m for m in found if int(m[1:5]) == s.number])) for door, found in wide.items()}
        if s.box == "shop":
            judge_shop(s, first)
        elif s.box == "chain":
            judge_chains(s, first, own)
        else:
            judge(s, s.final | own)
        other = others[s.number % len(others)]
        compare(s, other, "another node")

    each(conclude, scripts)
    for what in copies:
        node = copy_of(c, what, scripts)
        each(partial(compare, node=node, what=what), scripts)
        if node not in c.sites.values():
            node.stop()
    token = c.run("token", "create", "other", "--scope", "erase:default/other-* ask:echo", "--data", c.core.data)
    if c.core.http("POST", SPACE + "/sessions", {"id": "other-1"}, {"Authorization": "Bearer " + token})[0] != 201:
        raise NoVerdictError("the customer's token does not work")
    each(lambda s: intrude(s, c.core, token), [s for s in scripts if s.box not in ("shop", "chain")][:12])


def copy_of(c: Cluster, what: str, scripts: list[Script]) -> Node:
    """A node that must give the same answers."""
    if what == "import":
        node = Node(c, "edge", "imported").start("--core", "")
        command = [*TIED, c.binary, "import", *accepted_gaps(scripts), "--node", node.url, c.dir + "/all.jsonl"]
        r = subprocess.run(command, input="", capture_output=True, text=True, timeout=2 * PATIENCE)
        for s in scripts:
            for line in (
                line for line in (r.stdout + r.stderr).splitlines() if r.returncode and f"s{s.number:04}" in line
            ):
                s.fail("import refuses the export", line[-300:])
    elif what == "restore":
        c.run("backup", "--partial", "--data", c.sites["A"].data, c.dir + "/a.backup")
        node = Node(c, "edge", "restored")
        c.run("restore", c.dir + "/a.backup", node.data, "--new-node", *c.key_flags)
        c.join(node, c.core)
        c.settle(node.start(), quiet=0.5)
    elif what == "restart":
        node = c.sites["B"]
        node.stop()
        c.settle(node.start(*node.flags, "--limits.read-cache", "0", "--search", "off"), quiet=0.5)
    else:
        c.settle(node := c.edge(what.replace(" ", "-"), *["--history", "1s"] * (what == "history")), quiet=1)
    return node
