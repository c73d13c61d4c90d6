// Turns a decision into the value for an interrupt, and reads the decision in a program's value. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { Validator } from "@langchain/core/utils/json_schema";
import { ENDED, allowedArguments, endingOf, isRefused, refusalOf } from "../approvals.js";

/** @typedef {import("./asks.js").Ask} Ask */
/** @typedef {import("../causeway.js").Approval} Approval */
/** @typedef {import("../approvals.js").Given} Given */
/** @typedef {{ value?: unknown, obstacle?: string }} Answer what an interrupt is to return, or what to change; neither if its task must not go on */

const MIDDLEWARE = { approve: "approve", change: "edit", refuse: "reject" }; // the verdicts of humanInTheLoopMiddleware

const YES = ["approve", "approved", "accept", "accepted", "allow", "confirm", "continue", "ok", "y", "yes"];
const NO = ["refuse", "refused", "reject", "rejected", "decline", "declined", "deny", "denied", "cancel", "n", "no"];
const ANSWERS = ["respond", "response", "feedback", "ignore"]; // a person answers in place of the tool

// The reasons of failures. Customers can read them.
const FORBIDDEN = "The middleware does not allow this decision for the tool. Add the decision to its allowed decisions.";
export const REJECTED = "The interrupt does not take the answer. Give the graph's handler the option resume, or allow the decision and its arguments.";

/** What the model gets in place of a call that must not run. @param {Approval} approval */
export function stopText(approval) {
  if (isRefused(approval)) return refusalOf(approval.decision);
  return ["dropped", "expired"].includes(approval.outcome?.state) ? endingOf(approval) : undefined;
}

/** @param {import("./asks.js").Request} request @param {Approval} approval @returns {Answer} */
export function middlewareAnswer({ ask, tool, question, arguments: proposed }, approval) {
  const args = allowedArguments(approval), decided = approval.outcome ? "refuse" : approval.decision.verdict;
  const verdict = decided === "approve" && !isDeepStrictEqual(args, proposed) ? "change" : decided; // an earlier decision may have changed the call
  const type = MIDDLEWARE[verdict];
  if (question.allowed_decisions?.includes(type) === false) return verdict === "refuse" ? {} : { obstacle: FORBIDDEN };
  if (verdict === "change") return { value: { type, [ask.form === "batch" ? "editedAction" : "edited_action"]: { name: tool, args } } };
  return { value: verdict === "refuse" ? { type, message: stopText(approval) ?? ENDED } : { type } };
}

/**
 * A ToolNode would take LangGraph's rejection of an answer for the tool's own error, so the schema is checked here.
 * @param {import("./asks.js").Request} request @param {Approval} approval @param {((approval: Approval) => unknown) | undefined} valueFor
 * @returns {Answer}
 */
export function plainAnswer({ ask, question, schema, arguments: proposed }, approval, valueFor) {
  const args = allowedArguments(approval), consent = schema?.type === "boolean" || "approve";
  const aboutCall = consent !== true && isDeepStrictEqual(question, proposed) ? args : consent;
  const usual = ask.toolCall ? aboutCall : { approve: consent, change: args, refuse: false }[approval.decision.verdict];
  const value = valueFor ? valueFor(approval) : usual;
  return value === undefined || schema && !new Validator(schema).validate(value).valid ? { obstacle: REJECTED } : { value };
}

/**
 * The decision in the value of a resume. It gives nothing for a value that only the program understands, and none at the gate.
 * @param {any} value @param {Ask} ask
 * @returns {Given | undefined}
 */
export function decisionOf(value, ask) {
  if (ask.form === "gate") return undefined;
  if (typeof value === "boolean") return { verdict: value ? "approve" : "refuse" };
  if (typeof value === "string") {
    const word = value.toLowerCase();
    return [...YES, ...NO, ...ANSWERS].includes(word) ? decisionOf(YES.includes(word), ask) : undefined;
  }
  if (!value || typeof value !== "object") return undefined;
  if (ask.form === "batch" && Array.isArray(value.decisions)) return decisionOf(value.decisions[ask.index], ask);
  const edited = value.type === "edit" && (value.editedAction ?? value.edited_action);
  if (edited) return { verdict: "change", arguments: edited.args, tool: edited.name };
  const given = decisionOf(value.type ?? value.action ?? value.decision ?? value.approved, ask), reason = value.message ?? value.reason;
  return given && typeof reason === "string" ? { ...given, reason } : given;
}

/**
 * Whether a program's own resume would run what a person has refused or changed.
 * @param {unknown} value @param {import("./asks.js").Asked} asked
 */
export function contradicts(value, { ask, approval }) {
  const given = decisionOf(value, ask);
  if (ask.form === "gate" || approval.status !== "decided" || given?.verdict === "refuse") return false;
  if (approval.decision.verdict === "change" && ask.form !== "plain") return !isDeepStrictEqual(given?.arguments, allowedArguments(approval));
  return isRefused(approval);
}
