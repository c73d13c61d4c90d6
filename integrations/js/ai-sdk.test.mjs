// Chats of the AI SDK with a model that is made up.
import assert from "node:assert/strict";
import { test } from "node:test";
import { convertToModelMessages, generateId, simulateReadableStream, streamText, toUIMessageStream, validateUIMessages } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { clientOf, edges, link, until } from "./cluster.mjs";
import { operator } from "./operator.mjs";

const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
const says = (text) => new MockLanguageModelV4({ doStream: async () => ({ stream: simulateReadableStream({ chunks: [
  { type: "stream-start", warnings: [] }, { type: "text-start", id: "1" }, { type: "text-delta", id: "1", delta: text },
  { type: "text-end", id: "1" }, { type: "finish", finishReason: { unified: "stop" }, usage }] }) }) });

const question = (text) => ({ id: generateId(), role: "user", parts: [{ type: "text", text }] });
const textsOf = (messages) => messages.map(({ parts }) => parts.find(({ type }) => type === "text").text);

/** What the route of a chat does, as the SDK's guide has it; the page may leave before the end. */
async function answer({ saveChat }, chatId, messages, text, ids = { generateMessageId: generateId }) {
  const result = streamText({ model: says(text), messages: await convertToModelMessages(messages) });
  let saved;
  const stream = toUIMessageStream({ stream: result.stream, originalMessages: messages, ...ids,
    onEnd: (end) => { saved = saveChat({ chatId, messages: end.messages }); } });
  return { stream, end: async () => { await stream.pipeTo(new WritableStream()); await saved; } };
}

test("a page that is loaded again in the middle of an answer finds the question, then the answer", async () => {
  const store = chatStore(clientOf(edges[0])), id = await store.createChat();
  const messages = [question("Is my parcel here?")];
  await store.saveChat({ chatId: id, messages });
  const { end } = await answer(store, id, messages, "On shelf 3.");
  assert.deepEqual(await store.loadChat(id), messages);
  await end();
  const loaded = await store.loadChat(id);
  assert.deepEqual(textsOf(loaded), ["Is my parcel here?", "On shelf 3."]);

  const again = await answer(store, id, loaded.slice(0, 1), "On shelf 4."); // the page asks for another answer
  await again.end();
  assert.deepEqual(textsOf(await store.loadChat(id)), ["Is my parcel here?", "On shelf 4."]);
});

test("two pages take nothing from each other, also at two edges while the link is cut", async () => {
  const [here, there] = edges.map((node) => chatStore(clientOf(node))), chatId = await here.createChat();
  await (await answer(here, chatId, [question("Hello")], "Hello.")).end();
  await until(async () => (await there.loadChat(chatId)).length === 2);
  const begun = await there.loadChat(chatId);
  await link(1, false);
  await (await answer(here, chatId, [...begun, question("Is it here?")], "Yes.")).end();
  await (await answer(there, chatId, [...begun, question("Is it heavy?")], "No.")).end();
  await link(1, true);
  await until(async () => (await here.loadChat(chatId)).length === 6 && (await there.loadChat(chatId)).length === 6);
  assert.deepEqual(await here.loadChat(chatId), await there.loadChat(chatId));
  const said = textsOf(await here.loadChat(chatId)).slice(2);
  assert.deepEqual(new Set([said.slice(0, 2).join(), said.slice(2).join()]), new Set(["Is it here?,Yes.", "Is it heavy?,No."]));
});

test("answers without an id, changed messages and those of other clients", async () => {
  const client = clientOf(edges[0]), store = chatStore(client), chatId = await store.createChat();
  const first = { ...question("Hello"), metadata: { mood: "good" } };
  await (await answer(store, chatId, [first], "Hello.", {})).end();
  const seen = [first, { id: "of-the-page", role: "assistant", parts: [{ type: "text", text: "Hello." }] }];
  await (await answer(store, chatId, [...seen, question("Is it here?")], "Yes.")).end();
  assert.deepEqual(textsOf(await store.loadChat(chatId)), ["Hello", "Hello.", "Is it here?", "Yes."]);
  const colleague = { role: "user", content: "A colleague asks too.", metadata: { from: "till 4" } };
  const asked = await client.session(chatId).append(colleague);
  const all = await store.loadChat(chatId);
  assert.deepEqual([all[0], textsOf(all)[4]], [first, "A colleague asks too."]);
  all[2].parts[0].text = "Is it there?";
  await store.saveChat({ chatId, messages: all });
  assert.deepEqual(await store.loadChat(chatId), all);
  const { version, metadata } = await client.session(chatId).message(asked.id);
  assert.deepEqual([version, metadata], [asked.version, colleague.metadata], "it did not change, and is left as it is");
});

/** A chat whose messages are called by their texts; those that begin with "a" are answers. */
async function chat(store = chatStore(clientOf(edges[0])), chatId = undefined) {
  chatId ??= await store.createChat();
  const said = (id) => ({ id, role: id.startsWith("a") ? "assistant" : "user", parts: [{ type: "text", text: id }] });
  const load = async () => textsOf(await store.loadChat(chatId)).join(" ");
  const save = async (ids, change = (message) => message) => {
    await store.saveChat({ chatId, messages: ids.split(" ").map(said).map(change) });
    return load();
  };
  return { chatId, load, save };
}

test("what was saved last is shown, also behind an answer that was replaced", async () => {
  const { save } = await chat();
  await save("q1 a1 q2 a2");
  assert.equal(await save("q1 aB"), "q1 aB");
  assert.equal(await save("q1 a1 q2 a2 q3 a3"), "q1 a1 q2 a2 q3 a3");
  assert.equal(await save("q1 aB qB aC"), "q1 aB q2 a2 q3 a3 qB aC");
  assert.equal(await save("q1 a1 q2 a2 q3 a3 q4"), "q1 a1 qB aC q2 a2 q3 a3 q4");
  assert.equal(await save("q1 aD"), "q1 aD");
  assert.equal(await save("q1 a1"), "q1 a1");
  assert.equal(await save("q1 aD"), "q1 aD");
  assert.equal(await save("q1 a1 q2 a2"), "q1 a1 q2 a2");
});

test("an answer that is asked for again does not hide what another site said meanwhile", async () => {
  const here = await chat(), there = await chat(chatStore(clientOf(edges[1])), here.chatId);
  await here.save("q1 a1");
  await until(async () => await there.load() === "q1 a1");
  await link(1, false);
  await there.save("q1 a1 q2 a2");
  await here.save("q1 aB");
  await link(1, true);
  await until(async () => (await here.load()).endsWith("q2 a2") && await here.load() === await there.load());
});

test("answers that an earlier version stored replace what was before them", async () => {
  const { chatId, load } = await chat(), session = clientOf(edges[0]).session(chatId);
  const store = (id, after) => session.append({ id, role: id.startsWith("a") ? "assistant" : "user", parent: after,
    content: [{ type: "text", text: id }], metadata: { ui: { after } } });
  for (const [id, after] of [["q1", ""], ["a1", "q1"], ["q2", "a1"], ["a2", "q2"], ["aB", "q1"], ["qB", "aB"]]) await store(id, after);
  assert.equal(await load(), "q1 aB qB");
});

test("a large part comes back, and a refused message does not keep later ones out", async () => {
  const store = chatStore(clientOf(edges[0])), { chatId, load, save } = await chat(store);
  const photo = { type: "file", mediaType: "image/jpeg", url: `data:image/jpeg;base64,${"cGhv".repeat(800_000)}` };
  const tooDeep = JSON.parse("[".repeat(70) + "]".repeat(70));
  const more = { q1: [photo], q2: [{ type: "data-deep", data: tooDeep }] };
  const change = (message) => ({ ...message, parts: [...message.parts, ...more[message.id] ?? []] });
  await assert.rejects(save("q1 a1 q2 a2", change), { code: "too_deep" });
  await assert.rejects(save("q1 a1 q2 a2 q3 a3", change), { code: "too_deep" });
  assert.equal(await load(), "q1 a1 a2 q3 a3");
  assert.deepEqual((await store.loadChat(chatId))[0].parts[1], photo);
  assert.equal(await save("q1 aB"), "q1 aB");
});

test("messages of any id are saved once", async () => {
  const client = clientOf(edges[0]), store = chatStore(client), chatId = await store.createChat();
  await client.call("POST", `/v1/spaces/default/sessions/${chatId}/messages`, { body: { role: "user", content: "The node names it." } });
  const ids = /** @type {any[]} */ (["日本", "x".repeat(300), 0, 7, "twice", "twice"]);
  const messages = [...await store.loadChat(chatId), ...ids.map((id) => ({ ...question(`Of ${id}`), id }))];
  for (let i = 0; i < 2; i++) await store.saveChat({ chatId, messages });
  assert.deepEqual(await store.loadChat(chatId), messages);
});

test("a program that saves only the new message loses no answer", async () => {
  const { save, load } = await chat();
  for (const id of ["q1", "a1", "q2", "a2", "a2", "q3", "a3"]) await save(id);
  assert.equal(await load(), "q1 a1 q2 a2 q3 a3");
  assert.equal(await save("q1 a1 q2 a2 q3 aB"), "q1 a1 q2 a2 q3 aB");
});

test("messages of other clients that have no text are left out, so the SDK takes the chat as valid", async () => {
  const client = clientOf(edges[0]), store = chatStore(client), chatId = await store.createChat();
  await operator().session(chatId).append([{ role: "user", content: [{ type: "image_url", image_url: { url: "https://example.com/a.png" } }] },
    { role: "assistant", tool_calls: [{ id: "c", name: "find", arguments: {} }] }, { role: "tool", tool_call_id: "c", content: "3" },
    { role: "assistant", content: [{ type: "reasoning", text: "Hm." }, { type: "text", text: "There." }] }]);
  assert.deepEqual(textsOf(await validateUIMessages({ messages: await store.loadChat(chatId) })), ["There."]);
});

const newStore = () => chatStore(clientOf(edges[0]));
const ERASED = { code: "session_erased" };

test("no list brings an erased chat back, and a new conversation can begin under its id", async () => {
  for (const chatId of [crypto.randomUUID(), crypto.randomUUID().padEnd(128, "x")]) { // the longer name cannot be used again
    const known = await chat(newStore(), chatId), elsewhere = async (ids) => (await chat(newStore(), chatId)).save(ids);
    await known.save("q1");
    await operator().session(chatId).erase();
    assert.equal(await known.load(), "");
    for (const ids of ["q1", "q1 a1", "a1"]) await assert.rejects(known.save(ids), ERASED, ids);
    for (const ids of ["a1", "q1 a1 q2"]) await assert.rejects(elsewhere(ids), ERASED, ids);
    assert.equal(await elsewhere("qN"), "qN");
    assert.equal(await elsewhere("qN aN"), "qN aN");
    for (const ids of ["q1 a1", "q1 a1 q2"]) for (const save of [known.save, elsewhere]) await assert.rejects(save(ids), ERASED, ids);
    assert.equal(await elsewhere("qO"), "qN aN qO");
    assert.equal(await elsewhere("aO"), "qN aN qO aO");
  }
});

test("a route that saves only at the end begins a new conversation under an erased id", async () => {
  for (const turn of ["qN aN", "aG qN aN"]) {
    const client = clientOf(edges[0]), { chatId, save } = await chat(chatStore(client));
    await save("q1 a1");
    await operator().session(chatId).erase();
    await assert.rejects((await chat(chatStore(client), chatId)).save("q1 a1"), ERASED);
    assert.equal(await save(turn), turn);
  }
});

test("a route that loads the chat and saves only at the end goes on under an erased or expired id", async () => {
  const { chatId, load, save } = await chat();
  await save("q1 a1");
  await operator().session(chatId).erase();
  assert.equal(await load(), "");
  assert.equal(await save("qN aN"), "qN aN");
  await operator().call("POST", `/v1/spaces/default/sessions/${chatId}/expiry`, { body: { in: "1ms" } });
  await until(async () => await load() === "");
  assert.equal(await save("qN aN qO aO"), "qN aN qO aO");
});

const STATES = {
  asked: { state: "approval-requested", approval: {} },
  refused: { state: "approval-responded", approval: { approved: false } },
  denied: { state: "output-denied", approval: { approved: false } },
  paid: { state: "output-available", output: "paid", approval: { approved: true } },
};

/** A question, and an answer with a part for each word: a tool call in that state, or else text. @returns {any[]} */
const refunds = (words) => [{ id: "q", role: "user", parts: [{ type: "text", text: "Refund it" }] }, { id: "a", role: "assistant",
  parts: words.split(" ").map((text, i) => (
    STATES[text] ? { type: "tool-refund", toolCallId: `c${i}`, input: {}, ...STATES[text], approval: { ...STATES[text].approval, id: `p${i}` } }
      : { type: "text", text })) }];

test("an older copy of a message does not take a tool's result away", async () => {
  for (const [stored, saved, want] of [
    ["asked", "paid Done", "paid Done"],
    ["paid Done", "asked", "paid Done"],
    ["paid Done", "refused", "paid Done"],
    ["paid Done", "denied Sorry", "paid Done"],
    ["paid Done", "paid", "paid Done"],
    ["Wait paid", "Wa", "Wait paid"],
    ["paid paid", "paid Done", "paid paid"],
    ["paid asked", "asked paid", "paid paid"],
    ["denied Sorry", "paid Done", "paid Done"],
    ["paid Done", "paid Corrected", "paid Corrected"],
    ["paid Done", "Another", "Another"],
  ]) {
    const { saveChat, loadChat } = newStore(), chatId = crypto.randomUUID(), next = question("Hello?");
    await saveChat({ chatId, messages: refunds(stored) });
    await newStore().saveChat({ chatId, messages: [...refunds(saved), next] });
    assert.deepEqual(await loadChat(chatId), [...refunds(want), next], `${saved} after ${stored}`);
  }
});

test("a tool's result stays when a stale page saves at the same moment, or at a site that is cut off", async () => {
  const [here, there] = edges.map((node) => chatStore(clientOf(node))), [atOnce, apart] = [crypto.randomUUID(), crypto.randomUUID()];
  const save = (store, chatId, words, ...more) => store.saveChat({ chatId, messages: [...refunds(words), ...more] });
  for (const chatId of [atOnce, apart]) await save(here, chatId, "asked");
  await Promise.all([save(here, atOnce, "paid Done"), save(newStore(), atOnce, "refused")]);
  assert.deepEqual(await here.loadChat(atOnce), refunds("paid Done"));

  const next = question("Hello?");
  await until(async () => (await there.loadChat(apart)).length === 2);
  await link(1, false);
  await save(here, apart, "paid Done");
  await save(there, apart, "refused");
  await save(there, apart, "denied Sorry", next);
  await link(1, true);
  await until(async () => (await here.loadChat(apart)).length === 3);
  assert.deepEqual(await here.loadChat(apart), [...refunds("paid Done"), next]);
  await save(here, apart, "asked", next);
  assert.deepEqual(await here.loadChat(apart), [...refunds("paid Done"), next]);
});

test("a stale page does not bring a redacted message back, whatever its id", async () => {
  for (const [saved, ofPage] of [["a", "a"], ["日本", "日本"], ["", "of-the-page"]]) {
    const store = newStore(), chatId = await store.createChat(), session = clientOf(edges[0]).session(chatId);
    const [first, secret] = refunds("secret");
    await store.saveChat({ chatId, messages: [first, { ...secret, id: saved }] });
    await session.redact((await session.messages()).messages[1].id);
    await newStore().saveChat({ chatId, messages: [first, { ...secret, id: ofPage }, question("Hello?")] });
    assert.deepEqual(textsOf(await store.loadChat(chatId)), ["Refund it", "Hello?"], ofPage);
  }
});
