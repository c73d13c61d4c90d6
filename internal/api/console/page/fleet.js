// What leads through a large fleet: the search, the counts, and the pages of a list. The node counts, selects and sorts.
import { h, plural, since, span } from "./ui.js";

export const PAGE = 50; // edges
const SHOWN = 6; // counts of one kind that need no click
const FILTERS = {
  condition: "condition",
  release: "release",
  model: "model",
  degraded: "degraded mode",
  attached_to: "core node",
  region: "region",
  search: "name or site",
};
const WORDS = { too_old: "too old", stalled: "not syncing", away: "cut off", unknown: "not known" }; // for conditions
const MEANS = {
  too_old: "These edges run a release that the core refuses. They keep what is written there, and send it after their upgrade.",
  stalled: "These edges reach the core, but do not sync. Their degraded modes say why.",
  away: "These edges are cut off or switched off. They keep what is written there, and send it later.",
  behind: "These edges lack something that the core has, and may answer from old data. Their links may be too slow for their spaces.",
  lagging: "These edges are attached, but have writes that have waited for the core for a minute or more.",
  unknown: "These edges, their core nodes or their regions are silent, so it is not known whether they are in sync.",
};

const number = (n) => n.toLocaleString("en");
const wordFor = (condition) => WORDS[condition] ?? condition;

/** The address of a list of edges. */
export function listOf(selection = {}) {
  const query = new URLSearchParams(Object.entries(selection).filter(([, value]) => value));
  return query.size ? `#edges?${query}` : "#edges";
}

/** What the address of a list selects. */
export function selectionOf(query) {
  const filters = Object.fromEntries(Object.keys(FILTERS).map((name) => [name, query.get(name) ?? ""]));
  return { ...filters, offset: Math.max(Number.parseInt(query.get("offset"), 10) || 0, 0) };
}

/** Whether the fleet is well, in one sentence. */
export function verdict({ total, troubled }) {
  if (!troubled) return `All ${number(total)} edges are well.`;
  return `${number(troubled)} of ${number(total)} edges ${troubled === 1 ? "needs" : "need"} a look.`;
}

export const behindFor = ({ behind_since: from }) => from && `behind for ${span(since(from))}`;

/** The condition of an edge, with its duration or its degraded modes. */
export function conditionOf(edge) {
  const { condition, last_contact_at: contact, degraded } = edge;
  if (condition === "away") return `cut off for ${span(since(contact))}`;
  const modes = degraded.map(({ name }) => name.replaceAll("_", " "));
  return [behindFor(edge) || ((condition !== "degraded" || !modes.length) && wordFor(condition)), ...modes].filter(Boolean).join(", ");
}

/** The search. It keeps the other filters of the open list. */
export function searchForm(selection = { search: "" }) {
  const search = (event) => {
    event.preventDefault();
    location.hash = listOf({ ...selection, search: event.target.elements.search.value.trim(), offset: 0 });
  };
  return h(
    "form",
    { key: "search", className: "find", role: "search", onsubmit: search },
    h("input", { name: "search", type: "search", defaultValue: selection.search, placeholder: "Name or site", ariaLabel: "Name or site" }),
    h("button", {}, "Search"),
  );
}

/** The counts of the fleet. Each leads to its list. */
export function countsSection({ conditions, regions = [], releases, models, modes }, unheard) {
  return h(
    "section",
    { key: "counts", className: "card", ariaLabel: "Counts" },
    h("dl", { className: "counts" }, [
      counts("condition", conditions, conditions.length),
      counts("region", regions, regions.length),
      counts("release", releases, SHOWN),
      counts("model", models, SHOWN),
      counts("degraded", modes, SHOWN),
    ]),
    unheard > 0 &&
      h(
        "p",
        { className: "warn" },
        `${plural(unheard, "more edge has", "more edges have")} joined, but sent no report. See `,
        h("code", {}, "causeway cluster nodes"),
        ".",
      ),
  );
}

function counts(filter, list, most) {
  const item = ({ name, edges }) => {
    const word = { condition: wordFor(name), degraded: name.replaceAll("_", " ") }[filter] ?? name;
    const className = filter === "degraded" || (filter === "condition" && name !== "well") ? "ill" : "";
    return h("a", { key: name, className, href: listOf({ [filter]: name }) }, h("b", {}, number(edges)), filter === "condition" ? " " : " × ", word);
  };
  const rest = list.slice(most);
  return (
    list.length > 0 && [
      h("dt", {}, FILTERS[filter]),
      h("dd", {}, list.slice(0, most).map(item), rest.length > 0 && h("details", {}, h("summary", {}, `${rest.length} more`), rest.map(item))),
    ]
  );
}

/** What stands below the worst edges. */
export function moreEdges({ total, matching, edges }) {
  const more = matching - edges.length;
  return h(
    "p",
    { className: "pages" },
    more > 0 && h("span", {}, `${number(more)} more ${more === 1 ? "needs" : "need"} a look.`),
    h("a", { href: listOf() }, `All ${number(total)} edges, the worst first`),
  );
}

/** The heading of a list, and its filters. A click on a filter takes it away. */
export function listHead({ total, matching }, selection) {
  const chosen = Object.keys(FILTERS).filter((name) => selection[name]);
  const filter = (name) => {
    const text = `${FILTERS[name]}: ${name === "condition" ? wordFor(selection[name]) : selection[name]}`;
    return h("a", { className: "label", href: listOf({ ...selection, [name]: "", offset: 0 }), ariaLabel: `${text}, remove` }, `${text} ✕`);
  };
  return [
    h("h1", {}, chosen.length ? `${number(matching)} of ${plural(total, "edge")}` : plural(total, "edge")),
    searchForm(selection),
    chosen.length > 0 && h("p", { className: "again" }, chosen.map(filter)),
    Object.hasOwn(MEANS, selection.condition) && h("p", { className: "soft again" }, MEANS[selection.condition]),
  ];
}

/** Where in its list a page is, and the way to the others. */
export function pages({ matching, edges }, selection) {
  const { offset } = selection,
    end = offset + edges.length,
    none = matching ? "The list has no such page." : "No edge matches.";
  return h(
    "p",
    { className: "pages" },
    h("span", {}, edges.length ? `${number(offset + 1)} to ${number(end)} of ${number(matching)}` : none),
    offset > 0 && h("a", { href: listOf({ ...selection, offset: Math.max(Math.min(offset, matching) - PAGE, 0) }) }, "Previous"),
    end < matching && h("a", { href: listOf({ ...selection, offset: end }) }, "Next"),
  );
}
