// Where a conversation parts, and for how long the branches stand side by side.

/**
 * Puts messages into lines, and columns where several answer to one. They come in the order of the session, in which
 * the branches of a fork follow each other, each whole. The branch that goes on leaves its column when the last of the
 * others had ended. hidden has the parents of messages that stand elsewhere, such as results of tools.
 */
export function fork(messages, hidden = new Map()) {
  const lines = [];
  let rest = messages;
  while (rest.length) {
    const branches = apart(rest, hidden);
    if (branches.length === 1) {
      lines.push(rest[0]);
      rest = rest.slice(1);
      continue;
    }
    const end = (branch) => branch.reduce((latest, { at }) => (at > latest ? at : latest), "");
    const main = branches.reduce((a, b) => (end(b) > end(a) ? b : a));
    const others = branches
      .filter((branch) => branch !== main)
      .map(end)
      .sort()
      .at(-1);
    const left = main.findIndex(({ at }, i) => i > 0 && at > others),
      here = left < 0 ? main : main.slice(0, left);
    const columns = branches.map((branch) => (branch === main ? here : branch));
    lines.push({ columns, apart: new Set(columns.map(([{ origin }]) => origin)).size > 1 });
    rest = main.slice(here.length);
  }
  return lines;
}

/** Parts messages where one answers to none of those before it. */
function apart(messages, hidden) {
  const seen = new Set(),
    branches = [];
  for (const message of messages) {
    let parent = message.parent;
    while (hidden.has(parent)) parent = hidden.get(parent);
    if (!seen.has(parent)) branches.push([]);
    branches.at(-1).push(message);
    seen.add(message.id);
  }
  return branches;
}
