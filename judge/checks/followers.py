"""Checks that each follower got each change once, and causes before their effects."""

from collections import Counter
from itertools import pairwise

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event, group
from judge.world import ASKED

# The kinds of writes, besides messages, that always make a change if they are acknowledged.
CHANGING = ("add", "insert", "put", "type", "move", "label")
HELD_BACK = 60  # seconds for which a node waits for a cause before it tells the effect


def check(facts: Facts, verdict: Verdict) -> None:
    deliveries = group(facts.of["got"], lambda event: event.who)
    finals = {final.session: final for final in facts.of["final"] if final.ok}
    for name, stays in group(facts.of["follow"], lambda event: event.who).items():
        follower = Followed(facts, verdict, stays, deliveries[name])
        follower.check_once()
        for session, final in finals.items():
            if follower.topic in (session, session.split("/")[0]):
                follower.check_complete(final)
                follower.check_order(session)


class Followed:
    """What one follower got."""

    def __init__(self, facts: Facts, verdict: Verdict, stays: list[Event], got: list[Event]) -> None:
        self.facts = facts
        self.verdict = verdict
        self.name = stays[0].who
        self.topic = stays[0].session
        self.got = got
        self.by_word = dict(group((event for event in got if event.value), lambda event: event.value))
        self.by_session = group(got, lambda event: event.session)

    def check_once(self) -> None:
        facts, verdict = self.facts, self.verdict
        for op, times in Counter(event.info["op"] for event in self.got).items():
            if times > 1:
                verdict.fail("follower-twice", f"{self.name} got change {op} {times} times")
        for word, deliveries in self.by_word.items():
            verdict.checked["changes at followers"] += 1
            if not facts.possible(word):
                verdict.fail("phantom", f"{self.name} got {word}")
            else:
                for earlier, later in pairwise(deliveries):
                    self.told_again(earlier, later)

    def told_again(self, earlier: Event, later: Event) -> None:
        facts, verdict, word = self.facts, self.verdict, later.value
        text = f"{self.name} got {word} as {[(e.info['op'], e.node, e.end) for e in (earlier, later)]}"
        if facts.sites(word) > 1 and earlier.node in facts.restored_at(word) and facts.undone(earlier):
            verdict.excuse(Excuse.RETRY_OF_LOST)
        elif facts.sites(word) < 2:
            verdict.fail("follower-twice", text)
        else:
            # Server-Sent Events say only after the changes whether the node is behind, and only if it still is.
            behind = later.behind or later.info.get("streamed")
            # The key of a turn is not the client's, but follows from it.
            key = earlier.info.get("key") if later.session == ASKED else facts.write_of(word)
            moved = earlier.node != later.node and behind and key and later.info.get("key") == key
            text += f". Tries: {facts.story(word)}"
            verdict.fail_unless(moved, Excuse.MOVED_TO_NODE_BEHIND, "retry-delivered-twice", text)

    def check_complete(self, final: Event) -> None:
        facts = self.facts
        due = [message["word"] for message in final.info["messages"]]
        for kind in CHANGING:
            # Only a write that carried its name as the actor can be recognised among the changes.
            named = [write for write in facts.writes(kind, final.session).values() if write.info.get("named")]
            due += [write.value for write in named if facts.safe(write.value)]
        for word in due:
            if word not in self.by_word:
                self.verdict.fail("follower-missed", f"{self.name} never got {word}: {facts.story(word)}")

    def check_order(self, session: str) -> None:
        got = self.by_session[session]
        by_id: dict[str, int] = {}
        by_word: dict[str, int] = {}
        for number, event in enumerate(got):
            if event.info["id"]:
                by_id.setdefault(event.info["id"], number)
            if event.value:
                by_word.setdefault(event.value, number)
        for number, event in enumerate(got):
            causes = [by_id.get(event.info["parent"], -1), *(by_word.get(word, -1) for word in self.seen_by(event))]
            if max(causes) > number:
                self.too_early(event, got[max(causes)])

    def seen_by(self, change: Event) -> list[str]:
        """What the author of a change had seen. That is not known of a write that two nodes may have made."""
        tries = self.facts.tries(change.value)
        if not tries or not tries[0].fresh or self.facts.sites(change.value) > 1:
            return []
        return [*tries[0].info.get("after", []), *tries[0].info.get("over", [])]

    def too_early(self, effect: Event, cause: Event) -> None:
        facts, verdict = self.facts, self.verdict
        text = f"{self.name} got {effect.value} at {effect.node}, {effect.end}, before its cause {cause.value}"
        made_there = any(event.node == effect.node for event in facts.tries(effect.value))
        if "/" in self.topic:
            verdict.fail("follower-order", text)
        elif effect.info.get("early") and made_there and effect.node.startswith("edge"):
            verdict.excuse(Excuse.AHEAD_OF_SPACE)
        elif effect.info.get("early") and any(e.start + HELD_BACK < effect.end for e in facts.tries(effect.value)):
            verdict.excuse(Excuse.CAUSE_OVERDUE)
        else:
            verdict.fail("space-follower-order", text)
