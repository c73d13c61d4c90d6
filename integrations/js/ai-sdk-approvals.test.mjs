// Tools of the AI SDK that need an approval.
import assert from "node:assert/strict";
import { test } from "node:test";
import { convertToModelMessages, generateId, simulateReadableStream, streamText, toUIMessageStream, tool, validateUIMessages } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { VERDICTS, duringCut, listed, recordOf } from "./approvals.mjs";
import { clientOf, edges, until } from "./cluster.mjs";

const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
const question = (text) => ({ id: generateId(), role: "user", parts: [{ type: "text", text }] });
const storeAt = (edge) => chatStore(clientOf(edges[edge]));

/** A chat whose model has asked for some doses. After a result, the model repeats that result. */
async function paused({ doses = [4750], execute = async () => "Ordered." } = {}) {
  const ordered = [], chatId = await storeAt(0).createChat(), session = clientOf(edges[0]).session(chatId);
  const tools = { order: tool({ inputSchema: z.object({ mg: z.number() }), needsApproval: true, execute: ({ mg }) => ordered.push(mg) && execute() }) };
  const model = new MockLanguageModelV4({ doStream: async ({ prompt }) => {
    const last = /** @type {any} */ (prompt.at(-1));
    const chunks = last.role === "tool"
      ? [{ type: "text-start", id: "1" }, { type: "text-delta", id: "1", delta: JSON.stringify(last.content.at(-1).output) }, { type: "text-end", id: "1" }]
      : doses.map((mg, i) => ({ type: "tool-call", toolCallId: `call_${i}`, toolName: "order", input: JSON.stringify({ mg }) }));
    const finish = { type: "finish", finishReason: { unified: last.role === "tool" ? "stop" : "tool-calls" }, usage };
    return { stream: simulateReadableStream({ chunks: /** @type {any[]} */ ([...chunks, finish]) }) };
  } });
  async function respond(messages) {
    const store = storeAt(0);
    await store.saveChat({ chatId, messages });
    const { stream } = streamText({ model, tools, messages: await convertToModelMessages(await validateUIMessages({ messages })) });
    await toUIMessageStream({ stream, originalMessages: messages, generateMessageId: generateId, onEnd: (end) => store.saveChat({ chatId, messages: end.messages }) })
      .pipeTo(new WritableStream());
    return /** @type {any} */ ((await store.loadChat(chatId)).at(-1).parts.at(-1)).text;
  }
  await respond([question("Paracetamol, please.")]);
  return { chatId, session, ordered, respond, go: (options = {}, edge = 0) => storeAt(edge).continueChat({ chatId, tools, ...options }) };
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
  assert.deepEqual([ordered, await recordOf(session)], [[4750], ["order 4750 approve ran"]]);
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

test("a page's own answer leaves the same record, and an approval is taken once", async () => {
  for (const [verdict, , doses, record] of VERDICTS.filter(([one]) => one !== "change")) {
    const { chatId, session, ordered, respond } = await paused(), approving = await answered(chatId, true);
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
