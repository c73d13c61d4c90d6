// Carries out the decisions of staff in a chat of the AI SDK: see docs/integrate/ai-sdk.md.
//
// The SDK runs an approved call only in the last message, and as often as it gets that message. So the adapter gives it
// each call alone, with the gate in the tool, and stores the result before any model is asked.

import { isDeepStrictEqual } from "node:util";
import { askedIn, partOf } from "./ai-sdk-approvals.js";
import { hasResult } from "./ai-sdk-stale.js";
import { PATIENCE, UNKNOWN, approvalsOf, isRefused } from "./approvals.js";
import { Attempt, INVALID, NOT_APPLICABLE, RUN_FAILED, isCutShort } from "./attempt.js";
import { misfitText } from "./changes.js";
import { close } from "./gate.js";

/** @typedef {import("./attempt.js").Passage} Passage */
/** @typedef {Record<string, any>} Options those of continueChat */
/** @typedef {{ shown: () => Promise<any[]>, write: (id: string, content: any[]) => Promise<void> }} Chat */

const NO_TOOL = "The option tools of continueChat lacks this tool.";
// The options of streamText that concern the run of a tool.
const PARSING = ["experimental_refineToolInput", "toolsContext", "runtimeContext", "abortSignal"];
const RUNNING = [...PARSING, "toolApproval", "timeout", "experimental_sandbox", "telemetry", "onToolExecutionStart"];

/**
 * Carries out the decisions of each message whose calls are all decided or closed. It returns the ids of the messages that
 * it has finished.
 * @param {import("./causeway.js").Session} session @param {Chat} chat @param {Options} options
 */
export async function runDecided(session, chat, options) {
  const all = await approvalsOf(session) ?? [], finished = [];
  if (!all.some((one) => (one.outcome ? isCutShort([one]) : one.decision))) return finished;
  const asked = askedIn(await chat.shown());
  for (const id of new Set(asked.map(({ message }) => message))) {
    const own = all.filter((one) => one.message === id && partOf(asked, one));
    const due = own.filter((one) => !one.outcome || partOf(asked, one).state === "approval-requested");
    // A page's answer is with the SDK, which may be running the tool.
    const isWithPage = (one) => !one.granted && partOf(asked, one).state === "approval-responded" && Date.now() - Date.parse(one.decision.at) < (options.patience ?? PATIENCE);
    if (!due.length || due.some((one) => one.status === "waiting" || isWithPage(one))) continue;
    const attempt = new Attempt(session, own, due, options);
    if (await carryOut(attempt, chat, asked, options)) finished.push(id);
  }
  return finished;
}

/**
 * Returns whether this program has brought the calls of a message to an end.
 * @param {Attempt} attempt @param {Chat} chat @param {any[]} asked @param {Options} options
 */
async function carryOut(attempt, chat, asked, options) {
  const plans = new Map();
  let current;
  try {
    for (current of attempt.passages) {
      const part = partOf(asked, current.approval);
      current.hasResult = part.state !== "approval-requested" && part.approval.approved !== false;
      if (!current.refusal && part.state === "approval-requested") plans.set(current, await planOf(current, part, options));
    }
    const failures = [...plans].filter(([, { failure }]) => failure);
    for (const [passage, { failure }] of failures) await attempt.fail(passage, failure);
    if (failures.length) return false;
    for (current of attempt.passages) await endCall(attempt, current, plans.get(current), chat, options);
  } catch (error) {
    await attempt.abandon();
    if (attempt.halt && !attempt.error) return attempt.wait() ?? false;
    if (current.stage === "outside" && !["Problem", "Unavailable", "AbortError"].includes(error.name)) await attempt.fail(current, RUN_FAILED);
    throw error;
  }
  await attempt.conclude();
  return attempt.passages.some(({ approval }) => approval.granted || !hasResult(partOf(asked, approval))); // otherwise a page has gone on
}

/**
 * Has the SDK parse a call as the route would, and runs nothing. A plan without `messages` is for a call that the SDK does not run.
 * @param {Passage} passage @param {any} part @param {Options} options
 * @returns {Promise<{ failure?: string, invalid?: string, raw?: any, messages?: any[] }>}
 */
async function planOf(passage, part, options) {
  const { approval, arguments: decided } = passage, isChanged = approval.decision.verdict === "change";
  const tool = Object.hasOwn(options.tools, approval.tool) ? options.tools[approval.tool] : undefined;
  // A provider runs only its own arguments. A page may pass off a tool of the route as a provider's, to have it handed over.
  if (part.providerExecuted) return isChanged || tool?.execute ? { failure: NOT_APPLICABLE } : {};
  if (!tool) return { failure: NO_TOOL };
  const raw = isChanged ? decided : part.approval.inputSchemaInput ?? decided;
  const { toolCalls: [call], responseMessages } = await generate(options, PARSING, {
    model: saying([{ type: "tool-call", toolCallId: part.toolCallId, toolName: approval.tool, input: JSON.stringify(raw) }]),
    tools: { [approval.tool]: { ...tool, onInputStart: undefined, onInputAvailable: undefined } },
    toolApproval: () => "user-approval",
    prompt: "-",
  });
  // Staff saw the schema's output, so a second transformation of a member that they have kept is a misfit too.
  const invalid = call.invalid ? INVALID : isChanged && misfitText(decided, undefined, call.input);
  if (invalid) return { invalid };
  // An approval of 0.8.0 has the input from before the schema and the refinement.
  const expected = isDeepStrictEqual(decided, part.approval.inputSchemaInput) ? part.input : decided, input = JSON.parse(JSON.stringify(call.input));
  if (!isChanged && !isDeepStrictEqual(input, expected)) return { failure: NOT_APPLICABLE };
  passage.arguments = input;
  if (!tool.execute) return { raw };
  passage.tools = [tool];
  const { approvalId } = responseMessages[0].content.find(({ type }) => type === "tool-approval-request");
  return { raw, messages: [...responseMessages, { role: "tool", content: [{ type: "tool-approval-response", approvalId, approved: true }] }] };
}

/**
 * Runs a call or keeps it out, and stores that in its part.
 * @param {Attempt} attempt @param {Passage} passage @param {Awaited<ReturnType<typeof planOf>> | undefined} plan
 * @param {Chat} chat @param {Options} options
 */
async function endCall(attempt, passage, plan, chat, options) {
  const { approval } = passage;
  if (approval.granted || !plan?.messages) await attempt.hold({ runs: true });
  if (approval.granted) await attempt.ask(passage); // a call that may have run gets its outcome from the ledger
  attempt.check();
  const shown = await chat.shown(), at = shown.findIndex(({ id }) => id === approval.message), part = partOf(askedIn(shown), approval);
  let fields;
  if (!part || hasResult(part)) { // removed, or answered since the first read
    await attempt.hold({ runs: true });
    return;
  }
  if (passage.refusal || !plan) fields = keptOut(passage, part);
  else if (plan.invalid) fields = failed(plan.invalid);
  else if (plan.messages) fields = await runBySdk(attempt, passage, plan.messages, shown.slice(0, at), options) ?? keptOut(passage, part);
  else fields = await attempt.enter(passage) ? keptOut(passage, part) : { state: "approval-responded", approval: { approved: true } };
  await attempt.hold({ runs: true });
  attempt.check();
  if (passage.stage !== "outside" && plan.raw !== undefined) {
    const { reason } = approval.decision;
    Object.assign(fields.approval, reason && { reason }, "inputSchemaInput" in part.approval && { inputSchemaInput: plan.raw });
    fields.input = passage.arguments;
  }
  const next = { ...part, ...fields, approval: { ...part.approval, ...fields.approval } };
  await chat.write(approval.message, shown[at].content.map((one) => (one === part ? next : one)));
  if (!passage.tools.length) await attempt.leave(passage);
  if (!passage.hasResult) await close(attempt.session, approval, passage.outcome, passage.outcome === "ran" ? passage.arguments : undefined);
}

/** @param {string} errorText */
const failed = (errorText) => ({ state: "output-error", errorText, approval: { approved: true } });

/**
 * The fields of a part whose call this attempt does not run.
 * @param {Passage} passage @param {any} part
 */
function keptOut({ approval, refusal, seen, hasResult: wasAnswered }, part) {
  if (seen || wasAnswered) return failed(isRefused(approval) && !seen ? UNKNOWN : refusal);
  return { state: part.providerExecuted ? "approval-responded" : "output-denied", approval: { approved: false, reason: refusal ?? part.approval.reason } };
}

/**
 * Has the SDK run an approved call, and gives the new fields of its part. It gives nothing if the gate has kept the call out.
 * @param {Attempt} attempt @param {Passage} passage @param {any[]} approved the call and its approval @param {any[]} before @param {Options} options
 */
async function runBySdk(attempt, passage, approved, before, options) {
  const { convertToModelMessages } = await import("ai"), { tool: name } = passage.approval, [tool] = passage.tools;
  const ofSdk = before.filter(({ metadata }) => metadata?.ui).map(({ role, content }) => ({ role, parts: content }));
  const history = await convertToModelMessages(ofSdk, { tools: options.tools, ignoreIncompleteToolCalls: true });
  async function* execute(input, details) {
    const refusal = await attempt.enter(passage);
    if (refusal) throw new Error(refusal);
    const result = tool.execute(input, details);
    yield* result?.[Symbol.asyncIterator] ? result : [result];
  }
  let end;
  const { responseMessages } = await generate(options, RUNNING, {
    model: saying([]),
    tools: { ...options.tools, [name]: { ...tool, execute } },
    messages: [...history, ...approved],
    allowSystemInMessages: true,
    prepareStep: () => ({ messages: [{ role: "user", content: "-" }] }), // the stand-in needs no history, and no files
    async onToolExecutionEnd(event) {
      end = event.toolOutput;
      await options.onToolExecutionEnd?.(event);
    },
  }).catch((error) => {
    if (end?.type !== "tool-result") throw error;
    return {}; // the tool has ended in time, so an abort must not lose its result
  });
  if (passage.stage === "outside") {
    if (end) return undefined;
    const { output } = responseMessages[0].content.find(({ type }) => type === "tool-result");
    return output.type === "execution-denied" ? { state: "output-denied", approval: { approved: false, reason: output.reason } } : failed(INVALID);
  }
  await attempt.leave(passage);
  if (end.type === "tool-result") return { state: "output-available", output: end.output ?? null, approval: { approved: true } };
  console.error(`causeway: the tool ${name} failed:`, end.error); // its text may be private, and the customer reads the chat
  return failed(`This call failed with ${end.error?.name}. It may have taken effect.`);
}

/** @param {Options} options @param {string[]} names those that are passed on @param {Record<string, any>} own @returns {Promise<any>} */
async function generate(options, names, own) {
  const { generateText } = await import("ai");
  return generateText(/** @type {any} */ ({ ...Object.fromEntries(names.map((name) => [name, options[name]])), ...own }));
}

/** A stand-in for the model, which answers with these parts. */
function saying(content) {
  const finishReason = { unified: content.length ? "tool-calls" : "stop" };
  const doGenerate = async () => ({ content, finishReason, warnings: [], usage: { inputTokens: {}, outputTokens: {} } });
  return { specificationVersion: "v4", provider: "causeway", modelId: "decision", supportedUrls: {}, doGenerate };
}
