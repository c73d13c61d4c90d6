// Decides which messages of a chat the AI SDK store shows, and in which order. It does no IO, and is no part of what the
// package offers.
//
// Each message knows the one before it, so a chat is a tree. Several answers behind one message are rivals: the person
// asked for the answer again. A new answer lists in `replaces` what it throws away: its rivals and all that followed them.
// A message that is saved behind them later, or at another site at the same time, is in no such list and is shown.

/** The stored messages of a chat, given in the session's order. */
export class Branches {
  #messages;
  #byId;
  #children = new Map(); // by the id of the message before them; "" is the beginning
  #kept = new Set(); // messages that were not thrown away, and those that lead to one

  constructor(messages) {
    this.#messages = messages.filter(({ redacted }) => !redacted);
    this.#byId = new Map(this.#messages.map((message) => [message.id, message]));
    for (const message of this.#messages.filter(({ metadata }) => metadata?.ui)) {
      const before = this.#before(message);
      if (!this.#children.has(before)) this.#children.set(before, []);
      this.#children.get(before).push(message);
    }
    const thrownAway = this.#thrownAway();
    for (let message of this.#messages.filter(({ id }) => !thrownAway.has(id))) {
      for (; message && !this.#kept.has(message); message = this.#byId.get(this.#before(message))) this.#kept.add(message);
    }
  }

  /**
   * The messages that a page gets. If the talk went on behind several rivals, the rival with the latest write is shown,
   * and the turns behind it come after the turns behind the others.
   */
  shown() {
    let shown = this.#messages.filter((message) => this.#kept.has(message) && message.role !== "tool");
    for (const before of this.#children.keys()) {
      const rivals = this.#answers(before).filter((answer) => this.#kept.has(answer));
      if (rivals.length < 2) continue;
      const lines = rivals.map((answer) => this.#line(answer)).sort((a, b) => (latest(a) < latest(b) ? -1 : 1));
      const followers = lines.map(([, ...rest]) => new Set(rest)), all = new Set(lines.flat());
      const ordered = [lines.at(-1)[0], ...followers.flatMap((some) => shown.filter((one) => some.has(one)))];
      shown = shown.map((one) => (all.has(one) ? ordered.shift() : one)).filter(Boolean);
    }
    return shown;
  }

  /** The ids of what a new answer behind a message throws away. */
  replacedBehind(id) {
    const lines = this.#answers(id).flatMap((answer) => this.#line(answer));
    return lines.filter((one) => this.#kept.has(one)).map((one) => one.id);
  }

  /** The id of the message before one. If a node refused that message, it is the last stored one before it. */
  #before({ metadata, parent }) {
    const after = metadata?.ui?.after;
    return after && !this.#byId.has(after) ? parent ?? after : after;
  }

  #answers(before) { return this.#children.get(before)?.filter(({ role }) => role === "assistant") ?? []; }

  /** A message and all that follows it. */
  #line(message) {
    const line = new Set([message]);
    for (const { id } of line) for (const child of this.#children.get(id) ?? []) line.add(child);
    return [...line];
  }

  /** The ids of the messages that an answer replaced, and that were not saved again since. */
  #thrownAway() {
    const ids = new Set();
    for (const before of this.#children.keys()) {
      const rivals = this.#answers(before);
      for (const [i, answer] of rivals.entries()) {
        const listed = answer.metadata.ui.replaces?.map((id) => this.#byId.get(id)).filter(Boolean);
        // Without a list, as earlier versions wrote it, an answer replaces what was written before it.
        const replaced = listed ?? rivals.slice(0, i).flatMap((rival) => this.#line(rival))
          .filter(({ at }) => timeOf(at) <= timeOf(answer.at));
        for (const { id, edited_at: edited = "" } of replaced) if (timeOf(edited) <= timeOf(answer.at)) ids.add(id);
      }
    }
    return ids;
  }
}

/** A time of the API as a text that sorts. Its fraction has no zeros at the end. */
const timeOf = (time) => time.replace("Z", "");

/** The time of the last write to some messages. */
const latest = (messages) => messages.map(({ at, edited_at: edited }) => timeOf(edited ?? at)).sort().at(-1);
