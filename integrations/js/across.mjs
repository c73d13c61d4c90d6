// The JavaScript side of integrations/python/test_across.py: node across.mjs agent|chat|threads ID
import { Agent, Runner, setTracingDisabled, tool } from "@openai/agents-core";
import { ScriptedModel, assistantMessage, functionCall } from "@openai/agents-core/testing";
import { emptyCheckpoint } from "@langchain/langgraph-checkpoint";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { clientOf, edges } from "./cluster.mjs";

setTracingDisabled(true);
const [what, id] = process.argv.slice(2), client = clientOf(edges[0]);

/** Runs a turn with a tool call, and gives what the model was told first. */
async function agent() {
  const find = tool({ name: "find", description: "finds a parcel", parameters: z.object({ who: z.string() }), execute: () => "shelf 4" });
  const model = new ScriptedModel([[functionCall("find", { who: "Bob" }, { callId: "c2" })], [assistantMessage("On shelf 4.")]]);
  const session = new CausewaySession(client, id);
  await new Runner().run(new Agent({ name: "shop", model, tools: [find] }), "And Bob's?", { session });
  await session.addItems([{ type: "reasoning", content: [] }, { type: "compaction", id: "cmp_2", encrypted_content: "x" }]);
  return model.calls[0].request.input;
}

async function chat() {
  /** @type {import("ai").UIMessage[]} */
  const messages = [{ id: "q", role: "user", parts: [{ type: "text", text: "Is it here?" }] },
    { id: "a", role: "assistant", parts: [{ type: "step-start" }, { type: "reasoning", text: "Hm." }, { type: "text", text: "Yes." }] }];
  await chatStore(client).saveChat({ chatId: id, messages });
  return null;
}

/** Writes the thread "js" under the id as a prefix. Gives the threads of two lists of all, and the error of "py". */
async function threads() {
  const saver = new CausewaySaver(client, { prefix: id });
  await saver.put({ configurable: { thread_id: "js" } }, emptyCheckpoint(), { source: "input", step: -1, parents: {} }, {});
  const list = async (configurable) => {
    const ids = [];
    for await (const { config } of saver.list({ configurable })) ids.push(config.configurable.thread_id);
    return ids;
  };
  return [await list({}), await list({}), await list({ thread_id: "py" }).catch(({ message }) => message)];
}

console.log(JSON.stringify(await { agent, chat, threads }[what]()));
