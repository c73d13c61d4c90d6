import { length } from "./text.js";

const MOST_WORDS = 4_096; // UTF-16 units said at a time

/** A message in the making, whose words are heard while they are written. */
export class Answer {
  #session;
  #message;
  #text = "";
  #told = 0; // UTF-16 units of #text
  #at = 0; // the same in code points
  #telling = false;
  #quiet = Promise.resolve(); // when no words are under way
  #done = false;

  constructor(session, message) { [this.#session, this.#message] = [session, message]; }

  get id() { return this.#message.id; }

  write(words) {
    this.#text += words;
    if (!this.#telling) this.#quiet = this.#tell();
  }

  stop() {
    this.#done = true;
    return this.#quiet;
  }

  done(options) {
    this.#done = true;
    return this.#session.append({ ...this.#message, content: this.#text }, options);
  }

  /** Says what was not said yet; what comes meanwhile goes together. */
  async #tell() {
    this.#telling = true;
    while (!this.#done) {
      const next = this.#text.slice(this.#told, this.#told + MOST_WORDS);
      const delta = next.replace(/[\uD800-\uDBFF]$/, ""); // no half characters
      if (!delta) break;
      try {
        await this.#session.signal({ stream: this.id, at: this.#at, delta });
        this.#told += delta.length;
        this.#at += length(delta);
      } catch (error) {
        const moved = error.code === "stream_moved" && this.#at > 0;
        this.#told = this.#at = 0; // another node has not heard the beginning
        if (!moved) break; // the next words bring these too, and the message has all
      }
    }
    this.#telling = false;
  }
}
