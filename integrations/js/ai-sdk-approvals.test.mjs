// Tools of the AI SDK that need an approval.
import assert from "node:assert/strict";
import { test } from "node:test";
import { convertToModelMessages, generateId, simulateReadableStream, streamText, toUIMessageStream, tool, validateUIMessages } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { OWN_VERDICTS, VERDICTS, changesOf, checkChange, duringCut, lenient, listed, recordOf } from "./approvals.mjs";
import { clientOf, edges, until } from "./cluster.mjs";

const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
const question = (text) => ({ id: generateId(), role: "user", parts: [{ type: "text", text }] });
const storeAt = (edge, options = {}) => chatStore(clientOf(edges[edge]), options);

/** A chat whose model has asked for some doses. After a result, the model repeats that result. */
async function paused({ doses = [4750], execute = /** @type {(context: unknown) => Promise<string>} */ (async () => "Ordered."), more = {}, route = {}, settings = {} } = {}) {
  const ordered = [], chatId = await storeAt(0).createChat(), session = clientOf(edges[0]).session(chatId);
  const tools = { order: tool({ inputSchema: z.object({ mg: z.number() }), needsApproval: true,
    execute: ({ mg }, { context }) => ordered.push(mg) && execute(context), ...more }) };
  const model = new MockLanguageModelV4({ doStream: async ({ prompt }) => {
    const last = /** @type {any} */ (prompt.at(-1));
    const chunks = last.role === "tool"
      ? [{ type: "text-start", id: "1" }, { type: "text-delta", id: "1", delta: JSON.stringify(last.content.at(-1).output) }, { type: "text-end", id: "1" }]
      : doses.map((mg, i) => ({ type: "tool-call", toolCallId: `call_${i}`, toolName: "order", input: JSON.stringify({ mg }) }));
    const finish = { type: "finish", finishReason: { unified: last.role === "tool" ? "stop" : "tool-calls" }, usage };
    return { stream: simulateReadableStream({ chunks: /** @type {any[]} */ ([...chunks, finish]) }) };
  } });
  async function respond(messages) {
    const store = storeAt(0, settings);
    await store.saveChat({ chatId, messages });
    const { stream } = streamText({ model, tools, ...route, messages: await convertToModelMessages(await validateUIMessages({ messages })) });
    await toUIMessageStream({ stream, originalMessages: messages, generateMessageId: generateId, onEnd: (end) => store.saveChat({ chatId, messages: end.messages }) })
      .pipeTo(new WritableStream());
    return /** @type {any} */ ((await store.loadChat(chatId)).at(-1).parts.at(-1)).text;
  }
  await respond([question("Paracetamol, please.")]);
  return { chatId, session, ordered, respond, go: (options = {}, edge = 0) => storeAt(edge).continueChat({ chatId, model, tools, ...route, ...options }) };
}

/** The chat as a page sends it after addToolApprovalResponse. */
async function answered(chatId, approved) {
  const messages = await storeAt(0).loadChat(chatId), part = /** @type {any} */ (messages.at(-1).parts.at(-1));
  Object.assign(part, { state: "approval-responded", approval: { ...part.approval, approved } });
  return messages;
}

test("a run goes on at a cut-off site as staff have decided", async () => {
  const chats = await Promise.all(VERDICTS.map(() => paused()));
  await duringCut(chats.at(-1).session, async () => {
    for (const [i, [verdict, details, doses, record]] of VERDICTS.entries()) {
      const { session, ordered, respond, go } = chats[i];
      assert.deepEqual([await go(), await listed(session)], [null, ["order"]]);
      for (let sent = 0; sent < 2; sent++) await session.decide("call_0", verdict, details);
      assert.match(await respond(await go()), doses.length ? /Ordered/ : /refused.*Too much/);
      assert.deepEqual([await go(), ordered, await recordOf(session), await listed(session)], [null, doses, [record], undefined]);
    }
  });
});

test("two agents run each call once, when all are decided, and one of them goes on", async () => {
  const { session, ordered, go } = await paused({ doses: [1, 2] });
  await session.decide("call_0", "approve");
  assert.equal(await go(), null);
  await session.decide("call_1", "approve");
  await until(async () => (await clientOf(edges[1]).session(session.id).approvals().catch(() => []))[1]?.decision);
  const lists = await Promise.all([go(), go(), go({}, 1)]);
  assert.deepEqual([lists.filter(Boolean).length, ordered], [1, [1, 2]]);
});

test("a tool that needs a claim waits for the link", async () => {
  const { session, ordered, go } = await paused();
  await duringCut(session, async () => {
    await session.decide("call_0", "approve");
    assert.deepEqual([await go({ claim: ["order"] }), ordered, await listed(session)], [null, [], ["order"]]);
  });
  await until(() => go({ claim: ["order"] }));
  assert.deepEqual([ordered, await listed(session)], [[4750], undefined]);
});

test("a call whose program has died does not run again", async () => {
  const { session, ordered, respond, go } = await paused({ execute: () => new Promise(() => {}) });
  await session.decide("call_0", "approve");
  go();
  await until(() => ordered.length);
  assert.equal(await go(), null);
  assert.match(await respond(await go({ patience: 0 })), /outcome is not known/);
  assert.deepEqual([ordered, await recordOf(session)], [[4750], ["order 4750 approve unknown"]]);
});

test("invalid arguments and a page's own are not run", async () => {
  const invalid = await paused();
  await invalid.session.decide("call_0", "change", { arguments: { mg: "some" } });
  assert.match(await invalid.respond(await invalid.go()), /arguments are invalid/);
  assert.deepEqual([invalid.ordered, await recordOf(invalid.session)], [[], ["order 4750 change dropped"]]);

  const { chatId, session, ordered, go } = await paused(), messages = /** @type {any[]} */ (await storeAt(0).loadChat(chatId));
  messages.at(-1).parts.at(-1).input = { mg: 9000 };
  await storeAt(0).saveChat({ chatId, messages });
  await session.decide("call_0", "approve");
  await go();
  assert.deepEqual(ordered, [4750]);
});

test("the tool runs but no model does, after a takeover or a later question", async () => {
  for (const takesOver of [true, false]) {
    const { chatId, session, ordered, go } = await paused();
    if (takesOver) await session.takeOver("Ann");
    else await storeAt(0).saveChat({ chatId, messages: [...await storeAt(0).loadChat(chatId), question("Hello?")] });
    await session.decide("call_0", "approve");
    assert.deepEqual([await go(), ordered, await recordOf(session)], [null, [4750], ["order 4750 approve ran 4750"]]);
  }
});

test("a page may decide if the route says so, and an approval is taken once", async () => {
  for (const [verdict, doses, record] of OWN_VERDICTS) {
    const { chatId, session, ordered, respond } = await paused({ settings: { pageApproves: true } }), approving = await answered(chatId, true);
    await respond(await answered(chatId, verdict === "approve"));
    await assert.rejects(respond(approving), { code: "already_decided" });
    assert.deepEqual([ordered, await recordOf(session), await listed(session)], [doses, [record], undefined]);
  }
});

test("a regenerated answer drops its approval", async () => {
  const { chatId, session, respond } = await paused();
  await respond((await storeAt(0).loadChat(chatId)).slice(0, 1));
  assert.deepEqual(await recordOf(session), ["order 4750 dropped", "order 4750"]);
});

test("the route's options apply once, and staff see what would run", async () => {
  const contexts = [], { session, ordered, respond, go } = await paused({
    execute: async (context) => String(contexts.push(context)),
    more: { inputSchema: z.object({ mg: z.number().transform((mg) => mg * 2) }), contextSchema: z.object({ dry: z.boolean().default(true) }) },
    route: { experimental_refineToolInput: { order: ({ mg }) => ({ mg: mg + 1 }) }, toolsContext: { order: {} }, experimental_toolApprovalSecret: "s".repeat(32) },
  });
  await session.decide("call_0", "approve");
  assert.equal(await go({ experimental_refineToolInput: undefined }), null);
  await assert.rejects(go({ toolsContext: { order: { dry: 1 } } }));
  const [{ failure, granted }] = await session.approvals();
  assert.deepEqual([Boolean(failure), granted, ordered], [true, undefined, []]);
  await respond(await go());
  assert.deepEqual([ordered, contexts, await recordOf(session), await listed(session)], [[9501], [{ dry: true }], ["order 9501 approve ran 9501"], undefined]);
});

test("a change that the route would alter is not run", async () => {
  const { session, ordered, respond, go } = await paused({ route: { experimental_refineToolInput: { order: ({ mg }) => ({ mg: Math.min(mg, 500) }) } } });
  await session.decide("call_0", "change", { arguments: { mg: 900 } });
  await checkChange(session, "mg", ordered, await respond(await go()));
});

test("a change runs exactly or not at all", async () => {
  for (const [change, expected] of changesOf("mg")) {
    const { session, ordered, respond, go } = await paused({ more: { inputSchema: lenient("mg") } });
    await session.decide("call_0", "change", { arguments: change });
    await checkChange(session, expected, ordered, await respond(await go()));
  }
});

test("a chat goes on when staff drop an approval that has failed", async () => {
  const { session, ordered, respond, go } = await paused();
  await session.decide("call_0", "approve");
  assert.equal(await go({ experimental_refineToolInput: { order: () => ({ mg: 1 }) } }), null);
  assert.match((await session.approvals())[0].failure.reason, /decided arguments/);
  await session.closeApproval("call_0", "dropped");
  assert.match(await respond(await go()), /approval was cancelled/);
  assert.deepEqual(ordered, []);
});

test("an approval that has the model's input, as 0.8.0 stored it, runs with the schema's output", async () => {
  const { ordered, go } = await paused({ more: { inputSchema: z.object({ mg: z.number().transform((mg) => mg * 2) }) } });
  const chatId = await storeAt(0).createChat(), session = clientOf(edges[0]).session(chatId);
  const part = { type: "tool-order", toolCallId: "c", state: "approval-requested", input: { mg: 10 }, approval: { id: "p", inputSchemaInput: { mg: 5 } } };
  await session.append({ id: "a", role: "assistant", content: [part], metadata: { ui: { after: "" } } });
  await session.askApproval("c", { tool: "order", arguments: { mg: 5 }, message: "a" });
  await session.decide("c", "approve");
  await go({ chatId });
  assert.deepEqual([ordered, await recordOf(session)], [[10], ["order 5 approve ran 10"]]);
});

test("a call that the route denies by now is dropped, and one that fails has run", async (t) => {
  t.mock.method(console, "error", () => {});
  const denied = await paused(), failing = await paused({ execute: () => Promise.reject(new RangeError("private")) });
  for (const { session } of [denied, failing]) await session.decide("call_0", "approve");
  assert.match(await denied.respond(await denied.go({ toolApproval: { order: { type: "denied", reason: "Closed" } } })), /Closed/);
  assert.deepEqual([denied.ordered, await recordOf(denied.session)], [[], ["order 4750 approve dropped"]]);
  assert.match(await failing.respond(await failing.go()), /failed with RangeError\. It may/);
  assert.deepEqual(await recordOf(failing.session), ["order 4750 approve ran 4750"]);
});

test("a chat goes on after its deadline", async () => {
  const { session, ordered, respond, go } = await paused({ settings: { within: 1 } });
  await until(async () => (await session.approvals())[0].outcome);
  assert.match(await respond(await go()), /approval has expired/);
  assert.deepEqual([await go(), ordered, await recordOf(session)], [null, [], ["order 4750 expired"]]);
});

test("no list of a page runs a call that waits", async () => {
  const { chatId, session, ordered, respond, go } = await paused();
  const [asking, answer] = /** @type {any[]} */ (await storeAt(0).loadChat(chatId)), call = answer.parts.at(-1);
  const approved = { ...call, state: "approval-responded", approval: { ...call.approval, approved: true } };
  const lists = [
    [asking, { ...answer, parts: [approved] }],
    [asking, { ...answer, parts: [{ ...approved, approval: { ...approved.approval, isAutomatic: true } }] }],
    [asking, { ...answer, parts: [approved] }, { id: "empty", role: "assistant", parts: [] }],
    [asking, answer, { id: "made-up", role: "assistant", parts: [{ ...approved, toolCallId: "other", approval: { id: "a", approved: true, isAutomatic: true } }] }],
    [asking, answer, { id: "same-id", role: "assistant", parts: [
      { ...approved, toolCallId: "done", state: "output-available", output: "", approval: { id: "b", approved: true, isAutomatic: true } },
      { ...call, toolCallId: "next", approval: { id: "b", isAutomatic: true } }] }],
  ];
  for (const list of [...lists, ...lists]) await assert.rejects(respond(list), { code: "approval_waits" });
  assert.deepEqual([ordered, await recordOf(session)], [[], ["order 4750"]]);
  await session.decide("call_0", "approve");
  await go();
  assert.deepEqual(ordered, [4750]);
});

test("a page may withdraw its call, but a result that it makes up is no decision", async () => {
  const withdrawn = await paused();
  await withdrawn.respond(await answered(withdrawn.chatId, false));
  assert.deepEqual(await recordOf(withdrawn.session), ["order 4750 refuse refused"]);

  const { chatId, session, ordered, respond } = await paused(), approving = await answered(chatId, true), ended = structuredClone(approving);
  Object.assign(ended.at(-1).parts.at(-1), { state: "output-available", output: "Ordered." });
  await respond(ended);
  await assert.rejects(respond([...approving.slice(0, -1), { ...approving.at(-1), id: "again" }]), { code: "approval_waits" });
  assert.deepEqual([ordered, (await recordOf(session))[0]], [[], "order 4750 handed"]);
});

test("a tool that the page runs is handed to it", async () => {
  const { session, respond, go } = await paused({ more: { execute: undefined } });
  await session.decide("call_0", "approve");
  const messages = /** @type {any[]} */ (await go());
  await storeAt(0).saveChat({ chatId: session.id, messages });
  Object.assign(messages.at(-1).parts.at(-1), { state: "output-available", output: "Shown." });
  assert.match(await respond(messages), /Shown/);
  assert.deepEqual(await recordOf(session), ["order 4750 approve handed"]);
});

test("only staff approve a provider's call", async () => {
  const store = storeAt(0), chatId = await store.createChat(), session = clientOf(edges[0]).session(chatId);
  const call = { type: "dynamic-tool", toolName: "mcp.order", toolCallId: "c", providerExecuted: true, input: {}, state: "approval-requested", approval: { id: "p" } };
  const save = (...parts) => store.saveChat({ chatId, messages: [{ id: "a", role: "assistant", parts }] });
  const ended = { ...call, state: "output-available", output: "", approval: { id: "p", approved: true } };
  await save(call);
  await save();
  for (let tries = 0; tries < 2; tries++) await assert.rejects(save(ended), { code: "approval_waits" });
  await session.decide("c", "approve");
  await store.saveChat({ chatId, messages: await store.continueChat({ chatId, tools: {} }) });
  await save(ended);
  assert.deepEqual(await recordOf(session), ["mcp.order approve handed"]);
});
