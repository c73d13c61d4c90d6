// One conversation as people read it, live. What was written at sites that were apart stands side by side.
import { Approvals, lacksValue } from "./approvals.js";
import { Attachments } from "./attachments.js";
import { drawConflict, drawFork, drawMessage, fold, words } from "./bubbles.js";
import { takenOver } from "./causeway.js";
import { Desk } from "./desk.js";
import { isErased } from "./erased.js";
import { fork } from "./forks.js";
import { labelEditor } from "./labels.js";
import { arrange, withSaid } from "./lines.js";
import { Memories } from "./memories.js";
import { Pins } from "./pins.js";
import { settlement } from "./settle.js";
import { disputes, h, labels, messageCount, moment, plain, plural, since, span, titleOf } from "./ui.js";
import { drawReasons, reasonsOf } from "./waiting.js";

const PAGE = 60; // messages that are fetched at a time
const MOST = 500; // that are fetched again after a change

const toEnd = () => scrollTo(0, document.body.scrollHeight);

const SITE_STATES = { stored: "Stored at", not_yet: "Not yet at", unknown: "Unknown at" };

/** At a core node: which edges have all of the conversation. @param {import("./causeway.js").SiteCopy[]} sites */
function drawSites(sites = []) {
  const byState = Object.groupBy(sites, ({ state }) => state);
  const parts = Object.entries(SITE_STATES).flatMap(([state, words]) => (byState[state] ? `${words} ${byState[state].map(({ node }) => node).join(", ")}` : []));
  return parts.length > 0 && h("p", { key: "sites", className: "soft sites" }, parts.join(" · "));
}

export class Talk {
  drawsOutbox = true; // in the bar, which stays in view
  about; // the session; undefined until it was read
  unsent; // what is not at the core yet
  calls = []; // of tools, that are to be run or are running
  attachments;
  approvals = [];
  pins;
  memories;
  why = new Set(); // messages of which people want to know why they stand there
  #app;
  #session;
  #path;
  #desk;
  #cards; // of approvals
  #following = false;
  #erased = false;
  #stop = new AbortController();
  #texts = new Map(); // those that are open
  #saying = new Map(); // answers in the making
  #messages = [];
  #earlier; // where the messages before them are, if there are any
  #later;
  #disputed = new Map(); // messages that two sites have edited, by id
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
    this.attachments = new Attachments(app, this.#session);
    this.start = query.get("at"); // a message that was found
    this.#desk = new Desk(app, this.#session, () => this.changed(), () => this.#messages.at(-1)?.id);
    this.#cards = new Approvals(app, () => this.changed());
    this.pins = new Pins(app, this.#session, () => this.changed());
    this.memories = new Memories(app, this.#session, () => this.changed());
  }

  /** Makes the next look read the conversation again. */
  changed() {
    this.#moved = true;
  }

  close() {
    this.#stop.abort();
    this.attachments.close();
  }

  /** Drops all that the page has of the conversation. */
  #forget() {
    this.close();
    this.#erased = true;
    this.about = this.#desk = this.pins = this.memories = undefined;
    [this.#messages, this.calls, this.approvals] = [[], [], []];
    for (const held of [this.#texts, this.#saying, this.#disputed]) held.clear();
    this.#app.drafts.drop(this.#session);
    this.#app.client.retry(); // the node refuses the writes that wait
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
    // Files arrive without a change.
    const lacks = [this.about, ...this.#messages].some((item) => item?.missing_files) || this.approvals.some(lacksValue);
    const isStale = this.#moved || waits || lacks;
    if (this.#erased || (!isStale && !this.unsent?.sites?.some(({ state }) => state !== "stored"))) return;
    this.#moved = false;
    try {
      if (isStale) await this.#load();
      else this.unsent = await this.#app.ask(`${this.#path}/status`); // no event says that an edge has a message
    } catch (error) {
      this.#moved = true;
      if (error.code !== "session_erased") throw error;
      if (await isErased(this.#session)) this.#forget();
    }
  }

  async #load() {
    const look = ++this.#begun;
    const [about, messages, unsent, { tools }, approvals] = await Promise.all([
      this.#app.ask(this.#path, { missing: "mark", readable: true }),
      this.#read(),
      this.#app.ask(`${this.#path}/status`),
      this.#app.ask(`${this.#path}/tools`),
      this.#cards.read(this.#session),
    ]);
    const disputed = await this.#readDisputed(about, messages);
    if (look < this.#shown) return; // a later look was answered first
    if (this.#erased) return;
    this.#shown = look;
    this.#keepFollowing(about.version);
    Object.assign(this, { about, unsent, calls: tools, approvals });
    [this.#messages, this.#disputed] = [messages, disputed];
    for (const { id } of messages) this.#saying.delete(id);
    for (const name of this.#texts.keys()) if (!about.texts?.includes(name)) this.#texts.delete(name); // it was cleared
    await Promise.all([this.pins.look(messages), this.memories.look(about), ...[...this.#texts.keys()].map((name) => this.#readText(name))]);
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

  /** The role of a message decides who may settle a conflict in it, and the message may stand on an earlier page. */
  async #readDisputed(about, messages) {
    const ids = disputes(about).flatMap(({ kind, path }) => (kind === "message" ? [path] : []));
    const read = (id) => this.#app.ask(`${this.#path}/messages/${encodeURIComponent(id)}`, { missing: "mark" });
    return new Map(await Promise.all(ids.map(async (id) => [id, messages.find((one) => one.id === id) ?? (await read(id))])));
  }

  async #readText(name) {
    this.#texts.set(name, (await this.#session.text(name)).text);
  }

  async #back() {
    const page = await this.#session.messages({ before: this.#earlier, limit: PAGE, explain: true, readable: true });
    this.#messages = [...withSaid(page), ...this.#messages];
    this.#earlier = page.next;
  }

  #newest() {
    this.start = this.#later = undefined;
    this.#again().then(toEnd);
  }

  /** Returns the button that settles a conflict with one of its values, or nothing if the node would refuse that. */
  #choose(conflict, choice, text, rights) {
    const { state, conflicts } = this.about;
    const facts = { state, conflicts, rights, say: this.#app.identity.say, message: this.#disputed.get(conflict.path) },
      write = settlement(conflict, choice, facts);
    const run = () => this.#queue("Settle a conflict", (options) => write(this.#session, options));
    return write && this.#app.button(text, run, { key: `settle ${conflict.kind} ${conflict.part ?? ""} ${conflict.path}` });
  }

  #label(patch) {
    const title = `Change the label ${Object.entries(patch).map(([name, value]) => (value === null ? name : `${name}=${value}`))}`;
    return this.#app.act(title, () => this.#queue(title, (options) => this.#session.label(patch, options)), title);
  }

  #queue(title, write) {
    return this.#app.outbox.send(title, write).finally(() => this.changed());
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
    const rights = this.#app.rights(about.space, about.id);
    const viaOpenAI = this.#messages.some(({ metadata }) => metadata?.via === "openai");
    return [
      this.#bar(this.#desk.buttons(about, rights), this.#desk.failures(about, rights)),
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
      this.#app.outbox.draw(),
    );
  }

  #thread(rights) {
    const { about } = this,
      { langgraph, ...context } = about.context;
    return [
      this.#head(),
      rights.label && labelEditor(about.labels, (patch) => this.#label(patch)),
      disputes(about).map((conflict) => drawConflict(conflict, about.context, (one, choice, text) => this.#choose(one, choice, text, rights))),
      this.memories.drawList(),
      this.#earlier && this.#app.button("Earlier messages", () => this.#back()),
      (this.#earlier || this.#later) && this.pins.drawList(this.#messages, about.state),
      this.#otherApprovals(),
      h("div", { role: "log", ariaLabel: "Messages", className: "talk" }, this.#lines(), this.#growing(), this.#waiting()),
      this.#later && h("button", { onclick: () => this.#newest() }, "To the newest messages"),
      h("div", { key: "approvals" }, this.drawApprovals(({ status }) => status !== "closed")),
      about.texts?.map((name) =>
        fold(`text ${name}`, this.#texts.get(name) ?? "", () => this.#app.act(`text ${name}`, () => this.#readText(name), `Read the text ${name}`)),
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
        drawReasons(reasonsOf(about), this.approvals),
        labels(about.labels, true),
      ),
      drawSites(unsent.sites),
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

  /** An open approval stands at the end of the conversation, and a closed one with its message. */
  drawApprovals(chosen) {
    return this.approvals.filter(chosen).map((approval) => this.#cards.draw(this.about, titleOf(this.about), approval));
  }

  /** The closed approvals whose messages are on another page, or were compacted. */
  #otherApprovals() {
    const shown = new Set(arrange(this.#messages).lines.map(({ id }) => id)),
      cards = this.drawApprovals(({ status, message }) => status === "closed" && !shown.has(message));
    return cards.length > 0 && h("details", { key: "other approvals" }, h("summary", {}, plural(cards.length, "other approval")), cards);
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
    return this.#app.outbox
      .waiting(this.#session)
      .filter(({ type, body }) => type === "reply" && !this.#messages.some(({ id }) => id === body.writes[0].body.id))
      .map(({ key, text }) => h("article", { key, className: "says waiting" }, h("small", {}, "you · not sent yet"), words(text, false)));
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
