// Answers the turns of serve with a compiled graph: see docs/develop/serving.md.

import { mergeConfigs } from "@langchain/core/runnables";
import { takenOver } from "./causeway.js";
import { ATTEMPTS, CHECK_SPACE, RESUMES } from "./serve-conversation.js";
import { TRIGGER } from "./threads/archive.js";
import { isChunk, isMessage, nameOf } from "./threads/messages.js";
import { CHECK, isAnswer, published } from "./threads/publishing.js";
import { CHANNELS, DECIDED, INPUT, TURN } from "./threads/run.js";

/** Gives the client, the prefix and the channel of a CausewaySaver, and the session of a thread. */
export const INSIDE = Symbol("causeway saver");

/** The key of "configurable" under which the gate lists the errors for which it has paused a run. */
export const STOPS = "__causeway_stops";

/** Whether LangGraph has rejected the answer to an interrupt, which can then be answered again. @param {any} error */
export async function isRejection(error) {
  if (!error) return false;
  const { isInvalidResume } = await import("@langchain/langgraph");
  return isInvalidResume(error) || isRejection(error.cause ?? error.errors?.[0]);
}

const NOT_SPEAKING = /(^|\.)(tools|before_model|before_agent|pre_model_hook)$/; // nodes that use models for other work

/** LangChain leaves the model's name and fingerprint out of a streamed message. The node needs them for exports and for the review of an outage. */
const KEEP_MODEL = {
  awaitHandlers: true,
  handleLLMEnd({ generations }) {
    for (const { message, generationInfo } of generations.flat()) {
      const { model_name, system_fingerprint } = generationInfo ?? {};
      if (message) message.response_metadata = { ...(model_name && { model_name }), ...(system_fingerprint && { system_fingerprint }), ...message.response_metadata };
    }
  },
};

/** @type {typeof import("./langgraph.js").graphHandler} */
export const graphHandler = (given, { context, config = {}, streams, resume } = {}) => {
  const graph = given.graph ?? given; // an agent of LangChain wraps its graph
  const { client, prefix, channel, publish, keepApprovals, attend, nextStep, fail, waitForCalls } = graph.checkpointer?.[INSIDE] ?? {};
  if (!channel) throw new TypeError("compile the graph with a CausewaySaver that has a channel for messages");
  if (!Object.keys(graph.channels).some((name) => name.startsWith(TRIGGER))) {
    throw new TypeError(`the graph lacks the channels ${TRIGGER}: use a StateGraph, and a version of @langchain/langgraph that @causeway-sync/client declares`);
  }
  const checked = publish !== published || Object.keys(graph.nodes).some((node) => CHECK.test(node) && !node.startsWith("HumanInTheLoop"));
  const speaks = streams ?? ((node) => !checked && !NOT_SPEAKING.test(node));
  const hasBreakpoints = graph.interruptBefore?.length > 0 || graph.interruptAfter?.length > 0;

  /** @type {Set<string>} the threads and asks that this program cannot carry out */
  const failed = new Set();

  const checkSpace = (space) => {
    if (space !== client.space) throw new TypeError(`serve uses the space ${space}, but the CausewaySaver's client ${client.space}: give both the same space`);
  };

  async function run(turn, input, options) {
    const { callbacks } = mergeConfigs({ callbacks: config.callbacks }, { callbacks: [KEEP_MODEL] });
    const stops = [], configurable = { ...options.configurable, [STOPS]: stops };
    try {
      for await (const [message, about] of await given.stream(input, { ...config, ...options, configurable, callbacks, context: context?.(turn), signal: turn.signal, streamMode: "messages" })) {
        const nested = about.langgraph_checkpoint_ns?.includes("|");
        if (message.type === "ai" && isChunk(message) && !nested && speaks(about.langgraph_node)) turn.write(message.text);
      }
      if (stops.length) throw stops[0];
    } finally {
      // An aborted stream ends before its checkpoints are stored. The next agent must not run beside those writes.
      if (turn.signal.aborted) await waitForCalls(options.configurable.thread_id);
    }
  }

  /** Carries out the decisions on a paused run. During a takeover the graph goes one node at a time, and is ended before the model. */
  async function carryOut(turn, own) {
    const { Command, END } = await import("@langchain/langgraph"); // the checkpointer and the store work without that package
    const silenced = Boolean(takenOver(turn.document)), policy = { valueFor: resume, silenced, breakpoints: hasBreakpoints, turn: turn.id, runsTools: (nodes) => runsTools(graph, nodes) };
    for (const done = new Set(); ;) {
      const step = await nextStep(own.thread_id, { ...policy, givesUp: turn.attempt === ATTEMPTS && !done.size });
      const work = JSON.stringify([own.thread_id, step?.keys]);
      if (!step || failed.has(work)) return "";
      const { action, checkpoint, values, results, hasFailed, mayRetry } = step, name = JSON.stringify([action, checkpoint, values, work]);
      const stop = () => fail(own.thread_id, step).then(() => failed.add(work));
      // The program may have been mended since a failure was stored, so the graph runs once more.
      if (done.has(name) ? hasFailed : action === "fail" && !(hasFailed && mayRetry)) {
        await stop();
        continue;
      }
      if (done.has(name)) throw new Error(`the graph did not go on from the checkpoint ${checkpoint}`);
      done.add(name);
      const configurable = { ...own, [TURN]: step.turn, [DECIDED]: true, [INPUT]: action === "restart", ...(step.named && { checkpoint_id: checkpoint }) };
      const stops = silenced && { [results ? "interruptBefore" : "interruptAfter"]: "*" };
      const stopIfRejected = async (error) => {
        if (!await isRejection(error)) throw error;
        await stop();
      };
      if (action === "end") await graph.updateState({ configurable }, null, END);
      else await run(turn, results ? { [channel]: results } : values ? new Command({ resume: values }) : null, { configurable, ...stops }).catch(stopIfRejected);
    }
  }

  const handler = async (turn) => {
    checkSpace(turn.session.space); // serve cannot check a handler that another one wraps
    if (!turn.session.id.startsWith(prefix)) throw new Error(`the session ${turn.session.id} is no thread: give the CausewaySaver the prefix ""`);
    const own = { ...config.configurable, thread_id: turn.session.id.slice(prefix.length), [TURN]: turn.id, [CHANNELS]: graph.channels };
    if (turn.approvals?.length) return carryOut(turn, own);
    const getState = () => graph.getState({ configurable: { ...own, [INPUT]: true } });
    const look = async () => attend(own.thread_id, turn.question.id, hasBreakpoints && atBreakpoint(graph, await getState()));
    const first = keepApprovals && await look();
    if (first && first.dropped) await carryOut(turn, own); // the model learns that the calls were not run
    const standing = first && first.dropped ? await look() : first, state = await getState();
    if (standing && (standing.waits || standing.read && !state.tasks.length)) return "";
    const paused = state.tasks.some(({ interrupts }) => interrupts?.length) || atBreakpoint(graph, state) || Boolean(standing?.dropped);
    const later = after(state.values[channel], turn.question.id);
    if (!standing && paused && state.metadata?.turn === turn.id) await look(); // an agent may have died before it asked for the approval
    if (!standing && later.length && (paused || !state.tasks.length && later.some(isAnswer))) return ""; // an earlier run has seen the question
    // The last attempt tells the model of the failure.
    const resumes = state.metadata?.turn === turn.id && state.tasks.length > 0 && !paused && turn.attempt < ATTEMPTS && !state.metadata.edited;
    await run(turn, resumes ? null : { [channel]: [] }, { configurable: { ...own, [INPUT]: !resumes } });
    if (keepApprovals || hasBreakpoints) await look();
    return ""; // the checkpointer has stored the answer
  };
  return Object.assign(handler, { [CHECK_SPACE]: checkSpace, [RESUMES]: true });
};

/**
 * Whether a node is a ToolNode, or cannot be found.
 * @param {any} graph
 * @param {string[]} nodes leads from the root graph to that node
 */
function runsTools(graph, [name, ...inner]) {
  const node = graph.nodes[name];
  if (!node) return true;
  if (!inner.length) return Array.isArray((node.bound?.runnable ?? node.bound?.bound ?? node.bound)?.tools);
  return !node.subgraphs?.length || node.subgraphs.some((subgraph) => runsTools(subgraph, inner));
}

/**
 * The messages that follow a question.
 * @param {any[] | undefined} list
 * @param {string} question
 */
function after(list, question) {
  const messages = (list ?? []).filter(isMessage), at = messages.findIndex(({ id }) => nameOf(id ?? "") === question);
  return at < 0 ? [] : messages.slice(at + 1);
}

/**
 * Whether a person may have to allow the next step. A step that has begun was allowed.
 * @param {any} graph
 * @param {any} state
 */
function atBreakpoint({ interruptBefore = [], interruptAfter = [] }, { next, tasks }) {
  const stops = interruptAfter.length > 0 || interruptBefore === "*" || next.some((node) => interruptBefore.includes(node));
  return next.length > 0 && stops && !tasks.some(({ error, result }) => error || result);
}
