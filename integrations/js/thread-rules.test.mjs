// Runs the stories of client/testdata/threads.json, which the checkpointer for Python runs too.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { AIMessage, HumanMessage, RemoveMessage, ToolMessage } from "@langchain/core/messages";
import { Annotation, Command, DeltaChannel, END, MessagesAnnotation, START, StateGraph, interrupt, messagesDeltaReducer } from "@langchain/langgraph";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { clientOf, edges, link, until } from "./cluster.mjs";

const { stories } = JSON.parse(readFileSync(new URL("../../client/testdata/threads.json", import.meta.url)));
const clients = edges.map((node) => clientOf(node));

/** Answers the last message. "buy X" calls a tool, "mood X" sets a channel, "sum" and "brief" summarize. */
function model({ messages }) {
  const old = messages.slice(0, -1), last = messages.at(-1), [command, what] = last.text.split(" ");
  if (command === "buy") return { messages: [new AIMessage({ content: `call ${what}`, tool_calls: [{ name: "t", args: {}, id: `c-${what}` }] })] };
  const answer = new AIMessage(`re ${last.text}`), summary = old.filter(({ type }) => type === "human").map(({ text }) => text).join(" ");
  if (command === "sum") return { summary, messages: [...old.map(({ id }) => new RemoveMessage({ id })), answer] };
  if (command === "mark") return { [what]: last.id, messages: [answer] }; // as langmem notes the last message of its summary
  if (command !== "brief") return { messages: [answer], ...(command === "mood" && { mood: what }) };
  const first = new HumanMessage({ content: `summary of ${summary}`, additional_kwargs: { lc_source: "summarization" } });
  return { messages: [new RemoveMessage({ id: "__remove_all__" }), first, last, answer] };
}

const check = ({ messages }) =>
  (messages.at(-1).text === "re secret" ? { messages: [new RemoveMessage({ id: messages.at(-1).id }), new AIMessage("no comment")] } : {});

const route = ({ messages }) => (messages.at(-1).tool_calls?.length ? "tool" : messages.at(-1).text.startsWith("re note") ? "notes" : END);

function builderOf(delta, ran) {
  const tool = ({ messages }) => {
    const { id } = messages.at(-1).tool_calls[0];
    ran.push(`${id.slice(2)}: ${interrupt(id.slice(2))}`);
    return { messages: [new ToolMessage({ content: ran.at(-1), tool_call_id: id })] };
  };
  const messages = delta ? new DeltaChannel(messagesDeltaReducer, { snapshotFrequency: delta }) : MessagesAnnotation.spec.messages;
  const notes = new StateGraph(Annotation.Root({ count: Annotation({ reducer: (a, b) => a + b, default: () => 0 }) }))
    .addNode("add", () => ({ count: 1 })).addEdge(START, "add").compile({ checkpointer: true });
  return new StateGraph(Annotation.Root({ messages, mood: Annotation(), summary: Annotation() }))
    .addNode("model", model).addNode("check.after_model", check).addNode("tool", tool).addNode("notes", notes)
    .addEdge(START, "model").addEdge("model", "check.after_model").addConditionalEdges("check.after_model", route).addEdge("tool", "model");
}

for (const { name, delta, before, steps } of stories) {
  test(name, async () => {
    const id = randomUUID(), ran = [], builder = builderOf(delta, ran), at = (checkpoint_id) => ({ configurable: { thread_id: id, checkpoint_id } });
    const stored = async () => (await clients[0].session(id).messages()).messages;
    const synced = () => until(async () => {
      const versions = await Promise.all(clients.map((client) => client.session(id).document().then(({ version }) => version, () => undefined)));
      return versions[0] && versions[0] === versions[1];
    });

    async function expect(graph, want) {
      const { values, metadata: { unresolved = {} } } = await graph.getState(at());
      const said = values.messages.map(({ text }) => (text.includes("has no result") ? "no result" : text)), lines = said.join("\n").split("\n");
      const shown = (await stored()).map(({ content }) => content);
      const mapped = async (some, of) => Object.fromEntries(await Promise.all(Object.keys(some).map(async (key) => [key, await of(key)])));
      const found = {
        state: () => said,
        pairs: () => values.messages.map(({ tool_call_id: call, tool_calls: calls = [] }, i) =>
          (call ? `${call}=${said[i]}` : said[i] + calls.map((one) => `[${one.id}]`).join(""))),
        stored: () => shown.length,
        shown: () => shown,
        has: (some) => some.filter((text) => lines.includes(text)),
        lacks: (some) => some.filter((text) => !lines.includes(text)),
        hides: (some) => some.filter((text) => !String(shown).includes(text)),
        ran: () => ran,
        values: (some) => mapped(some, (key) => values[key]),
        unresolved: () => Object.keys(unresolved),
        sides: (some) => mapped(some, (key) => Promise.all(unresolved[key].map(async (one) => (await graph.getState(at(one))).values[key]))),
      };
      assert.deepEqual(await mapped(want, (key) => found[key](want[key])), want);
    }

    async function asking(graph, asked) {
      for (const one of (await graph.getState(at())).metadata.unresolved?.__interrupt__ ?? [undefined]) {
        if ((await graph.getState(at(one))).tasks[0]?.interrupts[0]?.value === asked) return at(one);
      }
      return assert.fail(`no checkpoint asks about ${asked}`);
    }

    /** Each step has a new worker. */
    async function run(step, site = 0) {
      const graph = builder.compile({ checkpointer: new CausewaySaver(clients[site], { prefix: "", channels: builder.channels }), interruptBefore: before });
      const config = { configurable: { thread_id: id, resolved: step.resolved } }, resume = step.resume && new Command({ resume: step.resume });
      if (step.say) await graph.invoke({ messages: [new HumanMessage(step.say)] }, config);
      else if (step.ask) {
        await clients[site].session(id, { open: {} }).append({ role: "user", content: step.ask });
        await graph.invoke({ messages: [] }, config);
      } else if (step.items) await clients[site].session(id, { open: {} }).append(step.items);
      else if (step.redact_id) await clients[site].call("DELETE", `/v1/spaces/default/sessions/${id}/messages/${step.redact_id}`);
      else if (step.raises) await assert.rejects(graph.invoke(resume, config), /decision may be meant/);
      else if (resume) await graph.invoke(resume, step.asked ? await asking(graph, step.asked) : config);
      else if (step.update) await graph.updateState(config, step.update);
      else if (step.copy) {
        for await (const one of graph.getStateHistory(config)) {
          if (one.next[0] !== "check.after_model") continue;
          await graph.updateState(one.config, undefined, "__copy__");
          break;
        }
      } else if (step.redact) await clients[0].call("DELETE", `/v1/spaces/default/sessions/${id}/messages/${(await stored()).find(({ content }) => content === step.redact).id}`);
      else if (step.cut) {
        await synced();
        await link(1, false);
        try {
          for (const [other, some] of step.cut.entries()) for (const one of some) await run(one, other);
        } finally {
          await link(1, true);
        }
        await synced();
      } else await expect(graph, step);
    }

    for (const step of steps) await run(step);
  });
}
