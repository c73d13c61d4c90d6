// The exports of causeway.js, which is bundled from this directory.

export { Client } from "./client.js";
export { incomplete, missedTakeover, takenOver, unanswered } from "./documents.js";
export { NotDurable, Problem, Unavailable, ViewFailed } from "./errors.js";
export { Session } from "./session.js";
export { applyEdits } from "./text.js";
