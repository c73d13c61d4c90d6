// Approvals of LangGraph: an interrupt inside a tool, a review node, and the middleware in both modes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AIMessage } from "@langchain/core/messages";
import { Command, END, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { ToolNode } from "@langchain/langgraph/prebuilt";
import { createAgent, humanInTheLoopMiddleware, tool } from "langchain";
import { z } from "zod";
import { CausewaySaver, StaleResume, graphHandler, toolClaims } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { VERDICTS, duringCut, listed, recordOf } from "./approvals.mjs";
import { clientOf, edges, link, until } from "./cluster.mjs";

/** Asks for the doses in a question, and repeats the results. */
class Model extends BaseChatModel {
  _llmType() { return "scripted"; }
  bindTools() { return this; }

  async _generate(messages) {
    const last = messages.at(-1), doses = last.type === "human" ? last.text.match(/\d+/g) ?? [] : [];
    const calls = doses.map((mg, i) => ({ id: `call_${i}`, name: "order", args: { mg: Number(mg) } }));
    return { generations: [{ text: "", message: new AIMessage({ content: calls.length ? "" : `Said: ${last.text}`, tool_calls: calls }) }] };
  }
}

/** @param {string} form @param {Record<string, number[]>} ordered the doses by thread */
function build(form, ordered, { edge = 0, claims = false, keepApprovals = true, client = clientOf(edges[edge]) } = {}) {
  const checkpointer = new CausewaySaver(client, { prefix: "", keepApprovals }), model = new Model({});
  const order = tool(({ mg }, { configurable }) => {
    for (const question of { tool: ["Order?"], twice: ["Order?", "Sure?"] }[form] ?? []) if (interrupt(question) !== "approve") return "Declined.";
    ordered[configurable.thread_id]?.push(mg);
    return "Ordered.";
  }, { name: "order", description: "", schema: z.object({ mg: z.number() }) });
  if (form === "review") {
    const review = ({ messages }) => {
      const { id, content, tool_calls: [call] } = messages.at(-1);
      return { messages: [new AIMessage({ id, content, tool_calls: [{ ...call, args: interrupt(call.args) }] })] };
    };
    return new StateGraph(MessagesAnnotation).addNode("model", async ({ messages }) => ({ messages: [await model.invoke(messages)] }))
      .addNode("review", review).addNode("tools", new ToolNode([order])).addEdge(START, "model").addEdge("review", "tools").addEdge("tools", "model")
      .addConditionalEdges("model", (/** @type {any} */ { messages }) => (messages.at(-1).tool_calls?.length ? "review" : END)).compile({ checkpointer });
  }
  /** @type {any[]} */
  const middleware = form === "batched" || form === "per_call" ? [humanInTheLoopMiddleware({ interruptOn: { order: true }, interruptMode: form })] : [];
  if (claims) middleware.push(toolClaims(checkpointer, { tools: ["order"] }));
  return createAgent({ model, tools: [order], middleware, checkpointer }).graph;
}

const FORMS = ["tool", "review", "batched", "per_call"];
const handed = (record) => record.replace(" ran ", " handed "); // without the gate, nobody sees a tool run
const lastText = async (session) => (await session.messages()).messages.at(-1).content;

/** Sessions whose runs wait for approvals, and no agent runs. The result also stands for the first session. */
async function paused(t, form, { question = "4750 mg, please.", count = 1, ...options } = {}) {
  const label = crypto.randomUUID(), errors = [];
  const chats = Array.from({ length: count }, (_, i) => ({ session: clientOf(edges[0]).session(`${label}-${i}`), ordered: [] }));
  const graphAt = (edge) => /** @type {any} */ (build(form, Object.fromEntries(chats.map(({ session, ordered }) => [session.id, ordered])), { edge, ...options }));
  function agent(edge = 0) {
    const stop = new AbortController(), settings = { name: `agent-${edge}`, label: `test=${label}`, signal: stop.signal, grace: 1, onError: (error) => errors.push(error) };
    const serving = serve(clientOf(edges[edge]), graphHandler(graphAt(edge)), settings);
    const end = () => { stop.abort(); return serving; };
    t.after(end);
    return end;
  }
  const untilAll = async (is) => {
    for (const { session } of chats) await until(async () => errors.length || await is(session));
    assert.deepEqual(errors, []);
  };
  for (const { session } of chats) {
    await session.open({ labels: { test: label } });
    await session.append({ id: "q", role: "user", content: question });
  }
  const end = agent();
  await untilAll(async (session) => (await session.approvals()).length === question.match(/\d+/g).length);
  await end();
  return { ...chats[0], chats, form, agent, graphAt, untilAll, finished: () => untilAll(async (session) => !(await session.approvals({ open: true })).length) };
}

test("after a restart at a cut-off site, serve goes on as staff have decided", async (t) => {
  const sites = await Promise.all(FORMS.map((form) => paused(t, form, { count: VERDICTS.length })));
  await duringCut(sites[0].session, () => Promise.all(sites.map(async ({ form, chats, agent, finished }) => {
    for (const [i, [verdict, details]] of VERDICTS.entries()) {
      assert.deepEqual(await listed(chats[i].session), ["order"]);
      for (let sent = 0; sent < 2; sent++) await chats[i].session.decide("call_0", verdict, details);
    }
    agent();
    await finished();
    for (const [i, [, , doses, record]] of VERDICTS.entries()) {
      const { session, ordered } = chats[i];
      assert.deepEqual([ordered, await recordOf(session), await listed(session)], [doses, [handed(record)], undefined], form);
      assert.match(String((await session.message("answer-to-q")).content), doses.length ? /Ordered/ : /refused.*Too much/, form);
    }
  })));
});

test("two agents run parallel calls once, and then answer a later question", async (t) => {
  await Promise.all(["tool", "batched"].map(async (form) => {
    const { session, ordered, agent, untilAll } = await paused(t, form, { question: "1 mg and 2 mg and 3 mg" });
    for (const edge of [0, 1]) agent(edge);
    await session.append({ id: "later", role: "user", content: "Hello?" });
    await session.decide("call_0", "refuse");
    await session.decide("call_1", "approve");
    await session.decide("call_2", "change", { arguments: { mg: 4 } });
    await untilAll(async () => await lastText(session) === "Said: Hello?" && !await listed(session));
    assert.deepEqual([ordered.sort(), (await recordOf(session)).sort()], [[2, 4], ["order 1 refuse refused", "order 2 approve handed 2", "order 3 change handed 4"]], form);
  }));
});

test("a tool that needs a claim waits for the link", async (t) => {
  const sites = await Promise.all(["tool", "batched"].map((form) => paused(t, form, { claims: true })));
  await duringCut(sites[0].session, () => Promise.all(sites.map(async ({ form, session, ordered, agent, graphAt, untilAll }) => {
    const graph = graphAt(0);
    agent();
    await session.decide("call_0", "change", { arguments: { mg: 125 } });
    await untilAll(async () => (await graph.getState({ configurable: { thread_id: session.id } })).tasks.some(({ error }) => error));
    assert.deepEqual([ordered, await listed(session)], [[], ["order"]], form);
  })));
  for (const { form, session, ordered, finished } of sites) {
    await finished();
    assert.deepEqual([ordered, await recordOf(session)], [[125], ["order 4750 change ran 125"]], form);
  }
});

test("a refusal that comes with the claim stops the tool", async (t) => {
  const { session, ordered, graphAt } = await paused(t, "batched", { claims: true });
  await duringCut(session, async (there) => {
    await until(async () => (await there.approvals()).length);
    await there.decide("call_0", "refuse");
    await session.decide("call_0", "approve");
    const sessions = Object.getPrototypeOf(session), { claim } = sessions;
    t.mock.method(sessions, "claim", async function afterCut(...given) {
      await link(1, true);
      await until(async () => (await session.approvals())[0].decisions.length === 2);
      return claim.apply(this, given);
    });
    await graphAt(0).invoke(new Command({ resume: { decisions: [{ type: "approve" }] } }), { configurable: { thread_id: session.id } });
  });
  assert.deepEqual([ordered, await recordOf(session)], [[], ["order 4750 refuse approve refused"]]);
});

test("a decision does not answer a second question about its call", async (t) => {
  const { session, ordered, agent, untilAll, finished } = await paused(t, "twice");
  agent();
  await session.decide("call_0", "change", { arguments: { mg: 125 } });
  await untilAll(async () => (await session.approvals()).length === 2);
  const [, second] = await session.approvals();
  assert.deepEqual([second.question, second.arguments, ordered], ["Sure?", { mg: 125 }, []]);
  await session.decide(second.call, "approve");
  await finished();
  assert.deepEqual([ordered, await recordOf(session)], [[125], ["order 4750 change handed 125", "order 125 approve handed 125"]]);
});

/**
 * Serves a question until isDone. The first agent dies after so many writes of its saver, and a second agent goes on.
 * @param {import("node:test").TestContext} t @param {number} writes
 * @param {(client: any) => any} graphFor @param {(session: any) => Promise<unknown>} isDone
 */
async function serveAcrossDeath(t, writes, graphFor, isDone) {
  const id = crypto.randomUUID(), session = clientOf(edges[0]).session(id), errors = [];
  const client = clientOf(edges[0]), call = client.call.bind(client), death = new AbortController(), end = new AbortController();
  let written = 0;
  t.mock.method(client, "call", async (method, path, options) => {
    death.signal.throwIfAborted();
    const answer = await call(method, path, options);
    if (method !== "GET") written++;
    if (written === writes) death.abort(new Error("the agent is dead"));
    return answer;
  });
  const runAgent = (saverClient, signal) => serve(clientOf(edges[0]), graphHandler(graphFor(saverClient)),
    { name: "agent", label: `test=${id}`, signal, onError: (error) => errors.push(error) });
  await session.open({ labels: { test: id } });
  await session.append({ id: "q", role: "user", content: "4750 mg, please." });
  const serving = runAgent(client, AbortSignal.any([death.signal, end.signal])).then(() => runAgent(clientOf(edges[0]), end.signal));
  try {
    await until(() => isDone(session));
  } catch (cause) {
    throw new Error(`the run did not go on after a death at write ${writes}`, { cause });
  } finally {
    end.abort();
    await serving;
  }
  assert.deepEqual(errors, [], `death at write ${writes}`);
  return { session, hasDied: death.signal.aborted };
}

async function approveAndCheckEnd(session) {
  const open = await session.approvals({ open: true });
  for (const waiting of open.filter(({ decision }) => !decision)) await session.decide(waiting.call, "approve");
  return !open.length && await lastText(session) === "Said: Ordered.";
}

for (const keepApprovals of [true, false]) {
  test(`a run with two questions ends, after whichever write its agent dies; keepApprovals: ${keepApprovals}`, async (t) => {
    t.mock.method(console, "warn", () => {}); // the dead saver reports that it cannot update the waiting list
    for (let writes = 1; ; writes++) {
      const { session, hasDied } = await serveAcrossDeath(t, writes, (client) => build("twice", {}, { keepApprovals, client }), approveAndCheckEnd);
      assert.deepEqual(await recordOf(session), Array(2).fill("order 4750 approve handed 4750"), `death at write ${writes}`);
      if (!hasDied) break;
    }
  });
}

test("a graph with a breakpoint asks, after whichever write its agent dies", async (t) => {
  t.mock.method(console, "warn", () => {}); // the dead saver reports that it cannot update the waiting list
  const graphFor = (client) => new StateGraph(MessagesAnnotation)
    .addNode("plan", () => ({})).addNode("ask", () => interrupt("Sure?")).addNode("pay", () => ({}))
    .addEdge(START, "plan").addEdge("plan", "ask").addEdge("ask", "pay")
    .compile({ checkpointer: new CausewaySaver(client, { prefix: "", keepApprovals: true }), interruptBefore: ["pay"] });
  const hasAsked = async (session) => (await session.approvals({ open: true })).length;
  for (let writes = 1; ; writes++) {
    const { hasDied } = await serveAcrossDeath(t, writes, graphFor, hasAsked);
    if (!hasDied) break;
  }
});

test("a refused label does not fail the run", async (t) => {
  t.mock.method(console, "warn", () => {});
  const id = crypto.randomUUID(), session = clientOf(edges[0]).session(id), config = { configurable: { thread_id: id } };
  await session.open({ labels: Object.fromEntries(Array.from({ length: 64 }, (_, n) => [`k${n}`, "v"])) }); // no further label fits
  const graph = /** @type {any} */ (build("tool", {}));
  await graph.invoke({ messages: ["4750 mg, please."] }, config);
  assert.equal((await graph.getState(config)).tasks[0].interrupts.length, 1);
  assert.equal((await session.document()).labels["waiting.approval"], undefined);
});

for (const hasPassed of [false, true]) {
  for (const redacts of [false, true]) {
    test(`a deferred question is answered when the last approval is closed; interrupt passed: ${hasPassed}, redaction: ${redacts}`, async (t) => {
      const { session, ordered, agent, graphAt, untilAll } = await paused(t, "batched"), [asked] = await session.approvals();
      const config = { configurable: { thread_id: session.id }, interruptBefore: ["tools"] };
      if (hasPassed) await graphAt(0).invoke(new Command({ resume: { decisions: [{ type: "approve" }] } }), config);
      agent();
      await session.append({ id: "later", role: "user", content: "Hello?" });
      await untilAll(async () => /** @type {any} */ ((await session.document()).context).causeway_unanswered?.later);
      await (redacts ? session.redact(asked.message) : session.closeApproval(asked.call, "dropped"));
      await untilAll(async () => await lastText(session) === "Said: Hello?" && !await listed(session));
      assert.deepEqual(ordered, []);
    });
  }
}

test("serve ends only when the saver of a stopped run has stopped writing", async (t) => {
  const id = crypto.randomUUID(), client = clientOf(edges[0]), session = clientOf(edges[0]).session(id), call = client.call.bind(client), stop = new AbortController();
  let callsUnderWay = 0, callsBegun = 0;
  t.mock.method(client, "call", async (method, path, options) => {
    callsBegun++;
    callsUnderWay++;
    if (path.endsWith("/batch")) stop.abort();
    return call(method, path, options).finally(() => callsUnderWay--);
  });
  await session.open({ labels: { test: id } });
  await session.append({ id: "q", role: "user", content: "4750 mg, please." });
  const graph = /** @type {any} */ (build("tool", {}, { client }));
  await serve(clientOf(edges[0]), graphHandler(graph), { label: `test=${id}`, signal: stop.signal });
  const callsAtEnd = callsBegun;
  assert.equal(callsUnderWay, 0);
  await session.document(); // gives a further write of the saver the time to begin
  assert.equal(callsBegun, callsAtEnd);
});

test("during a takeover the tool runs and the model does not", async (t) => {
  await Promise.all(["review", "per_call"].map(async (form) => {
    const { chats, agent, finished } = await paused(t, form, { count: VERDICTS.length });
    for (const [i, [verdict, details]] of VERDICTS.entries()) {
      await chats[i].session.takeOver("Ann");
      await chats[i].session.decide("call_0", verdict, details);
    }
    agent();
    await finished();
    for (const [i, [, , doses, record]] of VERDICTS.entries()) {
      const { session, ordered } = chats[i];
      assert.deepEqual([ordered, await recordOf(session), (await session.messages()).messages.at(-1).role], [doses, [handed(record)], "tool"], form);
    }
  }));
});

test("a program that resumes the graph itself leaves the same record", async () => {
  const edited = { name: "order", args: { mg: 125 } };
  await Promise.all(/** @type {[string, unknown, string][]} */ ([
    ["tool", "approve", "order 4750 approve handed 4750"],
    ["tool", "no", "order 4750 refuse handed 4750"],
    ["review", { mg: 125 }, "order 4750 change handed 125"],
    ["batched", { decisions: [{ type: "edit", editedAction: edited }] }, "order 4750 change handed 125"],
    ["per_call", { type: "reject" }, "order 4750 refuse refused"],
    ["tool", undefined, "order 4750 dropped"],
  ]).map(async ([form, resume, record]) => {
    const session = clientOf(edges[0]).session(crypto.randomUUID()), thread = { configurable: { thread_id: session.id } };
    const graph = () => /** @type {any} */ (build(form, {}, { keepApprovals: false }));
    await graph().invoke({ messages: [{ role: "user", content: "4750 mg" }] }, thread);
    assert.deepEqual(await listed(session), ["order"], form);
    await graph().invoke(resume ? new Command({ resume }) : { messages: [{ role: "user", content: "Forget it." }] }, thread);
    assert.deepEqual([await recordOf(session), await listed(session)], [[record], undefined], form);
  }));
});

test("a program cannot resume against a refusal", async (t) => {
  const { session, ordered, graphAt } = await paused(t, "tool");
  await session.decide("call_0", "refuse");
  await assert.rejects(graphAt(0).invoke(new Command({ resume: "approve" }), { configurable: { thread_id: session.id } }), StaleResume);
  assert.deepEqual(ordered, []);
});

test("an approval that staff have dropped holds up no question", async (t) => {
  const { session, ordered, agent, untilAll } = await paused(t, "tool");
  await session.closeApproval("call_0", "dropped");
  await session.append({ id: "later", role: "user", content: "Hello?" });
  agent();
  await untilAll(async () => await lastText(session) === "Said: Hello?");
  assert.deepEqual(ordered, []);
});
