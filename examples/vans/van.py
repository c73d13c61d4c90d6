"""The program of one van. Each driver has a space, which follows her from van to van.

docs/develop/people-who-move.md explains the program, and story.py runs it.
"""

import threading

from causeway_sync import Client, Message, Problem, Session, Turn

MISSING = "I cannot reach your notes until the link is back. "


def ask_model(messages: list[dict[str, str]]) -> str:
    """Stands for a model. It repeats what it was told before the question."""
    earlier = [message["content"] for message in messages[:-1] if message["role"] == "user"]
    return "Noted. I also know: " + " | ".join(earlier).replace("\n", " ") if earlier else "Noted."


def answer(turn: Turn) -> str:
    text = ask_model(turn.session.for_model("openai", 4000)["messages"])  # the view begins with her memories
    return text if turn.session.space.startswith("driver-") else MISSING + text


class Van:
    def __init__(self, name: str, node: str, token: str) -> None:
        self.name = name  # also that of the van's own space
        self.client = Client(node, token=token, timeout=8)
        self.stop = threading.Event()

    def serve(self) -> list[threading.Thread]:
        """Starts one agent for all drivers, and one for the van's own space."""
        options = [{"space": space, "stop": self.stop} for space in ("driver-*", self.name)]
        agents = [threading.Thread(target=self.client.serve, args=[answer], kwargs=one) for one in options]
        for agent in agents:
            agent.start()
        return agents

    def log_in(self, driver: str, shift: str) -> Session:
        """Opens the conversation of a shift. The first request for her space fetches it."""
        try:
            chat = self.client.session(shift, space=driver)
            chat.open(labels={"user": driver}, ttl="720h")
        except Problem as problem:
            if problem.code != "space_away":
                raise
            chat = self.client.session(shift, space=self.name)  # the van is offline, and has never had her space
            chat.open(labels={"user": driver}, ttl="12h")
        return chat

    def ask(self, chat: Session, text: str) -> tuple[Message, str]:
        """Returns the stored question and the answer."""
        question = chat.append({"role": "user", "content": text})
        messages = (change["message"] for change in chat.follow(question["version"]) if change["type"] == "message")
        return question, next(str(message["content"]) for message in messages if message["role"] == "assistant")

    def log_out(self, chat: Session) -> bool:
        """Returns whether her words are deleted at this van. If not, they are as soon as the core has them."""
        if chat.space == self.name:
            chat.erase()
            return True
        return self.client.end_visit(chat.space, wait=20)
