import { length } from "./text.js";

const MOST_WORDS = 4_096; // UTF-16 units said at a time
const WORDS_PAUSE = 100; // ms; what is written meanwhile goes together
const DEAF_PAUSE = 1_000; // ms, after words that were not taken
const SIGNAL_RATE = 300; // signals a second that the answers of one client share

/** @type {WeakMap<object, Set<Answer>>} for each client, the answers that are sending words, or pausing after that */
const streamingAnswers = new WeakMap();

/** A message in the making, whose words are heard while they are written. */
export class Answer {
  #session;
  #message;
  #text = "";
  #told = 0; // UTF-16 units of #text
  #at = 0; // the same in code points
  #streaming;
  #endPause = () => {};
  #quiet = Promise.resolve(); // when no words are under way
  #done = false;

  constructor(client, session, message) {
    [this.#session, this.#message] = [session, message];
    if (!streamingAnswers.has(client)) streamingAnswers.set(client, new Set());
    this.#streaming = streamingAnswers.get(client);
  }

  get id() { return this.#message.id; }

  write(words) {
    this.#text += words;
    if (!this.#streaming.has(this)) this.#quiet = this.#tell();
  }

  stop() {
    this.#done = true;
    this.#endPause();
    return this.#quiet;
  }

  done(options) {
    this.stop();
    return this.#session.append({ ...this.#message, content: this.#text }, options);
  }

  /** Says what was not said yet; what comes meanwhile goes together. */
  async #tell() {
    this.#streaming.add(this);
    while (!this.#done) {
      const next = this.#text.slice(this.#told, this.#told + MOST_WORDS);
      const delta = next.replace(/[\uD800-\uDBFF]$/, ""); // no half characters
      if (!delta) break;
      const written = this.#text.length;
      let failed = false;
      try {
        await this.#session.signal({ stream: this.id, at: this.#at, delta });
        this.#told += delta.length;
        this.#at += length(delta);
      } catch (error) {
        failed = error.code !== "stream_moved" || this.#at === 0;
        this.#told = this.#at = 0; // another node has not heard the beginning
      }
      await this.#pause(Math.max(failed ? DEAF_PAUSE : WORDS_PAUSE, 1000 * this.#streaming.size / SIGNAL_RATE));
      if (failed && this.#text.length === written) break; // the next words bring these too, and the message has all
    }
    this.#streaming.delete(this);
  }

  /** Waits for some ms, or until the answer ends. */
  async #pause(ms) {
    if (this.#done) return;
    let timer;
    await new Promise((resolve) => {
      this.#endPause = () => resolve(undefined);
      timer = setTimeout(resolve, ms);
    });
    clearTimeout(timer);
  }
}
