// A LangGraph thread is a conversation: other programs read and write it, and cuts are merged.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { test, vi } from "vitest";
import { AIMessage, HumanMessage, RemoveMessage, SystemMessage, ToolMessage } from "@langchain/core/messages";
import { Annotation, Command, END, MemorySaver, MessagesAnnotation, Overwrite, START, Send, StateGraph, interrupt } from "@langchain/langgraph";
import { Client, Problem } from "@causeway-sync/client";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { openQuestions } from "../../../client/js/questions.js";
import { edges, link, until } from "../cluster.mjs";

vi.setConfig({ testTimeout: 180_000 });
const clients = edges.map((node) => new Client({ nodes: [node], space: "threads" }));
const Shop = Annotation.Root({
  ...MessagesAnnotation.spec, mood: Annotation(),
  visits: Annotation({ reducer: (a, b) => a + b, default: () => 0 }), cart: Annotation({ reducer: (a, b) => a.concat(b), default: () => [] }),
});

/** Calls two tools for "find…", a tool that asks first for "buy…", and answers anything else. */
function model({ messages }) {
  const said = messages.at(-1).content, tools = { fin: ["a", "b"], buy: ["ask"] }[said.slice(0, 3)] ?? [];
  const tool_calls = tools.map((name) => ({ name, args: { what: said }, id: `${name}-${said}` }));
  return { messages: [new AIMessage({ content: `re ${said}`, tool_calls, response_metadata: { model: "m", none: undefined } })] };
}
const tool = ({ call: { id, name } }) => ({ messages: [new ToolMessage({ content: name === "ask" ? interrupt("sure?") : id, tool_call_id: id, name })] });
function route(state) {
  const calls = state.messages.at(-1).tool_calls ?? [];
  return calls.length ? calls.map((call) => new Send("tool", { call, state })) : END;
}
const builder = (node = model) => new StateGraph(Shop).addNode("model", node).addNode("tool", tool)
  .addEdge(START, "model").addConditionalEdges("model", route).addEdge("tool", "model");
const agent = (site = 0, options = {}, node = model) => builder(node).compile({ checkpointer: new CausewaySaver(clients[site], { prefix: "", ...options }) });
const thread = (thread_id) => ({ configurable: { thread_id } });
const texts = ({ messages = [] }) => messages.map(({ content }) => content);
const say = async (graph, name, text, more = {}) => texts(await graph.invoke({ messages: [new HumanMessage(text)], ...more }, thread(name)));
const state = async (name, site = 0) => texts((await agent(site).getState(thread(name))).values);
const call = (method, path, body = undefined) => clients[0].call(method, `/v1/spaces/threads/sessions/${path}`, { body });
const shown = async (name, query = "") => texts(await call("GET", `${name}/messages${query}`));

async function apart(name, work) {
  const synced = async () => {
    const [one, two] = await Promise.allSettled(clients.map((client) => client.session(name).document()));
    return one.value.version === two.value?.version;
  };
  await until(synced);
  await link(2, false);
  const result = await work().finally(() => link(2, true));
  await until(synced);
  return result;
}

test.for([[false, "async"], [true, "async"], [false, "exit"]])("states and history are those of LangGraph's own saver: nested %s, %s", async ([nested, durability]) => {
  const name = randomUUID(), config = thread(name), human = (content, id = content) => new HumanMessage({ content, id: `id ${id}` });
  async function story(saver) {
    const outer = new StateGraph(MessagesAnnotation).addNode("model", builder().compile()).addEdge(START, "model");
    const graph = () => (nested ? outer : builder()).compile({ checkpointer: saver() }), told = [];
    async function run(given, at = config) {
      told.push(texts(await graph().invoke(typeof given === "string" ? { messages: [human(given)] } : given, { ...at, durability })));
      return (await graph().getState(config)).config;
    }
    const early = await run("hello");
    await run("find1");
    const waiting = await run("buy1");
    await run(new Command({ resume: "yes" }));
    await graph().updateState(config, { messages: [human("hullo", "hello"), new RemoveMessage({ id: "id find1" })] }, "model");
    for (const [given, at] of [["more"], ["other", early], ["on"], [null, waiting], [new Command({ resume: "no" })]]) await run(given, at);
    await graph().updateState(config, { messages: [new RemoveMessage({ id: "__remove_all__" }), new SystemMessage("summary"), human("buy1")] }, "model");
    await run({ messages: [{ role: "user", content: "last" }] });
    for await (const { values, next } of graph().getStateHistory(config)) told.push([texts(values), next]);
    return told;
  }
  const memory = new MemorySaver(), warm = new CausewaySaver(clients[0]), want = await story(() => memory);
  assert.deepEqual(await story(() => new CausewaySaver(clients[0], { prefix: "" })), want);
  assert.deepEqual(await story(() => warm), want);
  assert.ok(Object.keys((await call("GET", name)).context.langgraph).length <= 4, "only the latest state is in the context");
});

test("messages are stored once", async () => {
  const name = randomUUID(), graph = agent(), long = Array.from({ length: 2_000 }, () => randomUUID()).join();
  await say(graph, name, long);
  const said = await say(graph, name, "find1");
  assert.deepEqual(await shown(name, "?view=model&for=openai"), said);
  const { changes } = await call("GET", `${name}/changes?limit=1000`);
  assert.ok(JSON.stringify(changes.filter(({ type }) => type !== "message")).length < long.length / 2);
});

test.for([false, true])("others write to the session; the streamed answer is stored first: %s", async (streamedFirst) => {
  const name = randomUUID(), session = clients[0].session(name, { open: {} });
  const graph = agent(0, {}, async ({ messages }) => {
    const asked = messages.at(-1).id, answer = { id: `a-${asked}`, content: `re ${asked}` };
    if (asked === "q1") await session.append({ id: "q2", role: "user", content: "q2" });
    if (streamedFirst) await session.append({ ...answer, role: "assistant" });
    return { messages: [new AIMessage({ ...answer, response_metadata: { model: "m" } })] };
  });
  await session.append({ id: "q1", role: "user", content: "q1" });
  for (let i = 0; i < 2; i++) await graph.invoke({ messages: [] }, thread(name));
  await session.append({ role: "assistant", content: "a human" });
  assert.deepEqual(await state(name), ["q1", "re q1", "q2", "re q2", "a human"]);
  assert.deepEqual(await shown(name), ["q1", "q2", "re q1", "re q2", "a human"]);
  await call("PATCH", `${name}/messages/q1`, { content: "edited" });
  await call("DELETE", `${name}/messages/q2`);
  assert.deepEqual(texts((await graph.getState(thread(name))).values), ["edited", "re q1", "re q2", "a human"]);
});

test("cuts", async () => {
  const name = randomUUID(), config = thread(name), { channels } = builder(), [one, two] = [0, 1].map((site) => agent(site, { channels }));
  const conflicts = async (graph) => Object.keys((await graph.getState(config)).metadata.conflicts), long = "x".repeat(900);
  await say(one, name, "hello", { visits: 1, cart: [long], mood: "calm" });
  const [first, second] = await apart(name, async () => [
    await say(one, name, "find1", { visits: 1, cart: ["tea"], mood: "glad" }), await say(two, name, "find2", { visits: 1, cart: ["tea"], mood: "sad" })]);
  for (const graph of [one, two]) {
    const { values } = await graph.getState(config);
    assert.deepEqual({ ...values, messages: texts(values) }, { messages: [...first, ...second.slice(2)], visits: 3, cart: [long, "tea", "tea"], mood: "sad" });
  }
  assert.deepEqual([await conflicts(one), await conflicts(agent())], [["mood"], ["cart", "mood", "visits"]]);
  const hooked = agent(0, { channels, onConflict: ({ base, earlier, later }) => `${base} ${earlier} ${later}` });
  assert.equal((await hooked.getState(config)).values.mood, "calm glad sad");

  await apart(name, async () => { // both sites store the merge, and one waits at an interrupt
    await say(one, name, "buy1", { visits: 1, cart: new Overwrite([]) });
    await say(two, name, "more", { visits: 1, cart: ["jam"] });
  });
  assert.deepEqual(await conflicts(one), ["__interrupt__", "cart"]);
  const last = await one.invoke({ messages: [new HumanMessage("last")] }, { configurable: { thread_id: name, resolved: "cart" } });
  assert.deepEqual(texts(last).slice(-5), ["buy1", "more", "re more", "last", "re last"]);
  assert.equal((await agent().getState(config)).values.visits, 5);
  assert.equal((await one.checkpointer.branches(config)).length, 1);
  assert.deepEqual((await call("GET", name)).conflicts, []);
});

test("a run does not bring an erased thread back", async () => {
  const name = randomUUID();
  await say(agent(0, { labels: (user) => ({ user }), secret: "s" }), name, "private");
  assert.deepEqual((await call("GET", name)).labels, { user: name, kind: "langgraph" });
  await assert.rejects(state(name), /another secret/);
  const graph = agent(0, { secret: "s" }, async (given) => {
    await call("DELETE", name);
    return model(given);
  });
  await assert.rejects(say(graph, name, "more"), { code: "session_erased" });
  assert.deepEqual(await state(name), []);
});

test("a thread that the adapter of 0d759e8 wrote is continued", async ({ onTestFinished }) => {
  const name = randomUUID(), dir = mkdtempSync(".package-"); // here, where the frameworks are found
  onTestFinished(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["-x"], { cwd: dir, input: execFileSync("git", ["archive", "0d759e8:client/js"], { cwd: "../.." }) });
  const released = await import(resolve(dir, "langgraph.js")), old = builder().compile({ checkpointer: new released.CausewaySaver(clients[0]) });
  await say(old, name, "hello", { mood: "x".repeat(20_000) });
  const said = await say(old, name, "buy1");
  await assert.rejects(agent(0, { prefix: "lg:", secret: "s" }).getState(thread(name)), /unsigned/);
  await agent(0, { prefix: "lg:" }).invoke(new Command({ resume: "yes" }), thread(name));
  const found = await agent(0, { prefix: "lg:" }).invoke({ messages: ["on"] }, thread(name));
  assert.deepEqual([texts(found), found.mood.length], [[...said, "yes", "re yes", "on", "re on"], 20_000]);
  assert.deepEqual((await shown(`lg:${name}`)).slice(-8), texts(found));
});

test("resuming the earlier branch keeps the later", async () => {
  const name = randomUUID(), [one, two] = [agent(0), agent(1)];
  await say(one, name, "hello");
  const [said, saved] = await apart(name, async () => [await say(one, name, "buy1"), await one.getState(thread(name)), await say(two, name, "more")]);
  await one.invoke(new Command({ resume: "yes" }), saved.config);
  assert.deepEqual((await state(name)).sort(), [...said, "yes", "re yes", "more", "re more"].sort());
});

test("the saver neither asks nor closes questions", async () => {
  const name = randomUUID(), graph = agent(0, {}, () => ({}));
  await clients[0].session(name, { open: {} }).append({ id: "q", role: "user", content: "asked" });
  for (const content of ["masked", "masked again"]) {
    await graph.invoke({ messages: ["q", "input"].map((id) => new HumanMessage({ id, content })) }, thread(name));
    assert.deepEqual(await shown(name), [content, content]);
    assert.deepEqual(openQuestions((await call("GET", `${name}/messages`)).messages).map(({ id }) => id), ["q"]);
  }
});

test("a token without the roles", async ({ onTestFinished }) => {
  const name = randomUUID(), refused = new Set(["append"]), send = clients[0].call.bind(clients[0]);
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => vi.restoreAllMocks());
  vi.spyOn(clients[0], "call").mockImplementation(async (method, path, options) => {
    if (options?.body?.writes?.some(({ type }) => refused.has(type))) throw new Problem({ status: 403, code: "role_not_allowed", title: "refused" });
    return send(method, path, options);
  });
  const said = [...await say(agent(), name, "find1"), "on", "re on"];
  assert.deepEqual([await say(agent(), name, "on"), await shown(name), warn.mock.calls.length], [said, [], 1]);
  const { id, content } = (await agent().getState(thread(name))).values.messages.at(-1);
  await call("POST", `${name}/messages`, { id, role: "assistant", content });
  assert.deepEqual(await state(name), said, "an answer that the serving helper stores is there once");
  refused.add("patch");
  await assert.rejects(agent().updateState(thread(name), { mood: "lost" }), { code: "role_not_allowed" });
  refused.clear();
  assert.deepEqual(await say(agent(), name, "last"), [...said, "last", "re last"]);
  assert.deepEqual((await shown(name)).sort(), (await state(name)).sort());
});
