// What the node cannot show yet: the files that are still to come, and the conversations that lack something.
import { h, plural } from "./ui.js";

/** The section for a node's status, or false if the node lacks nothing. With folded, the list needs a click. */
export function incompleteSection({ incomplete, files_to_come: files }, folded = false) {
  if (!incomplete?.sessions) return false;
  const unnamed = incomplete.sessions - incomplete.list.length;
  const list = h("ul", {}, incomplete.list.map(item));
  const size = files.bytes > 0 ? `, at least ${(files.bytes / 1e6).toFixed(1)} MB` : "";
  return h(
    "section",
    { key: "incomplete", className: "card warn", ariaLabel: "Incomplete conversations" },
    h("h2", {}, plural(incomplete.sessions, "incomplete conversation")),
    files.count > 0 && h("p", {}, `Still to come: ${plural(files.count, "file")}${size}.`),
    folded ? h("details", {}, h("summary", {}, "Which ones"), list) : list,
    unnamed > 0 && h("p", { className: "soft" }, `Not listed: ${unnamed}. The list has at most 100 that you may read.`),
  );
}

function item({ space, session, missing_files: files, waiting_ops: ops }) {
  const lacks = `${plural(files, "missing file")}, ${plural(ops, "waiting change")}`;
  return h("li", { key: `${space}/${session}` }, h("b", {}, session), ` in ${space}: ${lacks}`);
}
