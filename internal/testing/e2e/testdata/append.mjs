// Appends one message. Arguments: the session, then the nodes. TestClientsLeaveAStoppingNode runs it.
import { Client } from "../../../../client/js/causeway.js";

const [session, ...nodes] = process.argv.slice(2);
const client = new Client({ nodes });
await client.session(session).append({ role: "user", content: "pay 100" });
client.close();
