// The programs of the pages in client/js print what the pages say.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile, rm, writeFile } from "node:fs/promises";
import { test } from "node:test";
import { promisify } from "node:util";
import { edges } from "./cluster.mjs";

for (const page of ["README", "langgraph", "langgraph-store", "openai-agents", "ai-sdk"]) {
  test(page, async () => {
    const text = await readFile(`../../client/js/${page}.md`, "utf8");
    const blocks = (language) => [...text.matchAll(/^```(\w+)\n(.*?)^```/gms)]
      .filter(([, its]) => its === language).map(([, , block]) => block).join("");
    const file = `.${page}.mjs`; // here, where the packages are found
    await writeFile(file, blocks("js").replaceAll("http://127.0.0.1:7101", edges[0]));
    try {
      const env = { ...process.env, OPENAI_AGENTS_DISABLE_TRACING: "1" };
      const { stdout } = await promisify(execFile)("node", [file], { timeout: 60_000, env });
      assert.equal(stdout, blocks("text"));
    } finally {
      await rm(file);
    }
  });
}
