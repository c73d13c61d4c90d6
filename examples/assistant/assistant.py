"""A shop assistant that answers at every site, also while the site is offline. README.md explains it.

Run it with `make assistant`.
"""

import argparse
import asyncio
import contextlib
import logging
import signal
import socket
import sys
from dataclasses import dataclass
from hashlib import sha256

from causeway_sync import AsyncClient, AsyncTurn, CausewayError
from causeway_sync.langgraph import CausewaySaver, CausewayStore, GraphHandler, ToolClaims
from langchain_core.messages import AIMessage, BaseMessage, SystemMessage, trim_messages
from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.config import get_store
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from langgraph.runtime import Runtime, get_runtime
from openai import OpenAIError
from pydantic import SecretStr

import cluster
import web

PROMPT = "You are the friendly assistant of a shop. Answer briefly."
LIMITS = {"recursion_limit": 18}  # steps for one answer
SHELVES = {"17": 3, "42": 8}


@dataclass
class Run:
    """What the graph knows while it answers one question."""

    model: ChatOpenAI
    client: AsyncClient
    turn: AsyncTurn

    @property
    def user(self) -> str:
        return self.turn.document["labels"]["user"]

    @property
    def memories(self) -> tuple[str, str]:
        """The customer's namespace in the store."""
        return ("memories", self.user)


@tool
def find_parcel(number: str) -> str:
    """Look up where the parcel with this number is."""
    if number not in SHELVES:
        return f"Parcel {number} has not arrived."
    return f"Parcel {number} is on shelf {SHELVES[number]}."


@tool
async def remember(fact: str) -> str:
    """Save a fact about the customer, such as an allergy, for later conversations."""
    key = sha256(fact.encode()).hexdigest()[:16]  # a repeated call saves nothing new
    await get_store().aput(get_runtime(Run).context.memories, key, {"text": fact})
    return f"Saved: {fact}"


@tool
async def recall(words: str) -> str:
    """Search what this customer has said in all conversations for words, such as a product or an order number."""
    run = get_runtime(Run).context
    label = f"user={run.user}"  # never an argument: the model must not choose whose conversations it reads
    try:
        found = await run.client.search(words, label=label, roles=["user"], match="any", order="relevance")
    except CausewayError as error:
        return f"The search failed: {error}"
    question = (run.turn.session.id, run.turn.question["id"])
    hits = [hit for hit in found["hits"] if (hit["session"], hit.get("message")) != question]
    text = "\n".join(f"{hit['at'][:10]} {hit['role']}: {hit['snippet']}" for hit in hits) or "Nothing was found."
    return text if found["complete"] else f"{text}\nSome messages could not be searched."


@tool
def refund(euros: int) -> str:
    """Pay money back to the customer."""
    return f"Refunded {euros} euros."  # call your payment system here


TOOLS = [find_parcel, remember, recall, refund]


async def prompt(state: MessagesState, run: Run) -> list[BaseMessage]:
    """The memories and the recent conversation."""
    memories = (await get_store().asearch(run.memories, limit=sys.maxsize))[-20:]  # the store gives the oldest first
    facts = "".join(f"\nThe customer told you: {memory.value['text']}" for memory in memories)
    recent = trim_messages(state["messages"], max_tokens=40, token_counter=len, start_on="human")
    return [SystemMessage(PROMPT + facts), *recent]


async def call_model(state: MessagesState, runtime: Runtime[Run]) -> MessagesState:
    run = runtime.context
    try:
        reply = await run.model.bind_tools(TOOLS).ainvoke(await prompt(state, run))
    except OpenAIError as error:  # the model's client has retried already
        logging.error("the model at %s failed: %s", run.model.openai_api_base, error)
        reply = AIMessage("Sorry, my language model is not available. Please ask again later.")
    return {"messages": [reply]}


async def run_agent(site: str, node: str) -> None:
    """Answers questions through the node of one site, until it is cancelled."""
    # The node asks the cloud's model, and the site's model during an outage. If it requires a token, that is the key.
    model = ChatOpenAI(base_url=f"{node}/v1/spaces/default/openai", model="assistant", api_key=SecretStr("none"))
    async with AsyncClient(node) as client:
        saver = CausewaySaver(client, prefix="", keep_approvals=True)  # the thread is the browser's session
        store = CausewayStore(client, labels=lambda namespace: {"user": namespace[1]})  # for "Forget me"
        claims = ToolClaims(saver, ["remember", "refund"], approve=["refund"])

        builder = StateGraph(MessagesState, context_schema=Run)
        builder.add_node("model", call_model)
        builder.add_node("tools", ToolNode(TOOLS, awrap_tool_call=claims.awrap))
        builder.add_edge(START, "model")
        builder.add_conditional_edges("model", tools_condition)
        builder.add_edge("tools", "model")
        graph = builder.compile(checkpointer=saver, store=store)

        # serve picks one agent for each question, and cancels its run at a takeover or an erasure.
        handler = GraphHandler(graph, context=lambda turn: Run(model, client, turn), config=LIMITS)
        await client.serve(handler, name=f"assistant-{site}", label="app=assistant")


async def run_sites(dev: cluster.Cluster, listener: socket.socket, page: str) -> None:
    async with asyncio.TaskGroup() as tasks:
        agents = [tasks.create_task(run_agent(site, node)) for site, node in dev.sites.items()]
        print(f"Agents: {', '.join(dev.sites)}. Open {page}", flush=True)
        await web.serve(listener, dev.control, dev.sites)
        for agent in agents:
            agent.cancel()


def main() -> None:
    parser = argparse.ArgumentParser(
        description="Run two sites with an assistant at each, and serve the customer's page.",
        epilog="Other flags go to causeway dev. Without its --model-url or --cloud-model-url, a script answers.",
        allow_abbrev=False,
    )
    parser.add_argument("--causeway", default="causeway", help="path of the program causeway")
    parser.add_argument("--port", type=int, default=8000, help="port of the page, on loopback")
    args, flags = parser.parse_known_args()

    listener, page = web.listen(args.port)
    if not any("model-url" in flag for flag in flags):
        flags += ["--cloud-model-url", f"{page}/scripted", "--cloud-model", "cloud"]
        flags += ["--model-url", f"{page}/scripted", "--model", "site"]
    with cluster.running(args.causeway, flags) as dev:
        asyncio.run(run_sites(dev, listener, page))


if __name__ == "__main__":
    logging.basicConfig()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the cluster ends too
    with contextlib.suppress(KeyboardInterrupt):
        main()
