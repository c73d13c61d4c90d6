import { Client } from "/causeway.js";

let login, renewAt = 0;

// The client calls this function before each request and each new connection.
export async function token() {
  if (Date.now() >= renewAt) {
    const answer = await fetch(location.origin + "/token", { method: "POST" });
    if (!answer.ok) throw new Error("The backend gave no token: " + answer.status);
    login = await answer.json();
    renewAt = Date.now() + login.seconds * 1000 / 2; // after half of the token's life
  }
  return login.token;
}

await token();
const client = new Client({ nodes: ["http://127.0.0.1:7001"], space: "shop", token });
const chat = client.session(login.session);

const input = document.querySelector("input");
input.form.onsubmit = (event) => {
  event.preventDefault();
  chat.append({ role: "user", content: input.value });
  input.value = "";
};

async function show() {
  for await (const { change } of chat.follow()) {
    if (change?.type !== "message") continue;
    const line = document.body.appendChild(document.createElement("p"));
    line.textContent = change.message.role + ": " + change.message.content;
  }
}
show();
