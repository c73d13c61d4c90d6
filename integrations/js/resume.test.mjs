// A paused run resumes on the state at which it paused, and later messages are answered afterwards.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AIMessage, HumanMessage } from "@langchain/core/messages";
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

function till({ subclass, delta, breakpoint, keepApprovals, id = randomUUID(), paid = [] } = {}) {
  const chat = client.session(id, { open: { labels: { test: id } } }), config = { configurable: { thread_id: id } };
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

const change = (id, message, body) => client.call(body ? "PATCH" : "DELETE", `/v1/spaces/default/sessions/${id}/messages/${message}`, { body });

for (const kind of ["plain", "delta", "updated", "delta updated", "exit"].flatMap((one) => [one, `${one} breakpoint`])) {
  for (const [body, amount] of [[{ content: "99" }, "99"], [undefined, "20"]]) {
    test(`a message needs a new approval after ${body ? "an edit" : "a redaction"}: ${kind}`, async () => {
      const options = Object.fromEntries(kind.split(" ").map((name) => [name, true])), { id, graph, config, paid } = await paused(options);
      const run = { ...config, durability: options.exit ? "exit" : "async" };
      const ask = () => graph.invoke(nothing(), { ...run, configurable: { thread_id: id, new_input: options.delta || options.exit } });
      await change(id, "2000", { content: "5" });
      await ask();
      await change(id, "2000", body);
      if (options.updated) await graph.updateState(config, nothing(), START);
      await graph.invoke(null, run);
      await assert.rejects(graph.invoke(options.breakpoint && !options.exit ? new Command({ update: nothing() }) : yes(), run), StaleResume);
      const { next, metadata } = await graph.getState(config);
      assert.deepEqual([paid, next, metadata.edited], [[], ["pay"], ["2000"]]);
      await ask();
      await till({ ...options, id, paid }).graph.invoke(options.breakpoint ? null : yes(), run);
      assert.deepEqual(paid, [amount]);
    });
  }
}

for (const delta of [false, true]) {
  test(`edits that change nothing of the run refuse no resume, with delta ${delta}`, async () => {
    const { id, graph, paid, config, say } = await paused({ delta });
    await change(id, "2000", { content: "5" });
    await graph.invoke(nothing(), { configurable: { thread_id: id, new_input: true } });
    for (const [message, content] of [["20", "20"], ["2000", "5"]]) await change(id, message, { content, metadata: { seen: true } });
    await say("7");
    await change(id, "7", { content: "8" });
    await till({ delta, id, paid }).graph.invoke(yes(), config);
    assert.deepEqual(paid, ["5"]);
  });
}

for (const again of [false, true]) {
  test(`the approver corrects a message${again ? ", and the customer edits it again" : ""}`, async () => {
    const { id, graph, config, paid } = await paused({ breakpoint: true });
    await change(id, "20", { content: "99" });
    await graph.updateState(config, { messages: [new HumanMessage({ id: "20", content: "15" })] }, START);
    await graph.updateState(config, nothing(), START);
    if (again) await change(id, "20", { content: "99" });
    await till({ breakpoint: true, id, paid }).graph.invoke(null, config);
    assert.deepEqual(paid, again ? [] : ["15"]);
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
