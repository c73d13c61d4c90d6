"""Customers chat with OpenAI's SDK while the site's link is cut and returns, and while the edge restarts."""

import asyncio
import signal
import ssl
import time
from collections.abc import Callable

from openai import AsyncOpenAI, DefaultAsyncHttpxClient

from judge.clients.nodes import Cluster
from judge.clients.program import ViolationError
from judge.crowd.model import QUESTION, Model
from judge.system import NoVerdictError, run, until

CUSTOMERS = 200
BREAK = "[… ↻]\n\n"
STEP_SECONDS = 180


class Customer:
    """Chats with the SDK's default timeouts and retries. Half use Responses, and half Chat Completions."""

    def __init__(self, number: int, url: str, token: str, trust: ssl.SSLContext) -> None:
        http = DefaultAsyncHttpxClient(verify=trust, trust_env=False)
        self.sdk = AsyncOpenAI(base_url=url + "/v1/spaces/default/openai", api_key=token, http_client=http)
        self.number, self.session = number, f"chat-{number}"
        self.shown: list[str] = []  # questions and answers, as the customer saw them
        self.longest = 0.0  # seconds of a turn
        self.leaving = False

    async def chat(self) -> None:
        async with self.sdk:
            await asyncio.sleep(self.number / 25)
            ask = self.complete
            if self.number % 2:
                ask, self.session = self.respond, (await self.sdk.conversations.create()).id
            while not self.leaving:
                question, began = f"{QUESTION} {len(self.shown) // 2} of {self.number}", time.monotonic()
                self.shown += [question, await ask(question)]
                self.longest = max(self.longest, time.monotonic() - began)

    async def respond(self, question: str) -> str:
        async with self.sdk.responses.stream(model="assistant", conversation=self.session, input=question) as stream:
            words = [event.delta async for event in stream if event.type == "response.output_text.delta"]
            await stream.get_final_response()  # raises unless the response was completed
        return "".join(words)

    async def complete(self, question: str) -> str:
        texts = [*self.shown, question]
        messages = [{"role": "assistant" if i % 2 else "user", "content": text} for i, text in enumerate(texts)]
        stream = await self.sdk.chat.completions.create(
            model="assistant", messages=messages, stream=True, extra_headers={"Causeway-Session": self.session}
        )
        return "".join([choice.delta.content or "" async for part in stream for choice in part.choices])

    def dialogue(self) -> list[str]:
        """Returns what was shown, without the fragments of answers that were given anew."""
        return [text.split(BREAK)[-1] for text in self.shown]


def stored_at_core(cluster: Cluster, customer: Customer) -> list[str]:
    path = f"/v1/spaces/default/openai/conversations/{customer.session}/items?order=asc&limit=100"
    _, page = cluster.core.ask("GET", path)  # the session may not have arrived yet
    return [part["text"] for item in page.get("data", []) for part in item["content"]]


def cut(*ports: int) -> None:
    """Drops all packets of these ports, in the network namespace of the run."""
    rules = "".join(f"tcp {end} {port} drop; " for port in ports for end in ("sport", "dport"))
    chain = f"chain input {{ type filter hook input priority 0; {rules}}}"
    run("nft", "-f", "-", stdin=f"table inet cut {{ {chain}; }}\n")


async def step(what: str, customers: list[Customer], done: Callable[[Customer], bool]) -> None:
    began = time.monotonic()
    while customers := [customer for customer in customers if not done(customer)]:
        if time.monotonic() - began > STEP_SECONDS:
            raise ViolationError(f"{what}: {len(customers)} customers still wait after {STEP_SECONDS} s")
        await asyncio.sleep(0.2)
    print(f"{what}: {time.monotonic() - began:.0f} s")


async def make_faults(cluster: Cluster, customers: list[Customer], cloud: Model, site: Model) -> None:
    await step("the cloud answers everybody", customers, lambda c: cloud.answer in c.dialogue())
    cut(cloud.port, int(cluster.core.config["nats"].split(":")[1]))
    await step("in the cut, the site answers everybody", customers, lambda c: c.dialogue()[-1] == site.answer)
    if site.answer in stored_at_core(cluster, customers[0]):
        raise NoVerdictError("the edge synced during the cut")
    run("nft", "delete", "table", "inet", "cut")
    await step("the cloud answers everybody again", customers, lambda c: c.dialogue()[-1] == cloud.answer)
    await asyncio.to_thread(cluster.edge.stop, signal.SIGTERM)
    cluster.edge.start()
    before = {customer: len(customer.shown) for customer in customers}
    await step("after the restart, everybody is answered", customers, lambda c: len(c.shown) > before[c])


def check(cluster: Cluster, customers: list[Customer], answers: set[str]) -> None:
    until(lambda: all(stored_at_core(cluster, customer) == customer.dialogue() for customer in customers))
    for customer in customers:
        dialogue, stored = customer.dialogue(), stored_at_core(cluster, customer)
        if stored != dialogue or set(dialogue[1::2]) != answers:
            raise ViolationError(f"{customer.session} showed {customer.shown}, and the core has {stored}")
    shown = [text for customer in customers for text in customer.shown[1::2]]
    anew = sum(BREAK in text for text in shown)
    if not anew:
        raise NoVerdictError("the cut hit no running answer")
    longest = max(customer.longest for customer in customers)
    print(f"The core has all {len(shown)} turns once. {anew} were answered anew. The longest took {longest:.0f} s.")


async def trial(cluster: Cluster) -> None:
    cloud, site = (Model(name, cluster.ports.take(), bursts=8, words=1, pause=1) for name in ("cloud", "site"))
    cluster.edge.config["models"] = {"assistant": [cloud.config, site.config | {"answer_anew": True}]}
    async with await cloud.listen(), await site.listen():
        cluster.edge.start()
        token = cluster.token("1h", "write:default ask:assistant")
        trust = ssl.create_default_context(cafile=cluster.certificate)
        customers = [Customer(number, cluster.edge.url, token, trust) for number in range(CUSTOMERS)]
        async with asyncio.TaskGroup() as chats:  # any error of the SDK ends the trial
            for customer in customers:
                chats.create_task(customer.chat())
            await make_faults(cluster, customers, cloud, site)
            for customer in customers:
                customer.leaving = True
    check(cluster, customers, {cloud.answer, site.answer})
