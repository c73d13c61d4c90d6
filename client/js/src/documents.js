// What messages and session documents say about missing content, unanswered questions and takeovers.

const hasPlaceholder = (value) =>
  value === "[causeway: this content has not arrived yet]" || typeof value === "object" && Object.values(value ?? {}).some(hasPlaceholder);

export const incomplete = (item) => Boolean(item.missing_files?.length) && hasPlaceholder(item);

const isText = (value) => typeof value === "string" && value !== "";
export const retrying = (mark) => isText(mark?.retry) && mark.retry !== mark.tried;

export function unanswered({ context }) {
  return Object.entries(Array.isArray(context?.causeway_unanswered) ? {} : context?.causeway_unanswered ?? {}).filter(([, mark]) => isText(mark?.reason))
    .sort(([a], [b]) => (a < b ? -1 : 1)).map(([question, mark]) => ({ question, reason: mark.reason, retrying: retrying(mark) }));
}

/** The takeovers of a session, oldest first. Any client can write to the context, so malformed entries are left out. */
export function takeovers({ context }) {
  const time = (text) => typeof text === "string" && /^\d{4}-.+T.+Z$/.test(text) && Date.parse(text);
  return Object.entries(Array.isArray(context?.takeovers) ? {} : context?.takeovers ?? {})
    .filter(([, one]) => typeof one?.by === "string" && time(one.from) && (one.until === undefined || time(one.until)))
    .map(([id, one]) => ({ ...one, id })).sort((a, b) => time(a.from) - time(b.from));
}

const madeBy = (takeover, answer) => Boolean(answer) && takeover.answer === answer;

export function takenOver(document, { except = "" } = {}) {
  return takeovers(document).findLast((one) => !one.until && !madeBy(one, except));
}

export function missedTakeover(message, document) {
  const { id, role, metadata, redacted, at } = message;
  const during = ({ from, until }) => Date.parse(from) < Date.parse(at) && (!until || Date.parse(at) < Date.parse(until));
  return role === "assistant" && !redacted && metadata?.human !== true && takeovers(document).some((one) => during(one) && !madeBy(one, id));
}
