// A program in TypeScript that uses the adapters; make lint checks it strictly.
import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { Agent, run, type Session } from "@openai/agents-core";
import type { UIMessage } from "ai";
import { Client } from "@causeway-sync/client";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";

const client = new Client({ nodes: ["http://127.0.0.1:7101"] });

const checkpointer = new CausewaySaver(client, { open: { ttl: "720h" }, timeout: 5_000 });
const State = Annotation.Root({ log: Annotation<string[]> });
const graph = new StateGraph(State).addNode("greet", () => ({ log: ["hello"] }))
  .addEdge(START, "greet").compile({ checkpointer });
const { log } = await graph.invoke({ log: [] }, { configurable: { thread_id: "ann" } });
const branches = await checkpointer.branches({ configurable: { thread_id: "ann" } });
const ends: string[] = branches.map(({ checkpoint }) => checkpoint.id);

const session: Session = new CausewaySession(client, "ann", { open: { labels: { shop: "42" } } });
const { finalOutput } = await run(new Agent({ name: "shop" }), log.concat(ends).join(), { session });

type Message = UIMessage<{ mood: string }>;
const { createChat, loadChat, saveChat, continueChat } = chatStore<Message>(client);
const chatId = await createChat();
const parts: Message["parts"] = [{ type: "text", text: finalOutput ?? "" }];
const message: Message = { id: "m-1", role: "user", metadata: { mood: "good" }, parts };
await saveChat({ chatId, messages: [...await loadChat(chatId), message] });

const [approval] = await client.session(chatId).approvals({ open: true });
await client.session(chatId).decide(approval.call, "change", { arguments: { mg: 125 } });
const continued: Message[] | null = await continueChat({ chatId, tools: {}, claim: ["order"] });

const history = new CausewaySession(client, "bob"), clinic = new Agent({ name: "clinic" });
await history.pause(await run(clinic, String(continued), { session: history }));
const answer: string | undefined = (await history.resume(clinic, { claim: ["order"], maxTurns: 3 }))?.finalOutput;
console.log(answer);
