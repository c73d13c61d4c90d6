// The serving helper at two real edges. Each test serves only the session with its own label.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { missedTakeover, takenOver } from "@causeway-sync/client";
import { serve } from "@causeway-sync/client/serve";
import { clientOf, edges, link, until } from "./cluster.mjs";

const LONG = 600_000; // ms that no test waits out

async function heard(session, fits) {
  for await (const event of session.follow({ signal: AbortSignal.timeout(60_000) })) if (fits(event)) return event;
  throw new Error(`not heard in a minute: ${fits}`);
}

const stored = async (session, id) => (await heard(session, ({ change }) => change?.message?.id === id)).change.message;
const ask = (session, id) => session.append({ id, role: "user", content: id });

/** A session at each edge, and what starts an agent for it and returns the function that ends that agent. */
async function chat(t) {
  const id = crypto.randomUUID(), [here, there] = edges.map((edge) => clientOf(edge).session(id));
  await here.open({ labels: { test: id } });
  await heard(there, ({ change }) => change);
  function agent(edge, handler, options) {
    const stop = new AbortController();
    const serving = serve(clientOf(edges[edge]), handler, { label: `test=${id}`, signal: stop.signal, ...options });
    const end = () => { stop.abort(); return serving; };
    t.after(end);
    return end;
  }
  return { here, there, agent };
}

test("the asking site answers, also by storing the answer itself, and a restart repeats nothing", async (t) => {
  const { here, there, agent } = await chat(t), runs = [];
  async function handler({ question, session, id, write }) {
    runs.push(question.id);
    if (question.id !== "silent0") write("yes");
    if (question.id === "silent1") await session.append({ id, role: "assistant", content: "mine" });
  }
  for (const [edge, session] of [here, there].entries()) {
    await ask(session, `silent${edge}`);
    const ends = [0, 1].map((at) => agent(at, handler, { name: `agent-${at}`, grace: LONG }));
    await ask(session, `q${edge}`);
    assert.equal((await stored(there, `answer-to-q${edge}`)).actor, `agent-${edge}`);
    for (const end of ends) await end();
  }
  assert.deepEqual(runs, ["silent0", "q0", "silent1", "q1"]);
  assert.equal((await there.message("answer-to-silent1")).content, "mine");
});

test("another agent continues, and tries again when its handler fails", async (t) => {
  const { here, agent } = await chat(t), errors = [];
  const end = agent(0, async ({ write, signal }) => { write("first"); await once(signal, "abort"); }, { patience: 150 });
  await ask(here, "q");
  await heard(here, ({ change }) => change?.tool?.over);
  await end();
  agent(1, ({ attempt }) => attempt === 1 ? 7 : "second", { grace: 1, patience: 150, onError: (error) => errors.push(error.cause.name) });
  assert.equal((await stored(here, "answer-to-q")).content, "second");
  assert.deepEqual(errors, ["TypeError"]);
});

test("a takeover stops an answer, and marks that of an agent that was cut off", async (t) => {
  const { here, there, agent } = await chat(t);
  let runs = 0;
  agent(0, async ({ write, signal }) => { write("words"); if (!runs++) await once(signal, "abort"); }, { patience: LONG });
  await ask(here, "q1");
  await heard(here, ({ signal }) => {
    if (signal?.text) there.takeOver("Ann");
    return signal?.ended;
  });
  await assert.rejects(here.message("answer-to-q1"), { code: "message_not_found" });
  await there.handBack("Ann");
  await stored(there, "answer-to-q1");
  await link(1, false);
  try {
    await there.takeOver("Ann");
    await ask(here, "q2");
    await stored(here, "answer-to-q2");
  } finally {
    await link(1, true);
  }
  await stored(there, "answer-to-q2");
  const document = await there.handBack("Ann"), { messages } = await there.messages();
  assert.deepEqual(messages.filter((message) => missedTakeover(message, document)).map(({ id }) => id), ["answer-to-q2"]);
});

test("a takeover that has ended before the agent looks stops the answer too", async (t) => {
  const { here, agent } = await chat(t), at = "2026-01-01T00:00:00Z";
  agent(0, async ({ document, signal }) => {
    if (document.context.takeovers) return "again";
    await here.patch({ takeovers: { brief: { by: "Ann", from: at, until: at } } });
    if (!signal.aborted) await once(signal, "abort");
    return "too late";
  }, { patience: LONG });
  await ask(here, "q");
  assert.equal((await stored(here, "answer-to-q")).content, "again");
});

test("a handler that hands over to a person keeps its answer, and does not get the question again", async (t) => {
  const { here, agent } = await chat(t), runs = [];
  agent(0, async ({ question, session, write }) => {
    runs.push(question.id);
    if (question.id === "help") await session.takeOver();
    await sleep(300); // the helper learns of the takeover
    write("A colleague will come.");
  }, { patience: LONG });
  await ask(here, "help");
  const answer = await stored(here, "answer-to-help");
  assert.ok(takenOver(await here.document()));
  assert.deepEqual([answer.content, missedTakeover(answer, await here.handBack("Ann"))], ["A colleague will come.", false]);
  await ask(here, "next");
  await stored(here, "answer-to-next");
  assert.deepEqual(runs, ["help", "next"]);
});

for (const edge of [0, 1]) {
  test(`a decision at edge ${edge + 1} wakes an agent that has no work in the session`, async (t) => {
    const id = crypto.randomUUID(), client = clientOf(edges[0]), stop = new AbortController(), call = client.call.bind(client);
    const session = clientOf(edges[0]).session(id), office = clientOf(edges[edge]).session(id), answeredPaths = [], verdicts = [];
    t.mock.method(client, "call", async (method, path, options) => {
      const answer = await call(method, path, options);
      answeredPaths.push(path);
      return answer;
    });
    const waitForRead = (end) => until(() => answeredPaths.some((path) => path.endsWith(end)));
    const handler = ({ approvals }) => { verdicts.push(...approvals.map(({ decision }) => decision.verdict)); };
    const serving = serve(client, handler, { label: `test=${id}`, resumes: true, grace: 1, signal: stop.signal });
    t.after(() => { stop.abort(); return serving; });
    await waitForRead("waiting.handoff%3Dyes"); // the searches at the agent's start cannot find the session any more
    await session.open({ labels: { test: id } });
    await session.append({ id: "plan", role: "assistant", content: "I will order it." });
    await session.askApproval("order", { question: "Order?" });
    await waitForRead(`${id}/approvals?open=true`); // the agent has seen that the approval has no decision
    await heard(office, ({ change }) => change?.labels?.["waiting.approval"]);
    await office.decide("order", "approve");
    await until(() => verdicts.length);
    assert.deepEqual(verdicts, ["approve"]);
    await session.closeApproval("order", "ran");
  });
}

test("a handler learns of an approval that has expired before its turn ended", async (t) => {
  const id = crypto.randomUUID(), session = clientOf(edges[0]).session(id), stop = new AbortController();
  async function handler({ approvals }) {
    if (approvals.length) return approvals[0].outcome.state;
    await session.askApproval("order", { question: "Order?", within: 1 });
    await until(async () => (await session.approvals())[0].outcome);
  }
  const serving = serve(clientOf(edges[0]), handler, { label: `test=${id}`, resumes: true, signal: stop.signal });
  t.after(() => { stop.abort(); return serving; });
  await session.open({ labels: { test: id } });
  await session.append({ role: "user", content: "Order it." });
  await until(async () => (await session.messages()).messages.at(-1).content === "expired");
});

test("a handler gets a decision again when a further approval has expired", async (t) => {
  const id = crypto.randomUUID(), session = clientOf(edges[0]).session(id), stop = new AbortController();
  async function handler() {
    if ((await session.approvals()).length === 2) return void await session.closeApproval("first", "refused");
    await session.askApproval("second", { question: "And this?", within: 1 });
    await until(async () => (await session.approvals())[1].outcome);
  }
  await session.open({ labels: { test: id } });
  await session.append({ role: "assistant", content: "I will order both." });
  await session.askApproval("first", { question: "Order?" });
  await session.decide("first", "refuse");
  const serving = serve(clientOf(edges[0]), handler, { label: `test=${id}`, resumes: true, signal: stop.signal });
  t.after(() => { stop.abort(); return serving; });
  await until(async () => (await session.approvals())[0].outcome);
});

test("bad options are refused", async () => {
  await assert.rejects(serve(clientOf(edges[0]), () => {}, { concurrency: 0 }), /concurrency/);
  await assert.rejects(serve(clientOf(edges[0]), () => {}, { space: "no space" }), { code: "bad_name" });
});
