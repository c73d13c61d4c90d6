// What a conversation is made of: messages, branches, calls of tools, files, and what sites contradict each other in.
import { incomplete, missedTakeover, unanswered } from "./causeway.js";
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

const opaque = new Set(["checkpoint", "writes", "part"]); // roles in threads that the first LangGraph checkpointer stored

/** Whether this is an empty message in which the OpenAI endpoint keeps the status of a response. */
export const isClosing = ({ id }) => /^(resp|run)_cw[a-z0-9]{16}$/.test(id);

/** Gives a call, a result or reasoning of the Responses API the form of a chat message. */
export function asChat(message) {
  const { type, call_id: id, name, arguments: given, output, summary } = message;
  if (type === "function_call") return { ...message, name: undefined, tool_calls: [{ id, name, arguments: given }] };
  if (type === "function_call_output") return { ...message, tool_call_id: id, content: output };
  return type === "reasoning" ? { ...message, content: message.content ?? summary } : message;
}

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

/** One message; talk has what is known beside it. */
export function drawMessage(message, results, talk) {
  const { id, role, content, tool_calls: calls, explain } = message,
    open = talk.why.has(id);
  const missed = missedTakeover(message, talk.about);
  const failure = unanswered(talk.about).find(({ question }) => question === id);
  const shown = [message, ...(Array.isArray(calls) ? calls : []).map((call) => results.get(call?.id))];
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
    message.redacted ? h("p", { className: "soft" }, "removed") : parts(content, message, talk),
    Array.isArray(calls) && calls.map((call) => drawCall(call ?? {}, id, results.get(call?.id), talk)),
    incomplete(message) && h("p", { className: "warn note" }, "A part of this message has not come to this node yet."),
    failure && h("p", { className: "warn note" }, "Not answered. ", failures.get(failure.reason)),
    missed && h("p", { className: "warn note" }, "The agent wrote this without knowing that a person had taken over."),
    message.overtaken && h("p", { className: "warn note" }, "its author did not know that the person had moved on"),
  );
}

function author({ role, actor, name, origin, at, edited_at: edited, durability, metadata }) {
  const who = actor || name || role;
  const waits = durability === "local" && [" · ", h("span", { className: "warn" }, "not at the core yet")];
  return [
    h("b", {}, who),
    role === "assistant" && metadata?.human === true ? " (human)" : who !== role && ` (${role})`,
    ` · at ${nodeOf(origin)} · `,
    moment(at),
    edited && " · edited",
    waits,
  ];
}

function parts(content, message, talk) {
  if (opaque.has(message.role)) return fold("data", plain(content));
  const list = Array.isArray(content) ? content : [content ?? ""];
  if (message.type === "reasoning") return fold("reasoning", list.map((part) => plain(part?.text ?? part)).join("\n"));
  return list
    .filter((part) => part !== "")
    .map((part) => {
      if (typeof part?.file?.file_id === "string") return drawFile(part.file, message, talk);
      if (part?.type === "input_image") return h("div", {}, fold("picture", plain(part)));
      return words(part?.text ?? part, message);
    });
}

/** An agent's text is Markdown. What a person has typed stays as it is. */
export function words(value, { role, metadata = undefined }) {
  if (typeof value === "string" && role === "assistant" && metadata?.human !== true) {
    return h("div", { className: "words markdown", markdown: value });
  }
  return h("p", { className: "words" }, plain(value));
}

function drawFile({ file_id: id, filename, media_type: media }, { missing_files: missing }, talk) {
  const name = plain(filename ?? "file");
  if (missing?.includes(id)) return h("p", { className: "soft" }, `${name}: has not come to this node yet`);
  if (!talk.files.has(id)) talk.fetch(id);
  const address = talk.files.get(id);
  if (!address) return h("p", { className: "soft" }, `${name} …`);
  if (typeof media === "string" && media.startsWith("image/")) return h("img", { src: address, alt: name });
  return h("p", {}, h("a", { href: address, download: name }, name));
}

function drawCall({ id, name, arguments: given, function: made }, message, result, { calls, start }) {
  const open = calls.find((one) => one.id === id && one.message === message);
  let state = "done";
  if (open && !result) state = open.status === "claimed" ? `${open.by} runs it` : "waits for somebody to run it";
  return h(
    "details",
    { open: Boolean(start) && [message, result?.id].includes(start) },
    h("summary", {}, "⚙ ", name ?? made?.name, " ", h("small", {}, state)),
    h("pre", {}, plain(given ?? made?.arguments ?? {})),
    result && ["gave", h("pre", {}, plain(result.content))],
  );
}

const kinds = { message: "a message", state: "the state", open: "how it was opened", tool: "who ran a tool" };

/** keep writes the chosen value; without it, there are no buttons. */
export function drawConflict({ kind, path, shown, others }, keep) {
  const open = keep && ["context", "message", "state"].includes(kind);
  const choices = [shown, ...others].map((one, i) =>
    h(
      "li",
      {},
      h("b", {}, one.deleted ? "nothing" : plain(one.value ?? "")),
      h("small", {}, ` ${one.actor || "somebody"} at ${nodeOf(one.origin)}, `, moment(one.at)),
      open && h("button", { onclick: () => keep(one) }, i ? "Take this" : "Keep this"),
    ),
  );
  return h(
    "section",
    { key: kind + path, className: "card warn" },
    h("h2", {}, "Two answers: ", kinds[kind] ?? path.slice(1)),
    h(
      "p",
      { className: "soft" },
      "Written at sites that were apart. The first one counts",
      open && " until you choose",
      ".",
    ),
    h("ul", { className: "choices" }, choices),
  );
}
