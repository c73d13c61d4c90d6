// An agent whose history goes with it from edge to edge.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Agent, Runner, setTracingDisabled, tool } from "@openai/agents-core";
import { ScriptedModel, assistantMessage, functionCall } from "@openai/agents-core/testing";
import { OpenAIResponsesCompactionSession } from "@openai/agents-openai";
import { z } from "zod";
import { CausewaySession, atomicCompaction } from "@causeway-sync/client/openai-agents";
import { clientOf, edges, link, until } from "./cluster.mjs";

setTracingDisabled(true);
const parameters = z.object({ who: z.string() });
const find = tool({ name: "find", description: "finds a parcel", parameters, execute: () => "shelf 3" });
const finds = [functionCall("find", { who: "Ann" }, { callId: "c1" }), assistantMessage("On shelf 3.")];
const turn = async (session, input, ...answers) => {
  const model = new ScriptedModel(answers.map((answer) => [answer].flat()));
  await new Runner().run(new Agent({ name: "shop", model, tools: [find] }), input, { session });
  return model.lastCall.request.input;
};
const said = (text) => ({ role: "user", content: text });
const textsOf = (items) => items.map(({ content, output, name }) => content?.[0]?.text ?? content ?? output?.text ?? name);

test("a conversation goes on at another edge while the link is cut, and both turns stay", async () => {
  const [here, there] = edges.map((node) => new CausewaySession(clientOf(node), "parcel"));
  await turn(here, "Is my parcel here?", ...finds);
  const before = ["Is my parcel here?", "find", "shelf 3", "On shelf 3."];
  assert.deepEqual(textsOf(await here.getItems()), before);
  await until(async () => (await there.getItems()).length === 4);
  assert.deepEqual(await there.getItems(), await here.getItems());

  await link(1, false);
  const input = await turn(there, "Is it heavy?", assistantMessage("No."));
  assert.deepEqual(textsOf(input), [...before, "Is it heavy?"]);
  await turn(here, "I am on my way.", assistantMessage("See you."));
  await link(1, true);
  await until(async () => (await there.getItems()).length === 8 && (await here.getItems()).length === 8);
  assert.deepEqual(await there.getItems(), await here.getItems());
});

test("other clients read the history, and write to it", async () => {
  const client = clientOf(edges[0]), session = new CausewaySession(client, "shared"), other = client.session("shared");
  await turn(session, "Is my parcel here?", ...finds);
  const { messages, open } = await other.forModel("openai");
  assert.deepEqual(messages.map(({ role }) => role), ["user", "assistant", "tool", "assistant"]);
  assert.equal(messages[1].tool_calls[0].function.name, "find");
  assert.deepEqual([messages[2].content, open], ["shelf 3", undefined]);
  const calls = [{ id: "c2", name: "find", arguments: { who: "Bob" } }];
  await other.append([{ role: "assistant", content: "I look again.", tool_calls: calls },
    { role: "tool", tool_call_id: "c2", name: "find", content: "shelf 4" }]);
  const input = await turn(session, "And Bob's?", assistantMessage("On shelf 4."));
  assert.deepEqual(textsOf(input).slice(4), ["I look again.", "find", "shelf 4", "And Bob's?"]);
});

test("a result that another client wrote as data is read as JSON, and its reasoning is not read", async () => {
  const client = clientOf(edges[0]), other = client.session("data", { open: {} });
  const results = [{ shelf: 3 }, [{ type: "parcel", text: "Ann's", shelf: 3 }], 0];
  for (const content of results) {
    await other.append([{ role: "assistant", tool_calls: [{ id: "c", name: "find", arguments: {} }] }, { role: "tool", tool_call_id: "c", content }]);
  }
  await other.append({ role: "assistant", content: [{ type: "reasoning", text: "Hm." }, { type: "text", text: "There." }] });
  const items = /** @type {any[]} */ (await new CausewaySession(client, "data").getItems());
  assert.deepEqual(items.filter(({ output }) => output).map(({ output }) => JSON.parse(output.text)), results);
  assert.deepEqual(items.at(-1).content, [{ type: "output_text", text: "There." }]);
});

test("transactions are applied once, as a whole, and to the history that they were made for", async () => {
  const client = clientOf(edges[0]), session = new CausewaySession(client, "rewritten");
  const apply = (operationId, transaction) => session.applyHistoryTransaction({ operationId, transaction });
  const result = { type: "function_call_result", callId: "lost", name: "find", status: "completed", output: "unasked" };
  await session.addItems([said("begun"), said("blocked"), result]);
  const expectedSuffix = [said("blocked"), { ...result, id: undefined }];
  const replace = { type: "replace_suffix", expectedSuffix, replacement: [said("accepted")] };
  await apply("1", replace);
  await session.addItems([said("later")]);
  await apply("1", replace); // the same again
  assert.deepEqual(await session.getItems(), [said("begun"), said("accepted"), said("later")]);
  await assert.rejects(apply("1", { type: "append_items", items: [] }), /different transaction/);
  await assert.rejects(apply("2", replace), /no longer matches/);
  const withData = (providerData) => ({ type: "append_items", items: [{ ...said("data"), providerData }] });
  await assert.rejects(apply("3", withData({ at: new Date() })), /unsupported/);
  await apply("4", withData({ bytes: new Uint8Array([3, 7]) }));
  assert.deepEqual((await session.popItem()).providerData.bytes, new Uint8Array([3, 7]));
  assert.deepEqual(await session.getItems(2), [said("accepted"), said("later")]);

  await session.clearSession();
  assert.deepEqual([await session.getItems(), await session.popItem()], [[], undefined]);
  await apply("4", { type: "append_items", items: [said("anew")] });
  await client.session("rewritten").erase();
  await session.addItems([said("again")]);
  assert.deepEqual(await session.getItems(), [said("again")]);
});

test("callers that pop at once get an item each", async () => {
  const sessions = Array.from({ length: 8 }, () => new CausewaySession(clientOf(edges[0]), "popped"));
  await sessions[0].addItems([..."abcdef"].map(said));
  const popped = await Promise.all(sessions.map((session) => session.popItem()));
  assert.deepEqual(popped.map((item) => item?.content).sort(), [..."abcdef", undefined, undefined]);
});

const lines = (count) => Array.from({ length: count }, (_, i) => said(`Line ${i}`));

test("any number and size of items is added in one call", async () => {
  const session = new CausewaySession(clientOf(edges[0]), "many"), items = [...lines(10_050), said("page ".repeat(700_000))];
  await session.addItems(items);
  assert.deepEqual(await session.getItems(), items);
});

test("many items are one commit", async () => {
  const session = new CausewaySession(clientOf(edges[0]), "all-or-none");
  await assert.rejects(session.addItems([...lines(10_050), /** @type {any} */ ({ role: "r".repeat(1000), content: "refused" })]));
  assert.deepEqual(await session.getItems(), []);
  await session.addItems(lines(1));
  await session.replaceItems(lines(10_050));
  assert.deepEqual(await session.getItems(), lines(10_050));
});

test("a replacement leaves what was not read", async () => {
  const client = clientOf(edges[0]), session = new CausewaySession(client, "unread"), other = client.session("unread");
  await session.addItems(lines(2));
  const read = await session.getItems(), [, kept] = (await other.messages()).messages;
  await other.append({ id: "unread", role: "user", content: "One more thing" });
  await other.patch({ cart: 1 });
  await session.replaceItems([{ role: "user", content: "summary" }, read[1]]);
  const [first, ...rest] = (await other.messages()).messages;
  assert.deepEqual([first.content, ...rest.map(({ id }) => id)], ["summary", kept.id, "unread"]);
  assert.deepEqual((await other.document()).context, { cart: 1 });
});

/** Does some work with a client that is closed after so many writes, as if its program was killed. Tells whether it ended. */
async function killedAfter(writes, work) {
  const client = clientOf(edges[0]);
  for (const method of ["call", "write"]) {
    const real = client[method].bind(client);
    client[method] = (...args) => real(...args).finally(() => { if (args[0] !== "GET" && !--writes) client.close(); });
  }
  return work(client).then(() => true, (error) => {
    assert.match(error.message, /client was closed/);
    return false;
  });
}

const summary = { type: "compaction", id: "cmp_1", encrypted_content: "y" };

/** Compacts as the SDK's own wrapper does, with a model that is made up. */
function compact(underlyingSession, output) {
  const client = /** @type {any} */ ({ responses: { compact: async () => ({ output }) } });
  const session = new OpenAIResponsesCompactionSession({ client, underlyingSession, compactionMode: "input" });
  return atomicCompaction(session).runCompaction({ force: true });
}

for (const compactionMode of /** @type {const} */ (["input", "previous_response_id"])) {
  test(`a compaction in the mode ${compactionMode} loses no message of another writer`, async () => {
    const id = `staff-${compactionMode}`, staff = new CausewaySession(clientOf(edges[0]), id);
    const summarise = async ({ input = [said("first"), said("between"), said("second")] }) => {
      const seen = ["first", "between", "second", "after"].filter((word) => JSON.stringify(input).includes(word));
      return { output: [{ ...summary, encrypted_content: seen.join(" ") }] };
    };
    const client = /** @type {any} */ ({ responses: { compact: summarise } });
    const underlyingSession = new CausewaySession(clientOf(edges[0]), id);
    const session = atomicCompaction(new OpenAIResponsesCompactionSession({ client, underlyingSession, compactionMode }));
    await session.runCompaction({ responseId: "resp_0" }); // finds too little to compact, and fills the SDK's cache
    for (const [question, note] of [["first", "between"], ["second", "after"]]) {
      await session.getItems();
      await session.addItems([said(question)]);
      await staff.addItems([said(note)]);
    }
    await session.runCompaction({ force: true, responseId: "resp_2" });
    const left = (await staff.getItems()).map((/** @type {any} */ item) => item.encrypted_content ?? item.content);
    assert.deepEqual(left, [compactionMode === "input" ? "first between second after" : "first between second", "after"]);
  });
}

const kept = Array.from({ length: 300 }, () => assistantMessage("kept"));
const replacements = {
  "the compaction session": (session) => compact(session, [summary, ...kept]),
  "the runner": (session) => turn(session, "Go on.", [summary, ...kept]),
};
for (const [who, replace] of Object.entries(replacements)) {
  for (const id of [who, who.replaceAll(" ", "").padEnd(128, "x")]) { // a node cannot clear a session with the longer name
    test(`${who} leaves the old or the new history under a name of ${id.length} bytes`, async () => {
      const session = new CausewaySession(clientOf(edges[0]), id), old = lines(600);
      await session.addItems(old);
      await assert.rejects(session.replaceItems([...kept, { role: /** @type {any} */ (""), content: "no node takes this" }]));
      assert.deepEqual(await session.getItems(), old);
      for (let writes = 1, ended = false; !ended; writes++) {
        ended = await killedAfter(writes, (client) => replace(new CausewaySession(client, id)));
        const items = await session.getItems();
        if (!ended && items.length >= old.length) assert.deepEqual(items.slice(0, old.length), old);
        else assert.deepEqual([items[0].type, items.length], ["compaction", 1 + kept.length]);
      }
    });
  }
}

test("a run that ends after an erasure stores nothing, and the next run begins a new conversation", async () => {
  const client = clientOf(edges[0]), id = crypto.randomUUID(), session = new CausewaySession(client, id), erased = { code: "session_erased" };
  await turn(session, "I have asthma", assistantMessage("I see."));
  const before = await session.getItems();
  const erase = tool({ name: "find", description: "erases", parameters, execute: () => client.session(id).erase().then(() => "done") });
  const model = new ScriptedModel(finds.map((answer) => [answer]));
  await assert.rejects(new Runner().run(new Agent({ name: "shop", model, tools: [erase] }), "And hay fever", { session }), erased);
  await assert.rejects(session.addItems(before), erased);
  for (const items of [before.slice(1), [...before, ...before]]) await assert.rejects(new CausewaySession(client, id).addItems(items), erased);
  assert.deepEqual(await session.getItems(), []);
  await assert.rejects(session.replaceItems(before), erased);
  await assert.rejects(session.addItems([{ type: "compaction", encrypted_content: "asthma" }]), erased);
  await turn(session, "Hello", assistantMessage("Hello."));
  assert.deepEqual(textsOf(await session.getItems()), ["Hello", "Hello."]);
  const greeting = await session.getItems();
  await client.session(id).erase();
  await new CausewaySession(client, id).addItems(greeting); // a program that only records its turns
  assert.deepEqual(await session.getItems(), greeting);
});

test("a replacement does not bring back what was redacted since the history was read", async () => {
  const client = clientOf(edges[0]), id = crypto.randomUUID(), session = new CausewaySession(client, id);
  await session.addItems(["secret", "kept", "popped"].map(said));
  const before = await session.getItems();
  await client.session(id).redact((await client.session(id).messages()).messages[0].id);
  await assert.rejects(session.replaceItems(before), { code: "message_redacted" });
  const again = await session.getItems();
  await session.popItem();
  await session.replaceItems(again);
  assert.deepEqual(textsOf(await session.getItems()), ["kept", "popped"]);
});
