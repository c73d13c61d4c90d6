// Which messages get a bubble. The node has decided what each message said; this file only arranges that.

/** The messages of a page that was read with readable=true, each with what it said. */
export const withSaid = (page) => page.messages.map((message, i) => ({ ...message, said: page.said[i] }));

/**
 * Moves results to their calls, and what closing messages tell to their answers. Returns the messages that are left, the
 * result of each call, and the parents of the messages that get no bubble.
 */
export function arrange(messages) {
  const answers = new Map(messages.flatMap(({ said: { answer } }) => answer?.messages.map((id) => [id, answer]) ?? []));
  const lines = [],
    unanswered = new Map(),
    results = new Map(),
    hidden = new Map();
  for (const message of messages) {
    const { id, parent, said, tool_call_id: call } = message;
    const all = said.pieces ?? (call ? [{ kind: "result", id: call }] : []), // a redacted result still closes its call
      pieces = [];
    for (const piece of all) {
      const key = piece.id ?? piece.name; // the calls of some APIs have no ids
      if (piece.kind === "call") unanswered.set(key, piece);
      if (piece.kind === "result" && unanswered.has(key)) {
        results.set(unanswered.get(key), { ...piece, message });
        unanswered.delete(key);
      } else pieces.push(piece);
    }
    if (said.hidden || (all.length > 0 && pieces.length === 0)) hidden.set(id, parent);
    else lines.push({ ...message, pieces, answer: answers.get(id) });
  }
  return { lines, results, hidden };
}
