// The writes of a reply, a takeover, a hand-back and another try, in the form that docs/reference/clients.md gives them.
// Each action is one batch, so it is stored whole or not at all. A batch names only the takeovers and questions that the person saw.
import { unanswered } from "./causeway.js";
import { randomKey } from "./outbox.js";

/** @typedef {import("./causeway.js").SessionDocument} SessionDocument */
/** @typedef {{ type: string, body: object, seen?: string }} Part one write of a batch */

const MOST_LABELS = 64;
const HANDOFF = "waiting.handoff";
const FAILED = "waiting.failed";

/** Changes entries of one object of the context. @param {string} object @param {[string, object | null][]} entries @returns {Part[]} */
const patch = (object, entries) => (entries.length ? [{ type: "patch", body: { [object]: Object.fromEntries(entries) } }] : []);

/**
 * Always removes the label of a handoff, because a takeover that waits in the queue may set it. The label of a failure
 * stays unless the person saw a failure. The reply may wait in the queue while the customer asks again, so it says what the person saw.
 * @param {SessionDocument} about
 * @param {string} content
 * @param {string | undefined} saw the id of the last message on the page
 */
export function reply(about, content, saw) {
  const marks = unanswered(about),
    sawFailure = marks.length > 0 || about.labels[FAILED] === "yes";
  return [
    { type: "append", body: { id: `m-${randomKey()}`, role: "assistant", content, metadata: { human: true, saw } } },
    ...patch("causeway_unanswered", marks.map(({ question }) => [question, null])),
    { type: "labels", body: { [HANDOFF]: null, ...(sawFailure && { [FAILED]: null }) }, seen: about.version },
  ];
}

/** @param {SessionDocument} about @param {string} by @param {string} from */
export function takeOver(about, by, from) {
  const lists = HANDOFF in about.labels || Object.keys(about.labels).length < MOST_LABELS; // a label too many would fail the takeover
  return [...patch("takeovers", [[randomKey(), { by, from }]]), ...(lists ? [{ type: "labels", body: { [HANDOFF]: "yes" } }] : [])];
}

/**
 * Leaves a label that the person did not see, because it belongs to a later question or takeover.
 * @param {SessionDocument} about
 * @param {string} by
 * @param {string} until
 */
export function handBack(about, by, until) {
  const open = Object.entries(about.context.takeovers ?? {}).filter(([, takeover]) => takeover?.from && !takeover.until);
  const unlist = about.labels[HANDOFF] === "yes" ? [{ type: "labels", body: { [HANDOFF]: null }, seen: about.version }] : [];
  return [...patch("takeovers", open.map(([id]) => [id, { back_by: by, until }])), ...unlist];
}

/** @param {SessionDocument} about */
export function askAgain(about) {
  const questions = unanswered(about).filter(({ retrying }) => !retrying);
  return patch("causeway_unanswered", questions.map(({ question }) => [question, { retry: randomKey() }]));
}
