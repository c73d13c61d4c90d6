// The approval of a tool call as a card: what was proposed, who decided, and what was run. Staff decide on the card.
import { incomplete } from "./causeway.js";
import { exactText, isObject, keepNumbers, keepsNumbers } from "./exact.js";
import { h, moment } from "./ui.js";

/** @typedef {import("./causeway.js").Approval} Approval */
/** @typedef {{ space: string, id: string }} Place a conversation */
/** @typedef {{ reason?: string, edited?: string, sent?: string }} Draft edited is the text of the arguments, and sent a verdict */

const DRAFTS = "approval/"; // begins the names of the drafts
const LONG = 1000; // characters from which a value gets a scroll bar
const SHORT = 200; // characters of arguments that the question before a decision repeats
const verdicts = { approve: "Approved", change: "Approved with changes", refuse: "Refused" };
const outcomes = {
  ran: "It was run",
  unknown: "It was begun, and nobody knows how it ended",
  handed: "The decision was handed to the program",
  refused: "It was not run",
  dropped: "It was dropped, and did not run",
  expired: "Its time ran out, so it was not run",
};

const pathOf = (/** @type {Place} */ { space, id }) => `spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}`;
const nameOf = (/** @type {Approval} */ { message = "", call }) => `${DRAFTS}${encodeURIComponent(message)}/${encodeURIComponent(call)}`;
const decisionPath = (/** @type {Place} */ place, /** @type {Approval} */ { call }) =>
  `/v1/${pathOf(place)}/tools/${encodeURIComponent(call)}/decision`;

/** Whether a large value of an approval has not come to this node. The node does not name the files of an approval. */
export const lacksValue = (/** @type {Approval} */ approval) => incomplete({ ...approval, missing_files: ["unknown"] });

export class Approvals {
  #app;
  #changed;

  /** @param {any} app @param {() => void} [changed] is called after a decision */
  constructor(app, changed) {
    [this.#app, this.#changed] = [app, changed];
  }

  /** Reads the record of a conversation. @param {Place} place @returns {Promise<Approval[]>} */
  async read(place) {
    const approvals = [];
    let after;
    do {
      const page = await this.#app.ask(`${pathOf(place)}/approvals`, { missing: "mark", ...(after && { after }) }, { reviver: keepNumbers });
      approvals.push(...page.approvals);
      after = page.next;
    } while (after);
    this.dropUsedDrafts(place, approvals);
    return approvals;
  }

  /** Drops the drafts that the record has taken, and those that a redaction covers. @param {Place} place @param {Approval[]} approvals */
  dropUsedDrafts(place, approvals) {
    for (const approval of approvals) {
      const draft = this.#draft(place, approval),
        isMine = ({ by = "", verdict }) => by === this.#app.person && verdict === draft.sent;
      if (draft && (approval.redacted || approval.decisions.some(isMine))) this.#keep(place, approval, undefined);
    }
  }

  /** The conversations in which the person has typed or sent something for an approval. @returns {Place[]} */
  placesWithDrafts() {
    return this.#app.drafts.conversationsWith(DRAFTS);
  }

  /** Whether an approval was settled while the person was at it. @param {Place} place @param {Approval} approval */
  isOvertaken(place, approval) {
    return approval.status !== "waiting" && Boolean(this.#draft(place, approval));
  }

  /** @param {Place} place @param {Approval} approval @returns {Draft | undefined} */
  #draft(place, approval) {
    const text = this.#app.drafts.get(place, nameOf(approval));
    return text ? JSON.parse(text) : undefined;
  }

  /** @param {Place} place @param {Approval} approval @param {Draft | undefined} draft */
  #keep(place, approval, draft) {
    const isEmpty = !draft?.reason && !draft?.sent && draft?.edited === undefined;
    this.#app.drafts.set(place, nameOf(approval), isEmpty ? "" : JSON.stringify(draft));
  }

  /**
   * @param {Place & { state?: string }} place
   * @param {string} title of the conversation
   * @param {Approval} approval
   */
  draw(place, title, approval) {
    const { tool, question, arguments: proposed, asked_at: asked, deadline, redacted } = approval;
    return h(
      "div",
      { key: nameOf(approval), className: `approval ${approval.status}`, tabIndex: -1 },
      h("p", {}, h("b", {}, tool ? `⚙ ${tool}` : "A question"), h("small", {}, " · asked at ", moment(asked), deadline && [" · valid until ", moment(deadline)])),
      redacted && h("p", { className: "soft" }, "The details were removed."),
      typeof question === "string" ? h("p", {}, question) : drawValue("Question", question),
      drawValue("Proposed arguments", proposed),
      lacksValue(approval) && h("p", { className: "warn note" }, "A part of this approval has not come to this node yet."),
      h("div", { key: "record", role: "status" }, drawDecisions(approval), drawOutcomes(approval)),
      this.#drawFailure(place, title, approval),
      this.#drawOwnPart(place, title, approval),
    );
  }

  /** Says why the agent cannot carry out the decision, and lets staff give the call up. @param {Place} place @param {string} title @param {Approval} approval */
  #drawFailure(place, title, approval) {
    const { failure, outcome, call, message, tool = "the question" } = approval,
      confirm = `Drop ${tool} in “${title}”${repeatArguments(approval.decision?.arguments ?? approval.arguments)}? It will not run.`;
    if (!failure || outcome) return undefined;
    const { client, outbox } = this.#app,
      path = `/v1/${pathOf(place)}/tools/${encodeURIComponent(call)}/outcome`,
      write = { type: "decide", method: "POST", path, body: { state: "dropped", message }, space: place.space, session: place.id };
    const drop = async () => {
      focusCard();
      await outbox.send(`Drop ${tool}`, (options) => client.write({ ...write, ...options }));
      this.#changed?.();
    };
    return h(
      "div",
      { key: "failure", className: "card warn" },
      h("p", {}, h("b", {}, "The agent cannot carry this out. "), failure.reason),
      this.#app.rights(place.space, place.id).reply &&
        this.#app.button("Drop …", drop, { key: `drop ${pathOf(place)}${nameOf(approval)}`, confirm }),
    );
  }

  /** The form, or why there is none. @param {Place & { state?: string }} place @param {string} title @param {Approval} approval */
  #drawOwnPart(place, title, approval) {
    const draft = this.#draft(place, approval),
      isThis = ({ path, body }) => path === decisionPath(place, approval) && body.message === approval.message;
    if (this.#app.outbox.waiting(place).some(isThis)) return h("p", { className: "warn note" }, "Your decision has not reached the node yet.");
    const obstacle = obstacleTo(approval, place.state, this.#app.rights(place.space, place.id));
    if (!obstacle) return this.#drawForm(place, title, approval, draft ?? {});
    if (!draft) return approval.status === "waiting" && h("p", { className: "soft" }, obstacle);
    const dismiss = () => {
      focusCard();
      this.#keep(place, approval, undefined);
      this.#app.draw();
    };
    return h(
      "div",
      { key: "unused", className: "card warn", role: "alert" },
      h("p", {}, obstacle, draft.sent ? " Your decision was not stored." : " What you typed was not sent."),
      draft.reason && h("p", {}, `Your reason: ${draft.reason}`),
      draft.edited && h("pre", {}, draft.edited),
      h("button", { onclick: dismiss }, "Dismiss"),
    );
  }

  /** @param {Place} place @param {string} title @param {Approval} approval @param {Draft} draft */
  #drawForm(place, title, approval, { reason = "", edited }) {
    const change = (/** @type {Draft} */ fields) => {
      this.#keep(place, approval, { reason, edited, ...fields });
      this.#app.draw();
    };
    const toggle = ({ target }) => {
      const form = target.closest(".deciding");
      change({ edited: edited === undefined ? exactText(approval.arguments ?? {}) : undefined });
      form.querySelector("textarea")?.focus();
    };
    const button = (/** @type {string} */ text, /** @type {any} */ decision, className = "") => {
      const what = `${text} ${approval.tool || "the question"}`,
        run = () => this.#decide(place, approval, what, decision, { reason, edited }),
        confirm = `${what} in “${title}”${repeatArguments(decision.arguments ?? approval.arguments)}? This cannot be undone.`;
      // With one key, no verdict can be given while another is pending.
      return h("span", { key: className }, this.#app.button(`${text} …`, run, { key: pathOf(place) + nameOf(approval), confirm, className }));
    };
    const { decision, fault } = approvalWith(edited, approval.arguments),
      isWhole = !lacksValue(approval),
      oninput = ({ target }) => change({ [target.name]: target.value });
    return h(
      "div",
      { key: "form", className: "deciding" },
      edited !== undefined && [
        h(
          "label",
          { key: "edited" },
          "Arguments to run, as JSON",
          h("textarea", { name: "edited", rows: Math.min(edited.split("\n").length + 1, 16), spellcheck: false, autocapitalize: "off",
            ariaInvalid: String(Boolean(fault)), value: edited, oninput }),
        ),
        h("p", { key: "fault", className: "danger note", role: "status" }, fault),
      ],
      h("input", { key: "reason", name: "reason", ariaLabel: "Reason", placeholder: "Reason (optional; the customer can read it)", autocomplete: "off", value: reason, oninput }),
      isWhole && decision && button(decision.verdict === "change" ? "Approve changed" : "Approve", decision),
      isWhole && h("button", { key: "edit", onclick: toggle }, edited === undefined ? "Change" : "Undo changes"),
      button("Refuse", { verdict: "refuse" }, "danger"),
    );
  }

  /**
   * Queues a decision. Its draft stays until the record has the decision, because the node also answers with success if a
   * colleague has decided the same before.
   * @param {Place} place @param {Approval} approval @param {string} what @param {{ verdict: string }} decision @param {Draft} draft
   */
  async #decide(place, approval, what, decision, draft) {
    const { client, outbox } = this.#app,
      body = { ...decision, reason: draft.reason.trim() || undefined, message: approval.message },
      write = { type: "decide", method: "POST", path: decisionPath(place, approval), body, space: place.space, session: place.id };
    focusCard();
    this.#keep(place, approval, { ...draft, sent: decision.verdict });
    await outbox.send(what, (options) => client.write({ ...write, ...options }));
    this.#changed?.();
  }
}

/** Keeps the focus on the card whose button goes away. */
const focusCard = () => /** @type {HTMLElement} */ (document.activeElement.closest(".approval"))?.focus({ preventScroll: true });

/** Says why the person cannot decide, if that is so. @param {Approval} approval @param {string} state @param {{ reply: boolean }} rights */
function obstacleTo({ decision, outcome }, state, rights) {
  if (decision) return `${decision.by || "Somebody"} decided first, at ${decision.node}.`;
  if (outcome?.state === "expired") return "Nobody decided in time.";
  if (outcome) return "The approval was closed without a decision.";
  if (state === "ended") return "Nobody decided before the conversation ended.";
  if (!rights.reply) return "Your token does not allow decisions here.";
  return keepsNumbers ? undefined : "This browser may round the numbers in arguments. Decide in a newer one.";
}

/**
 * The decision that approves the edited arguments, or what is wrong with them.
 * @param {string | undefined} edited
 * @param {unknown} proposed
 * @returns {{ decision?: { verdict: string, arguments?: unknown }, fault?: string }}
 */
function approvalWith(edited, proposed) {
  if (edited === undefined) return { decision: { verdict: "approve" } };
  let value;
  try {
    value = JSON.parse(edited, keepNumbers);
  } catch (error) {
    return { fault: `This is not valid JSON: ${error.message}` };
  }
  if (value === null) return { fault: "The arguments cannot be null." };
  if (isObject(proposed) && !isObject(value)) return { fault: "The arguments must be an object in { }, as the proposed ones are." };
  return { decision: exactText(value) === exactText(proposed ?? {}) ? { verdict: "approve" } : { verdict: "change", arguments: value } };
}

/** @param {unknown} value */
function repeatArguments(value) {
  if (value === undefined) return "";
  const text = exactText(value, 0);
  return text.length > SHORT ? " with the arguments on the page" : ` with ${text}`;
}

/** @param {string} caption @param {unknown} value */
function drawValue(caption, value) {
  if (value === undefined) return undefined;
  const text = exactText(value);
  return [h("small", {}, caption), text.length > LONG ? h("pre", { className: "long", tabIndex: 0 }, text) : h("pre", {}, text)];
}

/** @param {Approval} approval */
function drawDecisions({ decision: counting, decisions }) {
  const counts = (one) => exactText(one) === exactText(counting);
  return [
    decisions.length > 1 && h("p", { className: "warn note" }, "Sites that were apart have both decided. A refusal counts, or else the earliest decision."),
    decisions.map((one) => [
      h(
        "p",
        {},
        h("b", {}, `${verdicts[one.verdict]} by ${one.by || "somebody"}`),
        h("small", {}, one.subject && ` (token of ${one.subject})`, ` · at ${one.node} · `, moment(one.at)),
        !counts(one) && h("span", { className: "warn note" }, " · does not count"),
      ),
      one.reason && h("p", {}, `Reason: ${one.reason}`),
      drawValue("Changed arguments", one.arguments),
    ]),
  ];
}

/** The arguments of a run are shown where they are not the approved ones. @param {Approval} approval */
function drawOutcomes({ arguments: proposed, decision, granted, failure, outcome, other_outcomes: others = [] }) {
  if (!outcome && failure) return undefined;
  if (!outcome && granted) return h("p", { className: "soft" }, `An agent has taken the call · at ${granted.node} · `, moment(granted.at));
  if (!outcome) return decision && h("p", { className: "soft" }, "The agent has not acted on the decision yet.");
  const approved = exactText(decision?.arguments ?? proposed ?? null);
  return [outcome, ...others].map(({ state, node, at, arguments: ran }) => [
    h("p", { className: "soft" }, outcomes[state], node && ` · at ${node}`, at && [" · ", moment(at)]),
    exactText(ran ?? null) !== approved && drawValue("Arguments of the run", ran),
  ]);
}
