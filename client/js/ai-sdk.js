// Chats of the AI SDK that are kept in causeway: see docs/integrate/ai-sdk.md.
//
// The SDK saves the whole list of messages each time. What is new is appended and what changed is edited, so that two
// pages that are open at once do not take each other's messages away. ai-sdk-branches.js decides what is shown after an
// answer was asked for again, and ai-sdk-stale.js what is an older copy.

import { GONE, batches, codeOf, digest, modelHeadersOf, textsIn } from "./adapter.js";
import { hasApprovals, recordApprovals } from "./ai-sdk-approvals.js";
import { Branches } from "./ai-sdk-branches.js";
import { runDecided } from "./ai-sdk-decisions.js";
import { filesIn, standsForFile, uiPartsOf } from "./ai-sdk-files.js";
import { withoutItemIds, withoutStaleIds } from "./ai-sdk-ids.js";
import { refuseDecided, refuseUngated, withoutPageApprovals } from "./ai-sdk-pages.js";
import { callsIn, furthest, isOlder, mayLag, seenOf, withCallsOf } from "./ai-sdk-stale.js";
import { publish, replay, resume } from "./ai-sdk-stream.js";
import { Problem, takenOver } from "./causeway.js";
import { insertFiles } from "./file-parts.js";
import { readHistory } from "./history.js";
import { locate, namesOf, textOfId } from "./names.js";
import { isSilenced, refuseAnswer } from "./takeover.js";
import { checkWithin } from "./within.js";

const GLANCE = 500; // ms in which a node fetches a stream from another site
const NAME = /^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$/; // of messages in causeway
const AFTER_ERASURE = "after_erasure"; // true in the context of a session that was opened under the id of an erased chat

/**
 * The functions that the guide on persistence has people write.
 * @param {any} client
 * @param {import("./ai-sdk.js").StoreOptions} options
 */
export function chatStore(client, { open = {}, within = undefined, pageApproves = false } = {}) {
  checkWithin(within);
  const sessionOf = (chatId) => locate(client, textOfId(chatId), open), seen = seenOf(client);

  async function createChat({ labels = undefined } = {}) {
    const id = crypto.randomUUID();
    await (await sessionOf(id)).open(labels ? { ...open, labels: { ...open.labels, ...labels } } : open);
    return id;
  }

  async function loadChat(chatId) {
    const id = textOfId(chatId), session = await sessionOf(id), all = await read(client, session);
    const shown = await shownIn(session, all), withFiles = new Set(shown.filter((message) => filesIn(message).length));
    await insertFiles(client, session, [...withFiles]);
    const saved = shown.map((message) => ({ ...uiMessageOf(message), ...(withFiles.has(message) && { parts: uiPartsOf(message.content) }) }));
    const messages = await withoutStaleIds(client, saved);
    seen.loaded(id, messages);
    return messages;
  }

  async function saveChat({ chatId, messages }) {
    const stored = await saveList(chatId, messages);
    if (!pageApproves) await refuseUngated(await sessionOf(chatId), stored, messages);
    if (messages.at(-1)?.role !== "user") return;
    const session = await sessionOf(chatId);
    if (await isSilenced(session)) await refuseAnswer(session);
  }

  /** Returns the messages that were stored before. */
  async function saveList(chatId, messages) {
    for (const id = textOfId(chatId); ;) {
      const session = await sessionOf(id), all = await read(client, session);
      await refuseErased(id, messages, all);
      try {
        await save(client, session, messages, all, pageApproves);
        if (hasApprovals(all) || hasApprovals(messages.map(({ id, parts }) => ({ id, content: parts })))) {
          await recordApprovals(session, all, await shownIn(session, await read(client, session)), { within, pageApproves });
        }
        seen.holds(id, all.length ? all.filter(({ redacted }) => !redacted).map(uiMessageOf) : messages);
        return all;
      } catch (error) {
        if (GONE.includes(error.code)) await reopen(id, messages, error.code === "session_erased");
        else if (error.code !== "message_exists") throw error; // else another page saved it meanwhile
      }
    }
  }

  /** Throws if a list belongs to a conversation that was erased. all is what the chat holds now. */
  async function refuseErased(id, messages, all) {
    const ids = new Set(all.map((message) => uiMessageOf(message).id));
    if (messages.some((message) => ids.has(message.id)) || !seen.isOfEarlier(id, messages, all.length > 0)) return;
    if (!await wasErased(client, id)) return;
    throw new Problem({ status: 410, code: "session_erased", title: "the chat was erased", detail: "load it again, and save a new question" });
  }

  async function reopen(id, messages, erased) {
    if (erased) await refuseErased(id, messages, []);
    await (await sessionOf(id)).open(erased ? { ...open, context: { ...open.context, [AFTER_ERASURE]: true } } : open);
  }

  /** @param {import("./ai-sdk.js").Continuation} continuation */
  async function continueChat({ chatId, ...options }) {
    const session = await sessionOf(chatId), shown = async () => shownIn(session, await read(client, session));
    const write = async (id, content) => {
      const old = await session.message(id);
      await edit(session, old, { content, metadata: { ui: {}, ...old.metadata } });
    };
    const finished = await runDecided(session, { shown, write }, options);
    if (!finished.length || !finished.includes((await shown()).at(-1)?.id)) return null;
    if (takenOver(await session.document({ missing: "mark" }))) return null;
    const messages = await loadChat(chatId);
    if (!pageApproves) await refuseUngated(session, [], messages);
    return messages;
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

  const modelHeaders = async (chatId) => modelHeadersOf(await sessionOf(chatId));

  return { createChat, loadChat, saveChat, continueChat, streamChat, resumeChat, modelHeaders };
}

/** The stored messages that a page gets. */
async function shownIn(session, all) {
  const conflicts = all.some(mayLag) ? (await session.document({ missing: "mark" })).conflicts : [];
  return new Branches(all).shown().filter(readable).map((message) => furthest(message, conflicts));
}

/** Whether a chat is erased, or was begun again after an erasure. */
async function wasErased(client, id) {
  for (const name of namesOf(id)) {
    try {
      if ((await client.session(name).document({ missing: "mark" })).context[AFTER_ERASURE] === true) return true;
    } catch (error) {
      if (codeOf(error) === "session_erased") return true;
      if (!GONE.includes(codeOf(error))) throw error;
    }
  }
  return false;
}

/** Stores a page's list. If a node refuses some messages, it stores the others and then throws the first refusal. */
async function save(client, session, messages, all, pageApproves) {
  const branches = new Branches(all);
  const stored = new Map(all.map((message) => [message.id, message])), given = messagesOf(messages, stored);
  await refuseDecided(session, all, given);
  const wanted = given.map((message) => ({ ...message, content: withoutPageApprovals(message.content, stored.get(message.id)?.content, pageApproves) }));
  // A list that begins with a new answer is not the whole chat. At the beginning, that answer would replace others.
  const [first] = wanted, last = branches.shown().at(-1);
  if (first?.role === "assistant" && !stored.has(first.id) && last?.role === "user") first.parent = first.metadata.ui.after = last.id;
  const refusals = await appendAll(session, wanted.filter(({ id }) => !stored.has(id)), branches);
  for (const message of wanted.filter(({ id }) => stored.has(id))) {
    await edit(session, stored.get(message.id), message).catch((error) => {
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

/** Writes what a page changed in a message. A message with tool calls is written only if nobody wrote since it was read. */
async function edit(session, old, wanted) {
  while (editOf(old, wanted)) {
    let version;
    if (callsIn(old.content).size || callsIn(wanted.content).size) {
      const document = await session.document({ missing: "mark" });
      [version, old] = [document.version, furthest(await session.message(old.id), document.conflicts)];
    }
    const body = editOf(old, wanted);
    try {
      if (body) await session.editMessage(old.id, body, { version });
      return;
    } catch (error) {
      if (error.code === "message_redacted") return;
      if (error.code !== "version_moved") throw error;
    }
  }
}

/** The edit that brings a page's message into the stored one, or nothing if the page has no news. */
function editOf(old, { content: given, metadata: { ui } }) {
  if (old.redacted) return undefined;
  const files = filesIn(old).length && given.some(standsForFile) ? filesIn(old) : [], content = files.length ? given.filter((part) => !standsForFile(part)) : given;
  const shown = uiMessageOf(old), older = isOlder(content, shown.parts);
  const next = older ? { ...shown, parts: withCallsOf(content, shown.parts) } : { parts: content, metadata: ui.metadata };
  if (textOf(next) === textOf(shown)) return undefined;
  const metadata = old.metadata?.ui ? { ui: { ...old.metadata.ui, metadata: next.metadata } } : old.metadata;
  return { content: [...next.parts, ...files], ...(metadata && { metadata }) };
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
const textOf = ({ parts, metadata = undefined }) => JSON.stringify([withoutItemIds(parts), metadata]);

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
  const wanted = [], taken = new Set(), redacted = [...stored.values()].filter((message) => message.redacted);
  for (const { id, role, parts, metadata } of messages) {
    const after = wanted.at(-1)?.id ?? "";
    // A redacted message has lost the id that a page knows. Its name shows that id, or the parts of an answer without one.
    const isThis = (one) => one.id === madeName(id, id ? one.parent ?? "" : after, parts) || one.id === madeName("", after, parts);
    let name = names.get(id) ?? redacted.find(isThis)?.id ?? (typeof id === "string" && NAME.test(id) ? id : undefined);
    // Answers have no id if the program gives them none. An id that a list has twice means two messages.
    if (!name || taken.has(name)) name = madeName(id, after, parts);
    taken.add(name);
    const ui = { after, ...(metadata !== undefined && { metadata }), ...(name !== id && { id }) };
    wanted.push({ id: name, role, content: JSON.parse(JSON.stringify(parts)), parent: after, metadata: { ui } });
  }
  return wanted;
}

const madeName = (id, after, parts) => `ui-${digest(JSON.stringify([id, after, id ? "" : parts]))}`;

/** Another client's message without text or files, such as a tool call, is left out: it would have no parts. */
const readable = (message) => message.metadata?.ui || textsIn(message.content).length || filesIn(message).length;

/** Of other clients' messages it takes the text. loadChat adds the files. */
function uiMessageOf({ id, role, content, metadata }) {
  const ui = metadata?.ui;
  if (ui) return { id: ui.id === "" ? id : ui.id ?? id, role, parts: content, ...(ui.metadata !== undefined && { metadata: ui.metadata }) };
  const parts = textsIn(content).map((text) => ({ type: "text", text }));
  return { id, role: ["assistant", "system"].includes(role) ? role : "user", parts };
}
