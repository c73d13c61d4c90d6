// The conversations of a space, and how one is found in all spaces: by name, label, state, time, and by words in its messages.
import { takenOver } from "./causeway.js";
import { whoHas } from "./desk.js";
import { offerPerson } from "./person.js";
import { lastMessage } from "./preview.js";
import { rightsOf } from "./rights.js";
import { drawHit, drawOmitted, GONE, Search } from "./search.js";
import { disputes, fallbackKey, h, labels, linkTo, messageCount, moment, plural, titleOf } from "./ui.js";
import { drawReasons, reasonsOf } from "./waiting.js";

const PAGE = 30; // conversations that are fetched at a time
const ROUNDS = 20; // calls of one search, each of which looks at a bounded part of the space
const COSTLY_EVERY = 30000; // ms after which a long list is read again, or the results of a search are checked
const DAY = 86400000;
const MEMORY = ["langgraph-memory", "langgraph-store"]; // the label "kind" of the namespaces of a LangGraph store
const FEEDS = "causeway~feeds"; // the space in which feeds of all spaces keep their positions
const MENU = 20; // spaces that a menu shows; among more, people type the name
const states = { "": "any state", initialized: "new", active: "active", paused: "paused", ended: "ended" };
const periods = { "": "any time", 1: "last 24 hours", 7: "last 7 days", 30: "last 30 days" };

/** Whether a session belongs to a rollout or has the position of a feed, as service.HoldsOwnState decides at the node. */
const holdsOwnState = ({ space, id, labels: { kind } }) =>
  space === FEEDS || /^rollout:|^updates:.*:v[0-9a-f]{12}(-|$)/.test(id) || (id.startsWith("feed ") && kind === "feed");

export class Sessions {
  title = "Conversations";
  #app;
  #asked;
  #space;
  #address = location.hash;
  #spaces = [];
  #list; // undefined until something was read
  #next; // where the list goes on
  /** @type {Search} */ #search; // undefined for a plain list
  #failure = ""; // of a search by words, which only a person starts again
  #searching = false;
  #refreshing = false;
  #calls = 0; // that the list took
  #readAt = 0;

  constructor(app, _, query) {
    this.#app = app;
    this.#asked = Object.fromEntries(query);
    this.#asked.words = this.#asked.words?.trim();
    this.#space = query.get("space") ?? "default";
  }

  /** Reads the first page. A token that cannot read the default space gets the first space that it can read. */
  async #open() {
    this.#spaces = (await this.#app.ask("spaces")).spaces.filter((space) => space !== FEEDS);
    if (!this.#asked.space && !this.#spaces.includes(this.#space)) this.#space = this.#spaces[0] ?? this.#space;
    this.#app.list = this.#address;
    if (!this.#list && !this.#searching) await this.#more([], ""); // another look may have been faster
  }

  /** The key of the label that the filter for answers of a fallback wants, or undefined. */
  get #fallback() {
    return this.#asked.fallback ? fallbackKey(this.#asked.node?.trim()) : undefined;
  }

  /** Whether this is a search, which can cover all spaces, and is not repeated by itself. */
  get #isSearch() {
    return Boolean(this.#asked.words || this.#fallback);
  }

  /** Whether this is a search through several spaces. */
  get #everywhere() {
    return this.#isSearch && !this.#asked.space && this.#spaces.length > 1;
  }

  /** Whether the token reads only single conversations of a space. It can search them, but not list them. */
  #isNarrow(space) {
    return this.#spaces.includes(space) && !rightsOf(this.#app.identity, space).list;
  }

  #filters() {
    const { state, days, until, conflicts, pending } = this.#asked;
    const day = (time) => new Date(time).toISOString();
    return {
      state,
      conflicts,
      pending,
      label: this.#fallback && `${this.#fallback}=yes`,
      from: days ? day(Date.now() - days * DAY) : undefined,
      until: until ? day(Date.parse(until) + DAY) : undefined, // the day itself counts
    };
  }

  async #listed(space, query) {
    if (this.#isNarrow(space)) return { sessions: [] };
    const page = await this.#app.ask(`spaces/${encodeURIComponent(space)}/sessions`, { limit: PAGE, readable: true, ...this.#filters(), ...query });
    const sessions = page.sessions.map((one) => ({ ...one, preview: page.previews?.find(({ session }) => session === one.id) }));
    return { sessions, next: page.next };
  }

  async #page(after) {
    if (this.#isSearch && !after) {
      const only = this.#everywhere ? undefined : this.#space;
      this.#search = new Search(this.#app, only, this.#asked, this.#filters(), (space, query) => this.#listed(space, query));
    }
    const { sessions, next, exact } = await (this.#search?.page() ?? this.#listed(this.#space, { after, preview: true }));
    const wanted = sessions
      .filter((one) => !holdsOwnState(one))
      .filter((one) => this.#asked.memories || !MEMORY.includes(one.labels.kind))
      .filter((one) => !this.#fallback || one.labels[this.#fallback] === "yes"); // the words may be another label, or a name
    return { sessions: wanted, next, exact };
  }

  /** Adds what follows to a list, until a page is full, the exact matches of a label have ended, or the end is reached. */
  async #more(list, after) {
    this.#searching = true;
    if (!after) [this.#calls, this.#readAt, this.#failure] = [0, Date.now(), ""];
    this.#app.draw();
    const wanted = list.length + PAGE;
    try {
      for (let round = 0; round < ROUNDS && list.length < wanted; round++) {
        const { sessions, next, exact } = await this.#page(after);
        for (const one of sessions) {
          const at = list.findIndex(({ space, id }) => space === one.space && id === one.id);
          if (at < 0) list.push(one);
          else if (one.found) list[at] = one;
        }
        [this.#list, this.#next, after] = [list, next, next];
        this.#calls++;
        if (!next || exact) break;
        this.#app.draw();
      }
    } catch (error) {
      if (!this.#isSearch) throw error;
      [this.#list, this.#next, this.#failure] = [list, undefined, error.message];
    } finally {
      this.#searching = false;
    }
    this.#app.draw();
  }

  async look() {
    if (this.#searching || this.#refreshing) return;
    if (!this.#list) return this.#open();
    if ((this.#calls > 2 || this.#isSearch) && Date.now() - this.#readAt < COSTLY_EVERY) return;
    this.#refreshing = true;
    await (this.#isSearch ? this.#recheck() : this.#refresh()).finally(() => (this.#refreshing = false));
  }

  /**
   * Checks the results of a search by words, which is too costly to repeat. No row outlives an erasure or a redaction:
   * a conversation that is gone loses its row, and one that has changed loses the text that was quoted from it.
   */
  async #recheck() {
    const [list, calls, fresh] = [this.#list, this.#calls, []];
    for (const one of list ?? []) {
      const path = `spaces/${encodeURIComponent(one.space)}/sessions/${encodeURIComponent(one.id)}`;
      try {
        const now = await this.#app.ask(path, { missing: "mark", readable: true });
        fresh.push(now.version === one.version ? one : { ...now, found: one.found && { message: one.found.message } });
      } catch (error) {
        if (!GONE.includes(error.code)) throw error;
      }
    }
    if (this.#searching || list !== this.#list || calls !== this.#calls) return; // a button has changed the list meanwhile
    [this.#list, this.#readAt] = [fresh, Date.now()];
  }

  /** Reads all pages again, so that no row outlives an erasure or a redaction. */
  async #refresh() {
    const [list, calls, fresh] = [this.#list, this.#calls, new Map()];
    let after = "";
    for (let call = 0; call < calls && after !== undefined; call++) {
      const { sessions, next } = await this.#page(after);
      for (const one of sessions) fresh.set(one.id, one);
      after = next;
    }
    if (this.#searching || list !== this.#list || calls !== this.#calls) return; // a button has changed the list meanwhile
    [this.#list, this.#next, this.#readAt] = [[...fresh.values()], after, Date.now()];
  }

  #form() {
    /** @type {Record<string, string>} */
    const asked = { ...this.#asked, space: this.#everywhere ? "" : this.#space };
    const submit = (event) => {
      event.preventDefault();
      const form = new FormData(event.target.form ?? event.target);
      const begins = (form.get("words") || form.get("fallback")) && !this.#isSearch;
      if (begins && event.target.name !== "space") form.delete("space"); // a new search covers all
      if (!form.get("fallback")) form.delete("node");
      const given = [...form].map(([name, value]) => [name, String(value)]).filter(([, value]) => value);
      location.hash = `sessions?${new URLSearchParams(given)}`;
      if (location.hash === this.#address && this.#isSearch && !this.#searching) this.#more([], "");
    };
    const choice = (name, options, label) =>
      h(
        "select",
        { key: name, name, ariaLabel: label, onchange: submit },
        Object.entries(options).map(([value, title]) =>
          h("option", { key: value, value, selected: value === (asked[name] ?? "") }, title),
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
        value: asked.words ?? "",
      }),
      h("button", {}, "Find"),
      this.#spaces.length > MENU && this.#spaceField(asked.space, submit),
      this.#spaces.length > 1 &&
        this.#spaces.length <= MENU &&
        choice(
          "space",
          { ...(this.#isSearch && { "": "all spaces" }), ...Object.fromEntries(this.#spaces.map((name) => [name, name])) },
          "Space",
        ),
      choice("state", states, "State"),
      choice("days", periods, "Time"),
      h(
        "label",
        {},
        "not after ",
        h("input", { name: "until", type: "date", value: asked.until ?? "", onchange: submit }),
      ),
      box("conflicts", "in conflict"),
      box("pending", "not at the core yet"),
      box("memories", "also memories of agents"),
      box("prompts", "also system prompts"),
      box("fallback", "a fallback answered"),
      asked.fallback &&
        h("label", {}, "at node ", h("input", { name: "node", placeholder: "any", value: asked.node ?? "", onchange: submit })),
    );
  }

  /** The choice among many spaces. The browser suggests those that contain what was typed, and refuses other names. */
  #spaceField(value, submit) {
    const check = ({ target }) => target.setCustomValidity(!target.value || this.#spaces.includes(target.value) ? "" : "Choose a space of the list.");
    return h(
      "label",
      { key: "space" },
      "space ",
      h("input", {
        name: "space",
        value,
        placeholder: this.#isSearch ? "all spaces" : "its name",
        autocomplete: "off",
        spellcheck: false,
        onfocus: ({ target }) => target.select(),
        oninput: check,
        onchange: (event) => event.target.reportValidity() && submit(event),
        list: "spaces",
      }),
      h("datalist", { id: "spaces" }, this.#spaces.map((name) => h("option", { value: name }))),
    );
  }

  /** What a search by words has left out. */
  #gaps() {
    const omitted = [...(this.#search?.omitted ?? [])];
    return [
      this.#failure && h("p", { className: "card bad", role: "alert" }, `The search failed: ${this.#failure}. Press Find to try again.`),
      omitted.length > 0 && drawOmitted(omitted),
      this.#asked.loose && h("p", { className: "soft find" }, "Looser matches: one word, or its beginning, is enough. The best come first."),
      this.#search?.older &&
        h(
          "p",
          { className: "soft find" },
          "Older conversations may match by name or label.",
          h("a", { href: `${this.#address}&names=all` }, "Search all names and labels"),
        ),
    ];
  }

  /** What stands in place of an empty list. */
  #nothing() {
    const { words, loose } = this.#asked;
    if (!words && this.#isNarrow(this.#space)) return h("p", {}, "Your token cannot list this space. Search for the whole name of a conversation, or for words of a message.");
    return h(
      "p",
      { role: "status" },
      this.#next || this.#failure || this.#search?.omitted.size ? "Nothing so far. " : "There are none. ",
      words && !loose && !this.#failure && h("a", { href: `${this.#address}&loose=true` }, "Show looser matches"),
    );
  }

  draw() {
    const list = this.#list ?? [],
      next = this.#next;
    return [
      h("h1", {}, "Conversations"),
      this.#form(),
      offerPerson(this.#asked.words),
      this.#gaps(),
      list.length > 0 && h("ul", { key: "list", className: "list inbox" }, list.map((one) => row(one, this.#everywhere))),
      this.#list && !list.length && !this.#searching && this.#nothing(),
      this.#searching && h("p", { role: "status" }, "Searching …"),
      next && !this.#searching && this.#app.button(list.length ? "Show more" : "Search on", () => this.#more(list, next), { key: `more ${this.#calls}` }),
    ];
  }
}

function row(about, withSpace) {
  const { id, space, state, labels: marks, updated_at: at, owner, found, preview } = about;
  const [conflicts, human] = [disputes(about), takenOver(about)];
  const to = linkTo(about);
  return h(
    "li",
    { key: to },
    h("a", { href: found?.message ? `${to}?at=${encodeURIComponent(found.message)}` : to }, h("b", {}, titleOf(about))),
    " ",
    drawReasons(reasonsOf(about)),
    labels(marks),
    conflicts.length > 0 && h("span", { className: "label warn" }, plural(conflicts.length, "conflict")),
    human && h("span", { className: "label human" }, whoHas(human)),
    found?.snippet && drawHit(found),
    preview && lastMessage(preview),
    h(
      "p",
      { className: "soft" },
      moment(at),
      withSpace && ` · in ${space}`,
      ` · ${messageCount(about)}`,
      state !== "initialized" && ` · ${state}`,
      owner && ` · at ${owner.node}`,
      titleOf(about) !== id && ` · ${id}`,
    ),
  );
}
