// The gate of a graph's tools: a call runs only as staff have decided, and the record has only what was seen.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AIMessage, ToolMessage } from "@langchain/core/messages";
import { Command, END, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { ToolNode, toolsCondition } from "@langchain/langgraph/prebuilt";
import { createAgent, humanInTheLoopMiddleware, tool } from "langchain";
import { z } from "zod";
import { CausewaySaver, graphHandler, toolClaims } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { claim } from "../../client/js/gate.js";
import { changesOf, checkChange, duringCut, lenient } from "./approvals.mjs";
import { clientOf, edges, until } from "./cluster.mjs";

/** Makes a call for each word like "refund:5", and repeats the results. */
class Cashier extends BaseChatModel {
  _llmType() { return "scripted"; }
  bindTools() { return this; }
  calls(text) { return text.split(" ").map((word) => word.split(":")).map(([name, n]) => ({ id: `call-${n}`, name, args: { euros: Number(n) } })); }

  async _generate(messages) {
    const results = messages.filter(({ type }) => type === "tool").map(({ text }) => text), isDone = messages.at(-1).type === "tool";
    const message = new AIMessage(isDone ? { content: `done: ${results.join(" ")}` } : { content: "", tool_calls: this.calls(messages.at(-1).text) });
    return { generations: [{ text: "", message }] };
  }
}

/** Passes the question on to the tool delegate. */
class Dispatcher extends Cashier {
  calls(task) { return [{ id: "d", name: "delegate", args: { task } }]; }
}

/** @param {import("node:test").TestContext} t @param {any} options */
function bankOf(t, { id = crypto.randomUUID(), asks = () => true, keepApprovals = true, schema = /** @type {any} */ (z.object({ euros: z.number() })), ...options } = {}) {
  const client = clientOf(edges[0]), session = client.session(id), paid = [], errors = [];
  const checkpointer = new CausewaySaver(client, { prefix: "", keepApprovals }), gate = toolClaims(checkpointer, { tools: ["refund"], ...options });
  const refund = tool(({ euros }) => (asks() && paid.push(euros) ? `paid ${euros}` : "declined"), { name: "refund", description: "", schema });
  const tools = [refund, tool(() => "in stock", { name: "stock", description: "", schema })];
  const agent = (middleware, more = { checkpointer }) => createAgent({ model: new Cashier({}), tools, middleware, ...more });
  const flat = ({ review = /** @type {any} */ (() => ({})), gated = true } = {}) => new StateGraph(MessagesAnnotation)
    .addNode("model", async ({ messages }) => ({ messages: [await new Cashier({}).invoke(messages)] }))
    .addNode("review", review).addNode("tools", new ToolNode(gated ? gate.wrapTools(tools) : tools))
    .addEdge(START, "model").addConditionalEdges("model", toolsCondition, { tools: "review", [END]: END }).addEdge("review", "tools").addEdge("tools", "model");
  const delegate = tool(async ({ task }) => (await agent([gate], /** @type {any} */ ({})).invoke({ messages: [{ role: "user", content: task }] })).messages.at(-1).text,
    { name: "delegate", description: "", schema: z.object({ task: z.string() }) });
  const around = (inner) => new StateGraph(MessagesAnnotation).addNode("inner", inner.compile()).addEdge(START, "inner").compile({ checkpointer });
  /** @type {Record<string, (more?: any) => any>} */
  const shapes = {
    flat: (more) => flat(more).compile({ checkpointer }),
    agent: () => agent([gate]),
    subgraph: (more) => around(flat(more)),
    delegate: (middleware = [gate]) => createAgent({ model: new Dispatcher({}), tools: [delegate], middleware, checkpointer }),
  };
  const eventually = async (read) => {
    let found;
    await until(async () => {
      found = await read();
      return errors.length || found;
    });
    assert.deepEqual(errors, []);
    return found;
  };
  const start = (graph, more = undefined) => {
    const stop = new AbortController();
    const serving = serve(client, graphHandler(graph, more), { name: "agent", label: `test=${id}`, signal: stop.signal, onError: (error) => errors.push(error) });
    const end = () => { stop.abort(); return serving; };
    t.after(end);
    return end;
  };
  const waiting = (count = 1) => eventually(async () => {
    const found = (await session.approvals({ open: true })).filter(({ decision }) => !decision);
    return found.length === count && found;
  });
  return {
    id, session, paid, gate, agent, around, shapes, start, waiting, eventually, config: { configurable: { thread_id: id } },
    async ask(graph, content) {
      await session.open({ labels: { test: id } });
      await session.append({ id: "q", role: "user", content });
      return start(graph);
    },
    /** Decides by the proposed amount. Any verdict but a word is the changed amount. */
    async decide(verdicts) {
      for (const { call, arguments: { euros } } of await waiting(Object.keys(verdicts).length)) {
        const verdict = verdicts[euros];
        await (["approve", "refuse"].includes(verdict) ? session.decide(call, verdict) : session.decide(call, "change", { arguments: { euros: verdict } }));
      }
    },
    outcomes: () => eventually(async () => {
      const all = /** @type {any[]} */ (await session.approvals());
      return all.every(({ outcome }) => outcome) && all.map(({ arguments: asked, outcome }) => [asked?.euros, outcome.state, outcome.arguments?.euros].filter(Boolean).join(" ")).sort();
    }),
    answer: () => eventually(async () => (await session.messages()).messages.find((one) => one.id === "answer-to-q")?.content),
    failure: () => eventually(async () => (await session.approvals({ open: true })).find(({ failure }) => failure)?.failure.reason),
  };
}

const approve = ["refund"], saysApprove = () => interrupt("Refund?") === "approve";
const cap = { name: "cap", wrapToolCall: (request, run) => run({ ...request, toolCall: { ...request.toolCall, args: { euros: Math.min(request.toolCall.args.euros, 50) } } }) };

function reviewEach({ messages }) {
  for (const { args } of messages.at(-1).tool_calls) interrupt(args);
  return {};
}

for (const shape of ["flat", "agent", "subgraph", "delegate"]) {
  test(`each call follows its own verdict: ${shape}`, async (t) => {
    const bank = bankOf(t, { approve });
    await bank.ask(bank.shapes[shape](), "refund:5 refund:900 refund:70 stock:1");
    await bank.decide({ 5: "approve", 900: "refuse", 70: 7 });
    assert.deepEqual([await bank.outcomes(), bank.paid.sort()], [["5 ran 5", "70 ran 7", "900 refused"], [5, 7]]);
    assert.match(await bank.answer(), /refused/);
  });
}

test("the value of a resume decides nothing", async (t) => {
  const bank = bankOf(t, { approve }), graph = bank.shapes.flat();
  await graph.invoke({ messages: ["refund:5"] }, bank.config);
  assert.ok((await graph.invoke(new Command({ resume: "approve" }), bank.config)).__interrupt__);
  await bank.decide({ 5: 4 });
  await graph.invoke(null, bank.config);
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 ran 4"], [4]]);
});

for (const shape of ["flat", "agent"]) {
  test(`a change that the tool rejects has not run: ${shape}`, async (t) => {
    const bank = bankOf(t, { approve });
    await bank.ask(bank.shapes[shape](), "refund:200");
    await bank.decide({ 200: "20,50" });
    assert.deepEqual([await bank.outcomes(), bank.paid], [["200 dropped"], []]);
  });

  test(`a change runs exactly or not at all: ${shape}`, async (t) => {
    for (const [change, expected] of changesOf("euros")) {
      const bank = bankOf(t, { approve, schema: lenient("euros") }), stop = await bank.ask(bank.shapes[shape](), "refund:1");
      await bank.session.decide((await bank.waiting())[0].call, "change", { arguments: change });
      await checkChange(bank.session, expected, bank.paid, await bank.answer());
      await stop();
    }
  });
}

test("a tool that fails has run", async (t) => {
  const bank = bankOf(t, { approve, asks: () => { throw new Error("the bank is down"); } });
  await bank.ask(bank.shapes.flat(), "refund:5");
  await bank.decide({ 5: "approve" });
  assert.deepEqual(await bank.outcomes(), ["5 ran 5"]);
});

test("a call whose agent has died is unknown", async (t) => {
  const bank = bankOf(t, { approve }), graph = bank.shapes.flat();
  await graph.invoke({ messages: ["refund:5"] }, bank.config);
  const [{ call, message }] = await bank.waiting();
  await bank.decide({ 5: "approve" });
  await bank.session.claim("-", { tool: "langgraph.call", arguments: { call, of: message }, by: "dead" });
  await graph.invoke(null, bank.config);
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 unknown"], []]);
});

test("the run goes on after a deadline", (t) => Promise.all([true, false].map(async (keepApprovals) => {
  const bank = bankOf(t, { approve, within: 500, keepApprovals });
  await bank.ask(bank.shapes.flat(), "refund:5 refund:6");
  assert.match(await bank.answer(), /^done:( This call was not run, because its approval has expired\.){2}$/);
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 expired", "6 expired"], []]);
})).then(() => {}));

for (const [place, graphOf] of Object.entries({ "a ToolNode": ({ flat }) => flat(), "the tool of an agent without the gate": ({ delegate }) => delegate([]) })) {
  test(`an outage does not use up an approval in ${place}`, async (t) => {
    const bank = bankOf(t, { approve }), sessions = Object.getPrototypeOf(bank.session);
    await bank.ask(graphOf(bank.shapes), "refund:5");
    await bank.waiting();
    await duringCut(bank.session, async () => {
      const { mock } = t.mock.method(sessions, "claim");
      await bank.decide({ 5: "approve" });
      await until(() => mock.callCount() > 3); // the gate has given up, and serve asks again
      assert.deepEqual(bank.paid, []);
    });
    assert.deepEqual([await bank.outcomes(), bank.paid], [["5 ran 5"], [5]]);
  });
}

test("an outage does not use up the review of all calls", async (t) => {
  const bank = bankOf(t), sessions = Object.getPrototypeOf(bank.session);
  await bank.ask(bank.shapes.flat({ review: () => void interrupt("All?") }), "refund:5 refund:6");
  const [{ call }] = await bank.waiting();
  await duringCut(bank.session, async () => {
    const { mock } = t.mock.method(sessions, "claim");
    await bank.session.decide(call, "approve");
    await until(() => mock.callCount() > 6); // the gate has given up, and serve asks again
  });
  assert.deepEqual([await bank.answer(), await bank.outcomes()], ["done: paid 5 paid 6", ["handed"]]);
});

test("a run whose approval has expired is answered, although its agent died after the tools", async (t) => {
  const bank = bankOf(t, { approve, within: 1 }), graph = bank.shapes.flat();
  await bank.session.open({ labels: { test: bank.id } });
  await graph.invoke({ messages: [{ role: "user", content: "refund:5" }] }, bank.config);
  await bank.outcomes();
  const { mock } = t.mock.method(graph.checkpointer, "put", () => Promise.reject(new Error("died")));
  await assert.rejects(graph.invoke(null, bank.config));
  mock.restore();
  await bank.session.append({ id: "q", role: "user", content: "stock:1" });
  bank.start(bank.shapes.flat());
  assert.match(await bank.answer(), /in stock/);
});

test("staff see what a middleware lets through", async (t) => {
  const bank = bankOf(t, { approve });
  await bank.ask(bank.agent([cap, bank.gate]), "refund:900");
  await bank.decide({ 50: 500 });
  await bank.decide({ 50: "approve" });
  assert.deepEqual([await bank.answer(), bank.paid], ["done: paid 50", [50]]);
});

test("a middleware behind the gate cannot change the call", async (t) => {
  const bank = bankOf(t, { approve });
  await bank.ask(bank.agent([bank.gate, cap]), "refund:900");
  await bank.decide({ 900: "approve" });
  assert.match(await bank.failure(), /last middleware/);
  assert.deepEqual(bank.paid, []);
});

test("a call that a later middleware answers is not recorded as run", async (t) => {
  const bank = bankOf(t, { approve }), guard = { name: "guard", wrapToolCall: ({ toolCall }) => new ToolMessage({ content: "no", tool_call_id: toolCall.id }) };
  await bank.ask(bank.agent([bank.gate, guard]), "refund:5");
  await bank.decide({ 5: "approve" });
  assert.deepEqual(await bank.outcomes(), ["5 handed 5"]);
});

test("interrupts in parallel tools fail until the gate asks", async (t) => {
  const bank = bankOf(t, { asks: saysApprove }), end = await bank.ask(bank.shapes.flat({ gated: false }), "refund:5 refund:900");
  await bank.session.decide((await bank.waiting())[0].call, "approve");
  assert.match(await bank.failure(), /option approve/);
  await end();
  const mended = bankOf(t, { id: bank.id, approve });
  mended.start(mended.shapes.flat());
  await mended.decide({ 5: "approve", 900: "refuse" });
  assert.deepEqual([await mended.outcomes(), bank.paid, mended.paid], [["5 ran 5", "900 refused", "dropped"], [], [5]]);
});

test("a program is told of interrupts in parallel tools", async (t) => {
  const bank = bankOf(t, { asks: saysApprove });
  const { messages } = await bank.shapes.flat().invoke({ messages: ["refund:5 refund:900"] }, bank.config);
  assert.match(messages.at(-1).text, /option approve/);
});

test("the only call of a node that asks gets its answer", async (t) => {
  const bank = bankOf(t, { asks: saysApprove });
  await bank.ask(bank.shapes.flat(), "stock:1 refund:5");
  await bank.decide({ 5: 4 });
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 ran 4"], [4]]);
});

for (const [gated, verdict, outcome, paid] of /** @type {const} */ ([[true, 5, "90 ran 5", [5]], [false, 5, "90 handed 5", [5]], [false, "refuse", "90 refused", []]])) {
  test(`a review in a subgraph: ${outcome}`, async (t) => {
    const bank = bankOf(t);
    await bank.ask(bank.shapes.subgraph({ review: reviewEach, gated }), "refund:90");
    await bank.decide({ 90: verdict });
    assert.deepEqual([await bank.outcomes(), bank.paid], [[outcome], paid]);
    assert.match(await bank.answer(), paid.length ? /paid 5/ : /refused/);
  });
}

for (const [verdict, outcome, paid] of /** @type {const} */ ([["approve", "handed", [5, 6]], ["refuse", "refused", []]])) {
  test(`a review of all calls: ${verdict}`, async (t) => {
    const bank = bankOf(t);
    await bank.ask(bank.shapes.subgraph({ review: () => interrupt("All?") && {} }), "refund:5 refund:6");
    await bank.session.decide((await bank.waiting())[0].call, verdict);
    assert.deepEqual([await bank.outcomes(), bank.paid.sort()], [[outcome], paid]);
  });
}

test("an approved call behind a refused one is listed", async (t) => {
  const bank = bankOf(t);
  await bank.ask(bank.shapes.flat({ review: reviewEach, gated: false }), "refund:5 refund:900");
  await bank.decide({ 5: "approve" });
  await bank.decide({ 900: "refuse" });
  assert.match(await bank.failure(), /option approve/);
  await bank.session.closeApproval("call-5", "dropped");
  assert.match(await bank.answer(), /refused/);
  assert.deepEqual(bank.paid, []);
});

for (const [responseSchema, verdict, answer] of /** @type {const} */ ([[undefined, "refuse", "false"], [z.boolean(), "approve", "true"]])) {
  test(`a plain question of a subgraph gets ${answer}`, async (t) => {
    const bank = bankOf(t), ask = () => ({ messages: [new AIMessage(String(interrupt("Send?", { responseSchema })))] });
    await bank.ask(bank.around(new StateGraph(MessagesAnnotation).addNode("ask", ask).addEdge(START, "ask")), "report");
    await bank.session.decide((await bank.waiting())[0].call, verdict);
    assert.equal(await bank.answer(), answer);
  });
}

test("an answer of another shape uses nothing up", async (t) => {
  const bank = bankOf(t, { asks: () => interrupt("Refund?", { responseSchema: z.object({ approved: z.boolean() }) }).approved });
  const end = await bank.ask(bank.shapes.agent(), "refund:5");
  await bank.decide({ 5: "approve" });
  assert.match(await bank.failure(), /option resume/);
  await end();
  bank.start(bank.shapes.agent(), { resume: () => ({ approved: true }) });
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 ran 5"], [5]]);
});

for (const interruptMode of /** @type {const} */ (["batched", "per_call"])) {
  test(`a forbidden change uses nothing up: ${interruptMode}`, async (t) => {
    const bank = bankOf(t), fixed = humanInTheLoopMiddleware({ interruptOn: { refund: { allowedDecisions: ["approve", "reject"] } }, interruptMode });
    await bank.ask(bank.agent([fixed]), "refund:200");
    await bank.decide({ 200: 20 });
    assert.match(await bank.failure(), /allow/);
    assert.deepEqual(bank.paid, []);
  });
}

test("an approval that was read as expired does not wait until that is stored", async (t) => {
  const { session } = bankOf(t);
  await session.open();
  const approval = await session.askApproval("c", { tool: "refund", arguments: {}, within: 60_000 });
  const told = async (more) => (await claim(session, { call: "c", of: "m", approval: { ...approval, ...more } })).result;
  assert.match(await told({ outcome: { state: "expired" } }), /has expired/);
  assert.match(await told({}), /waits for a reviewer/);
  await session.closeApproval("c", "dropped");
  assert.match(await told({}), /was cancelled/);
});

test("a change does not reach a later call with its id in a subgraph", async (t) => {
  class Twice extends Cashier {
    async _generate(messages) {
      const made = messages.filter(({ type }) => type === "tool").length, tool_calls = made < 2 ? [{ id: "c", name: "refund", args: { euros: 5 + made } }] : [];
      return { generations: [{ text: "", message: new AIMessage({ content: "", tool_calls }) }] };
    }
  }
  const bank = bankOf(t, { asks: saysApprove });
  await bank.ask(bank.around({ compile: () => bank.agent([], /** @type {any} */ ({ model: new Twice({}) })).graph }), "Twice.");
  await bank.decide({ 5: 2 });
  await bank.decide({ 6: "approve" });
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 handed 2", "6 handed 6"], [2, 6]]);
});

test("a subgraph does not get an answer twice after a crash", async (t) => {
  const bank = bankOf(t), graph = bank.shapes.subgraph({ review: reviewEach }), { checkpointer } = graph, { putWrites } = checkpointer;
  const end = await bank.ask(graph, "refund:5 refund:900");
  await bank.waiting();
  await end();
  await bank.decide({ 5: "approve" });
  // The subgraph stores its next question, and the root graph does not.
  const { mock } = t.mock.method(checkpointer, "putWrites", async (config, writes, ...rest) => {
    if (config.configurable.checkpoint_ns || writes.every(([channel]) => channel !== "__interrupt__")) await putWrites.call(checkpointer, config, writes, ...rest);
  });
  const [{ interrupts: [{ id }] }] = (await graph.getState(bank.config)).tasks;
  await graph.invoke(new Command({ resume: { [id]: "approve" } }), bank.config);
  mock.restore();
  const takeover = await bank.session.takeOver("Ann").then(() => bank.session.document());
  await graphHandler(graph)(/** @type {any} */ ({ session: bank.session, id: "answer-to-q", document: takeover, attempt: 1,
    approvals: await bank.session.approvals(), signal: new AbortController().signal, write() {} }));
  await bank.session.handBack("Ann"); // the run has waited, because a subgraph cannot be stopped before its model
  bank.start(graph);
  await bank.eventually(async () => bank.paid.length || (await bank.session.approvals()).length === 2);
  assert.deepEqual(bank.paid, []);
  await bank.decide({ 900: "approve" });
  assert.deepEqual(await bank.outcomes(), ["5 ran 5", "900 ran 900"]);
});

test("a run that is stopped while its call is granted uses nothing up", async (t) => {
  const bank = bankOf(t, { approve }), graph = bank.shapes.agent(), stop = new AbortController();
  await graph.invoke({ messages: [{ role: "user", content: "refund:5" }] }, bank.config);
  await bank.decide({ 5: "approve" });
  const sessions = Object.getPrototypeOf(bank.session), { claim: send } = sessions, completed = t.mock.method(sessions, "complete");
  const { mock } = t.mock.method(sessions, "claim", function (...given) { return send.apply(this, given).finally(() => stop.abort()); });
  await assert.rejects(graph.invoke(null, { ...bank.config, signal: stop.signal }));
  mock.restore();
  await until(() => completed.mock.calls[0]?.result);
  await graph.invoke(null, bank.config);
  assert.deepEqual([await bank.outcomes(), bank.paid], [["5 ran 5"], [5]]);
});
