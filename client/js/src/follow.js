// Following a session or a space from node to node.

import { Problem, actionFor } from "./errors.js";
import { ANSWER } from "./http.js";
import { sessionPath } from "./paths.js";
import { listen } from "./streams.js";
import { length } from "./text.js";
import { Scope, backoff } from "./time.js";

const AT_FAULT = [400, 405, 406, 413, 414, 415, 431]; // by who stands before a node: it will say the same again
const ROUNDS = 9; // after which its other refusals count too: a quarter of a minute

/**
 * @param {import("./nodes.js").Nodes} nodes
 * @param {import("./http.js").Http} http
 * @param {{ space: string, session?: string, since: string, signals: boolean }} what
 * @param {AbortSignal} stop
 * @param {import("./sightings.js").Sightings} sightings
 */
export async function* follow(nodes, http, { since, ...what }, stop, sightings) {
  const repeats = new Repeats();
  const asked = new Map(); // by node that failed in this round: whether waiting cannot help
  for (let tries = 0, barred = 0; !stop.aborted;) {
    const node = nodes.inOrder().find((one) => !asked.has(one));
    const said = new Said(), connection = new Scope([stop, nodes.returned]);
    let lost = true, after = 0;
    try {
      const token = await new Scope([connection.signal], ANSWER).run(({ signal }) => http.tokenFor(node, signal));
      for await (const event of listen(node, { ...what, since }, connection.signal, token)) {
        if (event.type === "problem") throw event.problem;
        if (event.type === "open") nodes.heard();
        barred = 0;
        if (event.type === "caught_up") {
          asked.clear();
          tries = 0;
        }
        if (event.type === "change") [since, event.change] = [event.change.version, repeats.mark(event.change)];
        if (event.type === "change" && what.session) sightings.noteChange(sessionPath(what.space, what.session), node, since);
        lost = said.take(event);
        if (!lost) break; // words are missing: the node tells them to those who come
        if (event.type !== "open") yield event;
      }
      if (lost && !connection.signal.aborted) nodes.leave(node);
    } catch (error) {
      if (!connection.signal.aborted) {
        const action = nodes.failed(node, error);
        barred = onTheWay(error) ? barred + 1 : 0;
        if (action === "give_up" || barred && AT_FAULT.includes(error.status) || barred >= ROUNDS * nodes.all.length) throw error;
        if (action === "retry") after = error.after;
        else asked.set(node, action === "token" ? !http.renews : forbids(error));
        if (nodes.all.every((one) => asked.get(one))) throw error;
        if (nodes.all.every((one) => asked.has(one))) asked.clear();
      }
    } finally {
      connection.end();
    }
    yield* said.over();
    tries++;
    if (after || tries > nodes.all.length) await nodes.pause(backoff(tries - nodes.all.length, after), stop);
  }
}

/** Whether a node refuses this follower. A session that is only missing may still arrive. @type {(error: any) => boolean} */
const forbids = (error) => error instanceof Problem && error.status !== 404 && error.status < 500;

/** Whether something refused that stands between here and a node. @type {(error: any) => boolean} */
const onTheWay = (error) => !error.code && error.status >= 400 && error.status < 500 && actionFor(error) !== "retry";

/** Finds the retried writes that a follower gets again after it has moved to a node that lacks the first try. */
class Repeats {
  #told = new Map(); // the last 1,024 changes that had a key, oldest first

  /** Returns the change, or one of the type "repeat" if its write was seen before as another op. */
  mark(change) {
    const { type, session, op, version, at, origin, key } = change;
    const name = JSON.stringify([session, key, type, change.message?.id]);
    const first = this.#told.get(name);
    if (first && first.origin !== origin) return { type: "repeat", session, op, version, at, origin, repeats: first.op };
    if (type === "erase" || type === "expire" || type === "clear") { // keys may be used again from here on
      for (const [old, write] of this.#told) if (write.session === session) this.#told.delete(old);
    } else if (key) {
      this.#told.set(name, { session, op, origin });
      if (this.#told.size > 1024) this.#told.delete(this.#told.keys().next().value);
    }
    return change;
  }
}

/** What is being said in a session, as far as one connection told. */
class Said {
  #held = new Map();

  /** Gives words of a stream the text before them. It returns false if that is not here. */
  take({ type, change, signal }) {
    if (change?.message) this.#held.delete("stream " + change.message.id);
    if (type !== "signal") return true;
    const name = signal.stream ? "stream " + signal.stream : `${signal.kind} of ${signal.from}`;
    if (signal.ended) this.#held.delete(name);
    else if (signal.stream) {
      const before = signal.at ? this.#held.get(name) : { text: "", length: 0 };
      if (before?.length !== signal.at) return false;
      signal.text = before.text + signal.delta;
      this.#held.set(name, { signal, text: signal.text, length: before.length + length(signal.delta) });
    } else if (signal.ttl) this.#held.set(name, { signal });
    return true;
  }

  /** Ends everything: nobody will tell when it is over. */
  *over() {
    for (const { signal } of this.#held.values()) yield { type: "signal", signal: { ...signal, ended: true } };
  }
}
