// What a conversation is made of: messages, branches, calls of tools, files, and what sites contradict each other in.
import { incomplete, missedTakeover, unanswered } from "./causeway.js";
import { membersOf } from "./settle.js";
import { h, moment, nodeOf, plain } from "./ui.js";

const reasons = {
  causality: "Who wrote it had seen what stands before it.",
  stamp: "Who wrote it had not seen what stands before it: that was written at the same time, and a little earlier.",
  tie: "It was written in the same millisecond as what stands before it; the names of the nodes decide.",
  result: "It is a result, and stands with its call.",
};
const failures = new Map([
  ["failed", "The agent failed."],
  ["expired", "No agent came in time."],
  ["takeover", "Nobody replied during the takeover."],
]);
const clocks = {
  synced: "The clock was right.",
  holdover: "The clock had been right a while before.",
  unsynced: "Nobody vouched for the clock.",
};

export const fold = (title, text, load) =>
  h(
    "details",
    { key: title, ontoggle: ({ target }) => target.open && load?.() },
    h("summary", {}, title),
    h("pre", {}, text),
  );

export function drawFork({ columns, apart }, bubble) {
  const title = apart ? "Written at the same time, at sites that were apart" : "Said in more than one way";
  const lists = columns.map((list) => h("div", {}, h("h3", {}, nodeOf(list[0].origin)), list.map(bubble)));
  return h(
    "section",
    { key: `${columns[0][0].id}/fork`, className: "fork" },
    h("h2", {}, title),
    h("div", { className: "columns", tabIndex: 0, role: "region", ariaLabel: title }, lists),
  );
}

/** One message, with what the node says that it said. results has the result of each call; talk has what else is known. */
export function drawMessage(message, results, talk) {
  const { id, role, pieces, explain } = message,
    open = talk.why.has(id);
  const missed = missedTakeover(message, talk.about);
  const failure = unanswered(talk.about).find(({ question }) => question === id);
  const shown = [message, ...pieces.map((piece) => results.get(piece)?.message)];
  const kinds = { says: true, user: role === "user", missed, found: shown.some((one) => one && one.id === talk.start) };
  return h(
    "article",
    {
      key: id,
      className: Object.keys(kinds)
        .filter((kind) => kinds[kind])
        .join(" "),
    },
    h(
      "small",
      {},
      author(message),
      talk.pins.drawMark(message, talk.about.state),
      talk.memories.drawMark(message),
      explain &&
        explain.why !== "first" && [
          " · ",
          h("button", { className: "why", ariaExpanded: String(open), onclick: () => talk.explain(id) }, "why here?"),
        ],
    ),
    open &&
      h(
        "div",
        { className: "soft card" },
        reasons[explain.why],
        " ",
        clocks[explain.trust],
        h("details", {}, h("summary", {}, "exactly"), explain.detail),
      ),
    message.redacted ? h("p", { className: "soft" }, "removed") : pieces.map((piece) => drawPiece(piece, message, results, talk)),
    shown.some((one) => one && incomplete(one)) && h("p", { className: "warn note" }, "A part of this message has not come to this node yet."),
    failure && h("p", { className: "warn note" }, "Not answered. ", failures.get(failure.reason)),
    missed && h("p", { className: "warn note" }, "The agent wrote this without knowing that a person had taken over."),
    message.overtaken && h("p", { className: "warn note" }, "its author did not know that the person had moved on"),
    talk.drawApprovals((one) => one.status === "closed" && one.message === id),
  );
}

function author({ role, said, answer, origin, at, edited_at: edited, durability }) {
  const who = answer?.model || said.author || role;
  const waits = durability === "local" && [" · ", h("span", { className: "warn" }, "not at the core yet")];
  return [
    h("b", {}, who),
    said.human ? " (human)" : who !== role && ` (${role})`,
    answer?.fallback && [" · ", h("span", { className: "warn" }, "fallback")],
    ` · at ${answer?.node ?? nodeOf(origin)} · `,
    moment(at),
    edited && " · edited",
    waits,
  ];
}

/** JSON in lines. A text stays as it is if it is no JSON, or has a number that JavaScript may round. */
function indented(text) {
  try {
    return /\d{16}/.test(text) ? text : plain(JSON.parse(text));
  } catch {
    return text;
  }
}

function drawPiece(piece, message, results, talk) {
  const { kind, name, text = "" } = piece;
  switch (kind) {
    case "text":
      return words(text, message.role === "assistant" && !message.said.human);
    case "data":
      return words(indented(text), false);
    case "result":
      return [name && h("small", {}, ` · ⚙ ${name}`), words(text, false)];
    case "file":
      return talk.attachments.draw(piece, message.missing_files);
    case "call":
      return drawCall(piece, message.id, results.get(piece), talk);
    case "state":
      return fold("data", indented(text));
    default:
      return h("div", {}, fold(name ?? kind, text));
  }
}

/** An agent's text is Markdown. What a person has typed stays as it is. */
export const words = (text, byAgent) =>
  byAgent ? h("div", { className: "words markdown", markdown: text }) : h("p", { className: "words" }, plain(text));

const endings = { unknown: "outcome unknown", handed: "handed to the program", refused: "refused", dropped: "not run", expired: "not run" };

/** A result may only say that its call was not run. So the record tells the state of a call with an approval, unless the call ran. */
function approvedCallState({ status, decision, granted, failure, outcome }, result) {
  if (outcome) return outcome.state !== "ran" && decision?.verdict === "refuse" && !granted ? "refused" : endings[outcome.state];
  if (decision?.verdict === "refuse") return "refused";
  if (failure) return "cannot be run";
  if (status === "waiting" && !result) return "waits for a decision";
  if (!granted) return "waits for the agent";
  return result ? undefined : "has been taken by an agent";
}

function drawCall({ id, name, text = "{}" }, message, result, { calls, start, approvals }) {
  const open = calls.find((one) => one.id === id && one.message === message);
  let state = result?.failed ? "failed" : "done";
  if (open && !result) state = open.status === "claimed" ? `${open.by} runs it` : "waits for somebody to run it";
  const approval = approvals.find((one) => one.call === id && one.message === message);
  if (approval) state = approvedCallState(approval, result) ?? state;
  return h(
    "details",
    { open: Boolean(start) && [message, result?.message.id].includes(start) },
    h("summary", {}, "⚙ ", name, " ", h("small", {}, state)),
    h("pre", {}, text),
    result && ["gave", h("pre", {}, result.message.redacted ? "removed" : result.text)],
  );
}

const kinds = { message: "a message", state: "the state", open: "how it was opened", tool: "who ran a tool" };

/** @param {{ kind: string, path: string, part?: string }} conflict */
function subjectOf({ kind, path, part }) {
  if (kind === "label") return `the label ${path}`;
  return part === "metadata" ? "the metadata of a message" : (kinds[kind] ?? path.slice(1));
}

/** An offered object of the context has null for each member that it lacks. @param {any} value @returns {any} */
function withoutNulls(value) {
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).flatMap(([name, member]) => (member === null ? [] : [[name, withoutNulls(member)]])));
}

/**
 * @param {any} conflict
 * @param {any} context of the session
 * @param {(conflict: any, choice: any, text: string) => any} choose gives the button for a value, or nothing if it cannot be chosen
 */
export function drawConflict(conflict, context, choose) {
  const { kind, path, part = "", shown, others } = conflict;
  const buttons = [shown, ...others].map((one, i) => choose(conflict, one, i ? "Take this" : "Keep this")),
    open = buttons.some(Boolean);
  const drawCompanion = (at) =>
    h(
      "p",
      { key: at, className: "soft" },
      `Only this answer came with ${at.slice(1)}: `,
      plain(membersOf(at).reduce((object, name) => object?.[name], context) ?? ""),
      ". That stays unless you remove it. ",
      choose({ kind, path: at }, { deleted: true }, `Remove ${at.slice(1)}`),
    );
  const choices = [shown, ...others].map((one, i) =>
    h(
      "li",
      {},
      h("b", {}, one.deleted ? "nothing" : plain((kind === "context" ? withoutNulls(one.value) : one.value) ?? "")),
      h("small", {}, ` ${one.actor || "somebody"} at ${nodeOf(one.origin)}, `, moment(one.at)),
      buttons[i],
      one.with?.map(drawCompanion),
    ),
  );
  return h(
    "section",
    { key: kind + part + path, className: "card warn" },
    h("h2", {}, "Two answers: ", subjectOf(conflict)),
    h(
      "p",
      { className: "soft" },
      "Written at sites that were apart. The first one counts",
      open && " until you choose",
      ".",
      kind === "label" && open && " After that, an erasure or an export finds this conversation only by the chosen value.",
    ),
    h("ul", { className: "choices" }, choices),
  );
}
