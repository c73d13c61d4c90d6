// Ordinary programs, for the JavaScript rows of the table that clients_test.go makes, and for results_test.go.
// They are driven like those of clients.py.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { generateText, stepCountIs, streamText, tool } from "ai";
import { z } from "zod";

const instructions = "Be brief";
const parameters = { type: "object", properties: { article: { type: "string" } } };
const stock = ({ article }) => `seven ${article}`;
const aiTools = { stock: tool({ inputSchema: z.object({ article: z.string() }), execute: stock }) };

const page = readFileSync("../../docs/integrate/openai-clients.md", "utf8");

// Runs the example below a heading of the manual with the given variables, and returns its variable of that name.
async function example(heading, name, variables) {
  const [, code] = page.match(new RegExp(`# ${heading}\n\n\`{3}js\n(.*?)\`{3}`, "s"));
  const source = `const { ${Object.keys(variables)} } = ${JSON.stringify(variables)};
    ${code.replace(/(?<= from ")[^"]+/g, (library) => import.meta.resolve(library))}
    export default ${name};`;
  return (await import(`data:text/javascript,${encodeURIComponent(source)}`)).default;
}

async function responses(model, user, headers) {
  const client = await example("OpenAI JavaScript", "client", { headers }), input = [];
  const request = { model, user, instructions, input, tools: [{ type: "function", name: "stock", parameters }] };
  return async (content, stream) => {
    input.push({ role: "user", content });
    for (;;) {
      let text = "";
      const response = await (stream
        ? client.responses.stream(request).on("response.output_text.delta", ({ delta }) => { text += delta; }).finalResponse()
        : client.responses.create(request));
      input.push(...response.output);
      const calls = response.output.filter(({ type }) => type === "function_call");
      if (calls.length === 0) return stream ? text : response.output_text;
      for (const call of calls) input.push({ type: "function_call_output", call_id: call.call_id, output: stock(JSON.parse(call.arguments)) });
    }
  };
}

async function chat(model, user, headers) {
  const client = await example("OpenAI JavaScript", "client", { headers });
  const tools = [{ type: "function", function: { name: "stock", function: stock, parse: JSON.parse, parameters } }];
  let history = [{ role: "system", content: instructions }];
  return async (content, stream) => {
    const run = client.chat.completions.runTools({ model, user, tools, stream, messages: [...history, { role: "user", content }] });
    const text = await run.finalContent();
    history = run.messages;
    return text;
  };
}

async function ai(model, user, headers) {
  const llm = await example("AI SDK", "llm", { model, headers });
  const messages = [];
  const request = { model: llm, instructions, messages, tools: aiTools, stopWhen: stepCountIs(2), providerOptions: { openai: { user } } };
  return async (content, stream) => {
    messages.push({ role: "user", content });
    const result = stream ? streamText(request) : await generateText(request);
    messages.push(...await result.responseMessages);
    return result.text;
  };
}

async function aiPrompt(model, _user, headers) {
  const ask = await example("AI SDK", "ask", { model, headers });
  return async (question) => (await ask(question, aiTools)).text;
}

const programs = { responses, chat, ai, "ai-prompt": aiPrompt }, chats = {};
for await (const line of createInterface({ input: process.stdin })) {
  const turn = JSON.parse(line);
  const headers = turn.person ? await example("JavaScript", "headers", { chat: turn.chat, person: turn.person }) : {};
  chats[turn.chat] ??= await programs[turn.program](turn.model, turn.user || undefined, headers);
  const answer = await chats[turn.chat](turn.question, turn.stream).then((text) => ({ text }), (error) => ({ error: error.stack }));
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
