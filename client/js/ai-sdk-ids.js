// The AI SDK resends an answer that has an item id as a reference to that id. An id of causeway's OpenAI endpoint names a
// message of a chain, which may have expired or may not be at this site. The chat has the text, so loadChat leaves such ids out.
// The ids of vendors stay, because their reasoning needs them.

import { Problem } from "./causeway.js";

const OWN_ID = /^([a-z]+_cw[a-z0-9]{16})_([\w-]+)$/; // a message, and the name of its session in base64url
const HOLDERS = ["providerMetadata", "callProviderMetadata", "resultProviderMetadata"]; // members of a part, by provider

const isOwn = (id) => typeof id === "string" && OWN_ID.test(id);

/** Messages without the endpoint's ids. The last answer keeps its id if the node has that item, so that the same chain goes on. */
export async function withoutStaleIds(client, messages) {
  const last = messages.flatMap(({ parts }) => parts).findLast((part) => part?.type === "text" && ownIdOf(part));
  const kept = last && await isStored(client, ownIdOf(last)) ? last : undefined;
  return messages.map((message) => ({ ...message, parts: withoutItemIds(message.parts, kept) }));
}

/** Parts without the endpoint's ids, except the part kept. */
export const withoutItemIds = (parts, kept = undefined) => (
  Array.isArray(parts) ? parts.map((part) => (part === kept || !ownIdOf(part) ? part : withoutItemId(part))) : parts);

const ownIdOf = (part) => HOLDERS.flatMap((name) => Object.values(part?.[name] ?? {})).map((one) => one?.itemId).find(isOwn);

function withoutItemId(part) {
  const bare = structuredClone(part);
  for (const ofProvider of HOLDERS.flatMap((name) => Object.values(bare[name] ?? {}))) {
    if (isOwn(ofProvider?.itemId)) delete ofProvider.itemId;
  }
  return bare;
}

async function isStored(client, id) {
  const [, message, name] = OWN_ID.exec(id) ?? [];
  try {
    const session = atob(name.replaceAll("-", "+").replaceAll("_", "/"));
    return !(await client.session(session).message(message)).redacted;
  } catch (error) {
    if (error instanceof Problem || error.name === "InvalidCharacterError") return false; // the text serves in any case
    throw error;
  }
}
