// What stands in place of a view: the request for a token, a refusal of the node, or a wrong address.
import { h } from "./ui.js";

const tokenRefusals = {
  token_needed: "This node wants to know who asks.",
  token_invalid: "This token is not valid here.",
  token_expired: "This token has expired.",
  token_revoked: "This token was revoked.",
};

/** @typedef {{ code: string, message: string }} Problem */

/** @param {Problem | undefined} problem */
export const wantsToken = (problem) => Object.hasOwn(tokenRefusals, problem?.code);

/** @param {Problem} problem @param {(token: string) => void} signIn */
export function drawRefusal(problem, signIn) {
  if (!wantsToken(problem)) {
    const title = problem.code === "scope_missing" ? "Your token does not show this." : "The node cannot show this.";
    return h("section", { className: "card bad" }, h("h1", {}, title), h("p", {}, problem.message));
  }
  const onsubmit = (event) => {
    event.preventDefault();
    signIn(event.target.elements.token.value.trim());
  };
  return h(
    "form",
    { className: "card signin", onsubmit },
    h("h1", {}, tokenRefusals[problem.code]),
    problem.code === "token_invalid" && h("p", { className: "soft" }, problem.message),
    h("p", {}, "Paste a token. An administrator makes one: ", h("code", {}, "causeway token create NAME --scope 'read:*,status'")),
    h("label", {}, "Token ", h("input", { name: "token", type: "password", autocomplete: "off", required: true })),
    " ",
    h("button", {}, "Let me in"),
  );
}

/** A view that reads nothing. @param {string} title @param {string} text */
export const notice = (title, text) => ({
  title,
  look() {},
  draw: () => [h("section", { className: "card warn notice" }, h("h1", {}, title), h("p", {}, text))],
});
