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

const newestFirst = (a, b) => Date.parse(b.updated_at) - Date.parse(a.updated_at);

/** One search through several spaces. It asks the node only when a page is taken. */
export class Search {
  /** @type {Set<string>} why text was not searched */
  omitted = new Set();
  /** Whether there are conversations whose names and labels were not compared. */
  older = false;
  #app;
  #spaces;
  #asked;
  #filters;
  #list;
  #pages = this.#steps();

  /**
   * @param {{ client: import("./causeway.js").Client, ask: (path: string) => Promise<any> }} app
   * @param {string[]} spaces
   * @param {Record<string, string>} asked words, and the switches names, prompts and loose; without words, the label alone selects
   * @param {Record<string, string>} filters state, conflicts, pending, label, from and until
   * @param {(space: string, query: object) => Promise<any>} list reads a page of the list with these filters
   */
  constructor(app, spaces, asked, filters, list) {
    [this.#app, this.#spaces, this.#asked, this.#filters, this.#list] = [app, new Set(spaces), asked, filters, list];
  }

  /** The next conversations. One may come a second time, with a hit. After an error the search is over. */
  async page() {
    const { value, done } = await this.#pages.next();
    return { exact: false, ...value, next: !done };
  }

  async *#steps() {
    const { words, names, loose } = this.#asked;
    if (!words) {
      yield* this.#listed({ label: this.#filters.label, preview: true });
      return { sessions: [] };
    }
    let found = 0;
    if (/^[\w.:/-]+=/.test(words)) found += yield* this.#listed({ label: words, preview: true });
    if (names) found += yield* this.#listed({ words });
    else if (!loose) found += yield* this.#latest();
    found += yield* this.#messages();
    return { sessions: found || !this.older ? [] : await this.#each((space) => this.#wholeName(space)) };
  }

  /**
   * Joins the lists that read gives for the spaces. A space that fails is named and left out, unless it is the last one.
   * @param {(space: string) => Promise<any[]>} read
   */
  async #each(read) {
    const spaces = [...this.#spaces],
      lists = [];
    const attempt = (space) =>
      read(space).catch((error) => {
        this.#spaces.delete(space);
        if (!this.#spaces.size) {
          this.omitted.clear();
          throw error;
        }
        this.omitted.add(`The space ${space} was not searched: ${error.message}.`);
        return [];
      });
    while (spaces.length) lists.push(...(await Promise.all(spaces.splice(0, AT_ONCE).map(attempt))));
    return lists.flat();
  }

  /** Whether a conversation has all words in its name and labels. */
  #isNamed({ id, labels }) {
    const text = fold([id, ...Object.entries(labels).map((pair) => pair.join("="))].join("\n"));
    return wordsOf(fold(this.#asked.words)).every((word) => text.includes(word));
  }

  /** Yields all that the node lists by name or label, and returns their number. Its hits in messages may be prompts. */
  async *#listed(query) {
    const after = new Map([...this.#spaces].map((space) => [space, ""]));
    let found = 0;
    while (after.size) {
      let exact = Boolean(query.label && this.#asked.words);
      const sessions = await this.#each(async (space) => {
        const from = after.get(space);
        if (!after.delete(space)) return [];
        const page = await this.#list(space, { ...query, after: from });
        if (page.next) after.set(space, page.next);
        exact ||= page.exact;
        return page.sessions.filter((one) => query.label || this.#isNamed(one));
      });
      found += sessions.length;
      yield { sessions: sessions.sort(newestFirst), exact };
    }
    return found;
  }

  /** Yields the latest conversations that match by name or label, and returns their number. A whole name comes first. */
  async *#latest() {
    const named = await this.#each(async (space) => {
      const { sessions, next } = await this.#list(space, { limit: LATEST });
      this.older ||= Boolean(next);
      return sessions.filter((one) => this.#isNamed(one));
    });
    const whole = ({ id }) => Number(id === this.#asked.words);
    named.sort((a, b) => whole(b) - whole(a) || newestFirst(a, b));
    for (let at = 0; at < named.length; at += LATEST) yield { sessions: named.slice(at, at + LATEST) };
    return named.length;
  }

  /** The conversation that a single word names, however old it is. */
  async #wholeName(space) {
    if (/\s/.test(this.#asked.words)) return [];
    const about = await this.#document(space, this.#asked.words, [...GONE, "bad_name", "session_away"]);
    const at = Date.parse(about?.updated_at);
    return !about || at < Date.parse(this.#filters.from) || at > Date.parse(this.#filters.until) ? [] : [about];
  }

  /** Yields the conversations with hits, the newest or, in a looser search, the best first. Returns their number. */
  async *#messages() {
    const { loose } = this.#asked,
      after = new Map([...this.#spaces].map((space) => [space, undefined])), // of the spaces that have more hits
      seen = new Set(),
      queue = [];
    const refill = async (space) => {
      const from = after.get(space);
      if (queue.some((hit) => hit.space === space) || !after.delete(space)) return [];
      const { hits, next } = await this.#search({ space, after: from, limit: HITS, order: loose ? "relevance" : "recent" });
      if (next) after.set(space, next);
      return hits.map(({ session: id, at, score }) => ({ space, id, rank: loose ? score : Date.parse(at) }));
    };
    let found = 0;
    while (after.size || queue.length) {
      for (const hit of await this.#each(refill)) {
        if (!seen.has(linkTo(hit))) queue.push(hit);
        seen.add(linkTo(hit));
      }
      const first = queue.sort((a, b) => b.rank - a.rank).splice(0, AT_ONCE);
      const sessions = (await Promise.all(first.map((hit) => this.#withBestHit(hit)))).flat();
      found += sessions.length;
      yield { sessions };
    }
    return found;
  }

  /** Reads the hit after the conversation, so that a redaction of the quoted text always changes the row's version. */
  async #withBestHit({ space, id }) {
    const about = await this.#document(space, id, GONE);
    if (!about) return [];
    const { hits } = await this.#search({ space, session: id, order: "relevance", limit: 1 });
    return hits.map((found) => ({ ...about, found }));
  }

  /** @param {import("./causeway.js").SearchOptions} options */
  async #search(options) {
    const [{ label, from, until }, { words, loose, prompts }] = [this.#filters, this.#asked];
    const page = await this.#app.client.search(loose ? loosened(words) : words, {
      match: loose ? "any" : "all",
      except_roles: prompts ? undefined : PROMPTS,
      label,
      from,
      until,
      ...options,
    });
    for (const why of page.omitted ?? []) if (why !== "budget" || !page.next) this.omitted.add(why);
    return page;
  }

  /**
   * Reads a conversation, if it passes the filters that the search of messages does not have.
   * @param {string} space
   * @param {string} id
   * @param {string[]} absent the codes that mean that there is none
   */
  async #document(space, id, absent) {
    const { state, conflicts, pending } = this.#filters,
      path = `spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}`;
    try {
      const about = await this.#app.ask(`${path}?missing=mark&readable=true`);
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
