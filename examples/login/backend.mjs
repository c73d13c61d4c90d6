// A backend that checks a customer's login, and gives page.js a token for that customer's conversation.
//
// It needs Node 26, and a founded core node with these settings:
//
//   tokens: {require: always}
//   allow_origins: ["http://127.0.0.1:8080"]
//
// Make backend.token as docs/secure/tokens.md says, and copy client/js/causeway.js into this directory.
// Run `node backend.mjs`, open http://127.0.0.1:8080, and log in as ann with the password try-it.
// Replace userOf with your own login check.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";

const NODE = "http://127.0.0.1:7001";
const LIFE = 600; // seconds for which a page's token is valid
const backendToken = () => readFileSync("backend.token", "utf8").trim(); // each time: it may be renewed
const files = {
  "/": ["text/html", '<!doctype html><form><input></form><script type="module" src="/page.js"></script>'],
  "/page.js": ["text/javascript", readFileSync("page.js")],
  "/causeway.js": ["text/javascript", readFileSync("causeway.js")],
};

// The login of this example: HTTP Basic authentication with one account. Returns the account's internal id.
function userOf(request) {
  return request.headers.authorization === "Basic " + btoa("ann:try-it") ? "17" : null;
}

async function post(path, body) {
  const answer = await fetch(NODE + path, {
    method: "POST",
    headers: { Authorization: "Bearer " + backendToken(), "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  const result = await answer.json();
  if (!answer.ok && result.code !== "session_exists") throw new Error(JSON.stringify(result));
  return result;
}

async function tokenFor(user) {
  const session = "user-" + user;
  // Open the session with its system message, and the label by which an erasure finds it.
  // If the session exists, the batch writes nothing.
  await post("/v1/spaces/shop/batch", { writes: [
    { session, type: "open", body: { labels: { user } } },
    { session, type: "append", body: { id: "system", role: "system", content: "You help with parcels." } },
  ] });
  const { token } = await post("/v1/tokens", { subject: session, scope: "write:shop/" + session, say: ["user"], for: LIFE + "s" });
  return { token, session, seconds: LIFE };
}

createServer(async (request, response) => {
  const send = (status, type, body) => response.writeHead(status, { "Content-Type": type, "Cache-Control": "no-store" }).end(body);
  const user = userOf(request);
  if (!user) return response.writeHead(401, { "WWW-Authenticate": 'Basic realm="shop"' }).end();
  if (files[request.url]) return send(200, ...files[request.url]);
  if (request.method !== "POST" || request.url !== "/token") return send(404, "text/plain", "Not found");
  try {
    send(200, "application/json", JSON.stringify(await tokenFor(user)));
  } catch (error) {
    console.error(error);
    send(502, "text/plain", "No token at present");
  }
}).listen(8080, "127.0.0.1", () => console.log("Open http://127.0.0.1:8080"));
