// Reads or writes a chat with LangChain.js, for python/test_frameworks.py: node langchain-chat.mjs URL ID read|write
import { AIMessage, HumanMessage, ToolMessage } from "@langchain/core/messages";
import { RedisChatMessageHistory } from "@langchain/redis";

const [url, sessionId, action] = process.argv.slice(2);
const history = new RedisChatMessageHistory({ sessionId, config: { url } });
if (action === "write") {
  const calls = ["p1", "p2"].map((parcel) => ({ id: `call_${parcel}`, name: "find", args: { parcel } }));
  for (const message of [
    new HumanMessage("Are my parcels here?"),
    new AIMessage({ content: "I am looking.", tool_calls: calls }),
    ...calls.map((call) => new ToolMessage({ tool_call_id: call.id, content: `${call.args.parcel} is on shelf 3` })),
    new AIMessage("Both are on shelf 3."),
  ]) await history.addMessage(message);
}
const calls = (message) => message.tool_calls?.map(({ id, name, args }) => [id, name, args]) ?? [];
console.log(JSON.stringify((await history.getMessages()).map((m) => [m.type, m.content, m.tool_call_id ?? calls(m)])));
await history.client.quit();
