// The cases of client/testdata/names.json, which hold the adapters of both languages to the same sessions: TestNames runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { namesOf } from "../names.js";

const { cases } = JSON.parse(readFileSync(new URL("../../testdata/names.json", import.meta.url), "utf8"));
assert.ok(cases.length);
for (const { id, names } of cases) assert.deepEqual(namesOf(id), names, JSON.stringify(id));
