// The writes of a reply, a takeover, a hand-back and another try, in the form that docs/reference/clients.md gives them.
// Each action is one batch, so it is stored whole or not at all. A batch names only the takeovers and questions that the person saw.
import { unanswered } from "./causeway.js";
import { randomKey } from "./outbox.js";

/** @typedef {import("./causeway.js").SessionDocument} SessionDocument */
/** @typedef {{ type: string, body: object }} Part one write of a batch */

const MOST_LABELS = 64;
const HANDOFF = "waiting.handoff";

/** Changes entries of one object of the context. @param {string} object @param {[string, object | null][]} entries @returns {Part[]} */
const patch = (object, entries) => (entries.length ? [{ type: "patch", body: { [object]: Object.fromEntries(entries) } }] : []);

/** Always removes the labels, because a takeover that waits in the queue may set one. @param {SessionDocument} about @param {string} content */
export function reply(about, content) {
  return [
    { type: "append", body: { id: `m-${randomKey()}`, role: "assistant", content, metadata: { human: true } } },
    ...patch("causeway_unanswered", unanswered(about).map(({ question }) => [question, null])),
    { type: "labels", body: { [HANDOFF]: null, "waiting.failed": null } },
  ];
}

/** @param {SessionDocument} about @param {string} by @param {string} from @param {boolean} behindOthers whether earlier writes wait, which may remove the label */
export function takeOver(about, by, from, behindOthers) {
  // Setting the label again would restart the waiting time, and a label too many would fail the takeover.
  const lists = about.labels[HANDOFF] === "yes" ? behindOthers : Object.keys(about.labels).length < MOST_LABELS;
  return [...patch("takeovers", [[randomKey(), { by, from }]]), ...(lists ? [{ type: "labels", body: { [HANDOFF]: "yes" } }] : [])];
}

/** @param {SessionDocument} about @param {string} by @param {string} until */
export function handBack(about, by, until) {
  const open = Object.entries(about.context.takeovers ?? {}).filter(([, takeover]) => takeover?.from && !takeover.until);
  return [...patch("takeovers", open.map(([id]) => [id, { back_by: by, until }])), { type: "labels", body: { [HANDOFF]: null } }];
}

/** @param {SessionDocument} about */
export function askAgain(about) {
  const questions = unanswered(about).filter(({ retrying }) => !retrying);
  return patch("causeway_unanswered", questions.map(({ question }) => [question, { retry: randomKey() }]));
}
