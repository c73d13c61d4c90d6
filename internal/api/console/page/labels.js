// The forms that change the labels of a conversation, and that erase all conversations with a label.
import { h, plural } from "./ui.js";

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

/** Erases by label, after a confirmation. */
export class Eraser {
  #app;
  #space;
  #erased;
  #label = ""; // that waits for the confirmation
  #outcome;

  /** erased is called after each erasure. */
  constructor(app, space, erased) {
    [this.#app, this.#space, this.#erased] = [app, space, erased];
  }

  #show(label, outcome = undefined) {
    [this.#label, this.#outcome] = [label, outcome];
    this.#app.draw();
  }

  async #erase(label) {
    const status = (text) => this.#show("", h("p", { className: "card", role: "status" }, text));
    status("Erasing …");
    try {
      const { id, sessions } = await this.#app.client.eraseLabel(label, { space: this.#space });
      status(`Erased ${plural(sessions, "conversation")}. The request has the id ${id}.`);
    } catch (error) {
      this.#show("", h("p", { className: "card bad", role: "alert" }, error.detail ?? error.message));
      return;
    }
    await this.#erased();
  }

  draw() {
    const label = this.#label;
    return h(
      "details",
      { key: "erase", className: "labelling" },
      h("summary", {}, "Erase by label"),
      labelForm("Erase …", (text) => this.#show(text)),
      label &&
        h(
          "div",
          { className: "card warn", role: "alert" },
          h("p", {}, `Erase all conversations with ${label} in the space ${this.#space}, at all sites? This cannot be undone.`),
          h("button", { onclick: () => this.#erase(label) }, "Erase for good"),
          " ",
          h("button", { onclick: () => this.#show("") }, "Cancel"),
        ),
      this.#outcome,
    );
  }
}
