import { blamesWrite } from "./errors.js";
import { random, sessionsPath, subjectOf } from "./paths.js";
import { Recent } from "./recent.js";

/** @typedef {(request: any) => Promise<any>} Ask makes a request at one node */

/** Opens the sessions of writes, and adds the labels that an existing session has never had. */
export class Opener {
  #labelled = new Recent(); // by session: the labels that need no check, as JSON

  /** @param {string} subject */
  forget(subject) { this.#labelled.delete(subject); }

  /** Makes a call at one node. @param {any} call @param {Ask} ask */
  async make(call, ask) {
    if (call.type === "open") {
      return ask(call).catch((error) => {
        if (error.code !== "session_exists") throw error;
        return addLabels(call, JSON.parse(call.body).labels, ask);
      });
    }
    try {
      if (!call.version) await this.#label(call, ask); // new labels would fail a conditional write
      return await ask(call);
    } catch (error) {
      if (error.code !== "session_not_found" || !call.open) throw error;
    }
    await this.#open(call, ask);
    return ask(call);
  }

  /** @param {any} call @param {Ask} ask */
  async #open(call, ask) {
    const { space, session: id, open } = call;
    const key = "open " + (/^[ -~]*[!-~]$/.test(id) ? id : encodeURIComponent(id)); // a key must be printable
    try {
      await ask({ ...call, method: "POST", path: sessionsPath(space), key, body: JSON.stringify({ ...open, id }), brief: false });
      if (open.labels) this.#labelled.set(subjectOf(call), JSON.stringify(open.labels));
    } catch (error) { // somebody else has opened it since
      if (error.code !== "session_exists" && error.code !== "idempotency_key_reused") throw error;
      await this.#label(call, ask);
    }
  }

  /** @param {any} call @param {Ask} ask */
  async #label(call, ask) {
    const labels = call.open?.labels ?? {}, subject = subjectOf(call), text = JSON.stringify(labels);
    if (text === "{}" || this.#labelled.get(subject) === text) return;
    await addLabels(call, labels, ask).catch((error) => warn(call, error)); // the token may lack the right to read
    this.#labelled.set(subject, text);
  }
}

/**
 * Adds the labels that the session has never had, and returns its document. Only the node can tell such a label from a
 * removed one.
 * @type {(call: any, labels: Record<string, string> | undefined, ask: Ask) => Promise<any>}
 */
async function addLabels(call, labels, ask) {
  const path = subjectOf(call), { actor, durability, age } = call, names = Object.keys(labels ?? {});
  const read = () => ask({ method: "GET", path: `${path}?missing=mark` });
  if (!names.length) return read();
  try {
    return await ask({ method: "POST", path: `${path}/labels`, body: JSON.stringify(labels), key: random(), actor, durability, age });
  } catch (error) {
    if (!refusesLabels(error)) throw error;
    const document = await read();
    if (!names.every((name) => Object.hasOwn(document.labels ?? {}, name))) warn(call, error);
    return document;
  }
}

/** Whether labels cannot be added, although the session may go on. @type {(error: any) => boolean} */
const refusesLabels = (error) => blamesWrite(error) && error.code !== "session_not_found" && error.status !== 410;

/** Warns if a node refuses the labels, and throws any other error. @type {(call: any, error: any) => void} */
function warn({ session }, error) {
  if (!refusesLabels(error)) throw error;
  console.warn(`causeway: labels were not added to session ${session}, so an erasure by label may miss it: ${error.message}`);
}
