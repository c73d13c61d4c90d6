"""The operations on Redis keys. Each key is alone in its session."""

from typing import Any

from judge.pairs.clients import Command
from judge.pairs.markers import PAD
from judge.pairs.step import Step, op
from judge.system import until


def store(t: Step, *command: object) -> Any:
    """Sends a command plainly, in a transaction or from a script."""
    name, *rest = command
    plain = [name, t.name, *rest]
    ways: list[list[Command]] = [
        [plain],
        [plain],
        [["MULTI"], plain, ["EXEC"]],
        [["EVAL", f"return redis.call('{name}', KEYS[1], unpack(ARGV))", 1, t.name, *rest]],
    ]
    commands = t.rng.choice(ways)
    until(lambda: "script takes too long" not in str(t.redis(*commands)))  # as it can on a busy machine
    return t.answer


@op("SET", 4, "string")
def kv_set(t: Step) -> None:
    t.removes("overwrite")
    value = t.writes("string") + PAD * (t.rng.random() < 0.05)
    store(t, "SET", value, *t.rng.choice([[], [], ["EX", t.far_seconds()]]))


@op("HSET", 4, "hash")
def kv_hset(t: Step) -> None:
    t.removes("overwrite", "field", k := t.rng.choice("abc"))
    store(t, "HSET", k, t.writes("field", k))


@op("HDEL", 2, "hash")
def kv_hdel(t: Step) -> None:
    if store(t, "HDEL", k := t.rng.choice("abc")) in (1, [1]):
        t.removes("overwrite", "field", k)


@op("SADD", 4, "set")
def kv_sadd(t: Step) -> None:
    store(t, "SADD", t.writes("member"))


@op("SREM", 2, "set")
def kv_srem(t: Step) -> None:
    t.removes("overwrite", "member", m := t.pick(t.before["redis"]))
    store(t, "SREM", m)


@op("PUSH", 4, "list")
def kv_push(t: Step) -> None:
    store(t, t.rng.choice(["LPUSH", "RPUSH"]), t.writes("entry"))


@op("POP", 2, "list")
def kv_pop(t: Step) -> None:
    t.pick(t.before["redis"])
    t.removes("redact", "entry", t.base(store(t, t.rng.choice(["LPOP", "RPOP"]))))


@op("POP", 1, "list")
def kv_trim(t: Step) -> None:
    t.removes("redact", "entry", t.base(t.pick(t.before["redis"][:1])))
    store(t, "LTRIM", 1, -1)


@op("LSET", 1, "list")
def kv_lset(t: Step) -> None:
    t.removes("overwrite", "entry", b := t.base(t.pick(t.before["redis"][:1])))
    store(t, "LSET", 0, t.writes("edit", b, slot="entry"))


@op("INCR", 4, "counter")
def kv_incr(t: Step) -> None:
    store(t, "INCRBY", t.amount())


@op("EXPIRE", 1, "key")
def kv_deadline(t: Step) -> None:
    store(t, *t.rng.choice([["EXPIRE", t.far_seconds()], ["PERSIST"]]))


@op("DEL", 2, "key")
def kv_del(t: Step) -> None:
    if store(t, "DEL") in (1, [1]):
        t.removes("clear")


@op("lapse", 1, "key")
def kv_lapse(t: Step) -> None:
    if store(t, "PEXPIRE", 20) in (1, [1]):
        t.removes("expire")
        t.await_expiry()
