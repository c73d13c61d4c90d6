// What leads through a fleet: the search, the counts, and the pages of a list. The node counts, selects and sorts.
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
const MEANS = {
  too_old: "These edges run a release that the core refuses. They keep what is written there, and send it after their upgrade.",
  stalled: "These edges reach the core, but do not sync. Their degraded modes say why.",
  away: "These edges are cut off or switched off. They keep what is written there, and send it later.",
  behind: "These edges lack something that the core has, and may answer from old data. Their links may be too slow for their spaces.",
  lagging: "These edges are attached, but have writes that have waited for the core for a minute or more.",
  unknown: "These edges, their core nodes or their regions are silent, so it is not known whether they are in sync.",
};

const number = (n) => n.toLocaleString("en");

/** One of the node's names for a condition, a state or a degraded mode, as it is shown. */
export const wordFor = (name) => name.replaceAll("_", " ");

/** The address of a list of edges. */
export function listOf(selection = {}, page = "#edges") {
  const query = new URLSearchParams(Object.entries(selection).filter(([, value]) => value));
  return query.size ? `${page}?${query}` : page;
}

/** What the address of a list selects. */
export function selectionOf(query) {
  const filters = Object.fromEntries(Object.keys(FILTERS).map((name) => [name, query.get(name) ?? ""]));
  return { ...filters, offset: Math.max(Number.parseInt(query.get("offset"), 10) || 0, 0) };
}

const behindFor = ({ behind_since: from }) => from && `behind for ${span(since(from))}`;

/** The condition of an edge, with its duration or its degraded modes. */
export function conditionOf(edge) {
  const { condition, last_contact_at: contact, degraded } = edge;
  if (condition === "away") return `away for ${span(since(contact))}`;
  const modes = degraded.map(({ name }) => wordFor(name));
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

/** A number of edges that leads to them. */
export const countLink = (href, edges, text, ill) => h("a", { key: href, className: ill ? "ill" : "", href }, h("b", {}, number(edges)), text);

function counts(filter, list, most) {
  const item = ({ name, edges }) => {
    const ill = filter === "degraded" || (filter === "condition" && name !== "well");
    const text = { condition: ` ${wordFor(name)}`, degraded: ` × ${wordFor(name)}` }[filter] ?? ` × ${name}`;
    return countLink(listOf({ [filter]: name }), edges, text, ill);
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
    more > 0 && h("a", { href: listOf({ offset: edges.length }) }, `${number(more)} more ${more === 1 ? "needs" : "need"} a look.`),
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
export function pages({ matching, edges }, selection, address = (selected) => listOf(selected)) {
  const { offset } = selection,
    end = offset + edges.length,
    none = matching ? "The list has no such page." : "No edge matches.";
  return h(
    "p",
    { className: "pages" },
    h("span", {}, edges.length ? `${number(offset + 1)} to ${number(end)} of ${number(matching)}` : none),
    offset > 0 && h("a", { href: address({ ...selection, offset: Math.max(Math.min(offset, matching) - PAGE, 0) }) }, "Previous"),
    end < matching && h("a", { href: address({ ...selection, offset: end }) }, "Next"),
  );
}
