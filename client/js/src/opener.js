import { blamesWrite } from "./errors.js";
import { random, sessionsPath, subjectOf } from "./paths.js";
import { Recent } from "./recent.js";

const CONDITIONAL = 3; // tries to add labels only if the session is unchanged; a busy session must get its labels too

/** @typedef {(request: any) => Promise<any>} Ask makes a request at one node */

/** Opens the sessions of writes, and adds the labels that an existing session lacks. */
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

/** Returns the session's document. @type {(call: any, labels: Record<string, string> | undefined, ask: Ask) => Promise<any>} */
async function addLabels(call, labels, ask) {
  const path = subjectOf(call), { actor, durability, age } = call;
  for (let tries = 0; ; tries++) {
    const document = await ask({ method: "GET", path: `${path}?missing=mark` });
    const missing = Object.entries(labels ?? {}).filter(([name]) => !Object.hasOwn(document.labels ?? {}, name));
    if (!missing.length) return document;
    const body = JSON.stringify(Object.fromEntries(missing)), version = tries < CONDITIONAL && document.version;
    try {
      return await ask({ method: "PATCH", path: `${path}/labels`, body, key: random(), actor, durability, version, age });
    } catch (error) {
      if (version && error.code === "version_moved") continue;
      warn(call, error);
      return document;
    }
  }
}

/** Warns if a node refuses the labels, and throws any other error. @type {(call: any, error: any) => void} */
function warn({ session }, error) {
  if (!blamesWrite(error) || error.code === "session_not_found" || error.status === 410) throw error;
  console.warn(`causeway: labels were not added to session ${session}, so an erasure by label may miss it: ${error.message}`);
}
