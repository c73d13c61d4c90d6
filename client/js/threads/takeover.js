// Keeps a run with new input from starting while a person has the conversation.

import { randomUUID } from "node:crypto";
import { coerceMessageLikeToMessage } from "@langchain/core/messages";
import { refuseAnswer } from "../takeover.js";
import { toStored, withId } from "./messages.js";

/**
 * Appends the user's messages in a run's input, and throws taken_over. The next run reads them.
 * @param {import("./link.js").Link} link @param {import("./merge.js").Rules} rules @param {any} update
 */
export async function refuseRun(link, rules, update) {
  const questions = [update ?? []].flat().map(coerceMessageLikeToMessage).filter((one) => one.type === "human" && rules.publish(one, []));
  const stored = new Map(questions.map((one) => toStored(one.id ? one : withId(one, randomUUID()))).map((one) => [one.id, one]));
  const session = await link.opened(), fresh = [...stored.values()].filter(({ id }) => !link.thread.conversation.lines.has(id));
  if (fresh.length) await session.append(/** @type {any[]} */ (fresh), { brief: true });
  return refuseAnswer(session);
}
