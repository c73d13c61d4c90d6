// The conversations of a space, and how one is found: by name, label, state, time, and by words in its messages.
import { Eraser } from "./labels.js";
import { h, labels, moment, plural } from "./ui.js";

const PAGE = 30; // conversations that are fetched at a time
const ROUNDS = 20; // calls of one search, each of which looks at a bounded part of the space
const DAY = 86400000;
const states = { "": "any state", initialized: "new", active: "active", paused: "paused", ended: "ended" };
const periods = { "": "any time", 1: "last 24 hours", 7: "last 7 days", 30: "last 30 days" };

export class Sessions {
  title = "Conversations";
  #app;
  #asked;
  #space;
  #eraser;
  #spaces = [];
  #list; // undefined until something was read
  #found = new Map(); // where the words stand, by session
  #next; // where the list goes on
  #searching = false;
  #rounds = 0; // calls that the last page took beyond the first

  constructor(app, _, query) {
    this.#app = app;
    this.#asked = Object.fromEntries(query);
    this.#space = query.get("space") ?? "default";
    this.#eraser = new Eraser(app, this.#space, () => {
      this.#list = undefined; // if this read fails, the next look reads all again
      return this.#more([], "");
    });
  }

  async #page(after) {
    const { words, state, days, until, conflicts, pending } = this.#asked;
    const day = (time) => new Date(time).toISOString();
    const page = await this.#app.ask(`spaces/${encodeURIComponent(this.#space)}/sessions`, {
      limit: PAGE,
      after,
      words,
      state,
      conflicts,
      pending,
      from: days && day(Date.now() - days * DAY),
      until: until && day(Date.parse(until) + DAY), // the day itself counts
    });
    for (const one of page.found ?? []) this.#found.set(one.session, one);
    return page;
  }

  /** Adds what follows to a list, until a page is full or the end is reached. */
  async #more(list, after) {
    this.#searching = true;
    const wanted = list.length + PAGE;
    try {
      for (this.#rounds = 0; this.#rounds < ROUNDS && list.length < wanted; this.#rounds++) {
        const { sessions, next } = await this.#page(after),
          there = new Set(list.map(({ id }) => id));
        list.push(...sessions.filter(({ id }) => !there.has(id)));
        [this.#list, this.#next, after] = [list, next, next];
        if (!next) break;
        this.#app.draw();
      }
    } finally {
      this.#searching = false;
    }
    this.#app.draw();
  }

  async look() {
    if (this.#searching) return;
    if (!this.#list) {
      this.#spaces = (await this.#app.ask("spaces")).spaces;
      await this.#more([], "");
    } else if (this.#rounds < 2 && !this.#asked.words) {
      // what is cheap is kept fresh
      const { sessions } = await this.#page(""),
        fresh = new Set(sessions.map(({ id }) => id));
      this.#list = [...sessions, ...this.#list.filter(({ id }) => !fresh.has(id))];
    }
  }

  #form() {
    const asked = this.#asked;
    const submit = (event) => {
      event.preventDefault();
      const form = new FormData(event.target.form ?? event.target);
      const given = [...form].map(([name, value]) => [name, String(value)]).filter(([, value]) => value);
      location.hash = `sessions?${new URLSearchParams(given)}`;
    };
    const choice = (name, options, label) =>
      h(
        "select",
        { name, ariaLabel: label, onchange: submit },
        Object.entries(options).map(([value, title]) =>
          h("option", { value, selected: value === (asked[name] ?? "") }, title),
        ),
      );
    const box = (name, title) =>
      h(
        "label",
        {},
        h("input", { type: "checkbox", name, value: "true", checked: Boolean(asked[name]), onchange: submit }),
        " ",
        title,
      );
    return h(
      "form",
      { className: "find", role: "search", onsubmit: submit },
      h("input", {
        name: "words",
        type: "search",
        placeholder: "Name, label, or words of a message",
        ariaLabel: "Words",
        defaultValue: asked.words ?? "",
      }),
      h("button", {}, "Find"),
      this.#spaces.length > 1 &&
        choice(
          "space",
          Object.fromEntries(this.#spaces.map((name) => [name === "default" ? "" : name, name])),
          "Space",
        ),
      choice("state", states, "State"),
      choice("days", periods, "Time"),
      h(
        "label",
        {},
        "not after ",
        h("input", { name: "until", type: "date", defaultValue: asked.until ?? "", onchange: submit }),
      ),
      box("conflicts", "in conflict"),
      box("pending", "not at the core yet"),
    );
  }

  draw() {
    const list = this.#list ?? [],
      next = this.#next;
    return [
      h("h1", {}, "Conversations"),
      this.#form(),
      this.#eraser.draw(),
      list.length > 0 &&
        h(
          "ul",
          { className: "list" },
          list.map((one) => row(one, this.#found.get(one.id))),
        ),
      this.#list && !list.length && !this.#searching && h("p", {}, next ? "Nothing so far." : "There are none."),
      this.#searching && h("p", { role: "status" }, "Searching …"),
      next &&
        !this.#searching &&
        h("button", { onclick: () => this.#more(list, next) }, list.length ? "Show more" : "Search on"),
    ];
  }
}

function row({ id, space, state, labels: marks, message_count: count, updated_at: at, conflicts, owner }, found) {
  const to = `#session/${encodeURIComponent(space)}/${encodeURIComponent(id)}`;
  return h(
    "li",
    { key: id },
    h("a", { href: found ? `${to}?at=${encodeURIComponent(found.message)}` : to }, h("b", {}, id)),
    " ",
    labels(marks),
    conflicts.length > 0 && h("span", { className: "label warn" }, plural(conflicts.length, "conflict")),
    h(
      "p",
      { className: "soft" },
      moment(at),
      ` · ${plural(count, "message")}`,
      state !== "initialized" && ` · ${state}`,
      owner && ` · at ${owner.node}`,
    ),
    found && h("p", {}, "… ", found.text, " …"),
  );
}
