// A write says how long it has waited, so that a node can tell whether it was made before a removal. Too high an age could
// lose a new write, so each doubt gives a lower age.

import { Problem, tokenErrors } from "./errors.js";

const LEAST_AGE = 20; // ms; a younger write states no age
const EARLIEST_DATE = Date.UTC(2026, 0); // a clock that shows an earlier date was never set
const FORM_LIFE = 60_000; // ms after which a node gets the first form again, since it may have been upgraded

/** @typedef {{ made: number, tried: number }} Age when a write was made, and since when it may have been sent, by performance.now() */

/** Converts a past date to the monotonic clock. @type {(date: number) => number} */
export function monotonicOf(date) {
  const waited = date < EARLIEST_DATE ? 0 : Math.max(0, Date.now() - date);
  return performance.now() - waited;
}

/**
 * @typedef {{ headers: (stated: string) => Record<string, string>, refusedBy: (error: any) => boolean }} Form
 * @type {Form[]} The ways to state an age. A write goes on to the next form when one is refused.
 */
const FORMS = [
  { // An older node would ignore the header and store a late copy, so Accept makes such a node answer 406.
    headers: (stated) => ({ "Causeway-Age": stated, Accept: "application/vnd.causeway.aged+json" }),
    refusedBy: (error) => error.status === 406,
  },
  { // Nodes of 0.6.0 read only these parameters, and web application firewalls refuse them.
    headers: (stated) => ({ "Content-Type": `application/json; age=${stated}` }),
    refusedBy: (error) => !(error instanceof Problem) && error.status >= 400 && error.status < 500 && ![408, 429].includes(error.status),
  },
];

/** States the age of a write in a form that reaches its node. */
export class AgeForms {
  #known = new Map(); // by node: { form, since } of a write that was taken after the first form was refused

  /**
   * @template T
   * @param {string} node
   * @param {Age | undefined} age
   * @param {(headers: Record<string, string>) => Promise<T>} write makes the write with further headers
   * @param {(headers: Record<string, string>) => Promise<unknown>} probe makes a harmless request, and fails if there is no answer
   */
  async send(node, age, write, probe) {
    if (!age || !(performance.now() - age.made >= LEAST_AGE)) return write({});
    const known = this.#known.get(node), first = performance.now() - known?.since < FORM_LIFE ? known.form : 0;
    for (let form = first; ; form++) {
      const now = performance.now();
      const headers = FORMS[form]?.headers(`${Math.floor(now - age.made)}; tried=${Math.floor(now - age.tried)}`) ?? {};
      try {
        const answer = await write(headers);
        if (form !== first) this.#known.set(node, { form, since: performance.now() });
        return answer;
      } catch (error) {
        const hidden = error instanceof TypeError && !tokenErrors.has(error) && ofAnotherOrigin(node);
        if (form === FORMS.length || !(hidden ? await barred(headers, probe) : FORMS[form].refusedBy(error))) throw error;
      }
    }
  }
}

/** Whether the client runs in a page whose requests to the node need a preflight. @type {(node: string) => boolean} */
const ofAnotherOrigin = (node) => Boolean(globalThis.location) && new URL(node, location.href).origin !== location.origin;

/**
 * Whether these headers keep a page's requests from the node, as a preflight at an older node does. A browser reports that
 * like a lost connection. So it counts only if it happens twice, each time just after the node has answered a plain request.
 * @type {(headers: Record<string, string>, probe: (headers: Record<string, string>) => Promise<unknown>) => Promise<boolean>}
 */
async function barred(headers, probe) {
  for (let tries = 0; tries < 2; tries++) {
    await probe({});
    if (await probe(headers).then(() => true, () => false)) return false;
  }
  return true;
}
