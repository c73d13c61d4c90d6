// Tools of the Agents SDK that need an approval.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Agent, RunState, ToolGuardrailFunctionOutputFactory, run, setTracingDisabled, tool } from "@openai/agents-core";
import { ScriptedModel, assistantMessage, functionCall } from "@openai/agents-core/testing";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver, toolClaims } from "@causeway-sync/client/langgraph";
import { Problem } from "@causeway-sync/client";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { claimableIn } from "../../client/js/approvals.js";
import { running } from "../../client/js/serve-turn.js";
import { OWN_VERDICTS, VERDICTS, changesOf, checkChange, duringCut, lenient, listed, recordOf } from "./approvals.mjs";
import { clientOf, edges, until } from "./cluster.mjs";

setTracingDisabled(true);

const ordering = (mg) => [functionCall("order", { mg }, { callId: `call_${mg}` })], done = [assistantMessage("Done.")];

/** A session whose run waits for the approval of a dose. Each resume has new objects, as after a restart. */
async function paused({ execute = async () => "Ordered.", context = undefined } = {}) {
  const ordered = [], id = crypto.randomUUID(), history = (edge = 0) => new CausewaySession(clientOf(edges[edge]), id);
  const order = tool({ name: "order", description: "", parameters: z.object({ mg: z.number() }), needsApproval: true,
    execute: ({ mg }, given) => ordered.push(mg) && execute(given.context) });
  const agentOf = (...steps) => new Agent({ name: "clinic", tools: [order], model: new ScriptedModel(steps) });
  const result = await run(agentOf(ordering(4750)), "Paracetamol, please.", { session: history(), context });
  await history().pause(result);
  const go = (options = {}, edge = 0, step = done) => history(edge).resume(agentOf(step), options);
  const told = async () => JSON.stringify((await history().getItems()).filter(({ type }) => type !== "message"));
  return { session: clientOf(edges[0]).session(id), ordered, result, history, agentOf, go, told };
}

test("a run goes on at a cut-off site as staff have decided", async () => {
  const chats = await Promise.all(VERDICTS.map(() => paused()));
  await duringCut(chats.at(-1).session, async () => {
    for (const [i, [verdict, details, doses, record]] of VERDICTS.entries()) {
      const { session, ordered, go, told } = chats[i];
      assert.deepEqual([await go(), await listed(session)], [null, ["order"]]);
      for (let sent = 0; sent < 2; sent++) await session.decide("call_4750", verdict, details);
      assert.equal((await go()).finalOutput, "Done.");
      assert.match(await told(), doses.length ? new RegExp(`:${doses[0]}}.*Ordered`) : /refused.*Too much/);
      assert.deepEqual([await go(), ordered, await recordOf(session), await listed(session)], [null, doses, [record], undefined]);
      assert.deepEqual((await session.messages()).messages.map(({ role }) => role), ["user", "assistant", "tool", "assistant"]);
    }
  });
});

test("of several agents one goes on, and pauses again", async () => {
  const { session, ordered, go } = await paused();
  await session.decide("call_4750", "approve");
  await until(async () => (await clientOf(edges[1]).session(session.id).approvals().catch(() => []))[0]?.decision);
  const results = await Promise.all([0, 0, 1].map((edge) => go({}, edge, ordering(1))));
  assert.deepEqual([results.filter(Boolean).length, ordered], [1, [4750]]);
  await until(async () => (await session.approvals()).length === 2);
  await session.decide("call_1", "change", { arguments: { mg: 2 } });
  await go();
  assert.deepEqual(await recordOf(session), ["order 4750 approve ran 4750", "order 1 change ran 2"]);
});

test("a result follows its call, although the customer has written during the pause", async () => {
  const { session, history, agentOf, go } = await paused();
  await run(agentOf(done), "Hello?", { session: history() });
  await session.decide("call_4750", "approve");
  await go();
  assert.deepEqual((await history().getItems()).map((item) => item.role ?? item.type), ["user", "function_call", "function_call_result", "user", "assistant", "assistant"]);
});

test("a tool that needs a claim waits for the link", async () => {
  const { session, ordered, go } = await paused();
  await duringCut(session, async () => {
    await session.decide("call_4750", "approve");
    assert.deepEqual([await go({ claim: ["order"] }), ordered, await listed(session)], [null, [], ["order"]]);
  });
  await until(() => go({ claim: ["order"] }));
  assert.deepEqual([ordered, await listed(session)], [[4750], undefined]);
});

test("a call whose program has died does not run again", async () => {
  const { session, ordered, go, told } = await paused({ execute: () => new Promise(() => {}) });
  await session.decide("call_4750", "approve");
  go();
  await until(() => ordered.length);
  assert.equal(await go(), null);
  const waiting = await running.run({ signal: new AbortController().signal }, go).catch(claimableIn); // as in a handler of serve
  assert.equal(await waiting(), false);
  await go({ patience: 0 });
  assert.equal(await waiting(), true);
  assert.match(await told(), /outcome is not known/);
  assert.deepEqual([ordered, await recordOf(session)], [[4750], ["order 4750 approve unknown"]]);
});

test("the result is stored if the model fails, or a person has taken over", async () => {
  for (const takesOver of [true, false]) {
    const { session, ordered, history, agentOf, go, told } = await paused();
    await session.decide("call_4750", "approve");
    if (takesOver) await session.takeOver("Ann");
    else await assert.rejects(history().resume(agentOf()));
    assert.deepEqual([await go(), ordered, await recordOf(session)], [null, [4750], ["order 4750 approve ran 4750"]]);
    await session.handBack("Ann");
    assert.match(await told(), /Ordered/);
  }
});

test("the stored run has no context and no copy of a question, and a redaction ends it", async () => {
  const contexts = [], context = { key: "private" }, execute = async (given) => String(contexts.push(given));
  const kept = await paused({ context, execute });
  await kept.session.decide("call_4750", "approve");
  assert.doesNotMatch(JSON.stringify((await kept.session.messages()).messages.slice(1)), /private|Paracetamol/);
  await assert.rejects(kept.go(), /had a context/);
  await kept.go({ context });
  assert.deepEqual(contexts, [context]);

  const { session, ordered, go } = await paused();
  await session.decide("call_4750", "approve");
  await session.redact((await session.messages()).messages[0].id);
  assert.deepEqual([await go(), ordered, await recordOf(session)], [null, [], ["order 4750 approve dropped"]]);
});

test("a program that resumes the run itself is recorded as handed", async () => {
  for (const [verdict, doses, record] of OWN_VERDICTS) {
    const { session, ordered, result, history, agentOf } = await paused(), agent = agentOf(done);
    const state = await RunState.fromString(agent, result.state.toString());
    state[verdict === "approve" ? "approve" : "reject"](state.getInterruptions()[0]);
    await history().pause(await run(agent, state, { session: history() }));
    assert.deepEqual([ordered, await recordOf(session), await listed(session)], [doses, [record], undefined]);
  }
});

test("a call of an agent that runs as a tool is changed", async () => {
  const { ordered, agentOf } = await paused(), session = clientOf(edges[0]).session(crypto.randomUUID());
  const history = new CausewaySession(clientOf(edges[0]), session.id);
  const desk = (own, nested) => new Agent({ name: "desk", model: new ScriptedModel([own]), tools: [agentOf(nested).asTool({ toolName: "clinic", toolDescription: "" })] });
  await history.pause(await run(desk([functionCall("clinic", { input: "dose" }, { callId: "outer" })], ordering(4750)), "Please.", { session: history }));
  await session.decide("call_4750", "change", { arguments: { mg: 125 } });
  await history.resume(desk(done, done));
  assert.deepEqual([ordered, await recordOf(session)], [[125], ["order 4750 change ran 125"]]);
});

/** A run that waits for several doses, in an agent that is reached in some way. An outer call has the id of an inner one. */
async function pausedIn(shape, doses, more = {}, options = {}) {
  const ordered = [], session = clientOf(edges[0]).session(crypto.randomUUID()), history = new CausewaySession(clientOf(edges[0]), session.id);
  function agentOf(isFirst, steps = [done]) {
    const order = tool({ name: "order", description: "", parameters: z.object({ mg: z.number() }), needsApproval: true,
      execute: ({ mg }) => ordered.push(mg) && "Ordered.", ...more });
    const clinic = new Agent({ name: "clinic", tools: [order], model: new ScriptedModel(isFirst ? [doses.flatMap(ordering)] : steps) });
    const model = (name, given) => new ScriptedModel([isFirst ? [functionCall(name, given, { callId: shape === "nested" ? "call_1" : "outer" })] : done]);
    if (shape === "handoff") return new Agent({ name: "desk", model: model("transfer_to_clinic", {}), handoffs: [clinic] });
    if (shape === "nested") return new Agent({ name: "desk", model: model("clinic", { input: "dose" }), tools: [clinic.asTool({ toolName: "clinic", toolDescription: "" })] });
    return clinic;
  }
  await history.pause(await run(agentOf(true), "Please.", { session: history }), options);
  const go = async (steps = undefined) => (await history.resume(agentOf(false, steps), { claim: ["order"] }))?.finalOutput;
  return { session, history, ordered, go, agentOf };
}

for (const shape of ["plain", "handoff", "nested"]) {
  test(`each call has its own verdict, and one that the SDK stops is dropped: ${shape}`, async () => {
    const { allow, rejectContent } = ToolGuardrailFunctionOutputFactory;
    const cap = { name: "cap", run: async ({ toolCall }) => (toolCall.arguments.includes("900") ? rejectContent("No.") : allow()) };
    const { session, ordered, go } = await pausedIn(shape, [1, 2, 3, 4, 900], { inputGuardrails: [cap] });
    await session.decide("call_1", "change", { arguments: { mg: 10 } });
    await session.decide("call_2", "refuse");
    await session.decide("call_3", "change", { arguments: { mg: "some" } });
    for (const call of ["call_4", "call_900"]) await session.decide(call, "approve");
    assert.deepEqual([await go(), await go(), ordered.sort()], ["Done.", undefined, [10, 4]]);
    assert.deepEqual(await recordOf(session),
      ["order 1 change ran 10", "order 2 refuse refused", "order 3 change dropped", "order 4 approve ran 4", "order 900 approve dropped"]);
  });

  test(`a run goes on after its deadline: ${shape}`, async () => {
    const { session, ordered, go } = await pausedIn(shape, [1], {}, { within: 1 });
    await until(async () => (await session.approvals())[0].outcome);
    assert.deepEqual([await go(), await go(), ordered, await recordOf(session)], ["Done.", undefined, [], ["order 1 expired"]]);
  });
}

for (const shape of ["plain", "nested"]) {
  test(`resume asks for the calls that a broken pause has left: ${shape}`, async (t) => {
    const prototype = Object.getPrototypeOf(clientOf(edges[0]).session("any")), { askApproval } = prototype;
    const onlyFirst = t.mock.method(prototype, "askApproval", function (call, body) {
      return call === "call_1" ? askApproval.call(this, call, body) : undefined;
    });
    const { session, ordered, go } = await pausedIn(shape, [1, 2], {}, { within: 3_600_000 });
    onlyFirst.mock.restore();
    await session.decide("call_1", "change", { arguments: { mg: 3 } });
    assert.deepEqual([await go(), ordered, await recordOf(session)], [undefined, [], ["order 1 change", "order 2"]]);
    assert.ok((await session.approvals())[1].deadline);
    await session.decide("call_2", "approve");
    assert.deepEqual([await go(), ordered.sort()], ["Done.", [2, 3]]);
  });
}

test("two paused runs of an agent as a tool keep their own states", async () => {
  const { session, history, ordered, go, agentOf } = await pausedIn("nested", [6]);
  const model = new ScriptedModel([[functionCall("clinic", { input: "dose" }, { callId: "later" })]]);
  await history.pause(await run(agentOf(false, [ordering(90)]).clone({ model }), "Mine too.", { session: history }));
  await session.decide("call_6", "approve");
  await go([ordering(7)]); // the first run pauses again
  for (const call of ["call_7", "call_90"]) await session.decide(call, "approve");
  assert.deepEqual([await go(), await go(), ordered.sort()], ["Done.", "Done.", [6, 7, 90]]);
});

test("a change runs exactly or not at all", async () => {
  const parameters = lenient("mg").extend({ day: z.iso.date().optional() }); // the SDK takes no transformation
  for (const [change, expected] of changesOf("mg")) {
    const { session, history, ordered, go } = await pausedIn("plain", [1], { parameters });
    await session.decide("call_1", "change", { arguments: change });
    await go();
    await checkChange(session, expected, ordered, JSON.stringify(await history.getItems()));
  }
});

test("a tool that fails has run, and a tripwire drops its call", async () => {
  const failing = await pausedIn("plain", [1], { execute: () => Promise.reject(new Error("late")) });
  const wired = await pausedIn("plain", [1], { inputGuardrails: [{ name: "wire", run: async () => ToolGuardrailFunctionOutputFactory.throwException() }] });
  for (const { session } of [failing, wired]) await session.decide("call_1", "approve");
  await assert.rejects(wired.go());
  assert.deepEqual([await failing.go(), await recordOf(failing.session)], ["Done.", ["order 1 approve ran 1"]]);
  assert.deepEqual([await wired.go(), wired.ordered, await recordOf(wired.session)], ["Done.", [], ["order 1 approve dropped"]]);
});

test("a decision that cannot be applied uses nothing up", async () => {
  const { session, history, ordered, go } = await pausedIn("plain", [1]);
  await session.decide("call_1", "approve");
  await assert.rejects(history.resume(new Agent({ name: "clinic", model: new ScriptedModel([]) })));
  const [{ failure, granted }] = await session.approvals({ open: true });
  assert.deepEqual([Boolean(failure), granted], [true, undefined]);
  assert.deepEqual([await go(), ordered, await listed(session)], ["Done.", [1], undefined]);
});

test("an approval covers no later call with its id", async () => {
  for (const mg of [1, 900]) {
    const { session, ordered, go } = await pausedIn("plain", [1]);
    await session.decide("call_1", "approve");
    await Promise.allSettled([go([[functionCall("order", { mg }, { callId: "call_1" })], done])]);
    assert.deepEqual([ordered, await recordOf(session)], [[1], ["order 1 approve ran 1"]]);
  }
});

test("a call waits if the link breaks at the gate", async (t) => {
  const { session, history, ordered, go } = await pausedIn("plain", [1, 2]), calls = Object.getPrototypeOf(session), { claim } = calls;
  for (const call of ["call_1", "call_2"]) await session.decide(call, "approve");
  const broken = t.mock.method(calls, "claim", /** @this {any} */ function (call, body, options) {
    return body.arguments.call === "call_2" ? Promise.reject(new Error("away", { cause: { code: "no_arbiter" } })) : claim.call(this, call, body, options);
  });
  assert.deepEqual([await go(), (await history.getItems()).at(-1).type], [undefined, "function_call"]);
  broken.mock.restore();
  assert.deepEqual([await go(), ordered, await recordOf(session)], ["Done.", [1, 2], ["order 1 approve ran 1", "order 2 approve ran 2"]]);
});

test("a bad deadline is refused where it is given", async () => {
  const { session, result, history, go } = await paused(), client = clientOf(edges[0]), refusal = /number of milliseconds/;
  const uses = [
    (within) => history().pause(result, { within }),
    (within) => go({ within }),
    (within) => session.askApproval("other", { question: "Go?", within }),
    async (within) => chatStore(client, { within }),
    async (within) => toolClaims(new CausewaySaver(client), { approve: ["order"], within }),
  ];
  for (const use of uses) {
    for (const within of ["30m", "30", 0, -1, NaN, Infinity, null]) await assert.rejects(use(within), refusal);
    await use(60_000);
  }
});

test("a run goes on after a grant that never arrived", async (t) => {
  const { session, ordered, go } = await paused(), sessions = Object.getPrototypeOf(session), { claim } = sessions;
  await session.decide("call_4750", "approve");
  const lost = new Problem(/** @type {any} */ ({ status: 409, code: "tool_claimed", tool: { status: "claimed", claim: { by: "gone", at: "2026-01-01T10:00:00Z" } } }));
  t.mock.method(sessions, "claim", function (call, body, options) {
    return typeof body.arguments.run?.[0] === "string" ? Promise.reject(lost) : claim.call(this, call, body, options);
  });
  assert.deepEqual([await go({ patience: Infinity }), (await go()).finalOutput, ordered], [null, "Done.", [4750]]);
});
