"""Compares the search of running nodes with a brute-force search of their exports, and with SQLite's FTS5.

It reads the text, calls and results of Chat Completions, Responses and Gemini. Nobody may write meanwhile.
"""

import argparse
import json
import random
import re
import sqlite3
import subprocess
import unicodedata
import urllib.request
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any

Json = dict[str, Any]
Hits = Counter[tuple[str, str, str]]  # by session, message and role


def fold(text: str) -> str:
    """Removes the differences that docs/reference/sessions.md says do not count."""
    if not text.isascii():
        kept, base = [], " "
        for char in unicodedata.normalize("NFKD", unicodedata.normalize("NFKC", text).casefold()):
            if unicodedata.category(char) == "Cf" or "VARIATION SELECTOR" in unicodedata.name(char, ""):
                continue
            if unicodedata.category(char) != "Mn":
                base = char
            elif unicodedata.name(base, "").startswith(("LATIN", "GREEK")):
                continue
            kept.append("-" if unicodedata.category(char) == "Pd" else char)
        plain = str.maketrans("łøđ\u0131\u2212\u2019\u2018\u02bc", "lodi-'''")
        text = unicodedata.normalize("NFC", "".join(kept)).translate(plain)
    return " ".join(text.casefold().split())


def parse(text: str) -> Any:
    return json.loads(text, parse_int=str, parse_float=str)  # numbers stay as they were written


def flat(value: Any) -> str:
    """Returns the names and values of JSON, with quotes for all of its punctuation. No term has any of that."""
    if isinstance(value, str):
        try:
            return flat(parse(value)) if value.lstrip().startswith(("{", "[")) else value
        except json.JSONDecodeError:
            return value
    if isinstance(value, dict):
        value = [item for member in value.items() for item in member]
    if isinstance(value, list):
        return '"' + '"'.join(map(flat, value)) + '"'
    return json.dumps(value)


def text_of(turn: Json) -> str:
    content = turn.get("content")
    if content is None:  # an edit replaces these too
        content = turn.get("parts", turn.get("output"))
    said = [part.get("text") for part in content] if isinstance(content, list) else [content]
    for call in [turn] if turn.get("type") == "function_call" else turn.get("tool_calls", []):
        function = call.get("function", call)
        said += [function["name"], function.get("arguments")]
    return "\n".join(flat(one) for one in said if one is not None)


@dataclass
class Message:
    session: str
    id: str
    role: str
    at: str
    labels: list[str]
    text: str

    def __post_init__(self) -> None:
        self.folded = fold(self.text)
        self.hit = (self.session, self.id, self.role)

    def passes(self, query: Json) -> bool:
        time = datetime.fromisoformat
        return (
            query.get("session", self.session) == self.session
            and self.role in query.get("roles", [self.role])
            and ("label" not in query or query["label"] in self.labels)
            and time(query.get("from", self.at)) <= time(self.at) <= time(query.get("until", self.at))
        )


def export(binary: str, node: str) -> Iterator[Message]:
    for line in subprocess.check_output([binary, "export", "--node", node]).splitlines():
        session = parse(line.decode())
        labels = [f"{key}={value}" for key, value in session.get("labels", {}).items()]
        for turn in session["turns"]:
            yield Message(session["id"], turn["id"], turn["role"], turn["at"], labels, text_of(turn))
        ledger = {change["op"]: change for change in session.get("changes", []) if "tool" in change}
        for change in ledger.values():
            if "result" in (tool := change["tool"]):
                caller = ledger[tool["claim"]]["tool"]["key"].rpartition(":")[0]
                yield Message(session["id"], caller, "tool", change["at"], labels, flat(tool["result"]))


def brute_force(messages: list[Message], terms: list[str], query: Json) -> Hits:
    having = [[m for m in messages if term in m.folded and m.passes(query)] for term in map(fold, terms)]
    sessions = set.intersection(*({m.session for m in found} for found in having))
    once = {id(m): m for found in having for m in found}
    return Counter(m.hit for m in once.values() if query.get("match") == "any" or m.session in sessions)


def ask(node: str, terms: list[str], query: Json) -> Hits:
    """Returns the hits of all pages, and checks their ranges."""
    hits: Hits = Counter()
    quoted = (f'"{term}"' if not fold(term).isalnum() or query.get("match") == "any" else term for term in terms)
    body = {**query, "query": " ".join(quoted)}
    while True:
        headers = {"Content-Type": "application/json"}
        request = urllib.request.Request(node + "/v1/spaces/default/search", json.dumps(body).encode(), headers)
        with urllib.request.urlopen(request, timeout=60) as response:
            page = json.load(response)
        omitted = set(page.get("omitted", [])) - ({"budget"} if "next" in page else set())
        if omitted or len(page["hits"]) > query["limit"] or page.get("next", "") == body.get("after"):
            raise SystemExit(f"{node} answers {body} with {page}")
        for hit in page["hits"]:
            hits[hit["session"], hit["message"], hit["role"]] += 1
            marked = [fold(hit["snippet"][start:end]) for start, end in hit["ranges"]]
            if not marked or not all(any(fold(term) in text for term in terms) for text in marked):
                raise SystemExit(f"{node} marks no term of {terms} in {hit}")
        if "next" not in page:
            return hits
        body["after"] = page["next"]


def draw_term(rng: random.Random, messages: list[Message]) -> str:
    """Returns a word, a part of one or a phrase, in some spelling."""
    while not (stretches := re.findall(r'[^\s"{}\[\]:,]+(?:\s+\w+)?', rng.choice(messages).text[:2000])):
        pass
    words = rng.choice(stretches).split()
    start = rng.randrange(max(len(words[0]) - 2, 1))
    term: str = rng.choice([words[0], " ".join(words), words[0][start : start + 4]])
    return rng.choice([term, term.upper(), fold(term), unicodedata.normalize("NFD", term)])


def draw_filters(rng: random.Random, like: Message) -> Json:
    filters: Json = {"match": "any", "session": like.session, "roles": [like.role], "from": like.at, "until": like.at}
    if like.labels:
        filters["label"] = rng.choice(like.labels)
    return dict(rng.sample(list(filters.items()), rng.randrange(3)))


def compare(what: str, got: Hits, want: Hits) -> None:
    if got != want:
        raise SystemExit(f"{what}: the node misses {list(want - got)[:9]} and adds {list(got - want)[:9]}")


def judge(node: str, messages: list[Message], queries: int, rng: random.Random) -> None:
    index = sqlite3.connect(":memory:")
    index.execute("CREATE VIRTUAL TABLE said USING fts5(text, tokenize='trigram')")
    # SQLite folds only case, so it gets other text than ASCII folded.
    rows = enumerate(m.text if m.text.isascii() else m.folded for m in messages)
    index.executemany("INSERT INTO said(rowid, text) VALUES (?, ?)", rows)
    hits = by_sqlite = 0
    for _ in range(queries):
        terms = [draw_term(rng, messages) for _ in range(rng.choice([1, 1, 2, 3]))]
        query = draw_filters(rng, rng.choice(messages))
        want = brute_force(messages, terms, query)
        query["limit"] = min(want.total() // rng.randint(1, 6) + 1, 100)
        if query["limit"] >= want.total() and rng.random() < 0.5:
            query["order"] = "relevance"
        compare(f"{node}, {terms}, {query}", ask(node, terms, query), want)
        hits += want.total()
        if re.fullmatch(r"[!-~]{3,}", terms[0]):
            found = index.execute("SELECT rowid FROM said WHERE said MATCH ?", [f'"{terms[0]}"'])
            want = Counter(messages[row].hit for (row,) in found)
            compare(f"{node}, {terms[0]} in SQLite", ask(node, terms[:1], {"limit": 100}), want)
            by_sqlite += want.total()
    print(f"{node}: {len(messages)} messages; {hits} hits agree with brute force, and {by_sqlite} with SQLite")
    if not hits or not by_sqlite:
        raise SystemExit("too few queries to judge by")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", help="the causeway program")
    parser.add_argument("nodes", nargs="+", metavar="node", help="address of a node's API")
    parser.add_argument("--queries", type=int, default=40, help="for each node")
    parser.add_argument("--seed", default="1")
    args = parser.parse_args()
    rng = random.Random(args.seed)
    for node in args.nodes:
        messages = list(export(args.binary, node))
        if not any(re.search(r"\w", m.text[:2000]) for m in messages):
            raise SystemExit(f"{node} has no words to search for")
        judge(node, messages, args.queries, rng)


if __name__ == "__main__":
    main()
