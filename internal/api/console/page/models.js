// Which model answers at a node.
import { h } from "./ui.js";

/** The servers that get new turns. The name that clients ask for is shown only if the node has several models. */
function answering(servers) {
  const names = [...new Set(servers.map(({ model }) => model))];
  const describe = (name) => {
    const used = servers
      .filter(({ model, state }) => model === name && ["answering", "fallback"].includes(state))
      .map(({ server_model: serves, state }) => (state === "fallback" ? `${serves} as a fallback` : serves));
    return `${names.length > 1 ? `${name}: ` : ""}${used.join(" and ") || "none"}`;
  };
  return names.map(describe).join(", ");
}

/** What the table of edges says about models, with a link to the conversations in which the edge's fallback has answered. */
export function modelCell({ node, models = [], stale }, mayRead) {
  if (!models.length) return "";
  const href = `#sessions?${new URLSearchParams({ fallback: "true", node })}`;
  return [
    stale ? `not known, was ${answering(models)}` : answering(models),
    mayRead && models.some(({ position }) => position > 0) && [" · ", h("a", { href, ariaLabel: `fallback answers of ${node}` }, "fallback answers")],
  ];
}
