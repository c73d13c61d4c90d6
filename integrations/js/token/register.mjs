// With `node --import`, gives tests the client of client.mjs.
import { registerHooks } from "node:module";

const client = new URL("client.mjs", import.meta.url).href;

registerHooks({ resolve: (specifier, context, next) => next(specifier === "@causeway-sync/client" ? client : specifier, context) });
