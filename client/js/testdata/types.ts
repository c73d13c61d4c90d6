// Compiled by TestTypes: what a user writes has types, and causeway.js is what causeway.d.ts says.
import * as declared from "../causeway.js";
import * as written from "../src/index.js";

export const same: typeof declared = written;

export async function use(): Promise<string | undefined> {
  const client = new declared.Client({ nodes: ["http://127.0.0.1:7101"], actor: "Ann" });
  const session = client.session("hello", { open: { order: "chat" } });
  const message: declared.Message = await session.append({ role: "user", content: "Is my parcel here?" });
  // @ts-expect-error: a message has a role
  await session.append({ content: message.id });
  const paid = await session.append({ role: "user", content: "Paid." }, { durability: "remote" });
  if (paid.durability !== "remote") return paid.id;
  for await (const event of session.follow({ since: message.version })) {
    if (event.type === "signal") return event.signal.text;
    if (event.type === "change") return event.change.message?.id;
  }
}
