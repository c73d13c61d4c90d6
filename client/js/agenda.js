// Decides what an agent has to do in a conversation. It does no IO, and is no part of what the package offers.
// ../testdata/serving.json holds the clients of all languages to the same rules.

import { takenOver } from "./causeway.js";
import { lastHumanReply, missedByReply, openQuestions, unseenByStaff } from "./questions.js";

export const WINDOW = 100; // messages at the end of a conversation in which questions are looked for
/** Begins the retry of a question that waits for open approvals. The label can outlast those approvals: after a redaction, or if two sites have each closed one. */
export const AFTER_APPROVALS = "after-approvals-";

/** The entries of "causeway_unanswered", by question. Any client can write to the context, so malformed ones are left out. */
export function marks({ context }) {
  const found = new Map();
  for (const [id, entry] of Object.entries(Array.isArray(context?.causeway_unanswered) ? {} : context?.causeway_unanswered ?? {})) {
    const [reason, retry, tried] = ["reason", "retry", "tried"].map((name) => (typeof entry?.[name] === "string" ? entry[name] : ""));
    if (reason || retry || tried) found.set(id, { reason, retry, tried });
  }
  return found;
}

/** The id of the retry that no agent has finished yet, or an empty string. */
export const pendingRetry = (mark) => (mark?.retry === mark?.tried ? "" : mark.retry);

/** The questions that count even outside the window. */
export const followed = (document) => [...marks(document)].filter(([, mark]) => mark.reason || pendingRetry(mark)).map(([id]) => id);

/** Whether the OpenAI endpoint has stored a question that no model answered, and no agent or person has replied to it. */
function waitsAtEndpoint(messages, missed) {
  const replied = messages.findLastIndex(({ id, role }) => role === "assistant" && !id.includes("_cw"));
  return messages.some(({ id }, i) => id.includes("_cw01") && (i > replied || missed.has(id)));
}

/** The question that led to a message: the last one of a user up to it, or else the message itself. */
export function questionBefore(message, messages) {
  const earlier = messages.slice(0, messages.findIndex(({ id }) => id === message) + 1 || undefined);
  return earlier.findLast(({ role }) => role === "user") ?? earlier.at(-1);
}

/**
 * The approvals of the last pause, if one has ended in a way that leaves its run unfinished.
 * A handler that drops an approval itself does not get that approval again.
 */
export function endedUnseen(approvals) {
  const isUnseen = ({ outcome: { state }, failure, granted }) => ["expired", "unknown"].includes(state) || state === "dropped" && (failure || granted);
  const last = approvals.filter(({ message }) => message === approvals.at(-1).message);
  return approvals.every(({ outcome }) => outcome) && last.some(isUnseen) ? last : [];
}

/** A question from before `oldest` is overdue. `unsynced` is from unsyncedAtReply. */
export function agendaOf(document, messages, unsynced, oldest, hasOpenApproval = false) {
  const agenda = {
    answer: [], // questions for the handler
    overdue: [], // questions to mark, unless a handler has dealt with them
    held: [], // questions that wait for a hand-back, and may become overdue
    stale: [], // marks to remove
    failed: false, // the session is to have the label waiting.failed
    handoff: false, // and waiting.handoff
  };
  const known = marks(document), takeover = takenOver(document);
  const counted = new Set([...followed(document), ...messages.slice(-WINDOW).map(({ id }) => id)]);
  for (const question of openQuestions(messages, unsynced).filter(({ id }) => counted.has(id))) {
    const mark = known.get(question.id), recent = Date.parse(question.at) > oldest;
    known.delete(question.id);
    agenda.failed ||= Boolean(mark?.reason);
    if (pendingRetry(mark)) {
      const released = mark.retry.startsWith(AFTER_APPROVALS) && !hasOpenApproval;
      const postponed = !mark.reason && document.labels["waiting.approval"] === "yes" && !released;
      if (!takeover && !postponed) agenda.answer.push(question);
    } else if (recent && !mark?.tried && mark?.reason !== "failed") (takeover ? agenda.held : agenda.answer).push(question);
    else if (!mark) agenda.overdue.push(question);
  }
  agenda.failed ||= document.labels?.["waiting.failed"] === "yes" && waitsAtEndpoint(messages, missedByReply(messages, unsynced));
  agenda.stale = [...known.keys()].sort();
  if (takeover) {
    const reply = lastHumanReply(messages);
    const wrote = unseenByStaff(messages, unsynced).some(({ role, redacted }) => role === "user" && !redacted);
    agenda.handoff = wrote || !reply || Date.parse(reply.at) < Date.parse(takeover.from);
  }
  return agenda;
}
