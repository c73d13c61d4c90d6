// Agents of LangChain's createAgent, and threads that are large, carried or written by earlier releases.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AIMessage, AIMessageChunk, HumanMessage, RemoveMessage, ToolMessage } from "@langchain/core/messages";
import { ChatGenerationChunk } from "@langchain/core/outputs";
import { Annotation, Command, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { createAgent, createMiddleware, humanInTheLoopMiddleware, summarizationMiddleware, tool } from "langchain";
import { z } from "zod";
import { AmbiguousResume, CausewaySaver, StaleResume, graphHandler, toolClaims } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { clientOf, door, edges, link, until } from "./cluster.mjs";

const client = clientOf(edges[0]), thread = (thread_id) => ({ configurable: { thread_id } });
const saverAt = (site = 0) => new CausewaySaver(clientOf(edges[site]), { prefix: "" });
const texts = ({ messages }) => messages.map(({ text }) => text);
const stored = async (id) => (await client.session(id).messages()).messages;

/** Calls the tool T with X for the message "T:X", and answers anything else. Like a provider, it refuses a call without a result. */
class Model extends BaseChatModel {
  prompts = [];
  _llmType() { return "scripted"; }
  bindTools() { return this; }

  reply(messages) {
    this.prompts.push(texts({ messages }));
    assert.deepEqual(messages.flatMap(({ tool_calls = [] }) => tool_calls.map(({ id }) => id)), messages.flatMap((one) => one.tool_call_id ?? []));
    const last = messages.at(-1), [name, what] = last.text.split(":");
    return what && last.type === "human" ? { content: "", tool_calls: [{ name, args: { what }, id: `call-${what}` }] } : { content: `re ${last.text.slice(0, 20)}` };
  }

  async _generate(messages) { return { generations: [{ text: "", message: new AIMessage(this.reply(messages)) }] }; }

  async *_streamResponseChunks(messages, _, run) {
    const message = new AIMessageChunk(this.reply(messages)), chunk = new ChatGenerationChunk({ text: message.text, message });
    yield chunk;
    await run?.handleLLMNewToken(chunk.text, undefined, undefined, undefined, undefined, { chunk });
  }
}

function shop(checkpointer, middleware = [], ran = []) {
  const model = new Model({}), schema = z.object({ what: z.string() });
  const pay = tool(({ what }) => `paid ${what}, receipt ${ran.push(what)}`, { name: "pay", description: "Pays.", schema });
  const sign = tool(({ what }) => `signed ${ran.push(`${what} ${interrupt("sure?")}`)}`, { name: "sign", description: "Asks first.", schema });
  return { model, ran, agent: createAgent({ model, tools: [pay, sign], middleware, checkpointer }) };
}

const approvals = () => humanInTheLoopMiddleware({ interruptOn: { pay: true } });
const approve = () => new Command({ resume: { decisions: [{ type: "approve" }] } });

/** Serves a new session with some questions in it, until the test ends. */
async function served(t, handler, ...questions) {
  const id = randomUUID(), stop = new AbortController(), chat = client.session(id, { open: { labels: { test: id } } }), turns = [];
  const ask = (content) => chat.append({ id: content, role: "user", content });
  for (const question of questions) await ask(question);
  const noted = (turn) => handler(turn).finally(() => turns.push(turn.question.id));
  const serving = serve(client, noted, { label: `test=${id}`, signal: stop.signal, onError: (error) => t.diagnostic(error.message) });
  const end = () => { stop.abort(); return serving; };
  t.after(end);
  const answer = async (question) => {
    const find = async () => (await stored(id)).find((one) => one.id === `answer-to-${question}`);
    await until(find);
    return (await find()).content;
  };
  return { id, chat, ask, answer, turns, end };
}

for (const [failures, want] of [[1, "re paid 5, receipt 1"], [9, "re This call has no res"]]) {
  test(`the handler outlasts a tool that fails ${failures} times`, async (t) => {
    let left = failures;
    const failing = createMiddleware({ name: "failing", wrapToolCall: (request, run) => (left-- > 0 ? assert.fail("timeout") : run(request)) });
    const { ask, answer } = await served(t, graphHandler(shop(saverAt(), [failing]).agent), "pay:5");
    assert.equal(await answer("pay:5"), want);
    await ask("hello");
    assert.equal(await answer("hello"), "re hello");
  });
}

test("the handler streams, and answers waiting messages together", async (t) => {
  const { agent, model } = shop(saverAt()), handler = graphHandler(agent), words = [];
  const { id, turns } = await served(t, (turn) => handler({ ...turn, write: (some) => words.push(some) }), "a", "b", "c");
  await until(() => turns.length === 3);
  assert.deepEqual([model.prompts, words.join(""), (await stored(id)).map((one) => one.id)], [[["a", "b", "c"]], "re c", ["a", "b", "c", "answer-to-a"]]);
});

test("a saver of another space is refused", async () => {
  const handler = graphHandler(shop(saverAt()).agent);
  await assert.rejects(serve(client, handler, { space: "other" }), /the same space/);
  await assert.rejects(handler({ session: { id: "s", space: "other" } }), /the same space/);
});

test("a message while an approval waits closes the call", async (t) => {
  const { agent, ran } = shop(saverAt(), [approvals()]), { ask, answer, turns } = await served(t, graphHandler(agent), "pay:5");
  await until(() => turns.length);
  await ask("hello");
  assert.deepEqual([await answer("hello"), ran], ["re hello", []]);
});

test("people see neither a blocked answer nor a summary", async () => {
  const afterModel = ({ messages }) => ({ messages: [new RemoveMessage({ id: messages.at(-1).id }), new AIMessage("no comment")] });
  const summaries = summarizationMiddleware({ model: new Model({}), trigger: { messages: 4 }, keep: { messages: 2 } });
  const id = randomUUID(), { agent } = shop(saverAt(), [createMiddleware({ name: "guardrail", afterModel }), summaries]);
  for (const text of ["a", "b", "c"]) await agent.invoke({ messages: [new HumanMessage(text)] }, thread(id));
  assert.match((await agent.graph.getState(thread(id))).values.messages[0].text, /summary/i);
  assert.deepEqual((await stored(id)).map(({ content }) => content), ["a", "no comment", "b", "no comment", "c", "no comment"]);
});

test("a handler that ignores its signal stores no answer after a takeover", async (t) => {
  let turn;
  const afterModel = async () => {
    await client.session(turn.session.id).takeOver("Bea");
    await until(() => turn.signal.aborted);
  };
  const { agent } = shop(saverAt(), [createMiddleware({ name: "slow", afterModel })]);
  const { id, turns } = await served(t, async (given) => { await agent.invoke({ messages: [] }, thread((turn = given).session.id)); }, "hello");
  await until(() => turns.length);
  assert.deepEqual((await stored(id)).map(({ content }) => content), ["hello"]);
});

test("a claimed call runs once, also after an interrupt in the tool", async () => {
  const id = randomUUID(), ran = [], [one, two] = [0, 1].map(saverAt).map((saver) => shop(saver, [approvals(), toolClaims(saver)], ran).agent);
  await one.invoke({ messages: [new HumanMessage("pay:5")] }, thread(id));
  const { config } = await one.graph.getState(thread(id));
  await until(async () => (await two.graph.getState(thread(id))).tasks[0]?.interrupts.length);
  await one.invoke(approve(), config);
  assert.match(texts(await two.invoke(approve(), config)).at(-2), /receipt 1|begun before/);
  await one.invoke({ messages: [new HumanMessage("sign:7")] }, thread(`${id}-2`));
  await one.invoke(new Command({ resume: "yes" }), thread(`${id}-2`));
  assert.deepEqual(ran, ["5", "7 yes"]);
});

const keeper = () => new CausewaySaver(client, { prefix: "", keepApprovals: true }), resume = (value) => new Command({ resume: value });
const listed = async (id, site = 0) => (await clientOf(edges[site]).waitingSessions({ limit: 1000 })).waiting.find((one) => one.id === id)?.reasons ?? [];
const order = ({ messages }) => ({ messages: [new AIMessage(messages.at(-1).text === "order" ? `ordered ${interrupt("sure?")}` : `re ${messages.at(-1).text}`)] });
const desk = (checkpointer) => new StateGraph(MessagesAnnotation).addNode("order", order).addEdge(START, "order").compile({ checkpointer });
const gate = (checkpointer) => new StateGraph(MessagesAnnotation).addNode("order", order).addNode("gate", () => ({})).addEdge("gate", "order")
  .addConditionalEdges(START, ({ messages }) => (messages.at(-1).text === "open" ? "gate" : "order")).compile({ checkpointer, interruptBefore: ["gate"] });

const synced = (id) => until(async () => {
  const [one, two] = await Promise.allSettled(edges.map((edge) => clientOf(edge).session(id).document()));
  return one.value && one.value.version === two.value?.version;
});

/** Does something while the first site is cut off. The session is in sync before and after. */
async function apart(id, work) {
  await synced(id);
  await link(1, false);
  const result = await work().finally(() => link(1, true));
  await synced(id);
  return result;
}

for (const [build, question, decision, want] of [
  [(saver) => shop(saver, [approvals()]).agent, "pay:5", approve(), "re paid 5, receipt 1"],
  [(saver) => shop(saver).agent, "sign:5", resume("yes"), "re signed 1"],
  [desk, "order", resume("yes"), "ordered yes"],
  [gate, "open", null, "re open"],
]) {
  test(`the approval of ${question} outlasts messages and a cut`, async (t) => {
    const { id, ask, answer, turns } = await served(t, graphHandler(build(keeper()))), office = build(saverAt(1)); // without the option
    const askAndWait = (text) => ask(text).then(() => until(() => turns.includes(text)));
    await askAndWait(question);
    await askAndWait("hello");
    await apart(id, async () => {
      await askAndWait("anyone");
      assert.deepEqual([await listed(id, 0), await listed(id, 1)], [["approval"], ["approval"]]);
      assert.ok(texts((await (office.graph ?? office).getState(thread(id))).values).includes("hello"));
      await office.invoke(decision, thread(id));
      assert.deepEqual(await listed(id, 1), []);
    });
    assert.deepEqual([await answer(question), await answer("hello"), await listed(id)], [want, "re anyone", []]);
  });
}

test("a lost label comes back, and a program's own input ends a kept approval", async (t) => {
  const { id, chat: session, ask, turns, end } = await served(t, graphHandler(desk(keeper())), "order");
  await until(() => turns.length);
  await session.setWaiting("approval", false);
  await until(async () => (await listed(id)).length);
  await ask("hello");
  await until(() => turns.includes("hello"));
  await end();
  assert.deepEqual([texts(await desk(keeper()).invoke({ messages: [] }, thread(id))), await listed(id)], [["order", "hello", "re hello"], []]);
});

test("a cancelled approval leaves the list", async (t) => {
  const graph = desk(saverAt()), { id, ask, answer, turns } = await served(t, graphHandler(graph), "order");
  await until(() => turns.length);
  const [asked] = (await graph.getState(thread(id))).tasks[0].interrupts;
  assert.deepEqual(await listed(id), ["approval"]);
  await ask("hello");
  assert.deepEqual([await answer("hello"), await listed(id)], ["re hello", []]);
  await assert.rejects(graph.invoke(resume({ [asked.id]: "yes" }), thread(id)), StaleResume);
});

for (const [question, decision, want] of [["pay:5", approve().resume, "5"], ["sign:5", "yes", "5 yes"]]) {
  test(`an outage does not use up the approval of ${question}`, async () => {
    const id = randomUUID(), saver = keeper(), { agent, ran } = shop(saver, [approvals(), toolClaims(saver)]);
    await say(agent, id, "hello");
    await synced(id); // the core is reachable
    const [asked] = (await say(agent, id, question)).__interrupt__, decide = () => agent.invoke(resume({ [asked.id]: decision }), thread(id));
    await apart(id, () => assert.rejects(decide(), /the core cannot be asked/));
    assert.deepEqual([ran, await listed(id)], [[], ["approval"]]);
    if (decision.decisions) await assert.rejects(agent.invoke(resume({ decisions: [{ type: "reject" }] }), thread(id)), StaleResume);
    assert.deepEqual(ran, []);
    await decide();
    assert.deepEqual([ran, await listed(id)], [[want], []]);
  });
}

/** Has both edges write the space, so that neither decides its claims alone. */
async function shareSpace() {
  for (const edge of edges) {
    const id = randomUUID();
    await clientOf(edge).session(id, { open: {} }).append({ role: "user", content: "hello" });
    await synced(id);
  }
}

const linkIs = (attached) => until(async () => ((await (await fetch(`${edges[0]}/v1/status`)).json()).link.state === "attached") === attached);

test("a cut-off site runs the calls of its own agent", async () => {
  const id = randomUUID(), saver = saverAt(), { agent, ran } = shop(saver, [toolClaims(saver)]);
  await shareSpace();
  await say(agent, id, "hello");
  await apart(id, () => linkIs(false).then(() => say(agent, id, "pay:5")));
  assert.deepEqual(ran, ["5"]);
});

test("a call that both sites have runs at the connected one only", async () => {
  const id = randomUUID(), ran = [], [one, two] = [0, 1].map(saverAt).map((saver) => shop(saver, [approvals(), toolClaims(saver)], ran).agent);
  await shareSpace();
  await linkIs(true);
  await say(one, id, "pay:5");
  const found = await apart(id, async () => {
    await linkIs(false);
    await two.invoke(approve(), thread(id));
    return one.invoke(approve(), thread(id));
  });
  assert.match(texts(found).at(-2), /the site is offline/);
  assert.deepEqual(ran, ["5"]);
});

test("a resume that reaches no interrupt throws", async () => {
  const id = randomUUID(), graph = desk(keeper()), refuses = (value) => assert.rejects(graph.invoke(resume(value), thread(id)), StaleResume);
  await refuses("early");
  await say(graph, id, "order");
  await refuses({ ["f".repeat(32)]: "other" });
  await graph.invoke(resume("yes"), thread(id));
  await refuses("late");
  assert.deepEqual((await stored(id)).map(({ content }) => content), ["order", "ordered yes"]);
});

test("a resume by the id of another branch throws", async () => {
  const id = randomUUID(), one = desk(keeper()), two = desk(saverAt(1));
  await say(one, id, "hello");
  const [asked] = await apart(id, async () => (await say(one, id, "order").finally(() => say(two, id, "thanks"))).__interrupt__);
  const error = await one.invoke(resume({ [asked.id]: "yes" }), thread(id)).catch((thrown) => thrown);
  assert.ok(error instanceof AmbiguousResume);
  const state = await one.invoke(resume({ [asked.id]: "yes" }), { configurable: { thread_id: id, checkpoint_id: error.checkpointIds[0] } });
  assert.deepEqual([texts(state).at(-1), await listed(id)], ["ordered yes", []]);
});

for (const [again, want] of [
  [{ messages: [] }, "re This call has no res"],
  [null, "re paid 5, receipt 1"],
  [{ messages: [new ToolMessage({ content: "none", tool_call_id: "call-5" })] }, "re none"],
]) {
  test(`a user's handler answers "${want}" after a failed tool`, async (t) => {
    let left = 1;
    const failing = createMiddleware({ name: "failing", wrapToolCall: (request, run) => (left-- > 0 ? assert.fail("timeout") : run(request)) });
    const { agent, model } = shop(saverAt(), [failing]);
    const { id, turns } = await served(t, async ({ attempt, session }) => { await agent.invoke(attempt > 1 ? again : { messages: [] }, thread(session.id)); }, "pay:5");
    await until(() => turns.length > 1);
    assert.deepEqual([(await stored(id)).at(-1).content, model.prompts.length], [want, 2]);
  });
}

test("a user's handler gets a valid history after a takeover", async (t) => {
  let turn;
  const wrapToolCall = () => client.session(turn.session.id).takeOver("Bea").then(() => new Promise(() => {}));
  const { agent, model } = shop(saverAt(), [createMiddleware({ name: "hanging", wrapToolCall })]);
  const handler = async (given) => { await agent.invoke({ messages: [] }, { ...thread((turn = given).session.id), signal: given.signal, durability: "sync" }); };
  const { id, chat: session, ask, turns } = await served(t, handler, "pay:5");
  await until(() => turns.length);
  await session.reply("Paid by hand.");
  await session.handBack("Bea");
  await ask("hello");
  await until(() => turns.length > 1);
  assert.deepEqual([(await stored(id)).at(-1).content, model.prompts.length], ["re hello", 2]);
});

const State = Annotation.Root({ ...MessagesAnnotation.spec, cart: Annotation({ reducer: (a, b) => a.concat(b), default: () => [] }), note: Annotation() });
const chat = (checkpointer) => new StateGraph(State).addNode("answer", ({ messages }) => ({ messages: [new AIMessage(`re ${messages.at(-1).text}`)] }))
  .addEdge(START, "answer").compile({ checkpointer });
const say = (graph, id, text, more) => graph.invoke({ messages: [new HumanMessage(text)], ...more }, thread(id));

test("a state may be larger than a context", async () => {
  const id = randomUUID(), graph = chat(saverAt()), items = Array.from({ length: 9 }, () => randomBytes(1 << 20).toString("base64"));
  for (const item of items) await say(graph, id, "more", { cart: [item] });
  assert.deepEqual((await chat(saverAt()).getState(thread(id))).values.cart, items);
});

test("a worker carries a message that a node has named", async (t) => {
  const id = randomUUID(), graph = chat(new CausewaySaver(clientOf(...edges), { prefix: "" })), want = ["hello", "re hello", "on", "re on"];
  t.after(() => Promise.all([door(1, true), link(1, true)]));
  await link(1, false);
  await client.call("POST", "/v1/spaces/default/sessions", { body: { id } });
  await client.call("POST", `/v1/spaces/default/sessions/${id}/messages`, { body: { role: "user", content: "hello" }, key: id });
  assert.match((await graph.invoke({ messages: [] }, thread(id))).messages[0].id, /^k~/);
  await door(1, false);
  assert.deepEqual(texts(await say(graph, id, "on")), want);
  await Promise.all([door(1, true), link(1, true)]);
  await until(async () => String(texts((await chat(saverAt()).getState(thread(id))).values)) === String(want));
});

// 0.7.0 repeated its checkpoints for workers of 0.2.0, whose later checkpoints take values from those mirrors.
test("a thread with mirrors is continued", async (t) => {
  const dir = mkdtempSync(resolve(".released-")); // here, where the packages are found
  t.after(() => rmSync(dir, { recursive: true }));
  const [oldest, mirroring] = await Promise.all(["0d759e8", "d9b1fa8"].map(async (commit) => {
    const input = execFileSync("git", ["archive", `--prefix=${commit}/`, `${commit}:client/js`], { cwd: "../..", maxBuffer: 1 << 24 });
    execFileSync("tar", ["-x", "-C", dir], { input });
    const [{ Client }, old] = await Promise.all(["causeway", "langgraph"].map((file) => import(`${dir}/${commit}/${file}.js`)));
    return chat(new old.CausewaySaver(new Client({ nodes: [edges[0]] })));
  }));
  const today = chat(new CausewaySaver(client)), workers = [oldest, today, oldest, mirroring, oldest, today, mirroring, today];
  const id = randomUUID(), items = ["tea", "milk", "bread", "jam", "salt", "oil", "rice", "figs"], note = randomBytes(200_000).toString("hex");
  const mirrors = async () => (await stored(`lg:${id}`)).filter((one) => one.id.startsWith("mirror-")).length;
  for (const [n, item] of items.entries()) {
    const before = n && await mirrors(), state = await say(workers[n], id, item, { cart: [item], ...(n === 3 && { note }) });
    const so = n === 2 ? ["tea", "bread"] : items.slice(0, n + 1); // a worker of 0.2.0 sees only its own form
    assert.deepEqual([texts(state), state.cart, state.note], [so.flatMap((one) => [one, `re ${one}`]), so, n > 2 ? note : undefined]);
    assert.equal(await mirrors() > before, workers[n] === mirroring);
  }
});
