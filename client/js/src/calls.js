import { NotDurable, Unavailable } from "./errors.js";
import { retry, round, worthRetrying } from "./failover.js";
import { RETURN } from "./nodes.js";
import { Opener } from "./opener.js";
import { subjectOf } from "./paths.js";
import { Recent } from "./recent.js";
import { Sightings } from "./sightings.js";

/** Makes JSON calls so that the client reads its own writes at any node. */
export class Calls {
  nodes;
  http;
  sightings = new Sightings();
  #opener = new Opener();
  #written = new Recent(); // by session: { node, version, waivedUntil } of the last write

  /** @param {import("./nodes.js").Nodes} nodes @param {import("./http.js").Http} http */
  constructor(nodes, http) {
    this.nodes = nodes;
    this.http = http;
  }

  /** Makes a call, and by default retries it if it is a GET or has an idempotency key. @param {any} call */
  make(call) {
    const repeatable = call.retries ?? (call.method === "GET" || call.key);
    const now = performance.now(), dated = call.key ? { age: { made: now, tried: now }, ...call } : call;
    return retry(this, call, repeatable ? worthRetrying : () => false, (budget) => this.round(dated, budget));
  }

  /**
   * Asks each node once. If no node in reach has the session's last write, work goes on without that write for a while.
   * @param {any} call
   * @param {import("./failover.js").Budget} budget
   */
  async round(call, budget) {
    const subject = subjectOf(call), last = this.#written.get(subject), reads = call.method === "GET";
    // Any other write always names the version, so that a node without the session makes it wait and does not refuse it.
    const waivable = reads || call.open || call.type === "open";
    const needed = last && !(waivable && performance.now() < last.waivedUntil);
    let lagging = false;
    /** @type {any} the last request, if it lacks its level; the call's own write comes after its opening and its labels */
    let lacking;
    const ask = async (attempt, request) => {
      const { node } = attempt, own = needed && !request.seen && node !== last.node;
      const sighted = this.sightings.of(subject), after = request.method === "GET" ? "" : this.sightings.header(subject, node);
      try {
        const { answer, version, shown, behind, notDurable } = await this.http.json(attempt, { ...request, after, ...(own && { seen: last.version }) });
        if (subject && shown) this.sightings.noteAnswer(subject, node, shown, sighted);
        lacking = notDurable && request;
        if (own && behind && reads) throw Object.assign(new Error(`${node} lacks this client's last write`), { code: "session_away" });
        if (subject && version && request.method !== "GET") this.#written.set(subject, { node, version, waivedUntil: 0 });
        request.onAnswer?.({ node, behind });
        return answer;
      } catch (error) {
        lagging ||= own && (error.code === "session_away" || error.code === "version_away");
        throw error;
      }
    };
    try {
      const answer = await round(this, call, budget, (attempt) => this.#opener.make(call, (request) => ask(attempt, request)));
      if (!lacking) return answer;
      throw new NotDurable(lacking, answer, (options) => this.make({ ...lacking, signal: undefined, ...options }));
    } catch (error) {
      if (!lagging || !waivable || !(error instanceof Unavailable)) throw error;
      last.waivedUntil = performance.now() + RETURN;
      return this.round(call, budget);
    }
  }

  /** Returns what other workers need to go on with a session. @param {string} subject */
  lastWrite(subject) {
    const last = this.#written.get(subject);
    return last && { ...last, sightings: this.sightings.of(subject) };
  }

  /**
   * Takes another worker's write for the session's last one.
   * @param {string} subject
   * @param {{ node?: string, version?: string, sightings?: import("./sightings.js").Sighting[] }} [last]
   */
  adopt(subject, last) {
    if (last?.sightings) this.sightings.adopt(subject, last.sightings);
    if (!last?.version || last.version === this.#written.get(subject)?.version) return;
    this.#written.set(subject, { node: last.node, version: last.version, waivedUntil: 0 });
  }

  /** Notes that a session was erased, so that a new session of that name gets its labels. @param {string} subject */
  erased(subject) { this.#opener.forget(subject); }
}
