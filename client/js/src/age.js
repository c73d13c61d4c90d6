// A write says how long it has waited, so that a node can tell whether it was made before a removal. Too high an age could
// lose a new write, so each doubt gives a lower age.

const LEAST_AGE = 20; // ms; a younger write states no age
const EARLIEST_DATE = Date.UTC(2026, 0); // a clock that shows an earlier date was never set
const FORM_LIFE = 60_000; // ms after which a node is asked again, since it may have been replaced
const NO_AGE = "0; tried=0";

/** @typedef {{ made: number, tried: number }} Age when a write was made, and since when it may have been sent, by performance.now() */

/** Converts a past date to the monotonic clock. @type {(date: number) => number} */
export function monotonicOf(date) {
  const waited = date < EARLIEST_DATE ? 0 : Math.max(0, Date.now() - date);
  return performance.now() - waited;
}

/** Whether a write is old enough to state its age. @type {(age?: Age) => boolean} */
export const isDue = (age) => Boolean(age && performance.now() - age.made >= LEAST_AGE);

// The forms in which a request can state an age. A node of 0.6.0 reads only the second, which web application firewalls refuse.
/** @typedef {(stated: string) => Record<string, string>} Form */
/** @type {Form} */ const inHeader = (stated) => ({ "Causeway-Age": stated });
/** @type {Form} */ const inType = (stated) => ({ "Content-Type": `application/json; age=${stated}` });
/** @type {Form} */ const inBoth = (stated) => ({ ...inHeader(stated), ...inType(stated) });
/** @type {Form} */ const nowhere = () => ({});

/** @typedef {(headers?: Record<string, string>) => Promise<any>} Identify asks a node who it is; undefined if something else answers */

/** Finds out in which form each node gets the age of a write. */
export class AgeForms {
  #known = new Map(); // by node: { form, until }

  /** Returns the headers that state an age. @param {string} node @param {Age} age @param {Identify} identify */
  async headers(node, age, identify) {
    const form = await this.#formFor(node, identify), now = performance.now();
    return form(`${Math.floor(now - age.made)}; tried=${Math.floor(now - age.tried)}`);
  }

  /** @param {string} node @param {Identify} identify @returns {Promise<Form>} */
  async #formFor(node, identify) {
    const known = this.#known.get(node);
    if (performance.now() < known?.until) return known.form;
    const identity = await identify(), page = ofAnotherOrigin(node);
    if (!identity) return page ? nowhere : inHeader; // an answer that is not the node's is not remembered
    let form = inHeader;
    if (page) {
      // The preflight for the header fails at an older node, and at a proxy that answers preflights by a list of its own.
      if (!identity.age_header || !await passes(inHeader, identify)) form = await passes(inType, identify) ? inType : nowhere;
    } else if (!identity.age_header && await identify(inType(NO_AGE))) form = inBoth;
    this.#known.set(node, { form, until: performance.now() + FORM_LIFE });
    return form;
  }
}

/** Whether the client runs in a page whose requests to the node need a preflight. @type {(node: string) => boolean} */
const ofAnotherOrigin = (node) => Boolean(globalThis.location) && new URL(node, location.href).origin !== location.origin;

/**
 * Whether a page's request in this form gets through. A browser reports a refusal like a lost connection, so a failure
 * counts only if it happens twice, and the node answers a plain request after each.
 * @type {(form: Form, identify: Identify) => Promise<boolean>}
 */
async function passes(form, identify) {
  for (let tries = 0; tries < 2; tries++) {
    try {
      return Boolean(await identify(form(NO_AGE)));
    } catch {
      await identify();
    }
  }
  return false;
}
