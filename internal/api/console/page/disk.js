// The disk of this node: how much is free, and how much retention would free.
import { h, moment, plural, prose } from "./ui.js";

const size = (bytes) => (bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`);

/** The section for a node's status. */
export function diskSection({ node, store, retention }) {
  return h(
    "section",
    { key: "disk", ariaLabel: "Disk" },
    h("h2", {}, `Disk of ${node}`),
    h("p", {}, `${size(store.bytes_free)} are free.`),
    retention?.freeable && freeable(retention.freeable, retention.after),
  );
}

function freeable({ sessions, bytes, at }, after) {
  const over = `${plural(sessions, "conversation has", "conversations have")} ended or expired, with about ${size(bytes)}. `;
  const fate = after
    ? `This node forgets such conversations after ${after}.`
    : "`retention` at the core nodes frees that, and `free_expired` the expired part. Both remove these conversations at all sites.";
  return [h("p", {}, over, prose(fate)), h("p", { className: "soft" }, "Estimated ", moment(at), ", without files.")];
}
