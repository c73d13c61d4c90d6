// Decides which messages of a graph people see, and when. It does no IO; client/testdata/threads.json has the cases.

import { TRIGGER } from "./archive.js";

/** @typedef {import("./messages.js").Message} Message */

export const START = "__start__";
export const CHECK = /\.after_(model|agent)$|^post_model_hook$/; // the nodes that may take an answer back

/** @param {Message} message */
export const isAnswer = (message) => message.type === "ai" && !message.tool_calls?.length;

/**
 * The default of the option publish: no summaries, and an answer only after the nodes that check it.
 * @type {(message: Message, upcoming: string[]) => boolean}
 */
export const published = (message, nodes) =>
  message.additional_kwargs?.lc_source !== "summarization" && !(isAnswer(message) && nodes.some((node) => CHECK.test(node)));

/**
 * The nodes that some channels start.
 * @param {string[]} channels
 */
export const upcoming = (channels) => channels.filter((channel) => channel.startsWith(TRIGGER)).map((channel) => channel.slice(TRIGGER.length));

/**
 * Whether a run ends with the checkpoint that has these values.
 * @param {Record<string, any>} values
 */
export function atRest(values) {
  const waits = ([channel, value]) => /^(join:|__pregel_tasks)/.test(channel) && [value].flat(2).some(Boolean);
  return !(START in values) && !upcoming(Object.keys(values)).length && !Object.entries(values).some(waits);
}
