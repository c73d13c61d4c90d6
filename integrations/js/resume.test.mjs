// A paused run resumes on the state at which it paused, and later messages are answered afterwards.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AIMessage } from "@langchain/core/messages";
import { Annotation, Command, DeltaChannel, MessagesAnnotation, START, StateGraph, interrupt, messagesDeltaReducer } from "@langchain/langgraph";
import { CausewaySaver, StaleResume, graphHandler } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { clientOf, edges, until } from "./cluster.mjs";

const client = clientOf(edges[0]), texts = ({ messages }) => messages.map(({ text }) => text);
const yes = () => new Command({ resume: "yes" }), nothing = () => ({ messages: [] });

class Rebuilding extends CausewaySaver {
  async getTuple({ configurable: { thread_id, checkpoint_ns, checkpoint_id } }) {
    await new Promise((resolve) => setImmediate(resolve));
    return super.getTuple({ configurable: { thread_id, checkpoint_ns, checkpoint_id } });
  }
}

function till({ subclass, delta, breakpoint, keepApprovals } = {}) {
  const id = randomUUID(), chat = client.session(id, { open: { labels: { test: id } } }), config = { configurable: { thread_id: id } }, paid = [];
  const pay = ({ messages }) => {
    const amount = messages.at(-1).text;
    if (!breakpoint) interrupt(amount);
    paid.push(amount);
    return { messages: [new AIMessage(`paid ${amount}`)] };
  };
  const checkpointer = new (subclass ? Rebuilding : CausewaySaver)(client, { prefix: "", keepApprovals });
  const graph = new StateGraph(delta ? Annotation.Root({ messages: new DeltaChannel(messagesDeltaReducer) }) : MessagesAnnotation)
    .addNode("pay", pay).addEdge(START, "pay").compile({ checkpointer, interruptBefore: breakpoint ? ["pay"] : [] });
  const asked = async () => (await graph.getState(config)).tasks[0]?.interrupts[0]?.value;
  return { id, graph, config, paid, asked, say: (content) => chat.append({ id: content, role: "user", content }) };
}

/** Has the graph pause at 20, and the customer write 2000. */
async function paused(options) {
  const made = till(options);
  await made.say("20");
  await made.graph.invoke(nothing(), made.config);
  await made.say("2000");
  return made;
}

for (const kind of ["plain", "keepApprovals", "subclass", "delta", "updated", "delta updated", "exit"].flatMap((one) => [one, `${one} breakpoint`])) {
  test(`a later message gets a run of its own: ${kind}`, async () => {
    const options = Object.fromEntries(kind.split(" ").map((name) => [name, true])), { graph, config } = await paused(options);
    assert.deepEqual(texts((await graph.getState(config)).values), ["20", "2000"]);
    if (options.updated) await graph.updateState(config, nothing(), START);
    const resumed = await graph.invoke(options.breakpoint ? null : yes(), { ...config, durability: options.exit ? "exit" : "async" });
    assert.deepEqual(texts(resumed), ["20", "paid 20"]);
    assert.deepEqual(texts(await graph.invoke(nothing(), config)), ["20", "paid 20", "2000"]);
  });
}

test("new input gets the later message", async () => {
  const { graph, config, asked } = await paused();
  await graph.invoke(nothing(), config);
  assert.equal(await asked(), "2000");
});

test("new input that cannot get the later message is an error", async () => {
  const { graph, config, asked, id } = await paused({ delta: true });
  await assert.rejects(graph.invoke(nothing(), config), /new_input/);
  await graph.invoke(nothing(), { configurable: { thread_id: id, new_input: true } });
  assert.equal(await asked(), "2000");
});

for (const [method, body, amount] of [["PATCH", { content: "99" }, "99"], ["DELETE", undefined, "20"]]) {
  test(`a message needs a new approval after ${method}`, async () => {
    const { id, graph, config, paid, asked } = await paused();
    await graph.invoke(nothing(), config);
    await client.call(method, `/v1/spaces/default/sessions/${id}/messages/2000`, { body });
    await assert.rejects(graph.invoke(yes(), config), StaleResume);
    await graph.invoke(nothing(), config);
    assert.equal(await asked(), amount);
    await graph.invoke(yes(), config);
    assert.deepEqual(paid, [amount]);
  });
}

test("a graph without the known channels is refused", () => {
  assert.throws(() => graphHandler({ ...till().graph, channels: {} }), /lacks the channels/);
});

test("a resume that is not recognised runs nothing", async () => {
  const { graph, config, paid } = await paused(), saver = graph.checkpointer, read = saver.getTuple.bind(saver);
  saver.getTuple = ({ configurable }) => read({ configurable });
  await assert.rejects(graph.invoke(yes(), config), /could not see that this run resumes/);
  assert.deepEqual(paid, []);
});

for (const keepApprovals of [false, true]) {
  test(`a user's handler gets the later question again, with keepApprovals ${keepApprovals}`, async (t) => {
    const { id, graph, config, paid, asked, say } = till({ keepApprovals }), stop = new AbortController(), handled = [];
    const handler = async ({ question }) => {
      if (!await asked()) await graph.invoke(nothing(), config);
      handled.push(question.id);
      return "";
    };
    const serving = serve(client, handler, { label: `test=${id}`, signal: stop.signal });
    t.after(() => { stop.abort(); return serving; });
    for (const amount of ["20", "2000"]) {
      await say(amount);
      await until(() => handled.includes(amount));
    }
    await graph.invoke(yes(), config);
    await until(async () => await asked() === "2000");
    assert.deepEqual(paid, ["20"]);
  });
}
