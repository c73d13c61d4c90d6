// Finds conversations by name, label and words of a message. Proxies log URLs, so the words go into one only to look up
// a whole label or name.
import { h } from "./ui.js";

const LATEST = 100; // conversations whose names and labels the browser compares
const HITS = 50; // that are fetched at a time
const AT_ONCE = 5; // conversations that are read at a time
export const GONE = ["session_not_found", "session_erased", "session_expired"];
const reasons = {
  budget: "There is too much text for one search. Choose a shorter time.",
  history_away: "Old messages are at the core. Search at a core node.",
  file_away: "Some long messages are not at this node. Search at a core node.",
  large: "Very long messages or conversations were searched only in part.",
  behind: "This node is still fetching the space. Search again later.",
  record_damaged: "A conversation is damaged at this node. Search again later.",
};

const fold = (/** @type {string} */ text) =>
  text.normalize("NFKD").toUpperCase().replace(/(?<=[\p{sc=Latin}\p{sc=Greek}])\p{Mn}+/gu, "").normalize("NFC");

/** One search. It asks the node only when a page is taken. */
export class Search {
  /** @type {Set<string>} why text was not searched */
  omitted = new Set();
  /** Whether there are conversations whose names and labels were not compared. */
  older = false;
  #app;
  #space;
  #words;
  #filters;
  #list;
  #pages = this.#steps();

  /**
   * @param {{ client: import("./causeway.js").Client, ask: (path: string) => Promise<any> }} app
   * @param {string} space
   * @param {string} words
   * @param {Record<string, string>} filters state, conflicts, pending, from and until
   * @param {(query: object) => Promise<any>} list reads a page of the list with these filters
   */
  constructor(app, space, words, filters, list) {
    [this.#app, this.#space, this.#words, this.#filters, this.#list] = [app, space, words, filters, list];
  }

  /** The next conversations. One may come a second time, with a hit. After an error the search is over. */
  async page() {
    const { value, done } = await this.#pages.next();
    return { exact: false, ...value, next: !done };
  }

  async *#steps() {
    let found = 0;
    for (let after = "", more = /^[\w.:/-]+=/.test(this.#words); more; more = Boolean(after)) {
      const { sessions, next } = await this.#list({ label: this.#words, after, preview: true });
      [after, found] = [next, found + sessions.length];
      yield { sessions, exact: true };
    }
    const named = await this.#latest();
    yield { sessions: named };
    found += named.length + (yield* this.#messages());
    return { sessions: found || !this.older ? [] : await this.#wholeName() };
  }

  /** The latest conversations that have all words in their name and labels. A whole name comes first. */
  async #latest() {
    const { sessions, next } = await this.#list({ limit: LATEST });
    this.older = Boolean(next);
    const words = fold(this.#words).split(/\s+/);
    const matches = ({ id, labels }) => {
      const text = fold([id, ...Object.entries(labels).map((pair) => pair.join("="))].join("\n"));
      return words.every((word) => text.includes(word));
    };
    return sessions.filter(matches).sort((a, b) => Number(b.id === this.#words) - Number(a.id === this.#words));
  }

  /** The conversation that a single word names, however old it is. */
  async #wholeName() {
    if (/\s/.test(this.#words)) return [];
    const about = await this.#document(this.#words, [...GONE, "bad_name", "session_away"]);
    const at = Date.parse(about?.updated_at);
    return !about || at < Date.parse(this.#filters.from) || at > Date.parse(this.#filters.until) ? [] : [about];
  }

  /** Yields the conversations with hits, and returns their number. */
  async *#messages() {
    const seen = new Set();
    let after,
      found = 0;
    do {
      const { hits, next } = await this.#search({ after, limit: HITS });
      const names = [...new Set(hits.map(({ session }) => session))].filter((id) => !seen.has(id));
      for (const id of names) seen.add(id);
      do {
        const sessions = (await Promise.all(names.splice(0, AT_ONCE).map((id) => this.#withBestHit(id)))).flat();
        found += sessions.length;
        yield { sessions };
      } while (names.length);
      after = next;
    } while (after);
    return found;
  }

  /**
   * Reads the hit after the conversation, so that a redaction of the quoted text always changes the row's version.
   * @param {string} id
   */
  async #withBestHit(id) {
    const about = await this.#document(id, GONE);
    if (!about) return [];
    const { hits } = await this.#search({ session: id, order: "relevance", limit: 1 });
    return hits.map((found) => ({ ...about, found }));
  }

  /** @param {import("./causeway.js").SearchOptions} options */
  async #search(options) {
    const { from, until } = this.#filters;
    const page = await this.#app.client.search(this.#words, { space: this.#space, from, until, ...options });
    for (const why of page.omitted ?? []) if (why !== "budget" || !page.next) this.omitted.add(why);
    return page;
  }

  /**
   * Reads a conversation, if it passes the filters that the search of messages does not have.
   * @param {string} id
   * @param {string[]} absent the codes that mean that there is none
   */
  async #document(id, absent) {
    const { state, conflicts, pending } = this.#filters,
      path = `spaces/${encodeURIComponent(this.#space)}/sessions/${encodeURIComponent(id)}`;
    try {
      const about = await this.#app.ask(`${path}?missing=mark`);
      if ((state && about.state !== state) || (conflicts && !about.conflicts.length)) return undefined;
      return !pending || (await this.#app.ask(`${path}/status`)).backlog ? about : undefined;
    } catch (error) {
      if (absent.includes(error.code ?? error.cause?.code)) return undefined;
      throw error;
    }
  }
}

/** @param {string[]} omitted */
export const drawOmitted = (omitted) =>
  h("p", { className: "card warn", role: "status" }, ["These results may be incomplete.", ...omitted.map((why) => reasons[why] ?? why)].join(" "));

/** @param {import("./causeway.js").SearchHit} hit */
export function drawHit({ role, snippet, ranges }) {
  const points = [...snippet], // ranges count code points
    part = (from = 0, to = points.length) => points.slice(from, to).join("");
  return h(
    "p",
    { className: "snippet" },
    h("span", {}, `${role}: `),
    ranges.map(([from, to], i) => [part(ranges[i - 1]?.[1], from), h("mark", {}, part(from, to))]),
    part(ranges.at(-1)?.[1]),
  );
}
