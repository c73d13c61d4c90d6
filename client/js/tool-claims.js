// The gate of a graph's tools: a call runs once, and only as staff have decided. See docs/integrate/langgraph.md.

import { setTimeout as sleep } from "node:timers/promises";
import { ToolMessage } from "@langchain/core/messages";
import { CLAIMABLE, approvalsOf } from "./approvals.js";
import * as gate from "./gate.js";
import { INSIDE, STOPS, isRejection } from "./graph-handler.js";
import { running } from "./serve-turn.js";
import { GATE, namedBy } from "./threads/asks.js";
import { Asking, Call, Watch, withInvoke } from "./threads/gated.js";
import { isJson } from "./threads/messages.js";
import { checkWithin } from "./within.js";

// LangGraph stores the calling message in the background, and a claim must not overtake it, because its author may
// decide the claim. Each look waits for the writes under way. Some messages, such as those of a subgraph, do not come.
const LOOKS = 10, LOOK_PAUSE = 10; // ms
const ALTERED = "A middleware changes the arguments after the tool claims. Make the tool claims the last middleware.";

/** Also waits for the promises that are added meanwhile. @param {Promise<unknown>[]} promises */
async function allOf(promises) {
  const values = [];
  for (const promise of promises) values.push(await promise);
  return values;
}

const isInterrupt = (error) => Array.isArray(error?.interrupts);

/** @type {typeof import("./langgraph.js").toolClaims} */
export const toolClaims = (saver, { tools, approve = [], within, offline } = {}) => {
  const inside = saver[INSIDE];
  if (approve.length && !inside.channel) throw new TypeError("approve needs a CausewaySaver that has a channel for messages");
  checkWithin(within);
  if (within && !approve.length) throw new TypeError("within needs the tools in approve");
  /** @type {Map<string, Promise<unknown>[]>} the calls at the gate, by task; each ends with its error or with nothing */
  const tasks = new Map();

  /** A task ends with its first error, and must not leave a tool running. So a call that fails waits for the others. */
  async function admit(request, run, pausesInPlaceOfErrors) {
    const { name } = request.toolCall, isClaimed = !tools || tools.includes(name), needsApproval = approve.includes(name);
    if (!isClaimed && !needsApproval && request.runtime.configurable?.thread_id === undefined) return run(request);
    const call = new Call(request, inside.channel, { isClaimed, needsApproval, fallback: isClaimed ? offline : true, within });
    const key = JSON.stringify([String(call.thread), call.task, call.caller]), all = tasks.get(key) ?? [];
    const passing = pass(inside, call, run, pausesInPlaceOfErrors);
    all.push(passing.then(() => undefined, (error) => error));
    tasks.set(key, all);
    const errors = allOf(all).finally(() => tasks.get(key) === all && tasks.delete(key));
    return passing.catch(async (error) => leave(error, await errors));
  }

  const wrapTool = (tool) => withInvoke(tool, (toolCall, runtime) => {
    if (toolCall?.type !== "tool_call") throw new TypeError(`give the wrapped tool ${tool.name} to a ToolNode`);
    return admit({ toolCall, tool, state: runtime.state, runtime }, (request) => request.tool.invoke(request.toolCall, runtime), true);
  });
  const isNested = ({ runtime }) => Boolean(runtime.configurable?.checkpoint_ns?.includes("|")); // so it may run in a tool of an outer agent
  return { name: "ToolClaims", wrapToolCall: (request, run) => admit(request, run, isNested(request)), wrapTools: (some) => some.map(wrapTool) };
};

/**
 * @param {any} inside of the saver @param {Call} call @param {(request: any) => Promise<any>} run
 * @param {boolean} pausesInPlaceOfErrors a ToolNode, also that of an outer agent, gives any error to the model, which would use up an approval
 */
async function pass(inside, call, run, pausesInPlaceOfErrors) {
  const { id, thread, caller, request, terms } = call;
  for (let looks = 0; !terms.fallback && caller && looks < LOOKS && !await inside.hasStored(thread, caller); looks++) await sleep(LOOK_PAUSE);
  const granted = await claim(inside, call).catch((error) => {
    if (error instanceof Asking || !pausesInPlaceOfErrors || !call.isKept && !call.approval && !terms.needsApproval) throw error;
    request.runtime.configurable[STOPS]?.push(error);
    throw call.wasAskedAtGate ? call.asking() : new Asking([]);
  });
  const { session, ruling } = granted ?? {};
  let result;
  if (!ruling) result = await run(request);
  else if (ruling.kind === "run") result = await runGranted(session, call, ruling, run);
  else result = new ToolMessage({ content: ruling.result, tool_call_id: id, name: request.toolCall.name, status: ruling.failed ? "error" : "success" });
  await inside.noteEnded(thread, caller, id);
  return result;
}

/** Gives nothing if the call needs no claim. @param {any} inside @param {Call} call */
async function claim(inside, call) {
  Object.assign(call, await inside.askedAbout(call.thread, call.caller || call.task, call.id));
  if (call.mustAsk()) throw call.asking();
  const { id, of, approval, isKept, terms: { isClaimed, fallback } } = call;
  if (!isClaimed && !approval) return undefined;
  const session = await inside.sessionOf(call.thread), decides = approval?.status === "waiting" || undefined; // the program has resumed the run itself
  const acquire = () => gate.claim(session, { call: id, of, fallback, approval, decides }), ruling = await acquire();
  // A claim that is granted is given back for the next run.
  const isClaimable = async () => {
    const again = await acquire();
    if (again.kind === "run") await gate.giveBack(session, again);
    return again.kind !== "no_arbiter";
  };
  if (ruling.kind === "no_arbiter" && (isKept || approval?.decision)) throw Object.assign(ruling.error, { [CLAIMABLE]: isClaimable });
  return { session, ruling };
}

/**
 * The approval stays open until the run ends, so that serve finds the run after a crash.
 * @param {import("./causeway.js").Session} session @param {Call} call @param {gate.Ruling} ruling @param {(request: any) => Promise<any>} run
 */
async function runGranted(session, call, ruling, run) {
  const watch = new Watch(call, ruling), { approval } = call;
  let result, error, hasThrown = false;
  try {
    watch.checkSignal();
    result = await run(watch.request);
  } catch (thrown) {
    [error, hasThrown] = [thrown, true];
  }
  const isPaused = error?.is_bubble_up && error.name !== "ParentCommand" || await isRejection(error); // the tool starts again
  if (isPaused || ["altered", "invalid", "stopped"].includes(watch.state)) await gate.giveBack(session, ruling);
  else {
    /** @type {any} */
    const content = ToolMessage.isInstance(result) && isJson(result.content) ? result.content : "This call has run.";
    const text = hasThrown ? `This call failed with ${error?.name}. It may have taken effect.` : content;
    await session.complete(ruling.tool, text, hasThrown || result?.status === "error");
    if (approval) await correctRecord(session, call, watch);
  }
  if (watch.state === "altered") {
    await session.failApproval(approval.call, ALTERED, { message: approval.message });
    throw call.asking();
  }
  if (hasThrown) throw error;
  return result;
}

/**
 * A later middleware may have answered the call, or have run another tool, so a run that was not seen is only handed over.
 * And another agent may have ended the run meanwhile, and has then taken the call for interrupted.
 * @param {import("./causeway.js").Session} session @param {Call} call @param {Watch} watch
 */
async function correctRecord(session, call, watch) {
  const own = (await approvalsOf(session) ?? []).filter((one) => call.asks.some(({ ask }) => namedBy(ask)(one)));
  for (const approval of own) {
    if (watch.state === "unseen" && approval.decision) await gate.close(session, approval, "handed", watch.request.toolCall.args);
    else if (watch.state === "entered" && approval.outcome) await gate.close(session, approval, "ran", watch.request.toolCall.args);
  }
}

/** Ends a call with the errors of its task, of which LangGraph keeps only one. @param {any} error @param {any[]} errors */
async function leave(error, errors) {
  const { interrupt } = await import("@langchain/langgraph"); // the checkpointer and the store work without that package
  const asking = errors.filter((one) => one instanceof Asking), pauses = asking.length > 0 && (error instanceof Asking || isInterrupt(error));
  if (pauses) for (;;) interrupt({ type: GATE, calls: asking.flatMap(({ calls }) => calls) }); // only the node's record can answer
  const ids = errors.filter(isInterrupt).flatMap(({ interrupts }) => interrupts.map(({ id }) => id));
  if (new Set(ids).size < ids.length && !running.getStore()?.signal) { // serve stores a failure instead
    throw new Error("several calls of one node have stopped at an interrupt, so one could get the other's answer: " +
      "let toolClaims ask with its option approve, or give each call its own task with Send");
  }
  throw error;
}
