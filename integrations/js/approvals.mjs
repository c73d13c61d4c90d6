// What the tests of approvals share.
import assert from "node:assert/strict";
import { beforeEach } from "node:test";
import { z } from "zod";
import { clientOf, edges, link, until } from "./cluster.mjs";

/** Each approval of a session as one line: tool, proposed dose, verdicts, outcome, and the dose that was run. */
export async function recordOf(session) {
  const line = ({ tool, arguments: proposed, decisions, outcome }) =>
    [tool, proposed?.mg, ...decisions.map(({ verdict }) => verdict), outcome?.state, outcome?.arguments?.mg].filter(Boolean).join(" ");
  return (await session.approvals()).map(line);
}

// An edge itself decides the claim of a call that it wrote while it was cut off. So a test begins only when the first edge is back from earlier cuts.
beforeEach(() => until(async () => (await (await fetch(`${edges[0]}/v1/status?brief=true`)).json()).link.state === "attached"));

/** The tools for whose approval a session is on the waiting list of the first edge. It gives nothing if the session is not listed. */
export async function listed({ id }) {
  const { waiting } = await clientOf(edges[0]).waitingSessions({ limit: 1000 });
  return waiting.find((one) => one.id === id)?.approvals?.map(({ tool }) => tool);
}

/** Runs a function while the first edge is cut off. The second edge has written the space before, so neither edge owns it. */
export async function duringCut(session, work) {
  const there = clientOf(edges[1]).session(session.id);
  await until(() => there.document().catch(() => false));
  await there.label({ seen: "yes" });
  await until(async () => (await session.document()).labels.seen);
  await link(1, false);
  try {
    return await work(there);
  } finally {
    await link(1, true);
  }
}

/** The decisions of staff, with the doses that are run and the record that is left. */
export const VERDICTS = /** @type {const} */ ([
  ["approve", {}, [4750], "order 4750 approve ran 4750"],
  ["change", { arguments: { mg: 125 } }, [125], "order 4750 change ran 125"],
  ["refuse", { reason: "Too much" }, [], "order 4750 refuse refused"],
]);

/** The same for a program that decides and runs a call by itself. */
export const OWN_VERDICTS = /** @type {const} */ ([["approve", [4750], "order 4750 approve handed"], ["refuse", [], "order 4750 refuse refused"]]);

/** A schema for the changes below. @param {string} amount the name of its number */
export const lenient = (amount) => z.object({
  [amount]: z.coerce.number().default(500), day: z.iso.date().transform((day) => new Date(day)).optional(),
  to: z.array(z.object({ name: z.string() })).optional(),
});

/** Each change has the member that keeps it from running, or else the amount that runs. @param {string} amount @returns {[any, string | number][]} */
export const changesOf = (amount) => [
  [{ typo: 1 }, "typo"],
  [{ [amount]: true }, amount],
  [{ to: [{ name: "Ann", share: 2 }] }, "to.0.share"],
  [{}, 500],
  [{ [amount]: 4, day: "2027-01-09", to: [{ name: "Ann" }] }, 4],
];

/** Checks what came of such a change. @param {any} session @param {string | number} expected @param {number[]} amounts @param {string} told */
export async function checkChange(session, expected, amounts, told) {
  await until(async () => (await session.approvals())[0].outcome);
  const [{ outcome }] = await session.approvals(), runs = typeof expected === "number";
  assert.deepEqual([outcome.state, amounts, told.match(/alter \W+([\w.]+)/)?.[1]], runs ? ["ran", [expected], undefined] : ["dropped", [], expected]);
}
