// The worker for JavaScript: starts and stops programs as the tester says.

import { registerHooks } from "node:module";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { DEATH, Life, answers, send } from "./life.mjs";

// The frameworks are installed in integrations/js, and the tester chooses the folder of the adapters.
const frameworks = new URL("../../../integrations/js/package.json", import.meta.url).href;
const adapters = pathToFileURL(`${process.env.CAUSEWAY_CLIENTS}/js/package.json`).href;
registerHooks({
  resolve(specifier, context, next) {
    if (!/^[@a-z]/.test(specifier) || context.parentURL?.includes("/node_modules/")) return next(specifier, context);
    return next(specifier, { ...context, parentURL: specifier.startsWith("@causeway-sync/") ? adapters : frameworks });
  },
});

const { Client } = await import("@causeway-sync/client");
const programs = { langgraph: await import("./graphs.mjs"), agents: await import("./agents-sdk.mjs"), ai: await import("./ai-sdk.mjs") };
const lives = new Map();

// A dead program leaves promises behind that fail. Any other such failure ends the worker, as it would end a real program.
process.on("unhandledRejection", (error) => {
  if (error !== DEATH && error?.cause !== DEATH) throw error;
});

function start({ life: name, program }) {
  const life = new Life(name, program), client = new Client({ nodes: [program.node], space: program.space, token: life.token });
  life.death.signal.addEventListener("abort", () => lives.delete(name));
  const built = Promise.try(programs[program.framework].start, life, client);
  lives.set(name, { life, built, queue: built.catch(life.report), waiting: 0 });
}

/** Gives the tester's commands to a program without serve, one at a time. */
function obey(running, command) {
  if (command.do === "resume" && running.waiting) return;
  running.waiting++;
  running.queue = running.queue.then(async () => {
    running.waiting--;
    await (await running.built)[command.do](command.text);
  }).catch(running.life.report);
}

send({ is: "ready" });
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line), running = lives.get(command.life);
  if (command.do === "answer") {
    answers.get(command.id)(command.answer);
    answers.delete(command.id);
  } else if (command.do === "start") start(command);
  else if (!running) continue; // it is dead
  else if (command.do === "fuse") running.life.fuse = command.requests;
  else if (command.do === "stop") running.life.death.abort(DEATH);
  else obey(running, command);
}
process.exit();
