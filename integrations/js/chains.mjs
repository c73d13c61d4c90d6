// Threads whose checkpoints have numbers as ids, so that a test can give them any order.
import { emptyCheckpoint } from "@langchain/langgraph";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { clientOf, edges } from "./cluster.mjs";

const clients = edges.map((edge) => clientOf(edge));
const idOf = (number) => String(number).padStart(5, "0");

export const newSaver = (site = 0) => new CausewaySaver(clients[site]);
export const thread = (thread_id) => ({ configurable: { thread_id } });
export const place = (thread_id, number) => ({ configurable: { thread_id, checkpoint_id: idOf(number) } });
export const range = (first, end) => Array.from({ length: end - first }, (_, n) => first + n);

/** What a new saver lists. */
export const list = (name, options = {}, site = 0) => Array.fromAsync(newSaver(site).list(thread(name), options));

export function put(saver, after, number, { checkpoint = emptyCheckpoint(), parents = {} } = {}) {
  return saver.put(after, { ...checkpoint, id: idOf(number) }, { source: "loop", step: number, parents }, {});
}

/** Continues a thread with checkpoints that have these numbers as ids. The first one merges its branches. */
export async function putChain(name, numbers, site = 0, { knowsHistory = false } = {}) {
  const saver = newSaver(site);
  if (knowsHistory) await saver.branches(thread(name)); // such a saver sees which calls of subgraphs are over, and takes those out of the context
  const latest = await saver.getTuple(thread(name));
  let config = latest?.config ?? thread(name);
  for (const number of numbers) {
    config = await put(saver, config, number, { checkpoint: latest?.checkpoint });
    await saver.putWrites(config, [["note", number]], "task");
  }
}
