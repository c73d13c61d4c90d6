// Finds conversations by name, label and words of a message. Proxies log URLs, so the words go into one only to look up
// a whole label or name.
import { h, linkTo } from "./ui.js";

const LATEST = 100; // conversations of each space whose names and labels the browser compares
const HITS = 50; // that are fetched at a time
const AT_ONCE = 5; // conversations or spaces that are read at a time
const LOOSE_WORDS = 16; // that a looser search takes; with their beginnings they stay within the node's limits
const PROMPTS = ["system", "developer"]; // roles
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
  text.replace(/[‘’ʼ´`]/g, "'").normalize("NFKD").toUpperCase().replace(/(?<=[\p{sc=Latin}\p{sc=Greek}])\p{Mn}+/gu, "").normalize("NFC");

/** The words of a text, without the punctuation around them. */
const wordsOf = (/** @type {string} */ text) => text.split(/\s+/).map((word) => word.replace(/^\p{P}+|\p{P}+$/gu, "") || word);

/** The longest words of a text, each also without its ending, so that "kettles" finds "kettle". */
function loosened(/** @type {string} */ text) {
  const words = wordsOf(text).sort((a, b) => b.length - a.length).slice(0, LOOSE_WORDS);
  return [...new Set(words.flatMap((word) => [word, word.replace(/(?<=\p{L}{4})\p{L}{1,3}$/u, "")]))].join(" ");
}

const ranked = (about) => ({ ...about, rank: Date.parse(about.updated_at) });

/**
 * One search through one space or all. The node tells which spaces have a match, and how recent the first one is. A space
 * is read only when that match is due, so the number of requests follows the rows that are shown.
 */
export class Search {
  /** @type {Set<string>} why text was not searched */
  omitted = new Set();
  /** Whether there are conversations whose names and labels were not compared. */
  older = false;
  #app;
  #space;
  #asked;
  #filters;
  #list;
  #matches = []; // of POST /v1/search
  #pages = this.#steps();

  /**
   * @param {{ client: import("./causeway.js").Client, ask: (path: string) => Promise<any> }} app
   * @param {string | undefined} space undefined for all
   * @param {Record<string, string>} asked words, and the switches names, prompts and loose; without words, the label alone selects
   * @param {Record<string, string>} filters state, conflicts, pending, label, from and until
   * @param {(space: string, query: object) => Promise<any>} list reads a page of the list with these filters
   */
  constructor(app, space, asked, filters, list) {
    [this.#app, this.#space, this.#asked, this.#filters, this.#list] = [app, space, asked, filters, list];
  }

  /** The next conversations. One may come a second time, with a hit. After an error the search is over. */
  async page() {
    const { value, done } = await this.#pages.next();
    return { sessions: [], ...value, next: !done };
  }

  async *#steps() {
    yield* this.#findSpaces();
    yield* this.#labelled();
    yield* this.#wholeName();
    yield* this.#named();
    yield* this.#messages();
    return {};
  }

  /** What both searches of the node take. */
  get #query() {
    const [{ label, from, until }, { words, loose, prompts }] = [this.#filters, this.#asked];
    return {
      query: words && loose ? loosened(words) : words,
      match: loose ? "any" : "all",
      order: loose ? "relevance" : "recent",
      except_roles: prompts ? undefined : PROMPTS,
      label,
      from,
      until,
    };
  }

  async *#findSpaces() {
    const names = this.#asked.names ? "all" : "latest",
      body = { ...this.#query, space: this.#space, names: this.#asked.loose ? undefined : names };
    for (let after; ; ) {
      const { spaces, omitted = [], older = false, next } = await this.#app.client.call("POST", "/v1/search", { body: { ...body, after }, retries: true });
      this.#matches.push(...spaces);
      this.older ||= older;
      for (const why of omitted) this.omitted.add(why);
      for (const { space, failed } of spaces) if (failed) this.#leaveOut(space, new Error(failed));
      if (!next) return;
      after = next;
      yield {};
    }
  }

  /** Names a space that has failed. A search of that space alone fails as a whole. */
  #leaveOut(space, error) {
    if (this.#space) throw error;
    this.#matches = this.#matches.filter((match) => match.space !== space);
    this.omitted.add(`The space ${space} was not searched: ${error.message}.`);
  }

  /**
   * Merges what the spaces have, the highest rank first. It yields after each round of requests, also if nothing is due.
   * @param {(match: any) => number} first gives the rank of a space's first item, or NaN if it has none
   * @param {(space: string, after?: string) => Promise<{ items: any[], next?: string }>} read gives a page of ranked items
   */
  async *#merged(first, read) {
    /** @type {any[]} items, and in place of each page that is not read yet, its space and where it begins */
    const queue = this.#matches.map((match) => ({ unread: match.space, rank: first(match) })).filter(({ rank }) => !isNaN(rank));
    const sort = () => queue.sort((a, b) => b.rank - a.rank);
    const readPage = async ({ unread, after, rank }) => {
      try {
        const { items, next } = await read(unread, after);
        return next ? [...items, { unread, after: next, rank: Math.min(rank, ...items.map((item) => item.rank)) }] : items;
      } catch (error) {
        this.#leaveOut(unread, error);
        return [];
      }
    };
    while (sort().length) {
      const pages = await Promise.all(queue.splice(0, AT_ONCE).map((entry) => (entry.unread ? readPage(entry) : entry)));
      queue.unshift(...pages.flat());
      const due = [];
      for (sort(); due.length < AT_ONCE && queue.length && !queue[0].unread; ) due.push(queue.shift());
      yield due;
    }
  }

  /** Yields the conversations that have the words as a whole label, or without words the label of the filter. */
  async *#labelled() {
    const { words } = this.#asked;
    const read = async (space, after) => {
      const { sessions, next } = await this.#list(space, { label: words || this.#filters.label, preview: true, after });
      return { items: sessions.map(ranked), next };
    };
    let found = false;
    for await (const sessions of this.#merged((match) => Date.parse(match.labelled_at), read)) {
      found ||= sessions.length > 0;
      yield { sessions };
    }
    if (words && found) yield { exact: true };
  }

  /** Yields the conversations whose whole name was asked for, however old they are. */
  async *#wholeName() {
    const read = async (space) => {
      const about = await this.#document(space, this.#asked.words);
      return { items: about ? [ranked(about)] : [] };
    };
    for await (const sessions of this.#merged((match) => Date.parse(match.exact_at), read)) yield { sessions };
  }

  /** Yields the conversations that have all words in their name and labels: the latest of each space, or all. */
  async *#named() {
    const { words, names } = this.#asked;
    const isNamed = ({ id, labels }) => {
      const text = fold([id, ...Object.entries(labels).map((pair) => pair.join("="))].join("\n"));
      return wordsOf(fold(words)).every((word) => text.includes(word));
    };
    const read = async (space, after) => {
      const { sessions, next } = await this.#list(space, names ? { words, after } : { limit: LATEST });
      this.older ||= !names && Boolean(next);
      return { items: sessions.filter(isNamed).map(ranked), next: names && next }; // the node's hits in messages may be prompts
    };
    for await (const sessions of this.#merged((match) => Date.parse(match.named_at), read)) yield { sessions };
  }

  /** Yields the conversations with hits, the newest or, in a looser search, the best first. */
  async *#messages() {
    const rankOf = (at, score = 0) => (this.#asked.loose ? score : Date.parse(at)),
      seen = new Set();
    const first = ({ hit_at: at, score, unfinished }) => (at ? rankOf(at, score) : unfinished ? 0 : NaN);
    const read = async (space, after) => {
      const { hits, next } = await this.#search({ space, after, limit: HITS });
      const items = [];
      for (const { session: id, at, score } of hits) {
        if (!seen.has(linkTo({ space, id }))) items.push({ space, id, rank: rankOf(at, score) });
        seen.add(linkTo({ space, id }));
      }
      return { items, next };
    };
    for await (const hits of this.#merged(first, read)) {
      yield { sessions: (await Promise.all(hits.map((hit) => this.#withBestHit(hit)))).flat() };
    }
  }

  /** Reads the hit after the conversation, so that a redaction of the quoted text always changes the row's version. */
  async #withBestHit({ space, id }) {
    const about = await this.#document(space, id);
    if (!about) return [];
    const { hits } = await this.#search({ space, session: id, order: "relevance", limit: 1 });
    return hits.map((found) => ({ ...about, found }));
  }

  /** @param {import("./causeway.js").SearchOptions} options */
  async #search(options) {
    const { query, ...fields } = this.#query;
    const page = await this.#app.client.search(query, /** @type {object} */ ({ ...fields, ...options }));
    for (const why of page.omitted ?? []) if (why !== "budget" || !page.next) this.omitted.add(why);
    return page;
  }

  /**
   * Reads a conversation, if it passes the filters that the search of messages does not have.
   * @param {string} space
   * @param {string} id
   */
  async #document(space, id) {
    const { state, conflicts, pending } = this.#filters,
      path = `spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}`;
    try {
      const about = await this.#app.ask(`${path}?missing=mark&readable=true`);
      if ((state && about.state !== state) || (conflicts && !about.conflicts.length)) return undefined;
      return !pending || (await this.#app.ask(`${path}/status`)).backlog ? about : undefined;
    } catch (error) {
      if (GONE.includes(error.code ?? error.cause?.code)) return undefined;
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
