// One conversation as people read it, live. What was written at sites that were apart stands side by side.
import { drawConflict, drawFork, drawMessage, fold, words } from "./bubbles.js";
import { takenOver } from "./causeway.js";
import { Desk } from "./desk.js";
import { dropUnsent, isErased } from "./erased.js";
import { fork } from "./forks.js";
import { labelEditor } from "./labels.js";
import { arrange, withSaid } from "./lines.js";
import { rightsOf } from "./rights.js";
import { disputes, h, labels, messageCount, moment, plain, plural, since, span, titleOf } from "./ui.js";
import { drawReasons, reasonsOf } from "./waiting.js";

const PAGE = 60; // messages that are fetched at a time
const MOST = 500; // that are fetched again after a change
const RETRY = 5000; // ms until a file that did not come is asked for again

const toEnd = () => scrollTo(0, document.body.scrollHeight);

export class Talk {
  about; // the session; undefined until it was read
  unsent; // what is not at the core yet
  calls = []; // of tools, that are to be run or are running
  files = new Map(); // addresses of those that were fetched, by id
  why = new Set(); // messages of which people want to know why they stand there
  #app;
  #session;
  #path;
  #desk;
  #following = false;
  #erased = false;
  #stop = new AbortController();
  #texts = new Map(); // those that are open
  #saying = new Map(); // answers in the making
  #messages = [];
  #earlier; // where the messages before them are, if there are any
  #later;
  #refused = "";
  #moved = true; // something has changed since the last look
  #begun = 0; // looks so far
  #shown = 0; // the look whose answers are shown
  #drawn = false;
  #atEnd = false;

  constructor(app, [space, id], query) {
    this.#app = app;
    this.#session = app.client.session(id, { space });
    this.#path = `spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}`;
    this.title = id;
    this.start = query.get("at"); // a message that was found
    this.#desk = new Desk(
      this.#session,
      (write) => this.#write(write),
      () => app.draw(),
    );
  }

  close() {
    this.#stop.abort();
    for (const address of this.files.values()) URL.revokeObjectURL(address);
  }

  /** Drops all that the page has of the conversation. */
  #forget() {
    this.close();
    this.#erased = true;
    this.about = this.#desk = undefined;
    [this.#messages, this.calls, this.#refused] = [[], [], ""];
    for (const held of [this.files, this.#texts, this.#saying]) held.clear();
    dropUnsent(this.#app.client, this.#session, this.#app.queue);
  }

  /** Follows the session. If that ends, the next look tells why, or follows again. */
  #keepFollowing(version) {
    if (this.#following) return;
    this.#following = true;
    this.#follow(version).catch((error) => {
      [this.#following, this.#moved] = [false, true];
      this.#saying.clear();
      if (error.code === "session_erased") this.#again();
    });
  }

  async #follow(version) {
    for await (const { change, signal } of this.#session.follow({ since: version, signal: this.#stop.signal })) {
      if (change) this.#again();
      if (!signal?.stream) continue;
      if (signal.ended) this.#saying.delete(signal.stream);
      else this.#saying.set(signal.stream, signal);
      this.#app.draw();
    }
  }

  /** Reads what has changed. If that fails, the next look tries again. */
  #again() {
    this.#moved = true;
    return this.look().then(
      () => this.#app.draw(),
      () => {
        this.#moved = true;
      },
    );
  }

  async look() {
    // No event says that the core has a message. The status may be newer than the messages, so both are asked.
    const waits = this.unsent?.backlog || this.#messages.some(({ durability }) => durability === "local");
    const lacks = [this.about, ...this.#messages].some((item) => item?.missing_files); // files arrive without a change
    if (this.#erased || (!this.#moved && !waits && !lacks)) return;
    this.#moved = false;
    try {
      await this.#load();
    } catch (error) {
      this.#moved = true;
      if (error.code !== "session_erased") throw error;
      if (await isErased(this.#session)) this.#forget();
    }
  }

  async #load() {
    const look = ++this.#begun;
    const [about, messages, unsent, { tools }] = await Promise.all([
      this.#app.ask(this.#path, { missing: "mark", readable: true }),
      this.#read(),
      this.#app.ask(`${this.#path}/status`),
      this.#app.ask(`${this.#path}/tools`),
    ]);
    if (look < this.#shown) return; // a later look was answered first
    if (this.#erased) return;
    this.#shown = look;
    this.#keepFollowing(about.version);
    Object.assign(this, { about, unsent, calls: tools });
    this.#messages = messages;
    for (const { id } of messages) this.#saying.delete(id);
    for (const name of this.#texts.keys()) if (!about.texts?.includes(name)) this.#texts.delete(name); // it was cleared
    await Promise.all([...this.#texts.keys()].map((name) => this.#readText(name)));
  }

  /** Reads the end of the conversation, or what stands around the message that was found. */
  async #read() {
    const query = { limit: Math.min(Math.max(PAGE, this.#messages.length), MOST), explain: true, readable: true };
    if (!this.start) {
      const page = await this.#session.messages({ ...query, tail: true });
      this.#earlier = page.next;
      return withSaid(page);
    }
    const before = await this.#session.messages({ before: this.start, limit: PAGE / 3 });
    const after = before.next ? { after: before.messages[0].id } : {};
    const page = await this.#session.messages({ ...query, ...after });
    [this.#earlier, this.#later] = [before.next && page.messages[0]?.id, page.next];
    return withSaid(page);
  }

  async #readText(name) {
    this.#texts.set(name, (await this.#session.text(name)).text);
  }

  async #back() {
    const page = await this.#session.messages({ before: this.#earlier, limit: PAGE, explain: true, readable: true });
    this.#messages = [...withSaid(page), ...this.#messages];
    this.#earlier = page.next;
    this.#app.draw();
  }

  #newest() {
    this.start = this.#later = undefined;
    this.#again().then(toEnd);
  }

  /** Writes the value that people chose of several. */
  async #keep({ kind, path }, { value, deleted }) {
    const names = path
      .slice(1)
      .split("/")
      .map((name) => name.replaceAll("~1", "/").replaceAll("~0", "~"));
    const patch = () => names.reduceRight((inner, name) => ({ [name]: inner }), deleted ? null : value);
    await this.#write(() => {
      if (kind === "message") return this.#session.editMessage(path, { content: value });
      if (kind === "state") return this.#session.move(value === "active" ? "reopened" : value);
      return this.#session.patch(patch());
    });
  }

  /** Makes a write, and shows its result or why the node refused it. Tells whether the node took it. */
  async #write(write) {
    this.#refused = "";
    const answer = write().then(
      () => true,
      (error) => {
        this.#refused = error.message;
        return false;
      },
    );
    this.#app.draw();
    const taken = await answer;
    this.#app.count();
    await this.#again();
    this.#app.draw(); // also if the node does not answer
    return taken;
  }

  /** Shows a file when it has come. */
  fetch(id) {
    this.files.set(id, "");
    this.#session
      .file(id)
      .then(
        (blob) => this.files.set(id, URL.createObjectURL(blob)),
        () => setTimeout(() => this.files.delete(id), RETRY), // at once, each drawing would ask again
      )
      .then(() => this.#app.draw());
  }

  explain(id) {
    if (!this.why.delete(id)) this.why.add(id);
    this.#app.draw();
  }

  draw() {
    const { about } = this;
    if (this.#erased) return [this.#bar(), h("p", { className: "card", role: "status" }, "This conversation was erased.")];
    if (!about) return [this.#bar(), h("p", {}, "Asking the node …")];
    this.#atEnd = innerHeight + scrollY > document.body.scrollHeight - 60;
    const rights = rightsOf(this.#app.identity, about.space, about.id);
    const viaOpenAI = this.#messages.some(({ metadata }) => metadata?.via === "openai");
    return [
      this.#bar(
        this.#desk.buttons(about, rights, this.#app.identity.subject ?? this.#app.client.actor),
        this.#desk.failures(about, rights),
        this.#desk.confirmation(),
        this.#refused && h("p", { className: "card bad", role: "alert" }, this.#refused),
      ),
      h("div", { key: "thread", className: "thread" }, this.#thread(rights)),
      this.#desk.replyBox(about, rights, viaOpenAI),
    ];
  }

  /** The part that stays in view. */
  #bar(...more) {
    const { space, id } = this.#session,
      href = this.#app.list || `#sessions?space=${encodeURIComponent(space)}`;
    return h(
      "div",
      { key: "bar", className: "bar" },
      h("a", { href, ariaLabel: "Back to the conversations" }, "← Back"),
      h("h1", { title: id }, this.about ? titleOf(this.about) : id),
      more,
    );
  }

  #thread(rights) {
    const { about } = this,
      { langgraph, ...context } = about.context;
    return [
      this.#head(),
      rights.label && labelEditor(about.labels, (patch) => this.#write(() => this.#session.label(patch))),
      disputes(about).map((conflict) => drawConflict(conflict, rights.write && ((one) => this.#keep(conflict, one)))),
      this.#earlier && h("button", { onclick: () => this.#back() }, "Earlier messages"),
      h("div", { role: "log", ariaLabel: "Messages", className: "talk" }, this.#lines(), this.#growing(), this.#waiting()),
      this.#later && h("button", { onclick: () => this.#newest() }, "To the newest messages"),
      about.texts?.map((name) =>
        fold(`text ${name}`, this.#texts.get(name) ?? "", () => this.#readText(name).then(() => this.#app.draw())),
      ),
      Object.keys(context).length > 0 && fold("context", plain(context)),
      langgraph !== undefined && fold("checkpoints of LangGraph", plain(langgraph)),
    ];
  }

  /** Keeps the end in view, unless somebody looks at something else. */
  drawn() {
    if (!this.about) return;
    if (this.#drawn ? this.#atEnd : !this.start && !disputes(this.about).length) toEnd();
    if (!this.#drawn) document.querySelector(".found")?.scrollIntoView({ block: "center" });
    this.#drawn = true;
  }

  #head() {
    const { about, unsent } = this,
      state = about.state === "initialized" ? "new" : about.state;
    const waits = unsent.backlog > 0 && since(unsent.since) > 3;
    return [
      h(
        "p",
        { className: "soft" },
        `${messageCount(about)} · ${state} · since `,
        moment(about.created_at),
        about.owner && ` · the person is at ${about.owner.node}`,
        titleOf(about) !== about.id && ` · ${about.id}`,
        " ",
        drawReasons(reasonsOf(about)),
        labels(about.labels),
      ),
      waits &&
        h(
          "p",
          { className: "card warn" },
          plural(unsent.backlog, "change"),
          " written here ",
          unsent.backlog === 1 ? "is" : "are",
          ` not at the core yet, the oldest for ${span(since(unsent.since))}.`,
        ),
    ];
  }

  /** The messages, results of tools with their calls. */
  #lines() {
    const { lines, results, hidden } = arrange(this.#messages);
    const bubble = (message) => drawMessage(message, results, this);
    if (this.about.order === "chat") return lines.map(bubble);
    return fork(lines, hidden).map((one) => (one.columns ? drawFork(one, bubble) : bubble(one)));
  }

  /** Replies that no node has acknowledged yet. */
  #waiting() {
    const { id, space } = this.#session;
    return this.#app.client.waiting
      .filter((write) => write.type === "append" && write.space === space && write.session === id)
      .filter(({ body }) => !this.#messages.some((message) => message.id === body.id))
      .map(({ body }) =>
        h("article", { key: body.id, className: "says waiting" }, h("small", {}, "you · not sent yet"), words(body.content, false)),
      );
  }

  #growing() {
    if (takenOver(this.about)) return [];
    return [...this.#saying.values()].map(({ stream, actor, text }) =>
      h(
        "article",
        { key: stream, className: "says" },
        h("small", {}, `${actor || "assistant"} · is writing`),
        words(text, true),
      ),
    );
  }
}
