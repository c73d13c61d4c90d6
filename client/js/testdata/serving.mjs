// The cases of client/testdata/serving.json, which hold the clients of all languages to the same rules: TestServing runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { agendaOf } from "../agenda.js";
import { missedTakeover, takenOver } from "../causeway.js";
import { answerId, effect, openQuestions, parentFor } from "../questions.js";

const cases = JSON.parse(readFileSync(new URL("../../testdata/serving.json", import.meta.url), "utf8"));
const ids = (messages) => messages.map(({ id }) => id);
for (const { question, answer } of cases.ids) assert.equal(answerId(question), answer);
for (const one of cases.effects) assert.equal(effect(one.change), one.effect, JSON.stringify(one));
for (const { name, messages, open, parent } of cases.questions) {
  assert.deepEqual(ids(openQuestions(messages)), open, name);
  if (open.length) assert.equal(parentFor(open[0], messages), parent, name);
}
for (const { name, context, by, missed } of cases.takeovers) {
  assert.equal(takenOver({ context })?.by ?? "", by, name);
  assert.deepEqual(ids(cases.messages.filter((message) => missedTakeover(message, { context }))), missed, name);
}
for (const one of cases.agendas) {
  const got = agendaOf(one, one.messages, one.unsynced ?? [], Date.parse(cases.oldest));
  for (const name of ["answer", "overdue", "held"]) got[name] = ids(got[name]);
  assert.deepEqual(got, { answer: [], overdue: [], held: [], stale: [], failed: false, handoff: false, ...one.want }, one.name);
}
