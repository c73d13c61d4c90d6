// Compiled by TestTypes with Node's types and without the DOM library.
import { Client } from "../causeway.js";
import { outbox } from "../node.js";

const client = new Client({ nodes: "http://127.0.0.1:7101", storage: outbox("outbox"), timeout: 5000 });
client.addEventListener("refused", ({ detail }) => client.discardRefused(detail.write.key));
client.addEventListener("change", (event) => console.log(event.type, client.refused[0]?.problem.code));
await client.session("hello").append({ role: "user", content: "Hello" }, { signal: AbortSignal.timeout(100) });
