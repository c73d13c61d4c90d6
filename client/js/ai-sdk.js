// Chats of the AI SDK that are kept in causeway: see client/js/ai-sdk.md.
//
// The SDK saves the whole list of messages each time. What is new is appended and what changed is edited, so that two
// pages that are open at once do not take each other's messages away. ai-sdk-branches.js decides what is shown after an
// answer was asked for again.

import { GONE, batches, codeOf, digest, textsIn } from "./adapter.js";
import { Branches } from "./ai-sdk-branches.js";
import { publish, replay, resume } from "./ai-sdk-stream.js";
import { readHistory } from "./history.js";
import { locate, textOfId } from "./names.js";

const GLANCE = 500; // ms in which a node fetches a stream from another site
const NAME = /^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$/; // of messages in causeway

/** The functions that the guide on persistence has people write. */
export function chatStore(client, { open = {} } = {}) {
  const sessionOf = (chatId) => locate(client, textOfId(chatId), open);

  async function createChat() {
    const id = crypto.randomUUID();
    await (await sessionOf(id)).open(open);
    return id;
  }

  const loadChat = async (chatId) => new Branches(await read(client, await sessionOf(chatId))).shown().filter(readable).map(uiMessageOf);

  async function saveChat({ chatId, messages }) {
    for (;;) {
      const session = await sessionOf(chatId);
      try {
        return await save(client, session, messages);
      } catch (error) {
        if (GONE.includes(error.code)) await (await sessionOf(chatId)).open(open);
        else if (error.code !== "message_exists") throw error; // else another page saved it meanwhile
      }
    }
  }

  const streamChat = async ({ chatId, stream }) => publish(await sessionOf(chatId), stream, (id) => NAME.test(id ?? ""));

  async function resumeChat(chatId, { after = undefined, wait = 10_000 } = {}) {
    const session = await sessionOf(chatId);
    try {
      const { version } = await session.document(), messages = await loadChat(chatId), last = messages.at(-1);
      if (after && last?.role === "assistant" && messages.at(-2)?.id === after) return replay(last);
      return await resume(session, version, { first: last?.role === "user" ? wait : GLANCE, again: wait }, uiMessageOf);
    } catch (error) {
      if (GONE.includes(codeOf(error))) return null;
      throw error;
    }
  }

  return { createChat, loadChat, saveChat, streamChat, resumeChat };
}

/** Stores a page's list. If a node refuses some messages, it stores the others and then throws the first refusal. */
async function save(client, session, messages) {
  const all = await read(client, session), branches = new Branches(all);
  const stored = new Map(all.map((message) => [message.id, message])), wanted = messagesOf(messages, stored);
  // A list that begins with a new answer is not the whole chat. At the beginning, that answer would replace others.
  const [first] = wanted, last = branches.shown().at(-1);
  if (first?.role === "assistant" && !stored.has(first.id) && last?.role === "user") first.parent = first.metadata.ui.after = last.id;
  const refusals = await appendAll(session, wanted.filter(({ id }) => !stored.has(id)), branches);
  for (const [i, { id, content, metadata: { ui } }] of wanted.entries()) {
    const old = stored.get(id);
    if (!old || old.redacted || textOf(uiMessageOf(old)) === textOf(messages[i])) continue;
    const metadata = old.metadata?.ui ? { ui: { ...old.metadata.ui, metadata: ui.metadata } } : old.metadata;
    await session.editMessage(id, { content, ...(metadata && { metadata }) }).catch((error) => {
      if (!aboutMessage(error)) throw error;
      refusals.push(error);
    });
  }
  // The page has gone back to an answer that was replaced. Writing a message again makes it the latest, unless
  // that falls into the same millisecond as the write that replaced it.
  let missing = hidden(all, wanted);
  for (let tries = 0; missing.length && tries < 3; tries++) {
    missing = hidden(await read(client, session), wanted);
    for (const { id, content, metadata } of missing) await session.editMessage(id, { content, metadata });
  }
  if (refusals.length) throw refusals[0];
}

/** Appends messages and gives the refusals. What follows a refused message is put behind the last one that was stored. */
async function appendAll(session, messages, branches) {
  const refusals = [], skipped = new Map(); // the parents of the refused messages
  const placed = (message) => {
    const parent = skipped.get(message.parent) ?? message.parent;
    const replaces = message.role === "assistant" ? branches.replacedBehind(parent) : undefined;
    return { ...message, parent, metadata: { ui: { ...message.metadata.ui, replaces } } };
  };
  const append = async (some) => {
    try {
      await session.append(some.map(placed), { brief: true });
    } catch (error) {
      if (!aboutMessage(error)) throw error;
      if (some.length > 1) {
        for (const one of some) await append([one]);
        return;
      }
      refusals.push(error);
      skipped.set(some[0].id, placed(some[0]).parent);
    }
  };
  for (const batch of batches(messages)) await append(batch);
  return refusals;
}

/** Whether a refusal is about what a message holds, so that other messages may be taken. */
const aboutMessage = ({ status, code }) => [400, 413, 422].includes(status) || code === "role_not_allowed";

/** The stored messages that a page has in its list and that are not shown. */
function hidden(stored, wanted) {
  const shown = new Set(new Branches(stored).shown()), ids = new Set(wanted.map(({ id }) => id));
  return stored.filter((message) => message.metadata?.ui && ids.has(message.id) && !shown.has(message));
}

/** What a page can change of a message. */
const textOf = ({ parts, metadata = undefined }) => JSON.stringify([parts, metadata]);

/** @returns {Promise<any[]>} messages whose content and metadata have the SDK's form, or that of another client */
async function read(client, session) {
  try {
    return await readHistory(client, session, { tree: true, missing: "fail" });
  } catch (error) {
    if (GONE.includes(codeOf(error))) return [];
    throw error;
  }
}

/** The messages of the SDK as those of causeway. Each has the id under which it is stored, if it is. */
function messagesOf(messages, stored) {
  const names = new Map([...stored.values()].reverse().map((message) => [uiMessageOf(message).id, message.id]));
  const wanted = [], taken = new Set();
  for (const { id, role, parts, metadata } of messages) {
    const after = wanted.at(-1)?.id ?? "";
    let name = names.get(id) ?? (typeof id === "string" && NAME.test(id) ? id : undefined);
    // Answers have no id if the program gives them none. An id that a list has twice means two messages.
    if (!name || taken.has(name)) name = `ui-${digest(JSON.stringify([id, after, id ? "" : parts]))}`;
    taken.add(name);
    const ui = { after, ...(metadata !== undefined && { metadata }), ...(name !== id && { id }) };
    wanted.push({ id: name, role, content: JSON.parse(JSON.stringify(parts)), parent: after, metadata: { ui } });
  }
  return wanted;
}

/** Another client's message without text, such as a tool call, is left out: it would have no parts. */
const readable = ({ content, metadata }) => metadata?.ui || textsIn(content).length;

/** Text is all that is taken from other clients. */
function uiMessageOf({ id, role, content, metadata }) {
  const ui = metadata?.ui;
  if (ui) return { id: ui.id === "" ? id : ui.id ?? id, role, parts: content, ...(ui.metadata !== undefined && { metadata: ui.metadata }) };
  const parts = textsIn(content).map((text) => ({ type: "text", text }));
  return { id, role: ["assistant", "system"].includes(role) ? role : "user", parts };
}
