"""Draws a program, and what happens to it, from a seed."""

import random
from dataclasses import dataclass, replace

BATCH = 50  # programs that run at once. Their seeds have the same quotient, and they share the weather
ROUNDS = 3
SHORT, LONG = 4, 3600  # seconds until a deadline that passes, and one that does not
LIMIT = 50  # euros; a cap lowers a larger refund, and a guardrail rejects it


@dataclass(frozen=True)
class Shape:
    """What a worker builds. README.md explains the values."""

    language: str
    framework: str
    guard: str = "claim"
    nesting: str = "flat"
    layout: str = ""
    asks: str = ""
    safeguard: str = ""
    client: str = ""
    waits: str = ""
    within: int = 0
    served: bool = False  # `serve` wakes the program; else the tester tells it of questions and changes

    def traits(self) -> list[str]:
        named = {name: getattr(self, name) for name in vars(self) if name not in ("language", "framework")}
        return [f"{self.framework} in {self.language}", *(f"{name}={value}" for name, value in named.items() if value)]


@dataclass(frozen=True)
class Call:
    euros: int
    verdict: str  # approve, change, invalid, refuse or lapse
    death: str  # the first program that enters the tool dies "before" or "after" the payment

    def __str__(self) -> str:
        return f"{self.verdict} {self.euros}" + (f" (dies {self.death} paying)" if self.death else "")


@dataclass(frozen=True)
class Weather:
    """What happens to all programs of a batch."""

    cuts: tuple[str, ...]  # for each round, the sites that are cut off
    kills: bool  # after the first round, each worker gets SIGKILL inside the next tool that it enters


@dataclass(frozen=True)
class Plan:
    seed: int
    shape: Shape
    calls: tuple[Call, ...]
    together: bool  # one message has all calls
    reuses_ids: bool  # each message numbers its calls from 0
    rounds: tuple[tuple[str, ...], ...]
    weather: Weather

    @property
    def patience(self) -> int:
        """The seconds after which a program takes a silent one for dead. On a busy machine, a twin can be slow."""
        steps = {step.split()[0] for steps in self.rounds for step in steps}
        stops = {*DEATHS, "takeover"}  # a takeover can cancel a handler while its claim is under way
        if not (self.weather.kills or any(call.death for call in self.calls) or steps & stops):
            return 600
        return 15 if "twin" in steps else 2

    def lines(self) -> list[str]:
        how = ("in one message" if self.together else "one after the other") + ", with reused ids" * self.reuses_ids
        rounds = zip(self.weather.cuts, self.rounds, strict=True)
        return [
            "program: " + ", ".join(self.shape.traits()),
            f"calls {how}: " + ", ".join(map(str, self.calls)),
            "rounds: " + " | ".join(f"[cut {cut}] " * bool(cut) + ", ".join(steps) for cut, steps in rounds),
            *["the workers are killed"] * self.weather.kills,
        ]


# The graphs of the manual and the examples are drawn more often. Each is a nesting, a layout and a way to ask.
KNOWN_GRAPHS = (("flat", "node", "gate"), ("flat", "node", "inside"), ("subgraph", "node", "review"))
DEATHS = ("restart", "move", "rest", "fuse")
OTHER_STEPS = ("customer", "reply", "takeover", "twin")


def draw(seed: int) -> Plan:
    rng = random.Random(f"program {seed}")
    shape = draw_shape(rng)
    verdicts = ["approve"] * 3 + ["change", "refuse"] * 2 + ["invalid"] + ["lapse"] * 4 * (shape.within == SHORT)
    deaths = [""] * 12 + ["before", "after"]
    count = rng.choice((1, 2, 2, 3))
    calls = tuple(Call(rng.choice((20, 90, 900)), rng.choice(verdicts), rng.choice(deaths)) for _ in range(count))
    rounds = draw_rounds(rng, shape, count)
    # The Agents SDK rejects a call whose id a run has used, and the ToolNode of JavaScript skips it.
    takes_used_ids = shape.framework != "agents" and (shape.language, shape.layout) != ("javascript", "node")
    reuses_ids = rng.random() < 0.4 and takes_used_ids
    return Plan(seed, shape, calls, rng.random() < 0.7, reuses_ids, rounds, draw_weather(seed // BATCH))


def draw_shape(rng: random.Random) -> Shape:
    framework = rng.choice(["langgraph"] * 10 + ["agents"] * 5 + ["ai"] * 3 + ["http"])
    language = {"ai": "javascript", "http": "python"}.get(framework) or rng.choice(("python", "javascript"))
    shape = Shape(
        language, framework, rng.choice(("claim", "claim", "gate")), within=rng.choice((0, 0, 0, SHORT, LONG))
    )
    match framework:
        case "langgraph":
            return draw_graph(rng, shape)
        case "agents":
            nesting = rng.choice(("flat", "flat", "handoff", "as_tool"))
            return replace(
                shape, nesting=nesting, safeguard=rng.choice(("", "", "guardrail")), served=rng.random() < 0.3
            )
        case "ai":
            return replace(shape, safeguard=rng.choice(("", "cap")))
    return replace(shape, waits=rng.choice(("node", "record")))


def draw_graph(rng: random.Random, shape: Shape) -> Shape:
    layout = rng.choice(("node", "send", "agent"))
    own_ways = ("middleware", "per_call") if layout == "agent" else ("review", "review_all")
    asks = rng.choice(("gate", "gate", "gate", "inside", "inside", "schema", *own_ways))
    nesting = rng.choice(("flat", "flat", "flat", "subgraph", "handoff", "as_tool"))
    if rng.random() < 0.25:
        nesting, layout, asks = rng.choice(KNOWN_GRAPHS)
    client = rng.choice(("blocking", "async")) if shape.language == "python" else ""
    shape = replace(shape, layout=layout, asks=asks, nesting=nesting, client=client, served=True)
    return shape if asks == "gate" else replace(shape, within=0, guard=rng.choice((shape.guard, shape.guard, "none")))


def draw_rounds(rng: random.Random, shape: Shape, calls: int) -> tuple[tuple[str, ...], ...]:
    """Staff decide what is left after the last round."""
    steps = [rng.choice(("decide", "decide", "decide office")) for _ in range(calls)]
    for step in rng.choices((*DEATHS, *OTHER_STEPS), k=rng.choice((0, 1, 1, 2, 3))):
        steps.insert(rng.randint(0, len(steps)), f"fuse {rng.randint(1, 25)}" if step == "fuse" else step)
    if shape.framework == "ai" and rng.random() < 0.4:
        steps.insert(rng.randint(0, calls), "page")
    places = sorted(rng.randrange(ROUNDS) for _ in steps)
    return tuple(tuple(step for step, at in zip(steps, places, strict=True) if at == round) for round in range(ROUNDS))


def draw_weather(batch: int) -> Weather:
    rng = random.Random(f"batch {batch}")
    return Weather(tuple(rng.choice(("", "", "", "A", "A", "B", "AB")) for _ in range(ROUNDS)), batch % 5 == 1)
