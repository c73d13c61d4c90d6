// What toolClaims knows of a call at its gate, and of the call's run. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { ToolMessage } from "@langchain/core/messages";
import { ToolInputParsingException } from "@langchain/core/tools";
import { interopSafeParseAsync, isInteropZodSchema } from "@langchain/core/utils/types";
import { allowedArguments, isRefused } from "../approvals.js";
import { misfitText } from "../changes.js";
import { asJson } from "./asks.js";
import { messagesIn } from "./pauses.js";

/** @typedef {{ isClaimed: boolean, needsApproval: boolean, fallback: boolean | undefined, within: number | undefined }} Terms */

/** A call needs a decision. The gate turns this into an interrupt. */
export class Asking extends Error {
  /** @param {object[]} calls */
  constructor(calls) {
    super("the call needs a decision");
    this.calls = calls;
  }
}

/** A tool call at the gate. */
export class Call {
  /** @type {import("./asks.js").Asked[]} about this call, the earliest first */
  asks = [];
  isKept = false; // the run has an approval that an outage must not use up

  /** @param {any} request @param {string | null} channel @param {Terms} terms */
  constructor(request, channel, terms) {
    const { toolCall: { id }, state, runtime: { configurable } } = request;
    const lists = Array.isArray(state) ? [state] : [...Object.values(state ?? {}), state?.[channel ?? "messages"]];
    const caller = messagesIn(lists).findLast((one) => one.tool_calls?.some((call) => call.id === id));
    this.request = request;
    this.terms = terms;
    this.id = id;
    this.thread = configurable.thread_id;
    this.task = configurable.checkpoint_ns ?? "";
    this.caller = caller?.id ?? "";
    this.stated = caller?.tool_calls.find((call) => call.id === id).args; // the arguments in the graph's state
  }

  /** Tells calls with one id apart. A person may edit the arguments, so the calling message is the best name. */
  get of() { return this.caller || (this.terms.needsApproval ? this.task : this.request.toolCall.args); }

  /** The one that counts: a refusal, or else the latest. */
  get approval() { return (this.asks.find(({ approval }) => isRefused(approval)) ?? this.asks.at(-1))?.approval; }

  get wasAskedAtGate() { return this.asks.at(-1)?.ask.form === "gate"; }

  mustAsk() {
    const { approval, terms: { needsApproval } } = this;
    if (!approval) return needsApproval;
    if (approval.status === "waiting") return needsApproval || this.wasAskedAtGate;
    if (approval.outcome || isRefused(approval)) return false;
    // A middleware may have changed the call since staff saw it, for example to cap an amount that they have raised.
    const given = asJson(this.request.toolCall.args), decided = allowedArguments(approval);
    const isProposed = this.asks.some((one) => isDeepStrictEqual(given, one.approval.arguments));
    return !isDeepStrictEqual(given, decided) && (!isProposed || isDeepStrictEqual(asJson(this.stated), decided));
  }

  /** The gate's last question is repeated if it still stands. */
  asking() {
    const last = this.asks.at(-1), { id, name, args } = this.request.toolCall;
    const stands = this.wasAskedAtGate && (last.approval.status === "waiting" || !this.mustAsk());
    return new Asking([{ id, name, args, of: this.caller || this.task, round: stands ? last.ask.round : this.asks.length, within: this.terms.within }]);
  }
}

/** The tool with another invoke. @param {any} tool @param {(input: any, config: any) => Promise<any>} invoke */
export const withInvoke = (tool, invoke) => Object.create(tool, { invoke: { value: invoke } });

/** The result of a changed call that the tool would not get as it was decided. The tool rejects invalid arguments by itself. */
async function misfitOf({ schema }, decided, proposed) {
  if (isDeepStrictEqual(decided, proposed) || !isInteropZodSchema(schema)) return undefined;
  const parsed = await interopSafeParseAsync(schema, structuredClone(decided));
  return parsed.success ? misfitText(decided, proposed, parsed.data) : undefined;
}

/** Sees whether the tool of a granted call is entered, and keeps it from starting with other arguments. */
export class Watch {
  /** @type {"unseen" | "altered" | "invalid" | "stopped" | "entered"} */
  state = "unseen";

  /** @param {Call} call @param {import("../gate.js").Ruling} ruling */
  constructor({ request, approval, asks }, { tool: granted }) {
    const isDecided = approval && (approval.decision || !isDeepStrictEqual(granted.arguments, approval.arguments));
    const decided = isDecided ? granted.arguments : undefined, { tool, toolCall } = request;
    const differs = (args) => decided !== undefined && !isDeepStrictEqual(asJson(args), decided);
    const invoke = async (input, config) => {
      this.state = differs(input.args) ? "altered" : "entered";
      if (this.state === "altered") throw new Error("the tool was about to start with arguments that nobody has approved");
      const content = decided !== undefined && await misfitOf(tool, decided, asks[0].approval.arguments);
      if (content) {
        this.state = "invalid";
        return new ToolMessage({ content, tool_call_id: toolCall.id, name: toolCall.name, status: "error" });
      }
      this.checkSignal();
      try {
        return await tool.invoke(input, config);
      } catch (error) {
        // A tool may call other tools, so the rejected input must be its own.
        if (error instanceof ToolInputParsingException && error.output === JSON.stringify(input.args)) this.state = "invalid";
        throw error;
      }
    };
    const decidedCall = differs(toolCall.args) ? { ...toolCall, args: decided } : toolCall;
    this.request = approval ? { ...request, toolCall: decidedCall, tool: tool && withInvoke(tool, invoke) } : request;
  }

  /** LangChain does not start a tool whose run was stopped, as by a takeover. Its error would look like the tool's own. */
  checkSignal() {
    const { signal } = this.request.runtime;
    if (signal?.aborted) this.state = "stopped";
    signal?.throwIfAborted();
  }
}
