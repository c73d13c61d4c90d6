// The form that changes the labels of a conversation.
import { h } from "./ui.js";

/** A form with one field for a label. submit gets the text, KEY=VALUE. */
function labelForm(button, submit) {
  const onsubmit = (event) => {
    event.preventDefault();
    submit(event.target.elements.label.value);
    event.target.reset();
  };
  const field = h("input", { name: "label", required: true, pattern: "[^=]+=.*", placeholder: "user=ann" });
  return h("form", { className: "find", onsubmit }, h("label", {}, "Label, as key=value ", field), h("button", {}, button));
}

/** Lets people set and remove labels. change gets a merge patch. */
export function labelEditor(labels, change) {
  const set = (text) => change({ [text.slice(0, text.indexOf("="))]: text.slice(text.indexOf("=") + 1) });
  return h(
    "details",
    { key: "labels", className: "labelling" },
    h("summary", {}, "Change labels"),
    labelForm("Set label", set),
    h(
      "p",
      { className: "find" },
      Object.keys(labels).map((key) => h("button", { key, onclick: () => change({ [key]: null }) }, `Remove ${key}`)),
    ),
  );
}
