// The customer's page. It talks to the node of its site, and never to the agent.
import { Client, Unavailable, missedTakeover, takenOver, unanswered } from "./causeway.js";
import { markdown } from "./markdown.js";

const $ = (id) => document.getElementById(id);
const [input, photo, euros] = /** @type {HTMLInputElement[]} */ (["text", "photo", "euros"].map($));
const { sites } = await (await fetch("config.json")).json();
const names = Object.keys(sites), query = new URLSearchParams(location.search);
const at = names.includes(query.get("at")) ? query.get("at") : names[0];
const user = query.get("user") || "customer-1"; // a real application takes this id from its login
const chat = query.get("chat") || crypto.randomUUID();
const address = (changes = {}) => `?${new URLSearchParams({ at, user, chat, ...changes })}`;
history.replaceState(null, "", address());

const client = new Client({ nodes: sites[at], actor: user });
const session = client.session(chat, { open: { labels: { app: "assistant", user } } });
const drafts = new Map(); // the text so far of each answer that is being written
let messages = [], about, approval, cut = false, erased = false, reads = 0;

/** Reads the conversation again. After a cut, new messages may belong between the old ones. */
async function read() {
  const mine = ++reads;
  const [page, doc, open] = await Promise.all([
    session.messages({ tail: true, limit: 200 }), session.document({ missing: "mark" }), session.approvals({ open: true })]);
  if (mine !== reads) return;
  const next = open.find(({ status }) => status === "waiting");
  if (next && next.call !== approval?.call) euros.value = /** @type {any} */ (next.arguments).euros;
  [messages, about, approval] = [page.messages, doc, next];
  draw();
}

async function subscribe() {
  await read().catch(fail);
  for await (const { change, signal } of session.follow({ since: about?.version })) {
    if (change?.type === "context" && !["takeovers", "causeway_unanswered"].some((key) => change.context?.[key] !== undefined)) continue; // a checkpoint of the graph
    if (!signal) await read().catch(fail);
    else if (signal.ended) drafts.delete(signal.stream);
    else if (signal.stream) drafts.set(signal.stream, signal.text);
    draw();
  }
}

async function watchLink() {
  try {
    cut = (await client.status()).degraded.some(({ name }) => name === "link_down");
    if (!erased && messages.some(({ durability }) => durability === "local")) await read();
    draw();
  } catch (error) {
    fail(error);
  }
  setTimeout(watchLink, 500);
}

function fail(error) {
  // The first message opens the session, and the status line tells of a node that is away.
  const expected = error.code === "session_not_found" || error instanceof Unavailable;
  if (error.code === "session_erased") erased = true;
  else if (!expected) $("error").textContent = error.message;
  draw();
}

function make(name, { className = "", ariaBusy = null }, ...children) {
  const element = Object.assign(document.createElement(name), { className, ariaBusy });
  element.append(...children);
  return element;
}

function noteOf(message) {
  if (!message.origin) return message.role === "user" ? "sending …" : "writing …";
  const failure = unanswered(about).find(({ question }) => question === message.id);
  if (failure) return `could not be answered: ${failure.retrying ? "trying again …" : "waiting for a person"}`;
  if (missedTakeover(message, about)) return "written without knowing of the takeover";
  return cut && message.durability === "local" ? "saved here, not synced yet" : "";
}

function picture({ file_id, filename }) {
  const canvas = Object.assign(document.createElement("canvas"), { role: "img", ariaLabel: filename, width: 0, height: 0 });
  session.file(file_id).then((blob) => createImageBitmap(blob)).then((image) => {
    [canvas.width, canvas.height] = [image.width, image.height];
    canvas.getContext("2d").drawImage(image, 0, 0);
  }).catch(fail);
  return canvas;
}

function bubble({ role, content, origin, actor, metadata }, note) {
  const parts = Array.isArray(content) ? content : [{ text: String(content) }];
  const text = parts.map((part) => part.text ?? "").join(""), pictures = parts.flatMap(({ file }) => file ? [picture(file)] : []);
  const who = metadata?.human ? `${actor || "a person"} (staff)` : role === "user" ? "you" : role;
  return make("article", { className: role, ariaBusy: String(!origin) },
    make("small", {}, origin ? `${who} at ${origin.split("~")[0]}` : who),
    role === "assistant" ? make("div", { className: "text markdown" }, markdown(text)) : make("div", { className: "text" }, text, ...pictures),
    make("small", { className: "note" }, note));
}

// What has not changed stays in place, so that a selection survives and a screen reader repeats nothing.
const drawn = new WeakMap();
function drawLog(list) {
  const old = [...$("log").children];
  list.forEach((message, i) => {
    const note = noteOf(message), look = JSON.stringify([message.id, message.content, note]);
    if (drawn.get(old[i]) === look) return;
    const element = bubble(message, note);
    drawn.set(element, look);
    if (old[i]) old[i].replaceWith(element);
    else $("log").append(element);
  });
  old.slice(list.length).forEach((element) => element.remove());
}

function show(id, text) {
  if ($(id).textContent !== text) $(id).textContent = text;
}

function draw() {
  const human = about && takenOver(about);
  const coming = [
    ...(human ? [] : [...drafts].map(([id, content]) => ({ id, role: "assistant", content }))),
    ...client.waiting.filter((write) => write.type === "append" && write.session === chat).map(({ body }) => body),
  ].filter(({ id }) => !messages.some((stored) => stored.id === id));
  // Calls of tools and their results are the agent's work, and no part of the talk.
  const said = [...messages, ...coming].filter(({ role, content }) => content && ["user", "assistant"].includes(role));
  drawLog(erased ? [] : said);
  $("suggestions").hidden = erased || said.length > 0;
  show("notice", erased ? "This conversation was erased." : human ? "A member of staff has taken over." : "");
  show("state", `${at} ${!client.connected ? "does not answer" : cut ? "is offline and keeps working" : "is online"}`);
  show("link", cut ? "Restore the link" : "Cut the link");
  $("site").className = cut || !client.connected ? "cut" : "";
  $("link").hidden = !client.connected;
  $("form").hidden = erased;
  $("approval").hidden = erased || !approval;
}

const refused = (error) => show("error", `That did not work: ${error.message}`);

async function send(text, file = undefined) {
  show("error", "");
  try {
    const content = file ? [{ type: "text", text }, await session.putFile(file, { name: file.name })] : text;
    await session.append({ role: "user", content });
  } catch (error) {
    input.value ||= text;
    refused(error);
  }
}

$("form").onsubmit = (event) => {
  event.preventDefault();
  send(input.value, photo.files?.[0]);
  input.value = photo.value = "";
};

// In a real application these buttons are on a page for staff, because a customer's token cannot decide.
const desk = new Client({ nodes: sites[at], actor: "manager" }).session(chat);
$("approval").onsubmit = (event) => {
  event.preventDefault();
  const isChanged = euros.valueAsNumber !== approval.arguments.euros;
  desk.decide(approval.call, isChanged ? "change" : "approve", isChanged ? { arguments: { euros: euros.valueAsNumber } } : {}).catch(refused);
};
$("refuse").onclick = () => desk.decide(approval.call, "refuse").catch(refused);
for (const button of $("suggestions").querySelectorAll("button")) {
  button.onclick = () => {
    send(button.textContent);
    input.focus(); // the button goes away
  };
}
$("forget").onclick = () => {
  if (!confirm("Erase all your conversations and memories, at every site?")) return;
  client.eraseLabel(`user=${user}`).then(() => fail({ code: "session_erased" }), refused);
};
$("link").onclick = () => fetch(`links/${at}`, { method: "PUT", body: JSON.stringify({ up: cut }) })
  .then((reply) => reply.ok || refused(new Error(reply.statusText)), refused);
$("other").onclick = () => open(address({ at: names[(names.indexOf(at) + 1) % names.length] }));
$("new").onclick = () => location.assign(address({ chat: "" }));
$("staff").onclick = () => open(`${sites[at]}/console/#session/default/${encodeURIComponent(chat)}`);

client.addEventListener("change", draw);
subscribe().catch(fail);
watchLink();
