// The last message of a conversation, in a row of a list.
import { unformatted } from "./markdown.js";
import { h } from "./ui.js";

const omissions = {
  redacted: "removed",
  attachment: "a file",
  large: "a long message",
  history_away: "The last message is at the core.",
  record_damaged: "The last message is damaged at this node.",
};

export function lastMessage({ actor, role, human, text, omitted }) {
  const words = text && role === "assistant" && !human ? unformatted(text) : text;
  return h(
    "p",
    { className: "preview" },
    role && h("span", {}, `${actor || role}: `),
    words ?? h("i", {}, omissions[omitted]),
  );
}
