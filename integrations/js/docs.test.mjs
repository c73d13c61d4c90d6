// The JavaScript programs of the manual print what the pages say.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { basename } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { edges } from "./cluster.mjs";

const adapters = ["langgraph", "openai-agents", "ai-sdk"];

// A page's JavaScript blocks form one program. A text block is the output of the block before it.
for (const page of ["client/js/README", "docs/develop/serving", ...adapters.map((name) => `docs/integrate/${name}`)]) {
  test(page, async () => {
    const text = await readFile(`../../${page}.md`, "utf8");
    const blocks = [...text.matchAll(/^```(?<kind>\w+)\n(?<body>.*?)^```/gms)].map(({ groups }) => groups);
    const join = (wanted) => blocks.filter(wanted).map(({ body }) => body).join("");
    const program = join(({ kind }) => kind === "js");
    const output = join(({ kind }, i) => kind === "text" && blocks[i - 1]?.kind === "js");
    assert.ok(output);
    const file = `.${basename(page)}.mjs`; // here, where the packages are found
    await writeFile(file, program.replaceAll("http://127.0.0.1:7101", edges[0]));
    const asked = [], outside = createServer((socket) => socket.once("data", (line) => { asked.push(String(line)); socket.destroy(); }));
    await once(outside.listen(0, "127.0.0.1"), "listening");
    try { // the reader has an API key, and a proxy stands in for all outside hosts
      const proxy = `http://127.0.0.1:${outside.address().port}`;
      const env = { ...process.env, OPENAI_API_KEY: "a-token", OPENAI_AGENTS_DISABLE_TRACING: "0",
        NODE_USE_ENV_PROXY: "1", http_proxy: proxy, https_proxy: proxy, no_proxy: "127.0.0.1,localhost" };
      const { stdout } = await promisify(execFile)("node", [file], { timeout: 60_000, env });
      assert.deepEqual([stdout, asked], [output, []]);
    } finally {
      outside.close();
      await rm(file);
    }
  });
}
