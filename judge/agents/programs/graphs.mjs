// The programs of LangGraph.

import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { AIMessage, ToolMessage } from "@langchain/core/messages";
import { Command, END, MessagesAnnotation, START, Send, StateGraph, interrupt } from "@langchain/langgraph";
import { ToolNode } from "@langchain/langgraph/prebuilt";
import { createAgent, humanInTheLoopMiddleware, tool } from "langchain";
import { z } from "zod";
import { CausewaySaver, graphHandler, toolClaims } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";

/** @typedef {import("./life.mjs").Life} Life */

const Refund = z.object({ ticket: z.string(), euros: z.number(), account: z.string() }), Review = z.object({ approved: z.boolean() });

class Model extends BaseChatModel {
  #ask;

  /** @param {Life} life @param {string} name of the model's tool */
  constructor(life, name) {
    super({});
    this.#ask = (messages) => life.model(messages.map((one) => [one.content, one.tool_calls]), name);
  }

  _llmType() { return "scripted"; }
  bindTools() { return this; }

  async _generate(messages) {
    const { text, calls } = await this.#ask(messages);
    const message = new AIMessage({ content: text, tool_calls: calls.map(({ id, name, arguments: args }) => ({ id, name, args })) });
    return { generations: [{ text, message }] };
  }
}

/** @param {Life} life */
const refundTool = (life) => tool((given) => {
  const question = `Refund ${given.euros} euros for ${given.ticket}?`, { asks } = life.program;
  if (asks === "inside" && interrupt(question) !== "approve") return "Declined.";
  if (asks === "schema" && !interrupt(question, { responseSchema: Review }).approved) return "Declined.";
  return life.pay(given);
}, { name: "refund", description: "Pays money back.", schema: Refund });

const callsIn = ({ messages }) => messages.at(-1).tool_calls ?? [];

/** @param {Life} life @param {any} gate */
function tillGraph(life, gate) {
  const model = new Model(life, "refund"), { layout, asks } = life.program, tools = [refundTool(life)];
  const toTools = (state) => (layout === "send" ? callsIn(state).map((call) => new Send("tools", { ...state, lg_tool_call: call })) : "tools");
  function review(state) {
    if (asks === "review") { // as in examples/assistant
      for (const call of callsIn(state)) interrupt(call.args);
    } else if (interrupt({ calls: callsIn(state).map(({ args }) => args) }) !== "approve") {
      const messages = callsIn(state).map(({ id }) => new ToolMessage({ content: "Declined.", tool_call_id: id }));
      return new Command({ goto: "model", update: { messages } });
    }
    return new Command({ goto: toTools(state) });
  }
  const afterModel = (state) => (!callsIn(state).length ? END : asks.startsWith("review") ? "review" : toTools(state));
  return new StateGraph(MessagesAnnotation).addNode("model", async ({ messages }) => ({ messages: [await model.invoke(messages)] }))
    .addNode("review", review, { ends: ["model", "tools"] }).addNode("tools", new ToolNode(gate ? gate.wrapTools(tools) : tools))
    .addEdge(START, "model").addConditionalEdges("model", afterModel).addEdge("tools", "model");
}

/**
 * The agent that pays.
 * @param {Life} life @param {any} gate @param {any} checkpointer
 */
function till(life, gate, checkpointer = undefined) {
  if (life.program.layout !== "agent") return tillGraph(life, gate).compile({ checkpointer });
  const interruptMode = { middleware: "batched", per_call: "per_call" }[life.program.asks];
  const middleware = [interruptMode && humanInTheLoopMiddleware({ interruptOn: { refund: true }, interruptMode }), gate].filter(Boolean);
  return createAgent({ model: new Model(life, "refund"), tools: [refundTool(life)], middleware, checkpointer }).graph;
}

/** @param {Life} life @param {any} client */
function build(life, client) {
  const { asks, guard, nesting } = life.program, checkpointer = new CausewaySaver(client, { prefix: "", keepApprovals: true });
  const gate = guard !== "none" && toolClaims(checkpointer, { tools: life.claimed, ...(asks === "gate" && { approve: ["refund"], ...life.deadline }) });
  if (nesting === "flat") return till(life, gate, checkpointer);
  const inner = till(life, gate);
  if (nesting === "as_tool") {
    const askTill = tool(async ({ input }) => (await inner.invoke({ messages: [{ role: "user", content: input }] })).messages.at(-1).text,
      { name: "ask_till", description: "Asks the till.", schema: z.object({ input: z.string() }) });
    return createAgent({ model: new Model(life, "ask_till"), tools: [askTill], checkpointer }).graph;
  }
  const outer = new StateGraph(MessagesAnnotation).addNode("till", inner);
  if (nesting === "subgraph") return outer.addEdge(START, "till").compile({ checkpointer });
  const transfer = tool(() => new Command({ goto: "till", graph: Command.PARENT }),
    { name: "transfer", description: "Hands the customer to the till.", schema: z.object({}) });
  const desk = createAgent({ model: new Model(life, "transfer"), tools: [transfer] }).graph;
  return outer.addNode("desk", desk, { ends: ["till"] }).addEdge(START, "desk").compile({ checkpointer });
}

/** @param {Life} life @param {any} client */
export const start = (life, client) => serve(client, graphHandler(build(life, client)), life.serving);
