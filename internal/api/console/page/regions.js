// The regions as a core node sees them: which of them answer, and what each lacks of the other.
import { h, plural, span } from "./ui.js";

const HEAD = ["region", "state", "behind this region", "ahead of this region", "core nodes", "spaces"];
const LATE = 5; // seconds of lag from which on it stands out

/** Says which regions do not answer; nothing if all do. */
export function regionsAway(regions) {
  const names = regions.filter(({ away, nodes }) => away && nodes > 0).map(({ region }) => region);
  if (!names.length) return "";
  return names.length === 1 ? `Region ${names[0]} is away. ` : `Regions ${names.join(", ")} are away. `;
}

/** Names the regions whose edges are missing or old. */
export const gapNotes = (gaps = []) => gaps.map(({ region, detail }) => h("p", { key: `gap ${region}`, className: "warn" }, `Region ${region} ${detail}.`));

export function regionsSection(regions) {
  if (!regions.length) return undefined;
  const head = HEAD.map((name) => h("th", { scope: "col" }, name));
  return h(
    "section",
    { key: "regions" },
    h("h2", {}, "Regions"),
    h(
      "div",
      { className: "wide", tabIndex: 0, role: "region", ariaLabel: "Regions" },
      h("table", {}, h("thead", {}, h("tr", {}, head)), h("tbody", {}, regions.map(row))),
    ),
  );
}

function row(one) {
  const { region, own, away, nodes, spaces, leaving, behind, ahead } = one;
  const lag = (of) => (own || !nodes ? ["", "dull"] : [lagOf(of), of.seconds >= LATE ? "cut" : ""]);
  const cells = [
    [stateOf(one), away ? "cut" : ""],
    lag(behind),
    lag(ahead),
    [nodes, "dull"],
    [leaving ? `${spaces} (${leaving} leaving)` : spaces, "dull"],
  ];
  return h(
    "tr",
    { key: region },
    h("th", { scope: "row" }, region),
    cells.map(([cell, className], i) => h("td", { "data-name": HEAD[i + 1], className }, cell)),
  );
}

function stateOf({ own, nodes, away, silent_seconds: silent }) {
  if (own) return "this region";
  if (!nodes) return "no node has joined";
  return away ? `away for ${span(silent)}` : "linked";
}

function lagOf({ ops, seconds, current, unknown }) {
  if (unknown) return "not known";
  const time = seconds < LATE ? `${seconds.toFixed(1)} s` : span(seconds);
  if (!current) return `${ops ? `${plural(ops, "change")} or more` : "not known"} for ${time}`;
  return ops ? `${plural(ops, "change")}, ${time}` : "nothing";
}
