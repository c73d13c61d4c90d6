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

/** A sentence that names the other spaces with a label, or nothing. */
const staysIn = (spaces) => (spaces?.length ? ` The label stays in other spaces: ${spaces.join(", ")}.` : "");

/** Erases by label, after a person has confirmed the count. */
export class Eraser {
  #app;
  #space;
  #erased;
  #label = ""; // that waits for the confirmation
  #preview; // of that label
  #outcome;

  /** erased is called after each erasure. */
  constructor(app, space, erased) {
    [this.#app, this.#space, this.#erased] = [app, space, erased];
  }

  #show(label, outcome = undefined) {
    [this.#label, this.#outcome] = [label, outcome];
    this.#app.draw();
  }

  #fail(error) {
    this.#show("", h("p", { className: "card bad", role: "alert" }, error.detail ?? error.message));
  }

  get #path() {
    return `/v1/spaces/${encodeURIComponent(this.#space)}/erasures`;
  }

  async #count(label) {
    this.#show("", h("p", { className: "card", role: "status" }, "Counting …"));
    try {
      this.#preview = await this.#app.client.call("GET", `${this.#path}/preview?${new URLSearchParams({ label })}`);
      this.#show(label);
    } catch (error) {
      this.#fail(error);
    }
  }

  #question(label) {
    const { sessions, names, waits, other_spaces: others } = this.#preview;
    const which = names.length > 0 ? ` (${names.join(", ")}${sessions > names.length ? ", …" : ""})` : "";
    const doubt = waits ? ` The count may be wrong: ${waits}.` : "";
    return `Erase ${plural(sessions, "conversation")} with ${label}${which} in the space ${this.#space}, at all sites, and those that arrive later?${doubt}${staysIn(others)} This cannot be undone.`;
  }

  async #erase(label) {
    const status = (text) => this.#show("", h("p", { className: "card", role: "status" }, text));
    status("Erasing …");
    try {
      const body = { label, max_sessions: this.#preview.waits ? undefined : this.#preview.sessions };
      const { id, sessions, waits, other_spaces: others } = await this.#app.client.eraseLabel(label, { space: this.#space, body });
      const done = waits ? `${plural(sessions, "conversation")} will be erased later, because ${waits}.` : `Erased ${plural(sessions, "conversation")}.`;
      status(`${done} The request has the id ${id}.${staysIn(others)}`);
    } catch (error) {
      this.#fail(error);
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
      labelForm("Erase …", (text) => this.#count(text)),
      label &&
        h(
          "div",
          { className: "card warn", role: "alert" },
          h("p", {}, this.#question(label)),
          h("button", { onclick: () => this.#erase(label) }, "Erase for good"),
          " ",
          h("button", { onclick: () => this.#show("") }, "Cancel"),
        ),
      this.#outcome,
    );
  }
}
