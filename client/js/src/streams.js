// The events of one node, by WebSocket or as Server-Sent Events.

import { refusal } from "./errors.js";
import { bearer, retryAfter } from "./http.js";
import { followedPath } from "./paths.js";
import { Scope, onAbort } from "./time.js";

const BEAT = 7_000; // ms between signs of life of a WebSocket
const SILENCE = 45_000; // ms without a sign of life of an event stream; the node gives one every 20 s
const UNREAD = 1_000; // events that wait for a slow reader before the connection is given up
const LONG_SINCE = 2_000; // of a version, that goes into a body: proxies take addresses of 8,000 or less

/** Follows at one node until the connection ends. Where no WebSocket gets through, events may, or say why not. */
export async function* listen(node, what, stop, token) {
  const way = { open: false, barred: !globalThis.WebSocket, token };
  if (!way.barred) yield* socket(node, what, stop, way);
  if (way.barred && !stop.aborted) yield* eventStream(node, what, stop, token);
}

async function* socket(node, what, stop, way) {
  const ws = new WebSocket(node.replace(/^http/, "ws") + "/v1/stream", way.token ? ["causeway", "causeway.token." + way.token] : []);
  let [messages, ended, asked, wake] = [[], false, false, () => {}];
  const end = () => { // frees all at once, because the reader may never ask for another event
    ended = true;
    clearInterval(timer);
    stop.removeEventListener("abort", end);
    ws.onopen = ws.onclose = ws.onerror = null;
    ws.close();
    wake();
  };
  const timer = setInterval(() => {
    if (asked) end(); // it has said nothing since
    else if (ws.readyState === WebSocket.OPEN) ws.send('{"type":"ping"}');
    asked = true;
  }, BEAT);
  ws.onopen = () => {
    way.open = true;
    ws.send(JSON.stringify({ type: "subscribe", ref: "follow", wait: "5m", ...what }));
  };
  ws.onclose = ws.onerror = () => {
    way.barred = !way.open;
    end();
  };
  ws.onmessage = ({ data }) => {
    asked = false;
    if (!ended && messages.push(JSON.parse(data)) > UNREAD) end();
    wake();
  };
  stop.addEventListener("abort", end);
  try {
    while (messages.length || !ended) {
      const taken = messages;
      messages = [];
      for (const { type, ref, problem, status, ...rest } of taken) {
        if (stop.aborted) return;
        if (type === "error") yield { type: "problem", problem: refusal(problem, status) };
        else if (type !== "ack") yield { type, ...rest };
        else if (ref) yield { type: "open" };
      }
      if (!messages.length && !ended) await new Promise((resolve) => { wake = () => resolve(undefined); });
    }
  } finally {
    end();
  }
}

/** The same as Server-Sent Events. */
async function* eventStream(node, { space, session, since, signals }, stop, token) {
  const silent = new Scope([stop]);
  let timer;
  const heard = () => { clearTimeout(timer); timer = setTimeout(() => silent.end(), SILENCE); };
  onAbort(silent.signal, () => clearTimeout(timer));
  const path = followedPath(space, session);
  const query = { wait: "5m", ...(session && { signals }) };
  const ask = (options, more) => fetch(`${node}${path}/events?${new URLSearchParams({ ...query, ...more })}`,
    { signal: silent.signal, ...options, headers: { ...bearer(token), ...options.headers } });
  try {
    heard();
    const long = since.length > LONG_SINCE;
    const headers = { "Content-Type": "application/json" };
    const response = await (long ? ask({ method: "POST", headers, body: JSON.stringify({ since }) }) : ask({}, { since }));
    if (!response.ok) throw refusal(await response.json().catch(() => ({})), response.status, retryAfter(response));
    yield { type: "open" };
    // Not by for await: leaving that would throw if the connection has just failed.
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      heard();
      const blocks = (rest + part.value).split("\n\n");
      rest = blocks.pop();
      for (const block of blocks) {
        const { event, data } = Object.fromEntries(block.split("\n").map((line) => line.split(/: (.*)/s, 2)));
        if (event === "caught_up") yield { type: event, ...JSON.parse(data) };
        else if (event === "problem") yield { type: event, problem: refusal(JSON.parse(data)) };
        else if (event) yield { type: event, [event]: JSON.parse(data) };
      }
    }
  } finally {
    clearTimeout(timer);
    silent.end();
  }
}
